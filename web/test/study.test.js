import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ranks } from '../src/study/holdout.js';
import { brief, importance, parameterTicks } from '../src/study/parameter.js';
import { selected } from '../src/study/parallel.js';
import { difference, ratioOf, scoreOf, scoreTicks } from '../src/study/scores.js';
import { leadText } from '../src/study/summary.js';
import { Browser, findChromium } from './browser.js';
import { sampleDocument } from './sample.js';

/** Two parameters, of which the second has a say for one choice of the first. */
function sampleStudy(objectives = 1) {
  const points = Array.from({ length: 60 }, (_, i) => {
    const [a, b] = [(i * 0.37) % 1, (i * 0.61) % 1];
    return {
      places: [a, b],
      texts: [a < 0.5 ? 'saf' : 'formula', a < 0.5 ? null : String(b)],
      scores: [a < 0.5 ? -0.2 : b - 0.6, 0.3 - b].slice(0, objectives),
      violation: 0,
      blocks: 6,
    };
  });
  return {
    schema: 'nexa.study/1',
    name: 'sample </script> study',
    file: 'study.yaml',
    complete: true,
    runs: 400,
    runs_saved: 100,
    objectives: [
      { figure: 'wait_s.mean', maximize: false },
      { figure: 'utilization', maximize: true },
    ].slice(0, objectives),
    parameters: [
      { name: 'policy.order', choices: ['saf', 'formula'], from: 0, to: 1, logarithmic: false },
      { name: 'policy.order.a', choices: null, from: 1, to: 1000, logarithmic: true },
    ],
    baselines: ['FCFS', 'SJF'],
    best: [3],
    points,
    instances: ['KTH'],
    holdout_blocks: ['KTH 1/2', 'KTH 2/2'],
    holdout: [
      ['FCFS', null, 0, 0, 0, 'the default'],
      ['SJF', null, -0.1, -0.3, 0.1, 'not distinguishable from the default'],
      ['#4', 3, -0.3, -0.4, -0.2, 'better than the default'],
    ].map(([name, point, mean, low, high, assessment], i) => ({
      name,
      point,
      means: [80 - 10 * i],
      difference: mean,
      low,
      high,
      assessment,
    })),
    schedules: [],
  };
}

/** Runs of so many jobs, as the page gets them. */
const sampleSchedules = (...counts) =>
  counts.map((count, i) => {
    const { gantt, load } = sampleDocument(count);
    return { name: `#${i + 1} on KTH 1/2`, tiers: load.tiers, gantt };
  });

test('scores are shown as percentages of the default', () => {
  assert.equal(difference(0), '±0 %');
  assert.equal(difference(scoreOf(0.43)), '−57 %');
  assert.equal(difference(scoreOf(1.052)), '+5.2 %');
  assert.equal(difference(1), '∞');
  assert.ok(Math.abs(ratioOf(scoreOf(7)) - 7) < 1e-12);
  const ticks = scoreTicks(-0.6, 0.3, 0.1);
  assert.ok(ticks.some(({ text }) => text === 'default'));
  for (let i = 1; i < ticks.length; i++) assert.ok(ticks[i].value - ticks[i - 1].value >= 0.1);
});

test('an axis has the choices of its parameter, or numbers of its range', () => {
  const [order, a] = sampleStudy().parameters;
  assert.deepEqual(parameterTicks(order), [
    { value: 0.25, text: 'saf' },
    { value: 0.75, text: 'formula' },
  ]);
  assert.deepEqual(
    parameterTicks(a).map(({ text }) => text),
    ['1', '5.62', '31.6', '178', '1000'],
  );
  assert.equal(brief(0.00002), '2e-5');
});

test('a parameter explains what lies between the parts of its range', () => {
  const places = Array.from({ length: 1000 }, (_, i) => (i * 0.6180339887) % 1);
  const other = Array.from({ length: 1000 }, (_, i) => (i * 0.4142135623) % 1);
  const scores = places.map((place) => Math.floor(place * 10));
  assert.ok(importance(places, scores) > 0.99);
  assert.ok(importance(other, scores) < 0.05);
  assert.equal(importance([null, null], [1, 2]), 0);
});

test('brushes keep the points that pass all of them', () => {
  const axes = [{ places: [0.1, 0.5, 0.9] }, { places: [0.2, null, 0.8] }];
  assert.deepEqual(selected([0, 1, 2], axes, []), [0, 1, 2]);
  assert.deepEqual(selected([0, 1, 2], axes, [[0, 0.6]]), [0, 1]);
  assert.deepEqual(selected([0, 1, 2], axes, [undefined, [0, 1]]), [0, 2]);
});

