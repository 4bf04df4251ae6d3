import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { counted } from '../../format.js';
import { ApiError, nodePath, send, withQuery } from '../api.ts';
import { Action, Check, Field } from '../forms.tsx';
import { useApi } from '../live.ts';
import { Facts, Figures, Loaded, NodeLink, type PageProps, Pager, State, Tier } from '../parts.tsx';
import {
  bytes,
  credits,
  dateTime,
  degradation,
  exactCredits,
  reputation,
  sentence,
  timeBetween,
} from '../text.ts';
import type { ClusterNode, Credits, Info, NodeList } from '../types.ts';
import { AgentWork } from './agent_work.tsx';

type Agent = ClusterNode & Required<Pick<ClusterNode, 'agent' | 'earnings'>>;

/** Each open one makes nexad read an account's whole statement. */
const mostOpenAtFirst = 3;

function advice({ state, assessment }: Agent): string {
  return state === 'offline' ? "Start it with 'nexa agent run'." : sentence(assessment.evidence);
}

function vesting({ earnings }: Agent): string {
  const when = earnings.vested_by_us
    ? `by ${dateTime(earnings.vested_by_us)} at the latest, unless a result is disputed`
    : 'once further results confirm it';
  return Number(earnings.unvested) > 0 ? `${credits(earnings.unvested)}, withdrawable ${when}` : '';
}

function stakeReturn({ earnings, state, agent }: Agent): string {
  const stake = credits(earnings.stake);
  if (Number(earnings.stake) === 0) return stake;
  if (state === 'expelled') return `${stake}, not returned to an expelled node`;
  const when =
    state === 'quarantined'
      ? 'after its quarantine'
      : earnings.vested_by_us
        ? `by ${dateTime(earnings.vested_by_us)}`
        : 'once its results are settled';
  return agent.left
    ? `${stake}, returns to you ${when}`
    : `${stake}; if it leaves now, it returns ${when}`;
}

function Terms({ node }: { node: Agent }): VNode {
  // Only what was edited is sent, so that a change made on the machine is not undone.
  const [edited, setEdited] = useState<{ price?: Credits; stake?: Credits; listed?: boolean }>({});
  const edit = (changed: typeof edited): void => setEdited({ ...edited, ...changed });
  const save = async (): Promise<string> => {
    if (Number(edited.stake) < Number(node.stake))
      throw new ApiError(400, {
        detail: 'the stake can only be raised; it is returned when the node leaves',
      });
    await send('PUT', `${nodePath(node.name)}/offer`, edited);
    setEdited({});
    return 'Saved.';
  };
  return (
    <Action label="Save" run={save}>
      <Field
        label="Price per core hour (0: the rate)"
        value={edited.price ?? exactCredits(node.agent.price)}
        onChange={(price) => edit({ price })}
        required
      />
      <Field
        label="Raise the stake to"
        value={edited.stake ?? ''}
        onChange={(stake) => edit({ stake: stake || undefined })}
        placeholder={exactCredits(node.stake)}
      />
      <Check on={edited.listed ?? node.agent.listed} onChange={(listed) => edit({ listed })}>
        Show my name and earnings to other users
      </Check>
    </Action>
  );
}

function AgentCard({ node, info, open }: { node: Agent; info: Info; open: boolean }): VNode {
  const [showsWork, setShowsWork] = useState(open);
  const path = nodePath(node.name);
  const { earnings, agent } = node;
  const pause = async (): Promise<void> =>
    void (await send('PUT', `${path}/availability`, { paused: !agent.paused }));
  const payOut = (route: string) => async (): Promise<string> =>
    `Moved ${credits((await send<{ withdrawn: Credits }>('POST', `${path}/${route}`)).withdrawn)} credits to your account.`;
  return (
    <section>
      <h2>
        <NodeLink name={node.name} />
      </h2>
      <div class="halves">
        <Facts
          of={[
            [
              'State',
              <>
                <State is={node.state} /> {advice(node)}
              </>,
            ],
            [
              'Offers',
              <>
                <Tier name={node.tier} info={info} />, {counted(node.cores, 'core')},{' '}
                {bytes(node.memory_kib * 1024)}
              </>,
            ],
            ['Degraded', degradation(node)],
            ['Running', counted(node.running, 'replica')],
            ['Idle because', node.idle],
            [
              'Last seen',
              agent.seen_us
                ? `${dateTime(agent.seen_us)}, ${timeBetween(agent.seen_us)} ago`
                : 'never',
            ],
            ['Measured speed', node.measured_speed],
            ['Reputation', reputation(node)],
            ['Rate', `${credits(node.rate)} per core hour`],
            ['Earned', credits(earnings.earned)],
            ['Unvested', vesting(node)],
            ['Stake', stakeReturn(node)],
          ]}
        />
        {info.manages_agents && (
          <div>
            {node.state !== 'revoked' && <Terms node={node} />}
            {node.state !== 'revoked' && (
              <Action label={agent.paused ? 'Resume' : 'Pause'} run={pause} />
            )}
            <Action label={`Withdraw ${credits(earnings.withdrawable)}`} run={payOut('withdraw')} />
            {!agent.left && (
              <Action
                label="Leave the cluster"
                warning="This revokes the machine's key."
                run={payOut('leave')}
              />
            )}
          </div>
        )}
      </div>
      {showsWork ? (
        <AgentWork name={node.name} />
      ) : (
        <p class="row">
          <button onClick={() => setShowsWork(true)}>Show tasks and earnings of {node.name}</button>
        </p>
      )}
    </section>
  );
}

export function MyNodes({ info, route }: PageProps): VNode {
  return (
    <Loaded
      from={useApi<NodeList>(withQuery('/nodes', { owner: info.user, cursor: route.query.cursor }))}
    >
      {(page) => {
        const agents = page.nodes.filter((node): node is Agent => node.earnings !== undefined);
        const total = (kind: 'earned' | 'unvested' | 'withdrawable' | 'stake'): string =>
          credits(agents.reduce((sum, node) => sum + Number(node.earnings[kind]), 0));
        if (agents.length === 0) {
          return (
            <p class="empty">
              You contribute no machine yet. <a href="#/join">Join with one command</a>.
            </p>
          );
        }
        return (
          <>
            <Figures
              of={[
                ['Earned', total('earned'), `by ${counted(agents.length, 'node')}`],
                ['Unvested', total('unvested'), 'until nobody can dispute it'],
                ['Withdrawable', total('withdrawable'), <a href="#/statement">to your account</a>],
                ['Staked', total('stake'), 'credits'],
              ]}
            />
            {!info.manages_agents && (
              <p class="notice">To change your nodes, sign in with a token of the scope node.</p>
            )}
            {agents.map((node) => (
              <AgentCard
                key={node.name}
                node={node}
                info={info}
                open={agents.length <= mostOpenAtFirst}
              />
            ))}
            <Pager page={page} route={route} />
          </>
        );
      }}
    </Loaded>
  );
}
