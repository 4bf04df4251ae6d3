// Rating a finished job, and disputing its result.

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { counted } from '../../format.js';
import { disputeOutcomes } from '../admin/disputes.tsx';
import { send } from '../api.ts';
import { Action, Field } from '../forms.tsx';
import { useApi } from '../live.ts';
import { Section, State } from '../parts.tsx';
import { credits, nowUs } from '../text.ts';
import type { Dispute, Info, Job } from '../types.ts';

function Rating({ job }: { job: Job }): VNode {
  const [stars, setStars] = useState(String(job.rating?.stars ?? 5));
  const [comment, setComment] = useState(job.rating?.comment ?? '');
  const rate = async (): Promise<string> => {
    await send('PUT', `/jobs/${job.job}/rating`, { stars: Number(stars), comment });
    return 'Rating saved.';
  };
  return (
    <Section title="Rating">
      <p class="empty">
        Ratings are shown with the nodes of the valid replicas. They have no effect on trust.
      </p>
      <Action label={job.rating ? 'Change rating' : 'Rate'} run={rate}>
        <Field
          label="Stars"
          value={stars}
          onChange={setStars}
          options={[5, 4, 3, 2, 1].map((n) => [String(n), counted(n, 'star')])}
        />
        <Field label="Comment" value={comment} onChange={setComment} />
      </Action>
    </Section>
  );
}

function Contest({ job, info }: { job: Job; info: Info }): VNode {
  const dispute = useApi<{ disputes: Dispute[] }>('/disputes').data?.disputes.find(
    (one) => one.job === job.job,
  );
  const obstacle = job.description.native?.snapshot
    ? 'A script from sbatch cannot run again for a dispute. Submit it with a higher --nexa-redundancy.'
    : nowUs() > job.ended_us! + info.dispute_window_s * 1e6 && 'The time for a dispute has passed.';
  const open = async (): Promise<void> => void (await send('POST', '/disputes', { job: job.job }));
  return (
    <Section title="Dispute">
      {dispute ? (
        <p role="status">
          <State is={dispute.state} />. {disputeOutcomes[dispute.state]}
        </p>
      ) : obstacle ? (
        <p class="empty">{obstacle}</p>
      ) : (
        <>
          <p class="empty">
            If you doubt the result, a trusted node runs the job again. If the result stands, your
            bond pays for that run.
          </p>
          <Action
            label={`Dispute, with a bond of ${credits(info.dispute_bond)}`}
            warning="A dispute cannot be withdrawn."
            run={open}
          />
        </>
      )}
    </Section>
  );
}

export function Feedback({ job, info }: { job: Job; info: Info }): VNode | null {
  if (job.state !== 'accepted') return null;
  return (
    <div class="halves">
      {job.user === info.user && <Rating job={job} />}
      <Contest job={job} info={info} />
    </div>
  );
}
