import type { VNode } from 'preact';
import { count } from '../../format.js';
import { tierToken } from '../../theme.js';
import { Chart } from '../chart.tsx';
import { useApi } from '../live.ts';
import { Facts, Loaded, Section, Table } from '../parts.tsx';
import { credits, exactCredits } from '../text.ts';
import type { Credits, Job } from '../types.ts';

interface Payment {
  replica: number;
  node: string;
  seconds: number;
  word?: string;
  accrual: { second: number; credits: Credits }[];
}

function Accrual({ replicas }: { replicas: Payment[] }): VNode {
  const seconds = [
    ...new Set(replicas.flatMap(({ accrual }) => accrual.map((point) => point.second))),
  ].sort((a, b) => a - b);
  const lines = replicas.map(({ replica, accrual, seconds: last }, index) => {
    let next = 0;
    const valueAt = (second: number): number | null => {
      while (accrual[next + 1]?.second <= second) next += 1;
      return second > last ? null : Number(accrual[next].credits);
    };
    return { label: `replica ${replica}`, colour: tierToken(index), values: seconds.map(valueAt) };
  });
  return (
    <Chart
      title="Credits by second of run time"
      seconds={seconds}
      lines={lines}
      format={credits}
      least={1e-5}
      elapsed
      stepped
    />
  );
}

export function Payments({ job, ticks }: { job: Job; ticks: boolean }): VNode {
  const money = (name: keyof NonNullable<Job['money']>): string | undefined =>
    job.money && exactCredits(job.money[name]);
  return (
    <Section title="Payment">
      <Loaded
        from={useApi<{ mode: string; replicas: Payment[] }>(`/jobs/${job.job}/stream`, { ticks })}
      >
        {({ mode, replicas }) => (
          <>
            <p class="empty">
              {mode === 'none'
                ? 'This cluster books the price at the verdict.'
                : 'This cluster books the price while a replica runs.'}{' '}
              The verdict decides which replicas are paid.
            </p>
            {replicas.some((one) => one.seconds > 0) && <Accrual replicas={replicas} />}
            <div class="halves">
              <Table
                label="Price of each replica"
                rows={replicas}
                columns={[
                  ['Replica', (one) => one.replica],
                  ['Timed by', (one) => (one.word ? 'signed heartbeats' : 'nexad')],
                  ['Seconds', (one) => count(one.seconds), 'number'],
                  ['Price', (one) => exactCredits(one.accrual.at(-1)!.credits), 'number'],
                ]}
              />
              <Facts
                of={[
                  ['Held', money('held')],
                  ['Rewards', money('reward')],
                  ['Fee', money('fee')],
                  ['Arbitration', money('arbitration')],
                  ['Refunded', money('refund')],
                ]}
              />
            </div>
          </>
        )}
      </Loaded>
    </Section>
  );
}
