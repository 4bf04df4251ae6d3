import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Browser, findChromium } from './browser.js';

const chromium = findChromium();
const skip = !chromium && 'no Chromium';

test('the page of suspects marks a node, and shows names as text', { skip }, async (context) => {
  const start = '2026-11-01T00:00:00';
  const healthy = { name: 'n1', status: 'normal', jobs: 9, failed: 0, expected: 1, time: null };
  const evidence = [{ kind: 'failures', text: '<b>ann</b>', jobs: [{ start }] }];
  const nodes = [
    { ...healthy, name: 'n2', status: 'suspect', failed: 9, evidence },
    { ...healthy, evidence: [] },
  ];
  const json = JSON.stringify({ from: start, to: start, summary: [], warnings: [], nodes });
  const folder = mkdtempSync(join(tmpdir(), 'nexa-suspects-'));
  const browser = await Browser.start(chromium);
  context.after(async () => {
    await browser.close();
    rmSync(folder, { recursive: true });
  });
  const file = join(folder, 'page.html');
  const template = readFileSync(new URL('../dist/suspects.html', import.meta.url), 'utf8');
  writeFileSync(file, template.replace('@NEXA_REPORT_DATA@', json));
  await browser.open(pathToFileURL(file).href, { width: 400 });
  assert.deepEqual(browser.complaints(), []);
  const textOf = (selector) => browser.run(`document.querySelector('${selector}').textContent`);
  assert.equal(await textOf('circle.suspect'), 'n2: suspect');
  assert.equal(await textOf('#evidence p'), '<b>ann</b>');
  assert.ok((await browser.run('document.documentElement.scrollWidth - innerWidth')) <= 0);
});
