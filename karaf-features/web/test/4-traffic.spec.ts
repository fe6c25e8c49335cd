import { execFileSync } from "node:child_process";
import { expect } from "@playwright/test";
import { apply, test } from "./demo";

test("an edge of the map leads to its rule and its trace", async ({ page }) => {
  await page.goto("/#/traffic");
  await expect(page.getByRole("link", { name: "Accepted from staff to storefront" })).toContainText("tcp/80");
  await expect(page.getByRole("link", { name: "Accepted from storefront to web" })).toContainText("tcp/8080");
  await page.getByRole("link", { name: "Refused from web to db" }).locator("text").first().click();
  const lines = page.getByRole("region", { name: "Refused from web to db" });
  await expect(lines.getByRole("link", { name: "protect-db" })).toHaveAttribute("href", /kind=Acl/);
  await page.screenshot({ path: "../target/traffic.png" });
  await lines.getByRole("link", { name: "Why?" }).click();
  await expect(page.getByRole("region", { name: "Verdict" })).toContainText("by ACL protect-db");
});

test("the bandwidth of a port is listed and plotted", async ({ page }) => {
  await page.goto("/#/bandwidth");
  const line = page.getByRole("row").filter({ hasText: "laptop" });
  await expect(line).toContainText(/Port[1-9][\d.]* k?bit\/s/);
  await expect(line.getByRole("img")).toHaveAccessibleName(/up to (?!8 bit)/);
  await page.screenshot({ path: "../target/bandwidth.png" });
  await line.getByRole("link").click();
  await expect(page.getByRole("region", { name: "Bandwidth" })).toContainText(/Sends.* in [1-9][\d,]* packets/);
  await page.screenshot({ path: "../target/port.png" });
});

/** Container i sends a SYN to the same container of the next namespace, and every tenth one also to port 23. */
const SEND = `
import socket, struct, time
s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW); s.bind(("eth0", 0))
def mac(i): return struct.pack("!IH", 0x0a000002, i)
for i in range(1000):
    to = (i + 20) % 1000
    for port in [443] + [23] * (i % 10 == 0):
        ip = struct.pack("!BBHIBBHII", 0x45, 0, 40, 0, 64, 6, 0, 0x0a070100 + i, 0x0a070100 + to)
        tcp = struct.pack("!HHIIHHI", 50000, port, 0, 0, 0x5002, 1000, 0)
        s.send(mac(to) + mac(i) + struct.pack("!HHH", 0x8100, i + 1, 0x800) + ip + tcp)
    time.sleep(0.004)
`;

test("the map of 1,000 ports has few elements, and names stay text", async ({ page }) => {
  const hostile = "<img src=x onerror=alert(1)>";
  const pods = Array.from({ length: 1000 }, (_, i) => {
    const mac = `0a:00:00:02:${[i >> 8, i & 255].map((byte) => byte.toString(16).padStart(2, "0")).join(":")}`;
    return {
      kind: "LogicalSwitchPort",
      name: `${i < 20 ? hostile : `team-${Math.floor(i / 20)}`}/pod-${i}`,
      logical_switch: "pods",
      parent_name: "blue-1",
      tag_request: i + 1,
      addresses: [`${mac} 10.7.${1 + (i >> 8)}.${i & 255}`],
      external_ids: { "k8s.heddle.io/owner": "pod" },
    };
  });
  const acl = { switches: ["pods"], direction: "from-lport", priority: 9, match: "tcp.dst == 23", action: "drop" };
  apply([{ kind: "LogicalSwitch", name: "pods" }, { kind: "Acl", name: "no-telnet", ...acl }, ...pods]);
  await page.goto("/#/traffic?q=pod-");
  await expect(async () => {
    execFileSync("../../it/lab/lab", ["exec", "vm1", "/usr/bin/python3", "-c", SEND]);
    await expect(page.getByText("The 24 busiest of 100 edges")).toBeVisible({ timeout: 6000 });
  }).toPass({ timeout: 150_000 });
  expect(await page.locator("*").count()).toBeLessThan(1000);
  await page.screenshot({ path: "../target/traffic-large.png" });

  await page.getByLabel("Filter").fill("onerror");
  await page
    .getByRole("link", { name: `Refused from ${hostile} to team-1`, exact: true })
    .locator("text")
    .first()
    .click();
  await expect(page.getByRole("table", { name: "Connections" })).toContainText(/onerror.*no-telnet/);
  await expect(page.locator("main img")).toHaveCount(0);
});

test("the trace counts real packets on its picture, and finds the ACL that drops them", async ({ page }) => {
  await page.goto("/#/trace?from=web-1&to=db-1&protocol=icmp");
  await page.getByRole("button", { name: "Count real packets" }).click();
  const verdict = page.getByRole("region", { name: "Real packets" }).getByRole("status");
  await expect(verdict).toContainText(/left web-1, and \d+ of them are lost on hv2: .* ACL protect-db/, {
    timeout: 30000,
  });
  await expect(page.getByRole("figure", { name: "Request" })).toContainText(
    /hv1([1-9]\d*) in, \1 out.*hv2\1 in, 0 out/,
  );
  await page.screenshot({ path: "../target/counted.png" });
});
