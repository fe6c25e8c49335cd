// Places the map of traffic from left to right. Nodes are in the even columns. Each edge has a slot in every column
// that it crosses, and its label is in the first of these, so nothing overlaps.

import type { TrafficEdge, TrafficMap } from "heddle/web/page";

export const NODE = { width: 150, height: 50 };
export const LABEL = { width: 92, height: 20 };
const GAP = 26;
const ARROW = 7;
const MARGIN = 16;
const TIERS = 5;
const LOWEST = 300;

export interface Slot {
  column: number;
  x: number;
  y: number;
  height: number;
  near: Slot[];
}

export interface Layout {
  width: number;
  height: number;
  nodes: Map<string, Slot>;
  edges: { edge: TrafficEdge; path: string; label: Slot }[];
}

/** A node comes after its senders. Refused edges count only for nodes without an accepted sender. */
function tiers({ nodes, edges }: TrafficMap): Map<string, number> {
  const found = new Map<string, number>();
  const open = new Set<string>();
  const tier = (id: string): number => {
    const known = found.get(id);
    if (known !== undefined) return known;
    open.add(id);
    const all = edges.filter((edge) => edge.to === id && !open.has(edge.from));
    const accepted = all.filter((edge) => !edge.refused);
    const own = Math.max(0, ...(accepted.length ? accepted : all).map((edge) => tier(edge.from) + 1));
    open.delete(id);
    found.set(id, own);
    return own;
  };
  return new Map(nodes.map(({ id }) => [id, tier(id) % TIERS]));
}

function half(slot: Slot): number {
  return (slot.column % 2 ? LABEL.width : NODE.width) / 2;
}

/** The ends of an edge are spread over the side of a node, in the order of their neighbours. */
function level(slot: Slot, towards: Slot): number {
  const side = slot.near.filter((other) => other.column === towards.column).sort((a, b) => a.y - b.y);
  return slot.height < NODE.height ? slot.y : slot.y + ((side.indexOf(towards) + 0.5) / side.length - 0.5) * 36;
}

function curve(way: Slot[]): string {
  return way
    .slice(1)
    .map((to, i) => {
      const from = way[i] ?? to;
      const sign = Math.sign(to.x - from.x);
      const [x1, y1] = [from.x + sign * half(from), level(from, to)];
      const [x2, y2] = [to.x - sign * half(to), level(to, from) + (to === way[0] ? 8 : 0)];
      const end = i === way.length - 2 ? x2 - sign * ARROW : x2;
      const middle = (x1 + end) / 2;
      return `${i ? "L" : "M"}${x1} ${y1}C${middle} ${y1} ${middle} ${y2} ${end} ${y2}H${x2}`;
    })
    .join("");
}

/** IDs are random, and the same network should give the same picture. */
function byNames(map: TrafficMap): TrafficMap {
  const nodes = [...map.nodes].sort((a, b) => a.name.localeCompare(b.name, "en"));
  const rank = (id: string) => nodes.findIndex((node) => node.id === id);
  const edges = [...map.edges].sort(
    (a, b) => rank(a.from) - rank(b.from) || Number(b.refused) - Number(a.refused) || rank(a.to) - rank(b.to),
  );
  return { ...map, nodes, edges };
}

export function layout(given: TrafficMap): Layout {
  const map = byNames(given);
  const columns: Slot[][] = [];
  const slot = (column: number, height: number): Slot => {
    const x = MARGIN + NODE.width / 2 + column * ((NODE.width + LABEL.width) / 2 + GAP);
    const made = { column, x, y: 0, height, near: [] };
    while (columns.length <= column) columns.push([]);
    columns[column]?.push(made);
    return made;
  };
  const nodes = new Map([...tiers(map)].map(([id, tier]) => [id, slot(2 * tier, NODE.height)]));
  const ways = map.edges.flatMap((edge) => {
    const [from, to] = [nodes.get(edge.from), nodes.get(edge.to)];
    if (!from || !to) return [];
    const step = Math.sign(to.column - from.column) || 1;
    const label = slot(from.column + step, LABEL.height);
    const way = [from, label];
    for (let at = label.column + step; from.column !== to.column && at !== to.column; at += step) way.push(slot(at, 2));
    way.push(to);
    way.forEach((one, i) => {
      one.near.push(...way.filter((_, k) => Math.abs(k - i) === 1));
    });
    return [{ edge, way, label }];
  });
  const space = (column: Slot[]) => column.reduce((sum, one) => sum + one.height + 14, 0);
  const height = Math.max(LOWEST, ...columns.map(space)) + 2 * MARGIN;
  for (let round = 0; round < 6; round++) {
    // Only the column that was just placed counts. With both neighbours, crossed edges would hold each other.
    const mean = (one: Slot) => {
      const placed = one.near.filter((other) => other.column === one.column + (round % 2 ? 1 : -1));
      return placed.length ? placed.reduce((sum, other) => sum + other.y, 0) / placed.length : one.y;
    };
    for (const column of round % 2 ? [...columns].reverse() : columns) {
      const spare = (height - space(column)) / (column.length + 1);
      let y = 0;
      for (const one of column.sort((a, b) => mean(a) - mean(b))) {
        one.y = y + spare + 7 + one.height / 2;
        y += spare + one.height + 14;
      }
    }
  }
  // A long edge keeps its level as far as its neighbours in each column allow.
  for (const { way } of ways) {
    for (const [i, one] of way.entries()) {
      if (one.height >= LABEL.height) continue;
      const column = columns[one.column] ?? [];
      const [above, below] = [column[column.indexOf(one) - 1], column[column.indexOf(one) + 1]];
      const top = above ? above.y + above.height / 2 + 12 : MARGIN;
      const bottom = below ? below.y - below.height / 2 - 12 : height - MARGIN;
      one.y = Math.min(bottom, Math.max(top, way[i - 1]?.y ?? one.y));
    }
  }
  const width = Math.max(0, ...columns.flat().map((one) => one.x + half(one))) + MARGIN;
  return { width, height, nodes, edges: ways.map(({ edge, way, label }) => ({ edge, label, path: curve(way) })) };
}
