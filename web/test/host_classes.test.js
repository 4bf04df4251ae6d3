// The dashboard of a real nexad explains a replica that differs only by rounding.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { it } from 'node:test';
import { Nexad, skip, Visitor } from './dashboard_lab.js';

const cluster = `name: test.example/main
welcome: 100000
nodes:
  - {name: "new-[1-3]", tier: cpu, owner: "lab-[1-3]", memory: 1 GiB, host_class: v4/amd/glibc}
  - {name: "old-[1-3]", tier: cpu, owner: "home-[1-3]", memory: 1 GiB, host_class: v2/amd/glibc}
`;
// Half of the pairs of replicas differ.
const job = {
  name: 'sample',
  script: 'echo 0.300000000000000$((RANDOM % 2))4 > out',
  outputs: ['out'],
};

it('says that a replica differs in the last bits', { skip }, async (test) => {
  const nexad = new Nexad(cluster);
  await nexad.start();
  test.after(() => nexad.close());
  let id = 0;
  do {
    assert.ok(++id <= 40);
    await nexad.nexa('submit', nexad.write('job.json', JSON.stringify(job)), '--wait');
  } while ((await nexad.document('job', 'verdict', `${id}`)).replicas.length === 2);

  const user = await Visitor.start(nexad.folder);
  try {
    await user.browser.open(await nexad.nexa('dashboard'));
    await user.see(/live \S+ Sign out/);
    await user.go(`jobs/${id}`);
    await user.see(/Hardware replica \d \(v\d\/amd\/glibc\) differs from the result in the last/);
    await user.see(/With these outputs in the job file.*rtol=1e-12/s);
    const folder = process.env.NEXA_SCREENSHOTS;
    if (folder) await user.saveScreenshot(join(folder, 'host-classes.png'));
  } finally {
    await user.browser.close();
  }
});
