// Situations in which a page could give a wrong answer.
import { expect } from "@playwright/test";
import { nbctl, test } from "./demo";

test("a trace stops at a port that is on no host", async ({ page }) => {
  await page.goto("/#/trace?from=api-1&to=db-2&protocol=tcp&port=5432");
  await expect(page.getByRole("region", { name: "Verdict" })).toContainText("db-2 is on no host");
  await expect(page.getByRole("figure", { name: "Request" })).toContainText(/api-1.*database.*db-2On no host$/);
  await expect(page.locator(".tunnel")).toHaveCount(0);
  await expect(page.getByRole("figure", { name: "Reply" })).toHaveCount(0);
  await page.screenshot({ path: "../target/down.png" });
  await page.goto("/#/trace?from=laptop&to=storefront&protocol=tcp&port=80");
  await expect(page.getByRole("region", { name: "Verdict" })).toContainText("TCP port 80, translated to 8080");
});

test("a small window begins with the problems and their remedies", async ({ page }) => {
  const drop = ["--name=no-set", "acl-add", "database", "to-lport", "7", "tcp.dst == 9 && ip4.src == $nope", "drop"];
  nbctl(...drop);
  await page.setViewportSize({ width: 700, height: 620 });
  await page.goto("/");
  await expect(page.locator(".problem").first()).toBeInViewport();
  await expect(page.locator(".status .badge.bad")).toBeVisible();
  await page.screenshot({ path: "../target/small.png" });
  await page.goto("/#/problems?q=nope");
  await expect(page.locator(".remedy")).toHaveText("Remedy create it or name another");
  nbctl("acl-del", "database");
});

test("Enter opens the hit of the whole text, however late the results are", async ({ page }) => {
  await page.goto("/#/search?q=db-");
  await expect(page.locator(".hit").first()).toContainText("db-1");
  await page.route("**/data/search*", async (route) => {
    await new Promise((resolve) => setTimeout(resolve, 300));
    await route.continue();
  });
  await page.getByLabel("Search").fill("db-2");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("db-2");
});

test("data that cannot be renewed is marked", async ({ page }) => {
  await page.goto("/#/hosts");
  await expect(page.getByRole("link", { name: "hv1" })).toBeVisible();
  await page.route("**/data/hosts", (route) => route.fulfill({ status: 503, body: "The controller is busy." }));
  await expect(page.getByRole("status")).toContainText("This may be outdated.The controller is busy.");
  await page.unrouteAll();
  await expect(page.getByRole("status")).toHaveCount(0);
});

test("Back returns to the position in a list", async ({ page }) => {
  await page.setViewportSize({ width: 1000, height: 300 });
  await page.goto("/#/search?q=shop");
  const last = page.locator(".hit").last();
  await last.click();
  await expect(page.getByRole("region", { name: "Fields" })).toBeAttached();
  await page.goBack();
  await expect(last).toBeInViewport();
});

test("the map follows a renamed service and a deleted rule", async ({ page }) => {
  nbctl("set", "Load_Balancer", "storefront", "name=shopfront");
  await page.setViewportSize({ width: 700, height: 620 });
  await page.goto("/#/traffic?q=laptop");
  await expect(page.getByRole("link", { name: "Accepted from shopfront to web" })).toBeAttached();

  nbctl("acl-del", "web");
  await page.getByRole("link", { name: "Formerly refused from staff to web" }).locator("rect").click();
  const lines = page.getByRole("region", { name: "Formerly refused from staff to web" });
  await expect(lines).toContainText("no-ssh (deleted)");
  await expect(lines).toBeInViewport();
  await page.screenshot({ path: "../target/small-map.png" });
});
