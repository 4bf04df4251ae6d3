import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { counted } from '../../format.js';
import { send } from '../api.ts';
import { Action } from '../forms.tsx';
import { useApi } from '../live.ts';
import {
  Figures,
  Loaded,
  NodeLink,
  type PageProps,
  Section,
  State,
  Table,
  toneOf,
  Verbatim,
} from '../parts.tsx';
import { credits, dateTime, nowUs, sentence, timeBetween, words } from '../text.ts';
import type { Job, Replica, Verdict } from '../types.ts';
import { ComparisonHint, Replaced } from './assurance.tsx';
import { Feedback } from './job_feedback.tsx';
import { Logs, Outputs } from './job_files.tsx';
import { Payments } from './job_payments.tsx';
import { Differences, VerdictFacts } from './job_verdict.tsx';
import { isOpen } from './jobs.tsx';
import { LiveLog } from './live_log.tsx';

function Timeline({ job }: { job: Job }): VNode {
  const now = nowUs();
  const endOf = (replica: Replica): number => replica.ended_us ?? now;
  const end = Math.max(job.ended_us ?? now, ...job.replicas.map(endOf));
  const share = (us: number): string => `${(100 * us) / Math.max(end - job.submitted_us, 1)}%`;
  const bar = (replica: Replica): VNode => (
    <div
      class="track"
      role="img"
      aria-label={`Started ${timeBetween(job.submitted_us, replica.started_us)} after submission`}
    >
      <div
        class={toneOf(replica.state)}
        style={{
          left: share(replica.started_us - job.submitted_us),
          width: share(endOf(replica) - replica.started_us),
        }}
      />
    </div>
  );
  return (
    <Section title="Replicas">
      <Table
        label="Replicas"
        rows={job.replicas}
        empty="No replica has started."
        columns={[
          ['Replica', (replica) => replica.replica],
          ['Node', (replica) => <NodeLink name={replica.node} />],
          ['Purpose', (replica) => words(replica.purpose)],
          ['State', (replica) => <State is={replica.state} />],
          ['Run time', (replica) => timeBetween(replica.started_us, endOf(replica)), 'number'],
          [`Timeline: ${timeBetween(job.submitted_us, end)} from submission`, bar],
          job.replicas.some((replica) => replica.failure) && [
            'Failure',
            (replica) => replica.failure?.message,
            'wrap',
          ],
        ]}
      />
    </Section>
  );
}

function Waiting({ job }: { job: Job }): VNode {
  return (
    <Section title="Why it waits">
      <Loaded from={useApi<{ text: string }>(`/jobs/${job.job}/explanation`)}>
        {({ text }) => <Verbatim>{text}</Verbatim>}
      </Loaded>
    </Section>
  );
}

function Headline({ job }: { job: Job }): VNode {
  const { money } = job;
  const cost = money ? Number(money.reward) + Number(money.fee) + Number(money.arbitration) : 0;
  return (
    <Figures
      of={[
        ['State', job.state, job.ended_us && dateTime(job.ended_us)],
        [
          'Waited',
          timeBetween(job.submitted_us, job.started_us ?? job.ended_us),
          `since ${dateTime(job.submitted_us)}`,
        ],
        ['Replicas', String(job.replicas.length), `${counted(job.cores, 'core')} each`],
        isOpen(job)
          ? ['Held', credits(job.quote.worst_case), 'credits, for the worst case']
          : ['Cost', credits(cost), 'credits'],
      ]}
    />
  );
}

async function resubmit({ job }: Job): Promise<string | void> {
  const { jobs } = await send<{ jobs: { job: number }[] }>('POST', '/resubmissions', {
    jobs: [String(job)],
  });
  if (jobs.length === 0) return 'It has been submitted again already.';
  location.hash = `#/jobs/${jobs[0].job}`;
}

export function JobPage({ info, route }: PageProps): VNode {
  const path = `/jobs/${encodeURIComponent(route.item)}`;
  const [ticks, setTicks] = useState(false);
  const loading = useApi<Job>(path, { ticks });
  const isDecided = loading.data !== undefined && !isOpen(loading.data);
  const verdict = useApi<Verdict>(isDecided ? `${path}/verdict` : null);
  useEffect(
    () => setTicks(loading.data?.replicas.some((replica) => !replica.ended_us) ?? false),
    [loading.data],
  );
  const mayChange = info.admin || info.scope === 'submit';
  return (
    <Loaded from={loading}>
      {(job) => (
        <>
          <p class="lead">
            <b>{job.name}</b>, submitted by {job.user}. {job.reason && `${sentence(job.reason)}.`}
          </p>
          {verdict.data && <Replaced verdict={verdict.data} />}
          {job.assurance?.level === 'node_record' && <ComparisonHint />}
          <Headline job={job} />
          {!isDecided && mayChange && (
            <Action
              label="Cancel job"
              warning="Its work so far is lost."
              run={() => send('POST', `${path}/cancel`).then(() => 'Cancelled.')}
            />
          )}
          {['failed', 'cancelled'].includes(job.state) && mayChange && job.user === info.user && (
            <Action label="Resubmit" run={() => resubmit(job)} />
          )}
          {(job.state === 'waiting' || job.state === 'held') && <Waiting job={job} />}
          <Timeline job={job} />
          {job.state === 'running' && mayChange && !job.description.isolation && (
            <LiveLog job={job.job} />
          )}
          {isDecided && job.replicas.length > 0 && (
            <Loaded from={verdict}>
              {(found) => (
                <>
                  <VerdictFacts verdict={found} />
                  <Differences verdict={found} />
                  <Outputs
                    key={`${found.canonical} ${found.assurance.level}`}
                    job={job}
                    verdict={found}
                  />
                  <Logs job={job} verdict={found} />
                </>
              )}
            </Loaded>
          )}
          {job.replicas.length > 0 && <Payments job={job} ticks={ticks} />}
          {isDecided && mayChange && <Feedback job={job} info={info} />}
          <details class="data">
            <summary>Job description</summary>
            <Verbatim>{JSON.stringify(job.description, null, 2)}</Verbatim>
          </details>
        </>
      )}
    </Loaded>
  );
}
