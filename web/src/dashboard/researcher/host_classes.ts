import type { Verdict } from '../types.ts';

const skippedChecks = {
  spot_check: 'a trusted audit was drawn, but no trusted node gave a result',
  cross_class: 'an audit by another host class was drawn, but no such node gave a result',
};

/** What unlike hardware did to a verdict. */
export function hostClassFacts(verdict: Verdict): [string, string][] {
  const { replicas, comparisons, host_classes: classes = {}, skipped_check: skipped } = verdict;
  const where = comparisons.some(({ unjudged }) => unjudged)
    ? 'by what may be rounding, or in files that were compared only by digest'
    : 'in the last bits';
  const lines = replicas
    .filter(({ ground }) => ground === 'rounding' || ground === 'host_class')
    .map(
      ({ replica, ground, host_class: name = 'unknown class' }) =>
        `replica ${replica} (${name}) differs from the result ${ground === 'rounding' ? where : 'as its class does'}; it is paid`,
    );
  if (classes.paired_by && classes.learned_from) {
    lines.push(
      `replicas of this program are compared within one class (${classes.paired_by}), as job ${classes.learned_from} showed to be necessary`,
    );
  }
  if (classes.diverges) {
    lines.push('unlike classes get very different results, so no other class audits this one');
  }
  if (classes.contradicted) {
    lines.push('WARNING: another class got a different result, and no trusted node could decide');
  }
  return [
    ['Hardware', lines.join('\n')],
    ['Not audited', skipped ? skippedChecks[skipped] : ''],
  ];
}
