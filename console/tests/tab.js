// A tab of headless Chromium that notes what no page may do: ask another server, log an error, make elements of text.
import assert from "node:assert/strict";
import { test } from "node:test";
import axe from "axe-core";
import { chromium } from "playwright-core";

export const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--disable-gpu", "--disable-quic"] });
const viewport = { width: 1360, height: 860 };
export const page = await browser.newPage({ viewport });
page.setDefaultTimeout(60_000);

/** The page shows a failed login and a file that cannot be imported. @param {import("playwright-core").ConsoleMessage} message */
const isExpectedRefusal = (message) =>
  /status of 401/.test(message.text()) ||
  (/status of 400/.test(message.text()) && message.location().url.includes("/api/import"));

/** @type {string[]} */
export const faults = [];
page.on("pageerror", (error) => faults.push(String(error.stack)));
page.on("console", (message) => message.type() === "error" && !isExpectedRefusal(message) && faults.push(message.text()));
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

/** Returns the name and the text of the file that the button saves. @param {string} name */
export async function saved(name) {
  const [download] = await Promise.all([page.waitForEvent("download"), button(name).click()]);
  return {
    name: download.suggestedFilename(),
    text: Buffer.concat(await (await download.createReadStream()).toArray()).toString(),
  };
}

export const downloaded = async (/** @type {string} */ name) => (await saved(name)).text;

/** Returns the texts of one column of the rows in sight. @param {number} place counted from 1 */
export const column = (place, within = ".grid") => page.locator(`${within} tbody td:nth-of-type(${place})`).allInnerTexts();

/** @param {string} url @param {string} user */
export async function logIn(url, user = "postgres", password = "") {
  await page.goto(url);
  await field("User").fill(user);
  await field("Password").fill(password);
  await press("Enter");
  await page.getByRole("navigation").waitFor();
}

/** Checks that nothing is out of sight to the right in a window of 420 pixels, and takes a screenshot. @param {string} name */
export async function inspectNarrow(name) {
  await page.setViewportSize({ width: 420, height: 860 });
  await page.screenshot({ path: `screenshots/${name}-narrow.png`, caret: "initial" });
  const overflowing = await page
    .locator("html, nav, main, dialog, .card > header, .stacks")
    .evaluateAll((all) =>
      all.filter((box) => box.scrollWidth > box.clientWidth + 1).map((box) => `${box.tagName} ${box.textContent?.slice(0, 80)}`),
    );
  faults.push(...overflowing.map((box) => `${name} is wider than 420 pixels: ${box}`));
  await page.setViewportSize(viewport);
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

/** @param {string} name @param {() => Promise<void>} act */
export const step = (name, act) =>
  test(name, async () => {
    await act().catch(async (error) => {
      await page.screenshot({ path: `screenshots/failed ${name}.png`, caret: "initial" });
      await press("Escape");
      faults.push(error.stack);
    });
    assert.equal(faults.splice(0).join("\n"), "");
  });

/** By Ctrl-K. @param {string} name */
export async function find(name) {
  await press("Control+k");
  await page.keyboard.insertText(name);
  await sees(name, "#hits [aria-selected=true]");
  await press("Enter");
}
