// For bench/dashboard.py. Prints the milliseconds from navigation, with an empty cache, until each
// page has drawn its data: `node dashboard_timing.js SIGN_IN_LINK PAGE...`. The link comes first.

import { tmpdir } from 'node:os';
import { until, Visitor } from './dashboard_lab.js';

const [link, ...pages] = process.argv.slice(2);
const { browser } = await Visitor.start(tmpdir());
await browser.send('Network.setCacheDisabled', { cacheDisabled: true });
await browser.send('Page.addScriptToEvaluateOnNewDocument', {
  source: `new MutationObserver(() => {
    if (!document.querySelector('main :is(table, .facts, .empty)') || document.querySelector('[aria-busy]')) return;
    requestAnimationFrame(() => setTimeout(() => (window.drawnAt ??= performance.now())));
  }).observe(document, { childList: true, subtree: true })`,
});
const times = [];
try {
  for (const url of [link, ...pages.map((page) => `${link.split('#')[0]}#/${page}`)]) {
    await browser.open(url);
    times.push(await until(() => browser.run('window.drawnAt')));
    const problem = await browser.run('document.querySelector("[role=alert]")?.textContent');
    if (problem) throw new Error(`${url}: ${problem}`);
  }
} finally {
  await browser.close();
}
console.log(JSON.stringify(times));
