// Walks through the dashboard's main pages in Firefox. The queue must have one dead item with the error "no disk".
// Usage: QUERATOR_API_KEY=… node tour.js FIREFOX ADDRESS QUEUE
// It uses Puppeteer, because Playwright needs WebDriver BiDi commands that Firefox ESR does not have.
import assert from 'node:assert/strict';
import puppeteer from 'puppeteer-core';

const [executablePath, address, queue] = process.argv.slice(2);
const PATIENCE_MILLIS = 60_000;

await using browser = await puppeteer.launch({ browser: 'firefox', executablePath, timeout: 2 * PATIENCE_MILLIS, extraPrefsFirefox: { 'network.dns.disabled': true } });
const page = await browser.newPage();
page.setDefaultTimeout(PATIENCE_MILLIS);
await page.setViewport({ width: 1280, height: 900 });
/** @type {string[]} */
const problems = [];
page.on('pageerror', error => problems.push(String(error)));
page.on('console', message => message.type() === 'error' && problems.push(message.text()));

/** @param {string} text */
const see = text => page.waitForFunction(wanted => document.body.textContent.includes(wanted), {}, text);
/** @param {string} label */
const press = label => page.locator(`::-p-xpath(//*[self::a or self::button][starts-with(normalize-space(), "${label}")])`).click();
/** @param {string} id @param {string} text */
const fill = (id, text) => page.locator(`dialog[open] #${id}`).fill(text);

async function confirm() {
  await page.locator('dialog[open] footer button:last-child').click();
  await page.waitForSelector('dialog[open]', { hidden: true });
}

/** @param {string} hash @param {string} text that the page must show */
async function open(hash, text) {
  await page.evaluate(to => (location.hash = to), hash);
  await see(text);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth), 0, `${hash} is too wide`);
}

await page.goto(address);
await fill('key', process.env.QUERATOR_API_KEY ?? '');
await confirm();
await see('1 dead item waits for your decision');
await press('Group and redrive');
await see('no disk');
await press('Redrive…');
await confirm();

await open('#/queues', 'Notice');
await open(`#/queue/${queue}`, '1 item is ready');
await page.waitForSelector('rate-chart canvas');
await press('Produce an item');
await fill('utf8', '{"order": 17}');
await confirm();
await press('Items');
await see('2 found among 2');
await page.locator('main tbody tr:last-child a').click();
await see('What happened');
await see('order: 17');

await open(`#/queue/${queue}`, 'History');
await press('New schedule');
await fill('name', 'yearly');
await fill('cron', '@yearly');
await see('1 Jan');
await confirm();
await see('The item of each run');
await open('#/cluster', '1 node serves all');
await open('#/access', 'yours');
await press('Sign out');
await see('Enter your API key');
assert.deepEqual(problems, []);
