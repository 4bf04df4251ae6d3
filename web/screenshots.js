// Takes the manual's screenshots, from the commands that the manual shows. Needs Chromium.
//
// usage: NEXA=$PWD/build/release/cli/nexa node web/screenshots.js DIRECTORY [NAME...]

import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Nexad, skip, until, Visitor } from './test/dashboard_lab.js';

const root = fileURLToPath(new URL('..', import.meta.url));
const width = 1000;

// Each picture shows some sections of a report, down to `height` pixels.
const reports = {
  report: { command: 'sim run configs/scenarios/demo.yaml', sections: '#trust', height: 886 },
  'run-report': {
    command: 'sim run configs/scenarios/small-cluster.yaml',
    sections: '#utilisation',
    height: 800,
  },
  'credits-report': {
    command: 'sim run configs/scenarios/trust-and-money.yaml',
    sections: '#money',
    height: 945,
  },
  'site-report': {
    command: 'sim run configs/scenarios/campus.yaml',
    sections: '#summary',
    height: 935,
  },
  'comparison-report': {
    command:
      'sim compare configs/scenarios/campus.yaml --variant flat:set=PriorityWeightFairshare=0 ' +
      '--variant easy:policy=easy --variant audit:verify=5%',
    sections: '#variants',
    height: 875,
  },
  'study-report': { command: 'tune lab-study.yaml', sections: '#holdout, #points', height: 835 },
};

const run = (cwd, program, words) => execFileSync(program, words, { cwd, stdio: 'pipe' });

/** Returns a picture of the top of the page, without empty space below its end. */
async function capture(browser, limit) {
  await browser.settle();
  const bottom = await browser.run('document.querySelector("main").getBoundingClientRect().bottom');
  const clip = { x: 0, y: 0, width, height: Math.min(limit, Math.ceil(bottom)), scale: 1 };
  return Buffer.from((await browser.send('Page.captureScreenshot', { clip })).data, 'base64');
}

async function report({ browser }, work, { command, sections, height }) {
  const page = join(work, 'page.html');
  run(work, process.env.NEXA, [...command.split(' '), '--report', page]);
  await browser.open(pathToFileURL(page).href, { width, height });
  const [first] = sections.split(',');
  await browser.run(`document.head.appendChild(document.createElement('style')).textContent =
    'main > section:not(${sections}) { display: none } ${first} { margin-top: 0 }'`);
  return capture(browser, height);
}

async function suspects({ browser }, work) {
  const [record, page] = [join(work, 'sacct.txt'), join(work, 'page.html')];
  const write = 'import sys, suspects; suspects.write_record(sys.argv[1], 20_000, 60)';
  run(join(root, 'bench'), 'python3', ['-B', '-c', write, record]);
  run(work, process.env.NEXA, ['node', 'suspects', record, '--html', page]);
  await browser.open(pathToFileURL(page).href, { width, height: 950 });
  return capture(browser, 950);
}

/** The overview of a busy cluster, after it has caught a lying node. */
async function dashboard(user) {
  const liar =
    '  - {name: liar, tier: cpu, owner: eve, cores: 1, memory: 2 GiB, stake: 10,' +
    ' misbehaves: {as: lies}}\n';
  const cluster = readFileSync(join(root, 'configs/local.yaml'), 'utf8');
  const nexad = new Nexad(cluster.replace('nodes:\n', `nodes:\n${liar}`));
  try {
    await nexad.start();
    const script = 'sleep $((2 + NEXA_ARRAY_INDEX % 7)); echo $NEXA_ARRAY_INDEX > out';
    const job = { name: 'sweep', script, outputs: ['out'], time_limit: '1m', array: '1-40' };
    const file = nexad.write('job.json', JSON.stringify(job));
    await user.browser.open(await nexad.nexa('dashboard'), { width, height: 760 });
    for (let wave = 0; wave < 2; wave++) await nexad.nexa('submit', file, '--wait');
    await nexad.nexa('submit', file);
    await until(async () => /Jobs waiting [1-9]\d/.test(await user.text()));
    return await capture(user.browser, 760);
  } finally {
    await nexad.close();
  }
}

const pictures = { suspects, dashboard };
for (const [name, one] of Object.entries(reports))
  pictures[name] = (user, work) => report(user, work, one);

const [directory, ...chosen] = process.argv.slice(2);
if (skip || !directory || chosen.some((name) => !Object.hasOwn(pictures, name))) {
  const names = Object.keys(pictures).join('|');
  console.error(skip ? `screenshots.js ${skip}` : `usage: screenshots.js DIRECTORY [${names}]...`);
  process.exit(2);
}
const work = mkdtempSync(join(tmpdir(), 'nexa-screenshots-'));
cpSync(join(root, 'configs'), join(work, 'configs'), { recursive: true });
const studies = readFileSync(join(root, 'docs/tuning/studies.md'), 'utf8');
writeFileSync(join(work, 'lab-study.yaml'), /```yaml\n(.*?)```/s.exec(studies)[1]);
const user = await Visitor.start(work);
try {
  for (const name of chosen.length ? chosen : Object.keys(pictures)) {
    const file = join(directory, `${name}.png`);
    writeFileSync(file, await pictures[name](user, work));
    console.log(file);
  }
} finally {
  await user.browser.close();
  rmSync(work, { recursive: true, force: true });
}
