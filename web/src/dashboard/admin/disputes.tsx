import type { VNode } from 'preact';
import { useApi } from '../live.ts';
import { JobLink, Loaded, type PageProps, State, Table } from '../parts.tsx';
import { credits, dateTime } from '../text.ts';
import type { Dispute } from '../types.ts';

export const disputeOutcomes: Record<Dispute['state'], string> = {
  open: 'A trusted node runs the job again.',
  upheld: 'The result was wrong, and has been replaced.',
  rejected: 'The result stands.',
};

export function Disputes({ info }: PageProps): VNode {
  return (
    <>
      <p class="lead">
        A submitter can dispute an accepted result on the job's page. That takes a bond of{' '}
        {credits(info.dispute_bond)} in credits, from which the new run is paid if it confirms the
        result.
      </p>
      <Loaded from={useApi<{ disputes: Dispute[] }>('/disputes')}>
        {({ disputes }) => (
          <Table
            label="Disputes"
            rows={[...disputes].sort((a, b) => b.opened_us - a.opened_us)}
            empty={
              info.admin ? 'Nobody has disputed a result.' : 'None of your results is disputed.'
            }
            columns={[
              ['Job', (dispute) => <JobLink job={dispute.job} />],
              ['State', (dispute) => <State is={dispute.state} />],
              ['By', (dispute) => dispute.by],
              ['Opened', (dispute) => dateTime(dispute.opened_us)],
              ['Outcome', (dispute) => disputeOutcomes[dispute.state], 'wrap'],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}
