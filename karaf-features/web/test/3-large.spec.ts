import { expect } from "@playwright/test";
import { apply, nbctl, test } from "./demo";

/** The full size takes half a minute, so only `make test ALL=1` has it. */
const PORTS = Number(process.env.ALL) ? 25_000 : 5000;

/** A fifth of the ports is in one switch, and the others are in switches of 40. */
function network(): object[] {
  const rows: object[] = [{ kind: "LogicalSwitch", name: "big" }];
  for (let i = 0; i < PORTS; i++) {
    const small = i >= PORTS / 5;
    const name = small ? `net-${Math.floor(i / 40)}` : "big";
    if (small && i % 40 === 0) rows.push({ kind: "LogicalSwitch", name });
    const [high, low] = [i >> 8, i & 255];
    const mac = `0a:00:00:01:${[high, low].map((byte) => byte.toString(16).padStart(2, "0")).join(":")}`;
    rows.push({
      kind: "LogicalSwitchPort",
      name: `vm-${i}`,
      logical_switch: name,
      addresses: [`${mac} 10.8.${high}.${low}`],
    });
  }
  return rows;
}

test("a large network needs few elements, and a change appears at once", async ({ page }) => {
  const rows = network();
  // In parts, so that a busy machine checks the guards within the time limit of heddlectl.
  const part = Math.ceil(rows.length / 4);
  for (let i = 0; i < rows.length; i += part) apply(rows.slice(i, i + part));
  const timed = async (what: string, step: () => Promise<unknown>) => {
    const begun = Date.now();
    await step();
    console.log(`${PORTS} ports, ${what}: ${Date.now() - begun} ms`);
    expect(await page.locator("*").count()).toBeLessThan(5000);
  };
  await timed("topology", async () => {
    await page.goto("/#/topology");
    await page.locator(".map .links").first().waitFor({ state: "attached" });
  });
  await timed("first search", async () => {
    await page.getByLabel("Search").fill("10.8.1.44");
    await page.getByRole("link", { name: /^vm-300 / }).click();
  });
  await page.getByRole("link", { name: "big" }).click();
  const panel = page.getByRole("complementary", { name: "big" });
  await timed("ports of a switch", async () => {
    await page.getByRole("link", { name: "Show in the topology" }).click();
    await panel.getByRole("link", { name: "vm-0", exact: true }).waitFor();
  });
  await expect(page.getByRole("link", { name: "switch big" })).toBeInViewport();

  nbctl("lsp-add", "big", "a-late-port");
  await timed("change", () => panel.getByRole("link", { name: "a-late-port" }).waitFor());
  await panel.getByRole("link", { name: "Next" }).click();
  await expect(panel).toContainText("101 to 200 of");
});
