import type { VNode } from 'preact';
import { withQuery } from '../api.ts';
import { anyOf, Filter } from '../forms.tsx';
import { useApi } from '../live.ts';
import { JobLink, Loaded, type PageProps, Pager, State, Table } from '../parts.tsx';
import { dateTime, timeBetween } from '../text.ts';
import type { Info, JobRow, Paged } from '../types.ts';
import { ComparisonHint, Level, RecentlyReplaced } from './assurance.tsx';
import { type Group, Groups, groupsOf, type JobGroups } from './job_groups.tsx';

interface JobList extends Paged, JobGroups {
  jobs: JobRow[];
  replaced?: { job: number }[];
}

const assuranceCell = ({ assurance, replaced_us }: JobRow): VNode => (
  <>
    {assurance && <Level of={assurance} />} {replaced_us && <State is="replaced" />}
  </>
);

const openStates = ['held', 'waiting', 'running'];
export const isOpen = (job: JobRow): boolean => openStates.includes(job.state);

/** With a filter for the state, the tasks of arrays are listed like other jobs. */
function queryOf({ state = '', name, user, cursor, array }: PageProps['route']['query']): string {
  const page = { cursor, limit: 50 };
  if (array) return withQuery('/jobs', { ...page, tasks: `${array}_${state || 'all'}` });
  return withQuery('/jobs', {
    ...page,
    state,
    name,
    user,
    all: !openStates.includes(state),
    newest_first: true,
    group_arrays: !state,
  });
}

function ArrayHead({ array, info }: { array: string; info: Info }): VNode {
  const { data } = useApi<JobGroups>(withQuery('/jobs', { group_arrays: true, limit: 1 }));
  const arrays = data?.arrays?.filter((one) => String(one.array) === array) ?? [];
  return (
    <>
      <p class="lead">
        The tasks of array {array}. <a href="#/jobs">All jobs</a>
      </p>
      {arrays.length > 0 && <Groups groups={groupsOf({ arrays })} info={info} />}
    </>
  );
}

export function Jobs({ info, route }: PageProps): VNode {
  const { state, name, user, cursor, array } = route.query;
  const groupsIn = (page: JobList): Group[] =>
    groupsOf(page).filter(
      (group) =>
        !name ||
        [group.name, ...group.parts.map(({ step }) => `${group.name}.${step}`)].includes(name),
    );
  const empty =
    state || name || user || cursor || array ? (
      'No job matches these filters.'
    ) : (
      <>
        There are no jobs yet. <a href="#/submit">Submit one</a>.
      </>
    );
  return (
    <>
      {array && <ArrayHead array={array} info={info} />}
      <div class="row">
        <Filter
          route={route}
          name="state"
          label="State"
          options={anyOf([...openStates, 'accepted', 'failed', 'cancelled'])}
        />
        {!array && <Filter route={route} name="name" label="Exact name" />}
        {info.admin && !array && <Filter route={route} name="user" label="User" />}
      </div>
      <Loaded from={useApi<JobList>(queryOf(route.query))}>
        {(page) => (
          <>
            {page.replaced && <RecentlyReplaced jobs={page.replaced} />}
            {page.jobs.some((job) => job.assurance?.level === 'node_record') && <ComparisonHint />}
            {groupsIn(page).length > 0 && (
              <>
                <Groups groups={groupsIn(page)} info={info} />
                <section>
                  <h2>Single jobs</h2>
                </section>
              </>
            )}
            <Table
              label="Jobs"
              rows={page.jobs}
              empty={groupsIn(page).length > 0 ? 'There are none.' : empty}
              columns={[
                ['Job', (job) => <JobLink job={job.job} />],
                ['Name', (job) => (job.array ? `${job.name} [${job.array.index}]` : job.name)],
                page.jobs.some((job) => job.values) && ['Values', (job) => job.values, 'wrap'],
                ['State', (job) => <State is={job.state} />],
                ['Assurance', assuranceCell],
                info.admin && ['User', (job) => job.user],
                ['Submitted', (job) => dateTime(job.submitted_us)],
                ['Cores', (job) => job.cores, 'number'],
                [
                  'Run time',
                  (job) => (job.started_us ? timeBetween(job.started_us, job.ended_us) : '–'),
                  'number',
                ],
                ['Why it waits or failed', (job) => job.reason, 'wrap'],
              ]}
            />
            <Pager page={page} route={route} />
          </>
        )}
      </Loaded>
    </>
  );
}
