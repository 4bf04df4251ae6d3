// Sites, owners and nodes on a ring, with a chord for each pair whose results were compared.

import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count, counted } from '../../format.js';
import { tierToken } from '../../theme.js';
import { Filter } from '../forms.tsx';
import { useApi } from '../live.ts';
import { Loaded, type PageProps, Section, Table, toneOf } from '../parts.tsx';
import { addressWith } from '../route.ts';
import type { Info } from '../types.ts';
import { type Graph, graphOf, type Level, type Mesh, type Vertex } from './network_graph.ts';

const radius = { vertex: 215, label: 228, owner: 345, site: 380 };
const levels: Record<Level, string> = { name: 'nodes', owner: 'owners', site: 'sites' };

/** `turn` is a share of the circle, clockwise from the top. */
const point = (turn: number, distance: number): string =>
  `${(distance * Math.sin(2 * Math.PI * turn)).toFixed(1)} ${(-distance * Math.cos(2 * Math.PI * turn)).toFixed(1)}`;

const shortened = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, most - 1)}…` : text;

/** An arc for each run of vertices with one site, or one owner at a site. */
function Ring({ vertices, of }: { vertices: Vertex[]; of: 'owner' | 'site' }): VNode {
  const starts = [...vertices.keys()].filter(
    (i) =>
      i === 0 ||
      vertices[i].site !== vertices[i - 1].site ||
      vertices[i][of] !== vertices[i - 1][of],
  );
  const arcs = starts.map((start, index) => {
    const [from, to] = [
      start / vertices.length + 0.002,
      (starts[index + 1] ?? vertices.length) / vertices.length - 0.002,
    ];
    // In the lower half it runs backwards, so that its text is upright.
    const isLow = Math.abs((from + to) / 2 - 0.5) < 0.25;
    const [first, last] = isLow ? [to, from] : [from, to];
    const r = radius[of];
    const room = Math.floor(((to - from) * 2 * Math.PI * r) / 8.5);
    const name = vertices[start][of] || 'no site';
    return (
      <g class={`ring ${of}`}>
        <title>{`${of} ${name}`}</title>
        <path
          id={`${of}-${start}`}
          d={`M${point(first, r)}A${r} ${r} 0 ${+(to - from > 0.5)} ${+!isLow} ${point(last, r)}`}
        />
        {room >= 4 && (
          <text dy="0.35em">
            <textPath href={`#${of}-${start}`} startOffset="50%">
              {shortened(name, room)}
            </textPath>
          </text>
        )}
      </g>
    );
  });
  return <>{arcs}</>;
}

function Drawing({ graph: { level, vertices, links }, info }: { graph: Graph; info: Info }): VNode {
  const [active, setActive] = useState(-1);
  const turnOf = (index: number): number => (index + 0.5) / vertices.length;
  const most = Math.max(1, ...links.map((link) => link.agreed + link.differed));
  const chords = [...links].reverse().map(({ a, b, agreed, differed }) => {
    const r = radius.vertex;
    const [from, to] = [turnOf(a), turnOf(b)];
    const [pull, spread] = a === b ? [0.75, 0.03] : [0.45, 0];
    return (
      <path
        class={`chord${differed ? ' differs' : ''}${active >= 0 && a !== active && b !== active ? ' dim' : ''}`}
        stroke-width={1 + 3 * Math.sqrt((agreed + differed) / most)}
        d={`M${point(from, r)}C${point(from - spread, r * pull)} ${point(to + spread, r * pull)} ${point(to, r)}`}
      />
    );
  });
  const dots = vertices.map((vertex, index) => {
    const isNode = level === 'name';
    const isLeft = turnOf(index) > 0.5;
    const text = `${vertex.label}: ${isNode ? `${vertex.tier}, ${vertex.state}` : counted(vertex.members, 'node')}`;
    const target = isNode
      ? `#/nodes/${encodeURIComponent(vertex.name)}`
      : addressWith({ search: vertex[level], level: 'name' });
    const [enter, leave] = [() => setActive(index), () => setActive(-1)];
    return (
      <g
        transform={`rotate(${turnOf(index) * 360 + (isLeft ? 90 : -90)})`}
        onMouseEnter={enter}
        onMouseLeave={leave}
        onFocusIn={enter}
        onFocusOut={leave}
      >
        <a href={target} aria-label={text}>
          <title>{text}</title>
          <circle
            cx={isLeft ? -radius.vertex : radius.vertex}
            r="7"
            class={isNode ? toneOf(vertex.state) : undefined}
            fill={`var(--${isNode ? tierToken(info.tiers.indexOf(vertex.tier)) : 'ink-chart'})`}
          />
          <text
            x={isLeft ? -radius.label : radius.label}
            dy="0.35em"
            text-anchor={isLeft ? 'end' : 'start'}
          >
            {shortened(vertex.label, 13)}
          </text>
        </a>
      </g>
    );
  });
  return (
    <div class="scroll">
      <svg
        class="network"
        viewBox="-400 -400 800 800"
        role="group"
        aria-label={`Graph of ${levels[level]}`}
      >
        {level !== 'site' && <Ring vertices={vertices} of="site" />}
        {level === 'name' && <Ring vertices={vertices} of="owner" />}
        {chords}
        {dots}
      </svg>
    </div>
  );
}

function Comparisons({ mesh, info, route }: PageProps & { mesh: Mesh }): VNode {
  const { search = '', level = '' } = route.query;
  const graph = useMemo(
    () => graphOf(mesh, search, level in levels ? (level as Level) : undefined),
    [mesh, search, level],
  );
  if (graph.vertices.length === 0) return <p class="empty">No node matches this search.</p>;
  return (
    <>
      <figure>
        <figcaption>
          Each dot is one of the {levels[graph.level]}.{' '}
          {
            {
              name: 'The inner ring shows their owners, the outer one their sites.',
              owner: 'The ring shows their sites.',
              site: '',
            }[graph.level]
          }{' '}
          A line joins two whose results were compared in the last {counted(mesh.jobs, 'job')}. It
          is red and dashed if one of them was found wrong.{' '}
          {graph.omitted > 0 &&
            `The ${count(graph.omitted)} with the fewest comparisons are left out; search to see them.`}
        </figcaption>
        <Drawing graph={graph} info={info} />
      </figure>
      <Section title="Who verified whom">
        <Table
          label="Comparisons"
          rows={graph.links.slice(0, 50)}
          empty="No results have been compared yet."
          columns={[
            ['Results of', (link) => graph.vertices[link.a].label],
            ['Compared with', (link) => graph.vertices[link.b].label],
            ['Agreed', (link) => count(link.agreed), 'number'],
            ['Differed', (link) => count(link.differed), 'number'],
          ]}
        />
        {graph.links.length > 50 && (
          <p class="empty">These are the first 50 of {count(graph.links.length)} pairs.</p>
        )}
      </Section>
    </>
  );
}

export function Network({ info, route }: PageProps): VNode {
  return (
    <>
      <div class="row">
        <Filter route={route} name="search" label="Node, owner or site" />
        <Filter
          route={route}
          name="level"
          label="Show"
          options={[['', 'as many as fit'], ...Object.entries(levels)]}
        />
      </div>
      <Loaded from={useApi<Mesh>('/network', { restMs: 5000 })}>
        {(mesh) => <Comparisons mesh={mesh} info={info} route={route} />}
      </Loaded>
    </>
  );
}
