// Searches the manual in Chromium, and looks at the pictures of some pages: browse-manual.cjs URL PAGE…
const { chromium, expect } = require("../../../../karaf-features/web/node_modules/@playwright/test");

async function browse(site, ...illustrated) {
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  const faults = [];
  page.on("pageerror", (error) => faults.push(error.message));
  page.on("console", (message) => message.type() === "error" && faults.push(message.text()));
  page.on("request", (request) => request.url().startsWith(site) || faults.push(`loads ${request.url()}`));

  await page.goto(`${site}index.html`);
  await page.getByRole("textbox", { name: "Search" }).click();
  await page.getByText("Type to start searching").waitFor({ state: "attached" });
  await page.getByRole("textbox", { name: "Search" }).pressSequentially("wireguard");
  await page.locator(".md-search-result a[href*='encryption.html']").first().waitFor();

  await page.goto(`${site}production.html#renewal`, { waitUntil: "commit" });
  await page.waitForURL(`${site}renew-certificates.html`);

  for (const name of illustrated) {
    await page.goto(site + name);
    const pictures = await page.locator(".picture").all();
    expect(pictures.length, name).toBeGreaterThan(0);
    for (const picture of pictures) await picture.locator(".node, .actor, .error-text").first().waitFor();
    if (await page.locator(".picture .error-text").count()) faults.push(`${name} has a picture with a syntax error`);
  }
  await browser.close();
  expect(faults).toEqual([]);
}

browse(...process.argv.slice(2));
