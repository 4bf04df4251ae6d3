// What the pages are made of. A section's script fills it, and shows a hidden one if it has data.

export const pages = {
  report: {
    script: 'src/main.js',
    style: 'src/style/report.css',
    title: 'nexapod simulation report',
    kind: 'Simulation report',
    schema: '<code>nexa.report/1</code>; columns\n  are base64 of little-endian numbers',
    sections: [
      { id: 'groups', link: 'Groups', title: 'Who waited', hidden: true },
      { id: 'trust', link: 'Validation', title: 'Wrong results and replicas', hidden: true },
      { id: 'money', link: 'Credits', title: 'Profit and payments', hidden: true },
      { id: 'utilisation', link: 'Utilization', title: 'Utilization by tier' },
      { id: 'queue', link: 'Queue', title: 'Jobs waiting and running' },
      { id: 'waiting', link: 'Waiting', title: 'How long jobs waited' },
      { id: 'slowdown', link: 'Slowdown', title: 'Bounded slowdown by job size' },
      { id: 'gantt', link: 'Jobs', title: 'Jobs on the machine' },
    ],
  },
  comparison: {
    script: 'src/comparison.ts',
    style: 'src/style/comparison.css',
    title: 'nexapod comparison',
    kind: 'Comparison of variants',
    schema: '<code>nexa.comparison_page/1</code>',
    sections: [{ id: 'variants', link: 'Variants', title: 'Who gains and who loses' }],
  },
  suspects: {
    script: 'src/suspects.ts',
    style: 'src/style/suspects.css',
    title: 'Suspect nodes',
    kind: 'Slurm accounting',
    schema: '<code>nexa.node_suspects/1</code>',
    sections: [{ id: 'evidence', link: 'Evidence', title: 'Evidence by node', hidden: true }],
  },
  study: {
    script: 'src/study/main.js',
    style: 'src/style/study.css',
    title: 'nexapod study',
    kind: 'Policy study',
    schema: '<code>nexa.study/1</code>',
    sections: [
      {
        id: 'holdout',
        link: 'Hold-out',
        title: 'On workloads that it was not tuned on',
        hidden: true,
      },
      { id: 'front', link: 'Front', title: 'What one objective costs the other', hidden: true },
      { id: 'points', link: 'Points', title: 'All points' },
      { id: 'slices', link: 'Slices', title: 'What each value does' },
      { id: 'convergence', link: 'Convergence', title: 'How the search went' },
      { id: 'schedules', link: 'Jobs', title: 'One run, job by job', hidden: true },
    ],
  },
};
