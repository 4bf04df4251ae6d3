// Drives the dashboard of a real nexad with configs/mesh.yaml, site nodes, a liar and an agent.
// The tests build on each other. With $NEXA_SCREENSHOTS, they save each page in that directory.

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { hasAxe, Nexad, skip, until, Visitor } from './dashboard_lab.js';

const cluster = readFileSync(new URL('../../configs/mesh.yaml', import.meta.url), 'utf8').replace(
  'nodes:\n',
  `nodes:
  - {name: "cpu-[1-3]", tier: cpu, owner: "lab-[1-3]", site: campus, cores: 1, memory: 1 GiB, stake: 10, price: 1}
  - {name: liar, tier: cpu, owner: eve, site: garage, cores: 1, memory: 1 GiB, stake: 10, misbehaves: {as: lies}}
`,
);
const markup = '<img src=x onerror=alert(1)><b>bold</b>';

describe('the dashboard', { skip }, () => {
  let nexad;
  let user;
  const tokens = {};
  const jobs = {};

  const signIn = async (name) => {
    const remote = tokens[name] ? ['--server', nexad.url, '--token', tokens[name]] : [];
    await user.browser.open(await nexad.nexa('dashboard', ...remote));
    await user.see(/live \S+ Sign out/);
  };
  const nodeState = async (name) => (await nexad.document('node', 'show', name)).state;

  /** Checks the current page in both themes, wide and narrow. */
  async function inspect(name) {
    await user.loaded();
    for (const [width, dark] of [
      [360, true],
      [1280, false],
    ]) {
      await user.display(width, dark);
      const overflow = 'document.documentElement.scrollWidth - innerWidth';
      await until(
        async () => (await user.browser.run(overflow)) <= 0,
        () => `${name} is wider than ${width}`,
      );
      if (hasAxe) assert.deepEqual(await user.violations(), [], `${name} at ${width}`);
      const folder = process.env.NEXA_SCREENSHOTS;
      if (folder) await user.saveScreenshot(join(folder, `${name}-${width}.png`));
    }
    const complaints = user.browser.complaints();
    assert.deepEqual(
      complaints.filter((text) => !text.startsWith('Failed to load resource')),
      [],
    );
  }

  async function download(link, name) {
    await user.press(link);
    const file = join(nexad.folder, name);
    await until(() => existsSync(file) && readFileSync(file).length > 0);
    return readFileSync(file, 'utf8');
  }

  before(async () => {
    nexad = new Nexad(cluster);
    await nexad.start();
    await nexad.nexa('node', 'drain', 'liar');
    user = await Visitor.start(nexad.folder);
    for (const [name, scope] of [
      ['alice', 'submit'],
      ['bob', 'submit'],
      ['carol', 'node'],
    ])
      tokens[name] = await nexad.token(name, scope);
  });
  after(async () => {
    await user?.browser.close();
    await nexad?.close();
  });

  it(
    'is checked against WCAG',
    { skip: !hasAxe && 'needs web/node_modules: run web/build.sh once' },
    async () => {
      await user.browser.open(nexad.url);
      await user.see('nexa dashboard');
      assert.deepEqual(await user.violations(), []);
      await user.browser.run('document.querySelector("h1").style.color = "#ccc"');
      assert.match(String(await user.violations()), /color-contrast/);
    },
  );

  it('signs in once with a link, and keeps the cookie from scripts', async () => {
    const link = await nexad.nexa('dashboard', '--user', 'alice');
    await user.browser.open(link);
    await user.see('There are no jobs yet');
    assert.deepEqual(await user.browser.run('[location.hash, document.cookie]'), ['#/', '']);
    const [cookie] = (await user.browser.send('Network.getAllCookies')).cookies;
    assert.deepEqual([cookie.httpOnly, cookie.secure, cookie.sameSite], [true, true, 'Strict']);
    assert.deepEqual(
      user.browser
        .requests()
        .filter((url) => !url.startsWith(nexad.url) && !url.startsWith('data:')),
      [],
    );
    await user.browser.open(link);
    await user.see('You are still signed in as alice');
    await user.press('Sign out');
    await user.see('With a token');
    await user.browser.open(link);
    await user.see('This sign-in link has expired or was used');
    await user.fill('Token', 'nexa_wrong');
    await user.press('Sign in');
    await user.see('The token is not valid');
    await inspect('sign-in');
    await user.fill('Token', tokens.alice);
    await user.press('Sign in');
    await user.see('alice Sign out');
  });

  it('has useful empty and error states', async () => {
    for (const [path, says] of [
      ['statement', 'and 1,000 with your first job'],
      ['disputes', 'None of your results is disputed'],
      ['checks', 'No job has been checked'],
      ['my-nodes', 'You contribute no machine yet'],
      ['contributors', 'Be the first'],
      ['nodes/cpu-1', 'This node has no history yet'],
      ['nodes?search=%25', 'No node matches'],
      [`nodes/${encodeURIComponent(markup)}`, `Unknown node '${markup}'`],
      ['jobs/99', 'Job 99 not found'],
      ['network', "requires a token with the scope 'admin'"],
      ['nowhere/%', 'There is no such page'],
    ]) {
      await user.go(path);
      await user.see(says);
    }
  });

  it('shows no error on a Submit form that nobody has edited', async () => {
    // As on a mesh without nodes of its own, where a job must allow contributors' machines.
    await user.browser.run(`{
      const real = fetch;
      const reasons = [{ text: 'no agent has joined', hint: '', pointer: '/offsite' }];
      window.restoreFetch = () => void (window.fetch = real);
      window.fetch = async (url, options) =>
        url.includes('dry_run') ? Response.json({ reasons }) : real(url, options);
    }`);
    await user.go('submit');
    await user.see('Describe the job to see its cost');
    assert.doesNotMatch(await user.text(), /No agent has joined/);
    await user.fill('Name', 'my-job');
    await user.see('No agent has joined');
    await user.browser.run('restoreFetch()');
    await user.go('jobs');
  });

  it('validates a job while it is typed, submits it, and downloads its verified result', async () => {
    await user.press('Submit');
    const [, cost] = await user.see(/Held ([\d.]+) You have 1,000/);
    await user.fill('Memory', '3 parsecs');
    await user.see(/Memory '3 parsecs' has .* Disk/);
    await user.fill('Memory', '64 MiB');
    await user.fill('Cores', '64');
    await user.see('Cores No node is large enough');
    await user.fill('Cores', '');
    await user.fill('Container image', 'registry.invalid/python:3.12');
    await user.see('The job is valid');
    await user.fill('Container image', '');
    await user.fill('Time limit', '1m');
    await user.fill('Provider', 'cpu-1');
    await user.attach('Input files', nexad.write('my words.txt', 'pear\napple\n'));
    const lines = [
      '#!/bin/bash',
      '#SBATCH -n 1',
      `echo '${markup}'`,
      'sleep 3',
      "sort '/input/my words.txt' > sorted.txt",
      '',
    ];
    await user.attach('Or load a script', nexad.write('from-windows.sh', lines.join('\r\n')));
    await user.see('#SBATCH lines have no effect here');
    await user.fill('Outputs', 'sorted.txt');
    await until(async () => Number((await user.see(/Held ([\d.]+)/))[1]) < cost / 10);
    await inspect('submit');
    await user.press('Submit job');
    jobs.sorted = (await user.see(/Job (\d+) my-job, submitted by alice/))[1];
    await user.see('Outcome accepted');
    await user.see(markup);
    await user.see(/nexad ([3-9]|\d{2,}) 0\.0/);
    assert.equal(await user.browser.run('document.querySelectorAll("main img").length'), 0);
    assert.equal(await download('sorted.txt', 'sorted.txt'), 'apple\npear\n');
    assert.match(await download('Result with signed', `job-${jobs.sorted}.tar`), /apple\npear/);
    await user.fill('Stars', '4');
    await user.fill('Comment', markup);
    await user.press('Rate');
    await user.see('Rating saved');
    assert.deepEqual((await nexad.document('job', 'show', jobs.sorted)).rating, {
      stars: 4,
      comment: markup,
    });
    await inspect('job');
  });

  it('says that an sbatch script that only prints is not verified by its output', async () => {
    // This cluster has no Slurm, so the verdict gets the member that tests/slurm checks.
    const stdout = {
      differing_lines: 1,
      replicas: [1, 2],
      lines: [{ line: 3, texts: ['41', '42'] }],
    };
    const excused = [{ name: 'fit.log', explanation: 'follows the clock', text: 'took [4.2] s' }];
    await user.browser.run(`{
      window.realFetch = fetch;
      window.fetch = async (url, options) => {
        const response = await realFetch(url, options);
        if (!url.endsWith('/verdict')) return response;
        const native = ${JSON.stringify({ files: [], file_count: 0, stdout, excused })};
        return Response.json({ ...(await response.json()), native });
      };
    }`);
    await user.press('Change rating');
    await user.see(/Excused fit.log: follows the clock: took \[4.2\] s/);
    await user.see(
      /only the exit status .* differs in 1 line line 3, replica 1: 41 line 3, replica 2: 42/,
    );
    await inspect('job-excused');
    await user.browser.run('void (window.fetch = realFetch)');
  });

  it('lists the checks of Slurm jobs, with names as text', async () => {
    // Likewise.
    const check = { name: markup, user: 'alice', ended_us: 1.79e15 };
    const checks = [
      { ...check, job: '12', outcome: 'wrong', reason: 'replicas on cpu-2 and cpu-3 agree in r' },
      { ...check, job: '40_7', name: 'sweep', outcome: 'confirmed', reason: 'cpu-2 reproduced r' },
    ];
    const obstacles = [{ obstacle: 'input_changed', count: 3 }];
    const tally = { confirmed: 31, wrong: 1, differs: 0, varies: 2, unchecked: 3, obstacles };
    const report = {
      nodes: [{ node: 'cpu-1', suspect: true, ...tally }],
      programs: [{ program: 'gmx', user: 'alice', ...tally }],
    };
    const page = await user.browser.run('location.href');
    await user.browser.run(`{
      const answers = ${JSON.stringify({ checks: { checks }, 'check-report': report })};
      window.fetch = async (url, options) => {
        const answer = answers[url.split('/').pop()];
        return answer ? Response.json(answer) : realFetch(url, options);
      };
    }`);
    await user.go('checks');
    await user.see(markup);
    await user.see(/cpu-1 suspect 31 1 0 2 3 input changed \(3\)/);
    await inspect('checks');
    await user.browser.run(`void (window.fetch = realFetch, location.href = '${page}')`);
    await until(() => user.browser.run('!!document.querySelector(".plot")'));
  });

  it('reads a chart with the arrow keys', async () => {
    await user.browser.run('document.querySelector(".plot").focus()');
    await user.browser.key('ArrowLeft');
    await user.see(/\ds: replica 1 0\.0/);
  });

  it('takes a job file with inputs, locates its errors, and shows where replicas differ', async () => {
    await user.go('submit');
    await user.press('Job file');
    const text = 'name: clock\nscript: cat /input/head > out; date +%s.%N >> out\noutputs: [out]\n';
    await user.fill('Job file in', `${text}inptus: [data/head]\n`);
    await user.see(/Line 4: Unknown key 'inptus'/);
    await user.attach('Load a job file', nexad.write('clock.yaml', `${text}inputs: [data/head]\n`));
    await user.see("lacks the input 'data/head'");
    await user.press('Remove my words.txt');
    await user.attach('The input files', nexad.write('head', 'first line\n'));
    await user.fill('Path of head', 'data/head');
    await user.see('The job is valid');
    await inspect('submit-file');
    await user.press('Submit job');
    await user.see(/Where replicas differ out Where line \d/);
    await inspect('job-differs');
  });

  it('says why each job waits, follows the list live, and cancels', async () => {
    await user.go('jobs');
    const first = await nexad.submit(tokens.alice, {
      script: `echo '${markup}'; sleep 600`,
      provider: 'cpu-2',
    });
    const second = await nexad.submit(tokens.alice, { script: 'seq 3 > out', after: [first] });
    await user.see(new RegExp(`${second} sample held .* waits for job ${first}`));
    await inspect('jobs');
    await user.press(`Job ${second}`);
    await user.see(`Why it waits job ${second} is held`);
    await user.go(`jobs/${first}`);
    await user.see(/1 nexad ([2-9]|\d{2,}) /);
    await user.fill('Follow', 'stdout');
    await user.see(`unverified ${markup}`);
    await inspect('job-running');
    await user.press('Cancel job');
    await user.see(/State running .* Press again to confirm/);
    await user.press('Cancel job');
    await user.see('State cancelled');
  });

  it('groups arrays and workflows, cancels them and submits them again', async () => {
    const remote = ['--server', nexad.url, '--token', tokens.alice];
    const values = { sample: ['a', 'b', '<b>c</b>', 'd'], dose: ['0.5'] };
    const sweep = { script: 'test $NEXA_ARRAY_INDEX != 2; seq 3 > out', array: { values } };
    const array = await nexad.submit(tokens.alice, { name: 'sweep', time_limit: '1m', ...sweep });
    const step = { outputs: ['out'], time_limit: '10m' };
    const steps = {
      prepare: { ...step, script: 'seq 3 > out' },
      fit: { ...step, script: 'sleep 600', array: '1-5', inputs: ['step://prepare/out'] },
      report: { ...step, script: 'seq 3 > out', after: ['fit'] },
    };
    await user.go('jobs');
    await user.see(/sweep .* 3 accepted, 1 failed Resubmit 1 job/);
    await nexad.nexa(
      'submit',
      nexad.write('flow.json', JSON.stringify({ name: 'flow', steps })),
      ...remote,
    );
    await user.see(/flow .* 7 prepare 1 accepted fit \d running, \d waiting report 1 held/);
    assert.doesNotMatch(await user.text(), /flow\.fit|sweep \[/);
    await inspect('jobs-grouped');
    for (let round = 0; round < 2; round++) {
      if (round > 0) await user.press('Resubmit 6 jobs');
      await user.press('Cancel 6 jobs');
      await user.press('Cancel 6 jobs');
      await user.see('fit 5 cancelled report 1 cancelled');
    }
    await user.press(`Array ${array}`);
    await user.fill('State', 'failed');
    await user.see(
      /Resubmit 1 job (?!.*sweep \[1\]).*sweep \[2\] dose=0.5 sample=<b>c<\/b> failed/,
    );
    await inspect('array');
  });

  it('opens a dispute, and shows the statement', async () => {
    await user.go(`jobs/${jobs.sorted}`);
    await user.press('Dispute, with a bond of 1');
    await user.press('Dispute, with a bond of 1');
    await user.see('The result stands');
    await user.press('Disputes');
    await user.see(`${jobs.sorted} rejected alice`);
    await inspect('disputes');
    await user.press('Statement');
    const { balance } = await nexad.document('credit', 'balance', '--account', 'alice');
    await user.see(` ${balance} `);
    await user.see(/Net cost of job/);
    await inspect('statement');
  });

  it("shows nothing of another user's jobs", async () => {
    await signIn('bob');
    await user.see('There are no jobs yet');
    assert.doesNotMatch(await user.text(), /Network/);
    await user.go(`jobs/${jobs.sorted}`);
    await user.see(`Job ${jobs.sorted} not found`);
    await user.go('nodes/cpu-1');
    assert.doesNotMatch(await user.text(), /Drain|Pardon/);
  });

  it('lets a contributor join, earn, set a price, pause and opt in', async () => {
    await signIn('carol');
    await user.press('Join with one command');
    await user.fill('Your token', "a'b");
    await user.see(`nexa agent join ${nexad.url} --token 'a'\\''b' && nexa agent run`);
    await inspect('join');
    await user.press('My nodes');
    await nexad.startAgent('desk', tokens.carol);
    await user.see('desk State up');
    const script = 'sleep 2; seq 3 > out';
    await nexad.submit(tokens.bob, { script, offsite: true, provider: 'desk' });
    await user.see(/Earned 0\.0\d+ by 1 node/);
    await user.go('contributors');
    await user.see(/carol \(you, not named to others\).*Nobody has opted in/);
    await user.go('my-nodes');
    await user.see('Idle because no job is waiting');
    await user.fill('Price per core hour', 'much');
    await user.press('Save');
    await user.see('an amount of credits');
    await user.fill('Price per core hour', '0.5');
    await user.fill('Raise the stake', '25');
    await user.press('Show my name', ' ');
    await user.press('Save');
    await user.see('Staked 25');
    const agent = () => nexad.document('agent', 'status', '--state', 'desk');
    await until(async () => (await agent()).price === '0.500000');
    await user.press('Pause');
    await user.see('desk State paused');
    assert.equal(await nodeState('desk'), 'paused');
    await user.press('Resume');
    await user.press('Withdraw');
    await user.see(/Moved [\d.]+ credits/);
    await user.see(/Last seen 2\d+-.* if it leaves now, it returns by 2\d+-/);
    await user.see(/Credits earned over time .* valid 0\.0\d+/);
    await inspect('my-nodes');
    await signIn('bob');
    await user.go('contributors');
    await user.see(/Contributor wall carol \d+ results?/);
    await inspect('contributors');
    await user.go('marketplace?order=price&tier=cpu');
    await user.see(/desk . ?cpu 0\.5 .* cpu-1 . ?cpu 1 .* 4\.0 of 5 \(1\)/);
    await inspect('marketplace');
    await user.press('Submit to cpu-3');
    await user.focus('Provider');
    assert.equal(await user.browser.run('document.activeElement.value'), 'cpu-3');
  });

  it('shows an administrator the liar, its evidence and who outvoted it', async () => {
    await signIn('root');
    await nexad.nexa('node', 'drain', 'liar', '--undo');
    const lied = await nexad.submit(tokens.bob, { script: 'seq 3 > out', provider: 'liar' });
    await until(async () => (await nodeState('liar')) === 'quarantined');
    await user.see(/Wrong results caught [1-9]\d* [1-9] nodes? flagged/);
    await inspect('overview');
    await user.press('Nodes');
    await user.see(/cpu-1 up .* liar quarantined/);
    await inspect('nodes');
    await user.fill('Show', 'flagged');
    await user.see(/Evidence (?!.*centre-).*liar quarantined/);
    await user.press('Network');
    await user.see(/Who verified whom .* liar 0 [1-9]|Who verified whom .* liar \S+ 0 [1-9]/);
    assert.doesNotMatch(
      await user.text(),
      /cpu-1 cpu-2 \d+ [1-9]/,
      'the clock counts against nobody',
    );
    await inspect('network');
    await user.fill('Show', 'site');
    await user.see('campus garage');
    await user.go('nodes/liar');
    await user.see(/Reason Wrong answer to control job \d+.*Reputation over time/);
    await inspect('node');
    await user.see(new RegExp(`Wrong in job ${lied}\\b`));
    assert.ok(await user.browser.run(`!!document.querySelector('main a[href="#/jobs/${lied}"]')`));
  });

  it('pardons, drains, screens and invites', async () => {
    await user.fill('Reason for a pardon', markup);
    await user.press('Pardon');
    await user.see(`with a refund of 10: ${markup}`);
    await user.go('nodes/cpu-3');
    await user.press('Drain');
    await user.see('State draining');
    assert.equal(await nodeState('cpu-3'), 'draining');
    await user.press('Undo drain');
    const [, passed] = await user.see(/State up .* Control jobs (\d+) passed/);
    await user.press('Screen');
    await user.see(`Control jobs ${Number(passed) + 1} passed`);
    await user.go('join');
    await user.fill("Contributor's name", 'dave');
    await user.press('Create token');
    await user.see(/--token nexa_\w+ &&/);
  });

  it('says when the connection is lost, and goes on after a restart of nexad', async () => {
    await signIn('alice');
    await user.see('clock');
    await nexad.stop();
    await user.see(/The connection to nexad is lost.* clock/);
    await inspect('lost');
    await nexad.start();
    await nexad.submit(tokens.alice, { name: 'afterwards', script: 'seq 3 > out' });
    await user.see(/live .* afterwards/);
    assert.doesNotMatch(await user.text(), /is lost/);
  });

  it('ends the session with the token that it came from', async () => {
    await nexad.nexa('token', 'revoke', tokens.alice);
    await user.see('Your session has ended');
    assert.doesNotMatch(await user.text(), /afterwards/);
  });
});
