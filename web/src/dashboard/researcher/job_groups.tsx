// Arrays and workflows, each as one row with its progress.

import type { VNode } from 'preact';
import { count, counted } from '../../format.js';
import { send, withQuery } from '../api.ts';
import { Action } from '../forms.tsx';
import { Section, Table, toneOf } from '../parts.tsx';
import { dateTime } from '../text.ts';
import type { Info, JobRow } from '../types.ts';

type Counts = Partial<Record<JobRow['state'], number>>;

interface Tasks {
  array?: number;
  job?: number;
  size: number;
  counts: Counts;
}

interface Submitted {
  name: string;
  user: string;
  /** Of a workflow. Two of one name differ in it. */
  directory?: string;
  submitted_us: number;
}

export interface JobGroups {
  arrays?: (Submitted & Tasks)[];
  workflows?: (Submitted & { steps: (Tasks & { step: string })[] })[];
}

/** An array has one part, and a workflow one for each step. */
export interface Group extends Submitted {
  parts: (Tasks & { step?: string })[];
}

const states = ['accepted', 'failed', 'cancelled', 'running', 'waiting', 'held'] as const;
const openStates = ['running', 'waiting', 'held'] as const;
const mostGroups = 30;

const sumOf = (parts: Tasks[], wanted: readonly JobRow['state'][]): number =>
  parts.reduce((sum, { counts }) => wanted.reduce((all, one) => all + (counts[one] ?? 0), sum), 0);

/** The open ones first, then the newest. */
export function groupsOf({ arrays = [], workflows = [] }: JobGroups): Group[] {
  const steps = new Set(workflows.flatMap(({ steps }) => steps.map((step) => step.array)));
  const isOpen = ({ parts }: Group): number => Math.sign(sumOf(parts, openStates));
  return [
    ...workflows.map((one) => ({ ...one, parts: one.steps })),
    ...arrays.filter((one) => !steps.has(one.array)).map((one) => ({ ...one, parts: [one] })),
  ].sort((a, b) => isOpen(b) - isOpen(a) || b.submitted_us - a.submitted_us);
}

function Progress({ part }: { part: Group['parts'][0] }): VNode {
  const present = states.filter((state) => part.counts[state]);
  const address = part.array
    ? withQuery('#/jobs', { array: part.array })
    : part.job && `#/jobs/${part.job}`;
  const title = part.step ?? `Array ${part.array}`;
  return (
    <div class="progress">
      {address ? <a href={address}>{title}</a> : <span>{title}</span>}
      <div aria-hidden="true">
        {present.map((state) => (
          <span class={toneOf(state)} style={{ flexGrow: part.counts[state] }} />
        ))}
      </div>
      <span>
        {present.map((state) => `${count(part.counts[state] ?? 0)} ${state}`).join(', ') ||
          'not submitted'}
      </span>
    </div>
  );
}

function GroupActions({ group, info }: { group: Group; info: Info }): VNode {
  const open = sumOf(group.parts, openStates);
  const failed = sumOf(group.parts, ['failed', 'cancelled']);
  const cancel = async (): Promise<void> => {
    // From the last step, so that each is cancelled instead of failing with the one before it.
    for (const part of [...group.parts].reverse()) {
      if (sumOf([part], openStates) === 0) continue;
      await send('POST', part.array ? `/arrays/${part.array}/cancel` : `/jobs/${part.job}/cancel`);
    }
  };
  const resubmit = async (): Promise<void> => {
    const parts = group.parts.filter((part) => part.size > 0);
    const jobs = parts.map((part) => (part.array ? `${part.array}_all` : String(part.job)));
    await send('POST', '/resubmissions', { jobs });
  };
  return (
    <>
      {open > 0 && (
        <Action
          key="cancel"
          label={`Cancel ${counted(open, 'job')}`}
          warning="Their work so far is lost."
          run={cancel}
        />
      )}
      {failed > 0 && group.user === info.user && (
        <Action key="resubmit" label={`Resubmit ${counted(failed, 'job')}`} run={resubmit} />
      )}
    </>
  );
}

export function Groups({ groups, info }: { groups: Group[]; info: Info }): VNode {
  // With a key, a pending confirmation does not pass to the group that takes over a row.
  const actions = (group: Group): VNode => (
    <GroupActions
      key={`${group.user} ${group.name} ${group.directory} ${group.parts[0].array}`}
      group={group}
      info={info}
    />
  );
  return (
    <Section title="Arrays and workflows">
      <Table
        label="Arrays and workflows"
        rows={groups.slice(0, mostGroups)}
        columns={[
          ['Name', (group) => group.name],
          info.admin && ['User', (group) => group.user],
          ['Submitted', (group) => dateTime(group.submitted_us)],
          ['Jobs', (group) => count(sumOf(group.parts, states)), 'number'],
          ['Progress', (group) => group.parts.map((part) => <Progress part={part} />), 'wrap'],
          (info.admin || info.scope === 'submit') && ['Actions', actions, 'wrap'],
        ]}
      />
      {groups.length > mostGroups && (
        <p class="empty">
          These are {mostGroups} of {count(groups.length)}. Filter by name to find another.
        </p>
      )}
    </Section>
  );
}
