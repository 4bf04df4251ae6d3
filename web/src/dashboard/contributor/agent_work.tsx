// What one of the user's agents has run and earned.

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { nodePath } from '../api.ts';
import { Chart } from '../chart.tsx';
import { useApi } from '../live.ts';
import { Loaded, State, Table } from '../parts.tsx';
import { credits, dateTime, timeBetween } from '../text.ts';
import type { Credits } from '../types.ts';

interface Task {
  job: number;
  cores: number;
  state: string;
  started_us: number;
  ended_us?: number;
  control?: true;
  failure?: string;
  earned: Credits;
}

interface Work {
  tasks: Task[];
  earned: { time_us: number; credits: Credits }[];
}

const tasksAtFirst = 8;

function Tasks({ name, tasks }: { name: string; tasks: Task[] }): VNode {
  const [showsAll, setShowsAll] = useState(false);
  return (
    <>
      <Table
        label={`Tasks of ${name}`}
        rows={showsAll ? tasks : tasks.slice(0, tasksAtFirst)}
        empty="It has run no task yet."
        columns={[
          ['Job', (task) => `${task.job}${task.control ? ' (test)' : ''}`],
          ['Started', (task) => dateTime(task.started_us)],
          ['Run time', (task) => timeBetween(task.started_us, task.ended_us), 'number'],
          ['Cores', (task) => task.cores, 'number'],
          ['Result', (task) => <State is={task.state} />],
          ['Earned', (task) => credits(task.earned), 'number'],
          tasks.some((task) => task.failure) && ['Failure', (task) => task.failure, 'wrap'],
        ]}
      />
      {!showsAll && tasks.length > tasksAtFirst && (
        <p class="row">
          <button onClick={() => setShowsAll(true)}>Show the last {tasks.length} tasks</button>
        </p>
      )}
    </>
  );
}

export function AgentWork({ name }: { name: string }): VNode {
  return (
    <Loaded from={useApi<Work>(`${nodePath(name)}/work`, { restMs: 5000 })}>
      {({ tasks, earned }) => (
        <>
          {earned.length > 1 && (
            <Chart
              title="Credits earned over time"
              seconds={earned.map((point) => point.time_us / 1e6)}
              lines={[
                {
                  label: 'earned',
                  colour: 'honest',
                  values: earned.map((point) => Number(point.credits)),
                },
              ]}
              format={credits}
              least={0.001}
              stepped
            />
          )}
          <Tasks name={name} tasks={tasks} />
        </>
      )}
    </Loaded>
  );
}
