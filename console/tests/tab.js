// A tab of headless Chromium that notes what no page may do: ask another server, log an error, make elements of text.
import assert from "node:assert/strict";
import axe from "axe-core";
import { chromium } from "playwright-core";

export const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--disable-gpu", "--disable-quic"] });
export const page = await browser.newPage({ viewport: { width: 1360, height: 860 } });
page.setDefaultTimeout(60_000);

/** @type {string[]} */
export const faults = [];
page.on("pageerror", (error) => faults.push(String(error.stack)));
page.on(
  "console",
  (message) => message.type() === "error" && !/status of 401/.test(message.text()) && faults.push(message.text()),
);
page.on(
  "request",
  (sent) => sent.isNavigationRequest() || new URL(sent.url()).origin === new URL(page.url()).origin || faults.push(sent.url()),
);

/** @typedef {string | RegExp} Text */
export const button = (/** @type {Text} */ name) => page.getByRole("button", { name, exact: true }).first();
export const field = (/** @type {string} */ label) => page.getByLabel(label, { exact: true });
export const showTab = (/** @type {string} */ name) => page.getByRole("tab", { name }).click();
export const sees = (/** @type {Text} */ text, within = "body") =>
  page.locator(within).getByText(text).filter({ visible: true }).first().waitFor();

/** @param {string} title */
export async function open(title) {
  await page.getByRole("navigation").getByRole("link", { name: title }).click();
  await sees(title, "h1");
}

/** @param {string[]} keys */
export async function press(...keys) {
  for (const key of keys) await page.keyboard.press(key);
}

/** Presses Tab until `target` has the focus. @param {import("playwright-core").Locator} target */
export async function tabTo(target) {
  for (let presses = 0; !(await target.evaluate((element) => element === document.activeElement)); presses++) {
    assert(presses < 80, `Tab does not reach ${target}`);
    await press("Tab");
  }
}

export const settled = () => page.waitForFunction(() => !document.querySelector(".loading"));

/** @param {string} sql */
export async function run(sql, key = "Control+Enter") {
  await field("SQL").focus();
  await press("Control+a");
  await page.keyboard.insertText(sql);
  await press(key);
  await settled();
}

/** What the button saves. @param {string} name */
export async function downloaded(name) {
  const [download] = await Promise.all([page.waitForEvent("download"), button(name).click()]);
  return Buffer.concat(await (await download.createReadStream()).toArray()).toString();
}

/** Checks what is shown against WCAG 2.1 AA and takes a screenshot, dark and light. @param {string} name */
export async function inspect(name, errorsShown = 0) {
  await settled();
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source);
  for (const colorScheme of /** @type {const} */ (["dark", "light"])) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    const runOnly = colorScheme === "dark" ? ["color-contrast"] : ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"];
    // Rows are alike, and each takes the checker some time.
    const parts = JSON.stringify([
      { exclude: "tbody tr:nth-child(n+5)" },
      { runOnly, resultTypes: ["violations"], preload: false },
    ]);
    /** @type {axe.Result[]} */
    const violations = await page.evaluate(`axe.run(...${parts}).then((result) => result.violations)`);
    faults.push(...violations.map(({ id, nodes }) => `${name}, ${colorScheme}: ${id}: ${nodes[0]?.html}`));
    await page.screenshot({ path: `screenshots/${name}-${colorScheme}.png`, caret: "initial" });
  }
  const errors = await page.locator("[role=alert]").allTextContents();
  if (errors.length !== errorsShown) faults.push(`${name} shows ${JSON.stringify(errors)}`);
  assert.equal(await page.locator("marquee").count(), 0);
}
