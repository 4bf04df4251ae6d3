import type { VNode } from 'preact';
import { count, counted } from '../../format.js';
import { Facts, Problem, Section, State, Verbatim } from '../parts.tsx';
import { dateTime, sentence, words } from '../text.ts';
import type { Difference, JudgedLines, Verdict } from '../types.ts';
import { assuranceText, Level } from './assurance.tsx';
import { hostClassFacts } from './host_classes.ts';

const causes: Record<string, string | undefined> = {
  poison: 'it failed in the same way on several nodes',
  unplaceable: 'no node could run a further replica',
  nondeterministic: 'its results differ from run to run',
};

const judgedText = (rows: JudgedLines[]): string =>
  rows
    .map(({ name, explanation, text }) => [name, explanation, text].filter(Boolean).join(': '))
    .join('\n');

/** What was compared of a script from sbatch. */
function nativeFacts({ native, assurance }: Verdict): [string, string][] {
  if (!native || assurance.level !== 'compared') return [];
  const { files, stdout, excused = [], unverified = [] } = native;
  // A list that is cut short does not show which files are whole.
  const isCut = (native.unverified_count ?? 0) > unverified.length;
  const whole = files.filter((file) => !isCut && !unverified.some(({ name }) => name === file));
  const unlisted = unverified.length === 0 ? native.file_count - files.length : 0;
  const more = unlisted > 0 ? ` and ${count(unlisted)} more` : '';
  const facts: [string, string][] = [];
  if (unverified.length > 0) facts.push(['Unverified', judgedText(unverified)]);
  if (whole.length > 0 || unverified.length === 0) {
    facts.push(['Verified', whole.join(', ') + more || 'only the exit status']);
  }
  if (excused.length > 0) facts.push(['Excused', judgedText(excused)]);
  if (!stdout?.differing_lines) return facts;
  const lines = stdout.lines.flatMap(({ line, texts }) =>
    texts.map((text, index) => `line ${line}, replica ${stdout.replicas[index]}: ${text}`),
  );
  return [
    ...facts,
    [
      'Standard output',
      [`not verified: it differs in ${counted(stdout.differing_lines, 'line')}`, ...lines].join(
        '\n',
      ),
    ],
  ];
}

export function VerdictFacts({ verdict }: { verdict: Verdict }): VNode {
  const { quorum, revised, unverified = [], warnings = [] } = verdict;
  const revisions = revised.map(
    (one) =>
      `${dateTime(one.time_us)}: ${one.canonical_changed ? 'the result was replaced' : 'the result stands'}`,
  );
  return (
    <Section title="Verdict">
      {warnings.map(({ message, hint }) => (
        <Problem fault={{ detail: message, hint }} />
      ))}
      <Facts
        of={[
          ['Outcome', <State is={verdict.outcome} />],
          [
            'Assurance',
            <>
              <Level of={verdict.assurance} /> ({assuranceText(verdict.assurance)})
            </>,
          ],
          ['Cause', verdict.why && (causes[verdict.why] ?? words(verdict.why))],
          ['Decided by', verdict.rule !== 'none' && words(verdict.rule)],
          [
            'Agreement',
            verdict.canonical && `${quorum.agreeing} of ${counted(quorum.of, 'result')}`,
          ],
          ['Result', verdict.canonical && `that of replica ${verdict.canonical}`],
          ['Digest', verdict.digest && <code>{verdict.digest}</code>],
          ...nativeFacts(verdict),
          ...hostClassFacts(verdict),
          ['Not verified', unverified.map(({ path, part }) => `${path}: ${part}`).join('\n')],
          ['Revised', revisions.join('\n')],
        ]}
      />
      {verdict.host_classes?.suggestion && !verdict.diagnosis?.suggestion && (
        <>
          <p>With these outputs in the job file, the job could use all nodes alike:</p>
          <Verbatim>{verdict.host_classes.suggestion.yaml}</Verbatim>
        </>
      )}
    </Section>
  );
}

function Finding({ difference }: { difference: Difference }): VNode {
  const { member, line, offset, values = [] } = difference;
  const place = [
    member,
    line && `line ${count(line)}`,
    offset !== undefined && `byte ${count(offset)}`,
  ]
    .filter(Boolean)
    .join(', ');
  return (
    <Facts
      of={[
        [
          'Where',
          place &&
            `${place}${difference.count > 1 ? `, and ${count(difference.count - 1)} more like it` : ''}`,
        ],
        ...values.map(({ replica, text }): [string, VNode] => [
          `Replica ${replica}`,
          <code>{text}</code>,
        ]),
        ['Detail', difference.detail],
        ['Likely cause', sentence(difference.explanation)],
        ['Remedy', sentence(difference.remedy)],
      ]}
    />
  );
}

export function Differences({
  verdict: { comparisons, diagnosis },
}: {
  verdict: Verdict;
}): VNode | null {
  const unequal = comparisons.filter((comparison) => !comparison.equal);
  if (unequal.length === 0 && !diagnosis) return null;
  const files = diagnosis?.differing.slice(0, 10) ?? [];
  const more = (diagnosis?.differing_count ?? 0) - files.length;
  return (
    <Section title="Where replicas differ">
      {files.map(({ name, differences }) => (
        <>
          <h3>{name}</h3>
          {differences.map((difference) => (
            <Finding difference={difference} />
          ))}
        </>
      ))}
      {more > 0 && <p>Differences are also in {counted(more, 'other file')}.</p>}
      {diagnosis?.suggestion && (
        <>
          <p>With these outputs in the job file, the replicas would agree:</p>
          <Verbatim>{diagnosis.suggestion.yaml}</Verbatim>
        </>
      )}
      <details class="data" open={files.length === 0}>
        <summary>Comparisons</summary>
        <Facts
          of={unequal.map(({ a, b, reason }) => [`Replicas ${b} and ${a}`, reason ?? 'differ'])}
        />
      </details>
    </Section>
  );
}
