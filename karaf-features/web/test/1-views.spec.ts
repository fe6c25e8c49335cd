import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect } from "@playwright/test";
import { nbctl, test } from "./demo";

test("a ping that an ACL drops appears with that ACL, and one click shows its trace", async ({ page }) => {
  await page.goto("/");
  const ping = page.getByRole("row").filter({ hasText: /Dropped.*web-1.*db-1.*ICMP.*protect-db/ });
  await ping.getByRole("link", { name: "Why?" }).click();

  const verdict = page.getByRole("region", { name: "Verdict" });
  await expect(verdict).toContainText("web-1 does not reach db-1");
  await expect(verdict).toContainText("dropped on hv2 by ACL protect-db");
  await expect(page.getByRole("figure", { name: "Request" })).toContainText(/hv1.*frontend.*shop.*hv2.*protect-db/);

  await page.reload();
  await verdict.getByRole("link", { name: /protect-db/ }).click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("protect-db");
  await expect(page.getByRole("region", { name: "Fields" })).toContainText(/[1-9]\d* packets?.*outport == @db && ip4/);
});

test("the keyboard leads from a MAC address to a trace there and back", async ({ page }) => {
  await page.goto("/");
  await expect(page.getByRole("heading", { name: "Overview" })).toBeVisible();
  await page.keyboard.press("/");
  await page.keyboard.type("0A-00-00-00-02-11");
  await expect(page.getByText("1 result", { exact: true })).toBeVisible();
  await page.keyboard.press("Enter");
  await expect(page.getByRole("region", { name: "Fields" })).toContainText(/Up.*hv1/);
  await expect(page.locator("main")).toBeFocused();
  for (let i = 0; i < 3; i++) await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");

  await expect(page.getByLabel("From")).toHaveValue("api-1");
  await page.getByLabel("To", { exact: true }).fill("10.1.3.11");
  for (const key of ["Tab", "t", "Tab", "5", "4", "3", "2", "Enter"]) await page.keyboard.press(key);
  await expect(page.getByRole("region", { name: "Verdict" })).toContainText("api-1 reaches 10.1.3.11");
  await expect(page.getByRole("figure", { name: "Reply" })).toContainText(/hv2.*hv1.*api-1/);
});

test("connections are filtered by the URL, and stand still while paused", async ({ page }) => {
  await page.goto("/#/connections?port=laptop&verdict=refused");
  const rows = page.locator("tbody tr");
  await expect(rows).toHaveCount(2);
  await expect(rows.filter({ hasText: "Rejected" })).toContainText("no-ssh");
  await expect(page.getByText("Sampling 1 in 1,")).toBeVisible();

  await page.getByLabel("Address").fill("10.1.3.0/24");
  await expect(rows).toHaveText([/router policy/]);
  expect(page.url()).toContain("address=10.1.3.0%2F24");

  await page.getByRole("button", { name: "Pause" }).click();
  const packets = rows.locator("td").nth(5);
  const before = await packets.innerText();
  await page.waitForTimeout(4000);
  await expect(packets).toHaveText(before);
  await page.getByRole("button", { name: "Resume" }).click();
  await expect(packets).not.toHaveText(before);
});

test("problems, hosts and guards are shown, also in the dark", async ({ page }) => {
  await page.goto("/#/problems");
  await expect(page.getByRole("listitem").filter({ hasText: "backup_servers" }).first()).toContainText("Remedy");
  await page.getByRole("link", { name: "Hosts" }).click();
  await expect(page.getByRole("table", { name: "Hosts" })).toContainText(/hv1Connected.*hv2Connected/);
  await expect(page.getByRole("table", { name: "Members" })).toContainText("Leader");

  await page.emulateMedia({ colorScheme: "dark" });
  await expect(page.locator("body")).toHaveCSS("background-color", "rgb(14, 17, 24)");
  await page.getByRole("link", { name: "Guards" }).click();
  const holding = page.getByRole("row").filter({ hasText: /Holds.*api-has-its-data/ });
  await expect(holding).toContainText("Assumed: hosts and gateways work");
  const broken = page.getByRole("row").filter({ hasText: /Broken.*api-is-internal/ });
  await broken.getByRole("link", { name: "Trace an example" }).click();
  await expect(page.getByRole("region", { name: "Verdict" })).toContainText(/is broken.*from laptop arrives/);
  await expect(page.getByRole("region", { name: "Verdict" })).toHaveClass(/bad/);
  await expect(page.getByLabel("Protocol")).toHaveValue("packet");
});

test("a new switch appears at once, as text, and moves nothing", async ({ page }) => {
  await page.goto("/#/topology");
  const shop = page.getByRole("link", { name: "router shop" });
  await page.getByRole("button", { name: "Zoom out" }).click();
  const before = await shop.boundingBox();
  const name = "<img src=x onerror=alert(1)>";
  const link = ["lsp-add", name, "new-shop", "--", "lsp-set-type", "new-shop", "router"];
  const options = ["lsp-set-options", "new-shop", "router-port=shop-new"];
  const port = ["lrp-add", "shop", "shop-new", "0e:00:00:00:04:01", "10.1.4.1/24"];
  const pod = ["lsp-add", name, "books/cart", "--", "set", "Logical_Switch_Port", "books/cart"];
  const owner = 'external_ids:"k8s.heddle.io/owner"=pod';
  nbctl("ls-add", name, "--", ...link, "--", ...options, "--", ...port, "--", ...pod, owner);
  const committed = Date.now();
  const added = page.getByRole("link", { name: `switch ${name}` });
  await added.waitFor();
  console.log(`The change was shown after ${Date.now() - committed} ms.`);
  expect(await shop.boundingBox()).toEqual(before);

  await page.getByRole("button", { name: "Show all" }).click();
  await added.click();
  await expect(page.getByRole("complementary", { name })).toContainText(/Namespace books.*books\/cart/);
  await page.getByRole("link", { name: "namespace books" }).focus();
  await page.keyboard.press("Enter");
  await expect(page.getByRole("complementary", { name: "books" })).toContainText("books/cart");

  await page.getByRole("link", { name: "Commits" }).click();
  await expect(page.getByRole("insertion").filter({ hasText: "networks: 10.1.4.1/24" })).toBeVisible();
  await expect(page.locator("main img")).toHaveCount(0);
});

test("the page says that it has lost its controller, and finds it again", async ({ page, baseURL }) => {
  const sockets = new Set<Socket>();
  const relay = createServer((browser) => {
    const controller = connect(Number(new URL(baseURL ?? "").port), "127.0.0.1");
    for (const socket of [browser, controller]) sockets.add(socket.on("error", () => {}));
    browser.pipe(controller).pipe(browser);
  });
  const cut = () => {
    relay.close();
    for (const socket of sockets) socket.destroy();
  };
  await once(relay.listen(0, "127.0.0.1"), "listening");
  const { port } = relay.address() as AddressInfo;
  try {
    await page.goto(`http://127.0.0.1:${port}/#/hosts`);
    await expect(page.getByRole("link", { name: "hv1" })).toBeVisible();
    cut();
    await expect(page.getByRole("alert")).toContainText("The controller does not answer");
    await expect(page.getByRole("link", { name: "hv1" })).toBeVisible();
    relay.listen(port, "127.0.0.1");
    await expect(page.getByRole("alert")).toHaveCount(0);
  } finally {
    cut();
  }
});
