import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { count, counted, percent } from '../../format.js';
import { nodePath, send } from '../api.ts';
import { Chart } from '../chart.tsx';
import { Action, Field } from '../forms.tsx';
import { useApi } from '../live.ts';
import { Facts, Figures, Loaded, type PageProps, Section, State, Tier } from '../parts.tsx';
import {
  bytes,
  credits,
  dateTime,
  degradation,
  reputation,
  sentence,
  stars,
  words,
} from '../text.ts';
import type { ClusterNode, Info } from '../types.ts';

/** Only administrators can open every job that the evidence names. */
function withJobLinks(text: string, info: Info): ComponentChildren {
  if (!info.admin || !text) return text;
  return text
    .split(/\bjob (\d+)/)
    .map((part, index) => (index % 2 ? <a href={`#/jobs/${part}`}>job {part}</a> : part));
}

function Evidence({ node, info }: { node: ClusterNode; info: Info }): VNode {
  const { assessment, controls, pardon, strikes = [], wrong_results: wrong = [] } = node;
  const struck = strikes.map((one) => `${dateTime(one.time_us)}: job ${one.job} (${one.kind})`);
  return (
    <Section title="Evidence">
      <Facts
        of={[
          ['Assessment', <State is={assessment.status} />],
          ['Reason', withJobLinks(sentence(assessment.evidence), info)],
          [
            'Wrong in',
            wrong.length > 0 &&
              wrong.map(({ job, visible }, index) => (
                <>
                  {index > 0 && ', '}
                  {visible ? <a href={`#/jobs/${job}`}>job {job}</a> : `job ${job}`}
                </>
              )),
          ],
          ['Strikes', withJobLinks(struck.join('\n'), info)],
          ['Control jobs', `${count(controls.passed)} passed, ${count(controls.failed)} failed`],
          ['Last problem', withJobLinks(controls.problem ?? '', info)],
          ['Last clean sweep', controls.last_clean_us ? dateTime(controls.last_clean_us) : 'never'],
          [
            'Pardon',
            pardon &&
              `${dateTime(pardon.time_us)} by ${pardon.by}, with a refund of ${credits(pardon.refund)}: ${pardon.reason}`,
          ],
        ]}
      />
    </Section>
  );
}

function Reputation({ name }: { name: string }): VNode {
  type History = { points: { time_us: number; reputation_ppm: number }[] };
  return (
    <Section title="Reputation">
      <p class="empty">
        A cautious estimate of the share of correct results. It starts at 5 % and rises with each
        valid one.
      </p>
      <Loaded from={useApi<History>(`${nodePath(name)}/reputation`)}>
        {({ points }) =>
          points.length < 2 ? (
            <p>This node has no history yet.</p>
          ) : (
            <Chart
              title="Reputation over time"
              seconds={points.map((point) => point.time_us / 1e6)}
              lines={[
                {
                  label: 'reputation',
                  colour: 'honest',
                  values: points.map((point) => point.reputation_ppm / 1e6),
                },
              ]}
              format={(share) => percent(share, 0)}
              least={1}
              stepped
            />
          )
        }
      </Loaded>
    </Section>
  );
}

function Administration({ node }: { node: ClusterNode }): VNode {
  const [reason, setReason] = useState('');
  const path = nodePath(node.name);
  const drain = async (): Promise<string> => {
    await send('POST', `${path}/drain`, { undo: node.drained });
    return node.drained
      ? 'The drain has ended.'
      : 'Running replicas finish, and no new ones start.';
  };
  const screen = async (): Promise<string> => {
    type Screenings = { nodes: { result: string; detail?: string }[] };
    const [{ result, detail }] = (
      await send<Screenings>('POST', '/screenings', { nodes: [node.name] })
    ).nodes;
    return result === 'requested'
      ? 'A control job is queued.'
      : `Not screened: ${detail ?? result}.`;
  };
  const pardon = async (): Promise<string> => {
    const after = await send<ClusterNode>('POST', `${path}/pardon`, { reason });
    return `Pardoned, with a refund of ${credits(after.pardon?.refund ?? 0)} credits.`;
  };
  return (
    <Section title="Administration">
      <Action label={node.drained ? 'Undo drain' : 'Drain'} run={drain} />
      <Action label="Screen" run={screen} />
      <Action label="Pardon" run={pardon}>
        <Field
          label="Reason for a pardon, which the ledger records"
          value={reason}
          onChange={setReason}
          required
        />
      </Action>
    </Section>
  );
}

export function NodePage({ info, route }: PageProps): VNode {
  return (
    <Loaded from={useApi<ClusterNode>(nodePath(route.item))}>
      {(node) => (
        <>
          <Figures
            of={[
              [
                'State',
                words(node.state),
                node.slurm_reason ?? `${counted(node.running, 'replica')} running`,
              ],
              ['Reputation', reputation(node), node.trust],
              [
                'Valid results',
                count(node.results?.valid ?? 0),
                counted(node.results?.errors ?? 0, 'error'),
              ],
              [
                'Wrong results',
                count(node.results?.invalid ?? 0),
                `${count(node.results?.late ?? 0)} late`,
              ],
              ['Stake', credits(node.stake), 'credits'],
            ]}
          />
          <div class="halves">
            <Evidence node={node} info={info} />
            <Section title="Machine">
              <Facts
                of={[
                  ['Tier', <Tier name={node.tier} info={info} />],
                  ['Degraded', degradation(node)],
                  ['Owner', `${node.owner}${node.agent ? ' (agent)' : ''}`],
                  ['Site', node.site],
                  [
                    'Size',
                    `${counted(node.cores, 'core')}, ${bytes(node.memory_kib * 1024)}, ${counted(node.gpus, 'GPU')}`,
                  ],
                  ['Rating', stars(node)],
                ]}
              />
            </Section>
          </div>
          <Reputation name={node.name} />
          {info.admin && <Administration node={node} />}
        </>
      )}
    </Loaded>
  );
}
