import type { VNode } from 'preact';
import { useApi } from '../live.ts';
import { type Column, Loaded, NodeLink, Section, State, Table } from '../parts.tsx';
import { dateTime, words } from '../text.ts';
import type { Check, CheckReport, CheckTally } from '../types.ts';

const outcomes = ['confirmed', 'partly', 'wrong', 'differs', 'varies', 'unchecked'] as const;

const tallyColumns: Column<CheckTally>[] = [
  ...outcomes.map((outcome): Column<CheckTally> => [
    outcome.replace(/^./, (first) => first.toUpperCase()),
    (row) => row[outcome],
    'number',
  ]),
  [
    'Unchecked because',
    (row) =>
      row.obstacles
        .slice(0, 3)
        .map(({ obstacle, count }) => `${words(obstacle)} (${count})`)
        .join(', '),
    'wrap',
  ],
];

function Totals({ report }: { report: CheckReport }): VNode {
  const isUsed = (row: CheckTally): boolean => outcomes.some((outcome) => row[outcome] > 0);
  return (
    <>
      <Section title="By node">
        <Table
          label="Checks by node"
          rows={report.nodes.filter(isUsed)}
          empty="No node has been checked."
          columns={[
            ['Node', (row) => <NodeLink name={row.node} />],
            ['State', (row) => <State is={row.suspect ? 'suspect' : 'ok'} />],
            ...tallyColumns,
          ]}
        />
      </Section>
      <Section title="By program">
        <Table
          label="Checks by program"
          rows={report.programs}
          empty="No program has been checked."
          columns={[['Program', (row) => row.program], ['User', (row) => row.user], ...tallyColumns]}
        />
      </Section>
    </>
  );
}

export function Checks(): VNode {
  return (
    <>
      <p class="lead">
        A check repeats an ordinary Slurm job on other nodes, and compares the results. Ask for one
        with <code>sbatch --nexa-check</code>; <code>nexa check JOB</code> shows the diagnosis.
      </p>
      <Loaded from={useApi<{ checks: Check[] }>('/checks')}>
        {({ checks }) => (
          <Table
            label="Latest checks"
            rows={checks.slice(0, 50)}
            empty="No job has been checked."
            columns={[
              ['Slurm job', (check) => check.job],
              ['Name', (check) => check.name],
              ['User', (check) => check.user],
              ['Ended', (check) => dateTime(check.ended_us)],
              ['Outcome', (check) => <State is={check.outcome} />],
              ['Reason', (check) => check.reason, 'wrap'],
            ]}
          />
        )}
      </Loaded>
      <Loaded from={useApi<CheckReport>('/check-report')}>
        {(report) => <Totals report={report} />}
      </Loaded>
    </>
  );
}