test('equal figures share a rank', () => {
  assert.deepEqual(ranks([3, 1, 3, 2], false), [3, 1, 3, 2]);
  assert.deepEqual(ranks([3, 1, 3, 2], true), [1, 4, 1, 3]);
});

test('the text says what was found, and what is not known', () => {
  const data = sampleStudy();
  data.points.forEach((point, i) => {
    point.name = `#${i + 1}`;
  });
  assert.match(leadText(data), /is #4\..* wait_s.mean differs by −46 %.*: better than the default/);
  data.holdout[2].assessment = 'unknown: needs 6 blocks';
  assert.match(leadText(data), /Assessment: unknown: needs 6 blocks\./);
  assert.match(leadText({ ...data, holdout: [], complete: false }), /nobody knows.+not come to/);
});

const chromium = findChromium();

describe('the page of a study', { skip: chromium ? false : 'needs Chromium' }, () => {
  let browser;
  let folder;
  const open = async (data, options) => {
    const file = join(folder, 'study.html');
    const template = readFileSync(new URL('../dist/study.html', import.meta.url), 'utf8');
    const json = JSON.stringify(data).replaceAll('<', '\\u003c');
    writeFileSync(file, template.split('@NEXA_REPORT_DATA@').join(json));
    await browser.open(pathToFileURL(file).href, options);
  };
  const shown = (id) => browser.run(`!document.getElementById('${id}').hidden`);

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'nexa-study-'));
    browser = await Browser.start(chromium);
  });
  after(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  test('opens from a file without a complaint, in any width and colours', async () => {
    for (const objectives of [1, 2]) {
      for (const options of [{}, { dark: true }, { width: 400 }]) {
        await open(sampleStudy(objectives), options);
        assert.deepEqual(browser.complaints(), []);
        assert.equal(browser.requests().filter((url) => !url.startsWith('file:')).length, 0);
        assert.equal(await shown('front'), objectives === 2);
        const overflow = 'document.documentElement.scrollWidth - innerWidth';
        assert.ok((await browser.run(overflow)) <= 0);
      }
    }
  });

  test('a study without an end shows what there is', async () => {
    const nothing = { points: [], best: [], holdout: [], complete: false };
    await open({ ...sampleStudy(), ...nothing });
    assert.deepEqual(browser.complaints(), []);
    assert.equal(await shown('holdout'), false);
  });

  test('the runs of some points share their time, and a job is found in each', async () => {
    await open({ ...sampleStudy(), schedules: sampleSchedules(200, 100) });
    assert.deepEqual(browser.complaints(), []);
    assert.equal(await shown('schedules'), true);
    const texts = (selector) =>
      browser.run(`[...document.querySelectorAll('#schedules ${selector}')]
        .map((node) => node.textContent)`);
    assert.deepEqual(await texts('h3'), ['#1 on KTH 1/2', '#2 on KTH 1/2']);
    const find = (job) =>
      browser.run(`(() => {
        document.getElementById('job-number').value = '${job}';
        document.querySelector('#schedules .finder').requestSubmit();
      })()`);
    await find(50);
    for (const told of await texts('.readout')) assert.match(told, /^Job 50 /);
    await find(150);
    const [first, second] = await texts('.readout');
    assert.match(first, /^Job 150 /);
    assert.equal(second, '');
    await find(300);
    assert.deepEqual(await texts('.answer'), ['job 300 is not drawn']);
  });

  test('a drag along an axis keeps some points', async () => {
    await open(sampleStudy());
    const captionOf = `document.querySelector('.selection caption').textContent`;
    assert.equal(await browser.run(captionOf), 'The best 12 of 60 points');
    await browser.run(`document.querySelector('.parallel').scrollIntoView({ block: 'center' })`);
    const box = await browser.run(`(() => {
      const { left, top } = document.querySelector('.parallel').getBoundingClientRect();
      return { left, top };
    })()`);
    const x = box.left + 70;
    const button = { button: 'left', buttons: 1, clickCount: 1 };
    await browser.mouse('mousePressed', x, box.top + 200, button);
    await browser.mouse('mouseMoved', x, box.top + 260, button);
    await browser.mouse('mouseMoved', x, box.top + 340, button);
    await browser.mouse('mouseReleased', x, box.top + 340, button);
    assert.match(await browser.run(captionOf), /^The best 12 of (2|3)\d points$/);
    await browser.run(`document.querySelector('#points-body > button').click()`);
    assert.equal(await browser.run(captionOf), 'The best 12 of 60 points');
  });
});
