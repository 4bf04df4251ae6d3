import type { VNode } from 'preact';
import { withQuery } from '../api.ts';
import { anyOf, Filter } from '../forms.tsx';
import { useApi } from '../live.ts';
import { Loaded, NodeLink, type PageProps, Pager, State, Table, Tier } from '../parts.tsx';
import { reputation } from '../text.ts';
import type { NodeList } from '../types.ts';

export function Nodes({ info, route }: PageProps): VNode {
  const { search, tier, show, cursor } = route.query;
  const query = {
    search,
    tier,
    cursor,
    limit: 50,
    flagged: show === 'flagged',
    available: show === 'up',
  };
  return (
    <>
      <div class="row">
        <Filter route={route} name="search" label="Name, owner or site" />
        <Filter route={route} name="tier" label="Tier" options={anyOf(info.tiers)} />
        <Filter
          route={route}
          name="show"
          label="Show"
          options={[
            ['', 'all nodes'],
            ['flagged', 'flagged nodes'],
            ['up', 'nodes that are up'],
          ]}
        />
      </div>
      <Loaded from={useApi<NodeList>(withQuery('/nodes', query))}>
        {(page) => (
          <>
            <Table
              label="Nodes"
              rows={page.nodes}
              empty="No node matches these filters."
              columns={[
                ['Node', (node) => <NodeLink name={node.name} />],
                ['State', (node) => <State is={node.state} />],
                ['Tier', (node) => <Tier name={node.tier} info={info} />],
                ['Owner', (node) => node.owner],
                ['Cores', (node) => node.cores, 'number'],
                ['Replicas', (node) => node.running, 'number'],
                ['Reputation', reputation, 'number'],
                ['Assessment', (node) => <State is={node.assessment.status} />],
                ['Evidence', (node) => node.assessment.evidence || node.slurm_reason, 'wrap'],
              ]}
            />
            <Pager page={page} route={route} />
          </>
        )}
      </Loaded>
    </>
  );
}
