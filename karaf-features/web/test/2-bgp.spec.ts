import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { apply, test } from "./demo";

async function listener() {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { server, port: (server.address() as AddressInfo).port };
}

/** BIRD as a peer that announces one network. */
function configuration(port: number): string {
  return `router id 192.0.2.254;
    protocol device {}
    protocol static { ipv4; route 198.18.0.0/24 blackhole; }
    protocol bgp {
      local 127.0.0.1 port ${port} as 65001; neighbor 127.0.0.1 as 65000; multihop; passive; strict bind;
      ipv4 { import all; export all; next hop address 192.0.2.254; };
    }`;
}

test("BGP peers are shown with their sessions and routes, and without passwords", async ({ page }) => {
  const [leaf, silent] = [await listener(), await listener()];
  await once(leaf.server.close(), "close");
  const folder = mkdtempSync(join(tmpdir(), "heddle-bird-"));
  writeFileSync(join(folder, "bird.conf"), configuration(leaf.port));
  const bird = spawn("bird", ["-f", "-c", "bird.conf", "-s", "bird.ctl"], { cwd: folder, stdio: "inherit" });
  try {
    const peer = { kind: "BgpPeer", address: "127.0.0.1", local_as: 65000, peer_as: 65001 };
    apply([
      { ...peer, name: "leaf", port: leaf.port },
      { ...peer, name: "spine", port: silent.port, password: "sesame" },
    ]);
    await page.goto("/#/bgp");
    const peers = page.getByRole("table", { name: "Peers" });
    await expect(peers.locator("tbody tr")).toHaveText([/leaf.*65001.*Established/, /spine.*(Connect|Idle)/]);
    await page.getByRole("link", { name: "Received" }).click();
    await expect(page.getByRole("table", { name: "Routes" })).toContainText(/198.18.0.0\/24192.0.2.254.*leaf/);

    await peers.getByRole("link", { name: "spine" }).click();
    await expect(page.getByRole("region", { name: "Fields" })).toContainText("password(hidden)");
    await page.getByRole("link", { name: "Commits" }).click();
    await expect(page.getByRole("insertion").filter({ hasText: "password" })).toHaveText("+ password: (hidden)");
  } finally {
    bird.kill();
    silent.server.close();
    rmSync(folder, { recursive: true, force: true });
  }
});
