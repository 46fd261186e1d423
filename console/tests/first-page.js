// For benchmarks/console: from the start of a navigation to the frame that shows the page, as the browser's clock has it.
import { endAll, Phantomd } from "./servers.js";
import { browser } from "./tab.js";

const rounds = 11;
const server = await new Phantomd().ready();

/** @param {string} selector what the page has once it is of use @param {string} login */
async function timeMs(selector, login) {
  const page = await browser.newPage();
  await page.goto(`${server.url}health`); // starts the tab's process
  await page.waitForTimeout(1000); // the browser is busy with a new window for a while
  await page.addInitScript(`sessionStorage.setItem("login", ${JSON.stringify(login)});
    window.shown = new Promise(function look(resolve) {
      requestAnimationFrame(() => document.querySelector("${selector}") ? resolve(performance.now()) : look(resolve));
    });`);
  await page.goto(server.url, { waitUntil: "commit" });
  const time = Number(await page.evaluate("shown"));
  await page.close();
  return time;
}

/** @type {{login: number[], overview: number[]}} */
const times = { login: [], overview: [] };
for (let round = 0; round < rounds; round++) {
  times.login.push(await timeMs("form", "null"));
  times.overview.push(await timeMs("main .note", (await server.post("login", { user: "postgres" })).text));
}
for (const [name, each] of Object.entries(times)) {
  const sorted = each.map(Math.round).sort((a, b) => a - b);
  console.log(`${name}: median ${sorted[rounds >> 1]} ms, from ${sorted[0]} to ${sorted.at(-1)}, of ${rounds} loads`);
}
await browser.close();
await endAll();
