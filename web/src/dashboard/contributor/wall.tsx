import type { VNode } from 'preact';
import { count, counted } from '../../format.js';
import { useApi } from '../live.ts';
import { Loaded, type PageProps, Section, Table } from '../parts.tsx';
import { credits } from '../text.ts';
import type { Credits } from '../types.ts';

interface Contributor {
  rank: number;
  owner?: string;
  listed: boolean;
  nodes: number;
  valid_results: number;
  earned?: Credits;
}

const leaders = 25;

export function Wall({ info }: PageProps): VNode {
  const nameOf = ({ owner, listed }: Contributor): string =>
    owner === info.user
      ? `${owner} (you${listed ? '' : ', not named to others'})`
      : listed && owner
        ? owner
        : 'anonymous';
  return (
    <Loaded
      from={useApi<{ contributors: Contributor[] }>('/leaderboard?limit=5000', { restMs: 5000 })}
    >
      {({ contributors }) => {
        const named = contributors
          .filter((one) => one.listed)
          .sort((a, b) => a.owner!.localeCompare(b.owner!));
        if (contributors.length === 0) {
          return (
            <p class="empty">
              Nobody contributes a machine yet. <a href="#/join">Be the first</a>.
            </p>
          );
        }
        return (
          <>
            <p class="lead">
              This cluster has {counted(contributors.length, 'contributor')}. Their names and
              earnings appear only if they opt in under <a href="#/my-nodes">My nodes</a>.
            </p>
            <Section title="Leaderboard">
              <Table
                label="Leaderboard"
                rows={contributors.filter((one) => one.rank <= leaders || one.owner === info.user)}
                columns={[
                  ['Rank', (one) => one.rank],
                  ['Contributor', nameOf, 'wrap'],
                  ['Nodes', (one) => count(one.nodes), 'number'],
                  ['Valid results', (one) => count(one.valid_results), 'number'],
                  [
                    'Credits earned',
                    (one) => (one.earned ? credits(one.earned) : 'private'),
                    'number',
                  ],
                ]}
              />
            </Section>
            <Section title="Contributor wall">
              {named.length === 0 && <p class="empty">Nobody has opted in yet.</p>}
              <ul class="wall">
                {named.map((one) => (
                  <li>
                    <b>{one.owner}</b> {counted(one.valid_results, 'result')}
                  </li>
                ))}
              </ul>
            </Section>
          </>
        );
      }}
    </Loaded>
  );
}
