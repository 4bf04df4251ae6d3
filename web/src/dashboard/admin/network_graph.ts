// Reduces a cluster's nodes and comparisons to a graph that is small enough to read.

export interface Member {
  name: string;
  owner: string;
  site: string;
  tier: string;
  state: string;
}

export interface Link {
  a: number;
  b: number;
  agreed: number;
  differed: number;
}

export interface Mesh {
  jobs: number;
  nodes: Member[];
  links: Link[];
}

export type Level = 'name' | 'owner' | 'site';

/** A node, an owner's nodes at one site, or a site. */
export interface Vertex extends Member {
  label: string;
  members: number;
}

export interface Graph {
  level: Level;
  /** Sorted by site, owner and name. */
  vertices: Vertex[];
  /** The most disagreements first. */
  links: Link[];
  omitted: number;
}

export const mostVertices = 72;
const byText = new Intl.Collator('en', { numeric: true }).compare;

const keyOf = (node: Member, level: Level): string =>
  JSON.stringify([node.site, level !== 'site' && node.owner, level === 'name' && node.name]);

/** Sums the links between the same vertices. `places` maps an end to its vertex, if it has one. */
function merged(links: Link[], places: Map<number, number>): Link[] {
  const sums = new Map<string, Link>();
  for (const link of links) {
    const ends = [places.get(link.a), places.get(link.b)].filter((end) => end !== undefined);
    if (ends.length < 2) continue;
    const [a, b] = [Math.min(...ends), Math.max(...ends)];
    const { agreed = 0, differed = 0 } = sums.get(`${a} ${b}`) ?? {};
    sums.set(`${a} ${b}`, {
      a,
      b,
      agreed: agreed + link.agreed,
      differed: differed + link.differed,
    });
  }
  return [...sums.values()].sort((x, y) => y.differed - x.differed || y.agreed - x.agreed);
}

/**
 * With a search, only matching nodes and those that they were compared with. Without a level, the
 * finest one that fits. Of too many vertices, those with the most comparisons are kept.
 */
export function graphOf(mesh: Mesh, search: string, wanted?: Level): Graph {
  const matches = mesh.nodes.map((node) =>
    [node.name, node.owner, node.site].some((text) => text.includes(search)),
  );
  const links = mesh.links.filter(({ a, b }) => matches[a] || matches[b]);
  const linked = new Set(links.flatMap(({ a, b }) => [a, b]));
  const nodes = [...mesh.nodes.entries()].filter(([index]) => matches[index] || linked.has(index));
  const fits = (level: Level): boolean =>
    new Set(nodes.map(([, node]) => keyOf(node, level))).size <= mostVertices;
  const level = wanted ?? (['name', 'owner', 'site'] as const).find(fits) ?? 'owner';

  const weights = mesh.nodes.map(() => 0);
  for (const { a, b, agreed, differed } of links) {
    for (const end of [a, b]) weights[end] += agreed + 1000 * differed;
  }
  const groups = new Map<string, Member & { indexes: number[]; weight: number }>();
  for (const [index, node] of nodes) {
    const group = groups.get(keyOf(node, level)) ?? { ...node, indexes: [], weight: 0 };
    group.indexes.push(index);
    group.weight += weights[index];
    groups.set(keyOf(node, level), group);
  }
  const kept = [...groups.values()]
    .sort((x, y) => y.weight - x.weight)
    .slice(0, mostVertices)
    .sort((x, y) => byText(x.site, y.site) || byText(x.owner, y.owner) || byText(x.name, y.name));
  const places = new Map(
    kept.flatMap((group, place) => group.indexes.map((index) => [index, place])),
  );
  return {
    level,
    vertices: kept.map((group) => ({
      ...group,
      label: group[level] || 'no site',
      members: group.indexes.length,
    })),
    links: merged(links, places),
    omitted: groups.size - kept.length,
  };
}
