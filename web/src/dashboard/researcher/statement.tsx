import type { VNode } from 'preact';
import { withQuery } from '../api.ts';
import { Filter } from '../forms.tsx';
import { useApi } from '../live.ts';
import { Figures, JobLink, Loaded, type PageProps, Pager, Table } from '../parts.tsx';
import { credits, dateTime, exactCredits, words } from '../text.ts';
import type { Balance, Credits, Paged } from '../types.ts';

interface Line {
  time_us: number;
  event: string;
  what: string;
  other: string;
  job?: number;
  slurm_job?: number;
  amount: Credits;
  reserved?: Credits;
  released?: Credits;
  balance: Credits;
  net_cost?: Credits;
}

export function Statement({ route }: PageProps): VNode {
  const { account, cursor } = route.query;
  const lines = withQuery('/credits/statement', { account, cursor, newest_first: true, limit: 50 });
  return (
    <>
      <div class="row">
        <Filter route={route} name="account" label="Another account, such as org:physics" />
      </div>
      <Loaded from={useApi<Balance>(withQuery('/credits/balance', { account }))}>
        {({ balance, held, available, welcome, debt, restriction }) => (
          <Figures
            of={[
              [
                'Balance',
                credits(balance),
                welcome
                  ? `and ${credits(welcome)} with your first job`
                  : `exactly ${exactCredits(balance)}`,
              ],
              ['Held', credits(held), 'for open jobs and disputes'],
              [
                'Available',
                credits(available),
                Number(debt) > 0 || restriction
                  ? `debt ${credits(debt ?? 0)}, restriction: ${restriction ?? 'none'}`
                  : 'credits',
              ],
            ]}
          />
        )}
      </Loaded>
      <Loaded from={useApi<Paged & { lines: Line[] }>(lines, { restMs: 5000 })}>
        {(page) => (
          <>
            <Table
              label="Transfers"
              rows={page.lines}
              empty="This account has no transfers yet."
              columns={[
                ['Time', (line) => dateTime(line.time_us)],
                ['What', (line) => `${words(line.what)}: ${words(line.event)}`],
                [
                  'Job',
                  (line) =>
                    line.job ? (
                      <JobLink job={line.job} />
                    ) : (
                      line.slurm_job && `Slurm ${line.slurm_job}`
                    ),
                ],
                ['Other account', (line) => line.other],
                [
                  'Held',
                  (line) => line.reserved ?? (line.released && `-${line.released}`),
                  'number',
                ],
                ['Amount', (line) => (Number(line.amount) === 0 ? '' : line.amount), 'number'],
                ['Net cost of job', (line) => line.net_cost, 'number'],
                ['Balance', (line) => line.balance, 'number'],
              ]}
            />
            <Pager page={page} route={route} />
          </>
        )}
      </Loaded>
    </>
  );
}
