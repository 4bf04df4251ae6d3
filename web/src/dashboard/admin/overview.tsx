import type { VNode } from 'preact';
import { count, counted, duration, percent, real } from '../../format.js';
import { tierToken } from '../../theme.js';
import { Chart } from '../chart.tsx';
import { useApi } from '../live.ts';
import { Facts, Figures, Loaded, type PageProps, Section, Table, Tier } from '../parts.tsx';
import { credits, sentence, timeBetween, words } from '../text.ts';
import type { Credits, Info } from '../types.ts';

interface Condition {
  name: string;
  state: 'ok' | 'warning' | 'problem';
  found: string;
  help: string;
}

interface Cluster {
  conditions: Condition[];
  queue: { held: number; waiting: number; running: number; oldest_us?: number };
  tiers: { name: string; nodes: Record<string, number>; cores: number; busy: number }[];
  results: { valid: number; invalid: number; errors: number };
  flagged_nodes: number;
  screening: { periodic: boolean } & Record<
    'nodes' | 'tested' | 'swept' | 'window_s' | 'passed' | 'failed',
    number
  >;
  credits: Record<'held' | 'unvested' | 'earned' | 'staked', Credits>;
  open_disputes: number;
  history: { time_us: number[]; waiting: number[]; running: number[]; utilization: number[][] };
}

const sum = (values: number[]): number => values.reduce((all, one) => all + one, 0);

function Headline({ cluster }: { cluster: Cluster }): VNode {
  const { queue, tiers, results, screening, flagged_nodes: flagged } = cluster;
  const [busy, cores] = [sum(tiers.map((tier) => tier.busy)), sum(tiers.map((tier) => tier.cores))];
  const inFlow = Number(cluster.credits.held) + Number(cluster.credits.unvested);
  return (
    <Figures
      of={[
        [
          'Jobs waiting',
          count(queue.waiting + queue.held),
          queue.oldest_us
            ? `the oldest for ${timeBetween(queue.oldest_us)}`
            : 'none is ready to run',
        ],
        ['Jobs running', count(queue.running), <a href="#/jobs?state=running">show jobs</a>],
        [
          'Utilization',
          percent(busy / cores, 0),
          `replicas on ${count(busy)} of ${counted(cores, 'core')}`,
        ],
        [
          'Wrong results caught',
          count(results.invalid),
          <a href="#/nodes?show=flagged">{counted(flagged, 'node')} flagged</a>,
        ],
        [
          'Screening coverage',
          percent(screening.swept / screening.nodes, 0),
          `${count(screening.swept)} of ${counted(screening.nodes, 'node')}`,
        ],
        ['Credits in flow', credits(inFlow), 'held or unvested'],
      ]}
    />
  );
}

function Load({ cluster: { history, tiers }, info }: { cluster: Cluster; info: Info }): VNode {
  const seconds = history.time_us.map((us) => us / 1e6);
  const used = tiers
    .map((tier, rank) => ({ ...tier, rank }))
    .filter((tier) => Object.keys(tier.nodes).length > 0);
  const states = (nodes: Record<string, number>): string =>
    Object.entries(nodes)
      .sort((a, b) => b[1] - a[1])
      .map(([state, number]) => `${count(number)} ${words(state)}`)
      .join(', ');
  return (
    <Section title="Load">
      <div class="halves">
        <Chart
          title="Jobs"
          seconds={seconds}
          least={5}
          format={(jobs) => (Number.isInteger(jobs) ? count(jobs) : real(jobs))}
          lines={[
            { label: 'waiting', colour: 'ink-chart', values: history.waiting },
            { label: 'running', colour: 'ink-chart-2', values: history.running },
          ]}
        />
        <Chart
          title="Utilization by tier"
          seconds={seconds}
          least={1}
          format={(share) => percent(share, 0)}
          lines={used.map(({ name, rank }) => ({
            label: name,
            colour: tierToken(rank),
            values: history.utilization[rank],
          }))}
        />
      </div>
      <Table
        label="Tiers"
        rows={used}
        empty="The cluster has no nodes."
        columns={[
          ['Tier', (tier) => <Tier name={tier.name} info={info} />],
          [
            'Nodes',
            (tier) => (
              <a href={`#/nodes?tier=${encodeURIComponent(tier.name)}`}>{states(tier.nodes)}</a>
            ),
            'wrap',
          ],
          ['Cores busy', (tier) => count(tier.busy), 'number'],
          ['Cores in service', (tier) => count(tier.cores), 'number'],
          ['Utilization', (tier) => percent(tier.busy / tier.cores, 0), 'number'],
        ]}
      />
    </Section>
  );
}

function Totals({ cluster }: { cluster: Cluster }): VNode {
  const { results, screening, credits: money } = cluster;
  return (
    <div class="halves">
      <Section title="Verification">
        <Facts
          of={[
            [
              'Results',
              `${count(results.valid)} valid, ${count(results.invalid)} wrong, ${counted(results.errors, 'error')}`,
            ],
            [
              'Control jobs',
              `${count(screening.passed)} passed on ${counted(screening.tested, 'node')}, ${count(screening.failed)} failed`,
            ],
            [
              'Screening',
              `${counted(screening.swept, 'node')} passed a sweep of all cores in the last ${duration(screening.window_s)}.${screening.periodic ? '' : ' Periodic screening is off.'}`,
            ],
            ['Disputes', <a href="#/disputes">{count(cluster.open_disputes)} open</a>],
          ]}
        />
      </Section>
      <Section title="Credits">
        <Facts
          of={[
            ['Held for jobs', credits(money.held)],
            ['Unvested rewards', credits(money.unvested)],
            ['Earned by nodes', credits(money.earned)],
            ['Staked', credits(money.staked)],
          ]}
        />
      </Section>
    </div>
  );
}

function Health({ conditions }: { conditions: Condition[] }): VNode {
  return (
    <>
      {conditions
        .filter(({ state }) => state !== 'ok')
        .map(({ name, state, found, help }) => (
          <p class="notice" role="status">
            <strong>
              {sentence(state)} ({words(name)}):
            </strong>{' '}
            {found}. {sentence(help)}.
          </p>
        ))}
    </>
  );
}

export function Overview({ info }: PageProps): VNode {
  return (
    <Loaded from={useApi<Cluster>('/overview', { restMs: 2000 })}>
      {(cluster) => (
        <>
          <Health conditions={cluster.conditions} />
          <Headline cluster={cluster} />
          <Load cluster={cluster} info={info} />
          <Totals cluster={cluster} />
        </>
      )}
    </Loaded>
  );
}
