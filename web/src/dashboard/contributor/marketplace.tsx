import type { VNode } from 'preact';
import { withQuery } from '../api.ts';
import { anyOf, Filter } from '../forms.tsx';
import { useApi } from '../live.ts';
import { Loaded, NodeLink, type PageProps, Pager, Table, Tier } from '../parts.tsx';
import { bytes, credits, reputation, stars } from '../text.ts';
import type { ClusterNode, NodeList } from '../types.ts';

const submitLink = ({ name }: ClusterNode): VNode => (
  <a href={withQuery('#/submit', { provider: name })} aria-label={`Submit to ${name}`}>
    Submit
  </a>
);

export function Marketplace({ info, route }: PageProps): VNode {
  const { tier, order = 'reputation', cursor } = route.query;
  return (
    <>
      <p class="lead">
        These providers take work now. Each asks a price in credits per core hour of work.
      </p>
      <div class="row">
        <Filter route={route} name="tier" label="Tier" options={anyOf(info.tiers)} />
        <Filter
          route={route}
          name="order"
          label="Order"
          options={[
            ['', 'highest reputation'],
            ['price', 'lowest price'],
          ]}
        />
      </div>
      <Loaded
        from={useApi<NodeList>(
          withQuery('/nodes', { available: true, tier, order, cursor, limit: 50 }),
        )}
      >
        {(page) => (
          <>
            <Table
              label="Providers"
              rows={page.nodes}
              empty="No such provider takes work now."
              columns={[
                ['Node', (node) => <NodeLink name={node.name} />],
                ['Tier', (node) => <Tier name={node.tier} info={info} />],
                ['Price', (node) => credits(node.listed_price), 'number'],
                ['Rate', (node) => credits(node.rate), 'number'],
                ['Reputation', reputation, 'number'],
                ['Rating', stars, 'number'],
                ['Cores', (node) => node.cores, 'number'],
                ['Memory', (node) => bytes(node.memory_kib * 1024), 'number'],
                ['GPUs', (node) => node.gpus, 'number'],
                ['Kind', (node) => (node.agent ? 'contributed' : 'on site')],
                (info.admin || info.scope === 'submit') && ['Job', submitLink],
              ]}
            />
            <Pager page={page} route={route} />
          </>
        )}
      </Loaded>
    </>
  );
}
