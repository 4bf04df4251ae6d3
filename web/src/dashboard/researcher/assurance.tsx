// How far a result is verified, and whether it was replaced.

import type { VNode } from 'preact';
import { counted } from '../../format.js';
import { JobLink, State } from '../parts.tsx';
import { dateTime } from '../text.ts';
import type { Assurance, Verdict } from '../types.ts';

export const compareLabel = 'Always compare the result with an independent one';

export function Level({ of: { level, partial } }: { of: Assurance }): VNode {
  if (level === 'compared') return <State is={partial ? 'verified_in_part' : 'verified'} />;
  return <State is={level === 'node_record' ? 'not_compared' : level} />;
}

export function assuranceText({ level, compared_with, reason = '' }: Assurance): string {
  if (level === 'compared') return `compared with ${counted(compared_with, 'independent result')}`;
  if (level === 'partly') return 'compared, but some values are unverified';
  return level === 'node_record' ? "accepted on the node's record" : reason;
}

export function ComparisonHint(): VNode {
  return (
    <p class="notice">
      A result that was not compared rests on one node's record, and is not verified. To demand a
      comparison, choose “{compareLabel}” in the form, or use <code>nexa submit --compare</code>.
    </p>
  );
}

function JobLinks({ jobs }: { jobs: { job: number; use?: string }[] }): VNode {
  return (
    <>
      {jobs.length === 1 ? 'job ' : 'jobs '}
      {jobs.map(({ job, use }, index) => (
        <>
          {index > 0 && ', '}
          <JobLink job={job} />
          {use && ` (${use})`}
        </>
      ))}
    </>
  );
}

export function RecentlyReplaced({ jobs }: { jobs: { job: number }[] }): VNode {
  return (
    <p class="notice" role="alert">
      The accepted result was wrong and has been replaced in <JobLinks jobs={jobs} />.
    </p>
  );
}

export function Replaced({ verdict }: { verdict: Verdict }): VNode | null {
  const { replaced_us, used_by = [], used_by_complete } = verdict;
  if (!replaced_us) return null;
  return (
    <p class="notice" role="alert">
      The earlier result was wrong, and was replaced on {dateTime(replaced_us)}. Download it again.{' '}
      {used_by.length > 0 && (
        <>
          The wrong result was used by <JobLinks jobs={used_by} />.{' '}
        </>
      )}
      {used_by_complete
        ? used_by.length === 0 && 'None of your jobs used the wrong result.'
        : 'Further jobs may have used it.'}
    </p>
  );
}
