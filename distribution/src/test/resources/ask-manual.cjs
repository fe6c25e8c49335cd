// Types questions into the manual's search in Chromium, and prints the first three pages of each: ask-manual.cjs URL QUESTION…
const { chromium } = require("../../../../karaf-features/web/node_modules/@playwright/test");

async function ask(site, ...questions) {
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  await page.goto(`${site}index.html`);
  const box = page.getByRole("textbox", { name: "Search" });
  await box.click();
  const type = async (text, status) => {
    await box.fill(text);
    await box.press("End");
    await page.locator(".md-search-result__meta").getByText(status).waitFor({ state: "attached" });
  };
  for (const question of questions) {
    await type("", "Type to start searching");
    await type(question, /matching document/);
    const links = await page.locator(".md-search-result__item > a:first-child").evaluateAll((all) => all.map((link) => link.pathname));
    console.log(links.slice(0, 3).map((path) => path.replace(/.*\//, "")).join(" "));
  }
  await browser.close();
}

ask(...process.argv.slice(2));
