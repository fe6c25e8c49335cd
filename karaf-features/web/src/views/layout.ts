// Places the nodes of the topology on a grid. The first layout is that of a spanning tree. After that a node keeps its
// place, and new nodes take free places near their neighbours.
import type { Topology } from "heddle/web/page";

/** In columns and rows. A column may be a half. */
export type Place = [column: number, row: number];
export type Places = Map<string, Place>;

interface Block {
  width: number;
  height: number;
  places: [id: string, ...Place][];
}

export function namespaceId(name: string): string {
  return `namespace:${name}`;
}

function moved(block: Block, columns: number, rows: number): Block["places"] {
  return block.places.map(([id, column, row]) => [id, column + columns, row + rows]);
}

/** Puts blocks into rows, so that the whole is wider than high. */
function packed(blocks: Block[]): Block {
  const area = blocks.reduce((sum, block) => sum + block.width * block.height, 0);
  const most = blocks.reduce((widest, block) => Math.max(widest, block.width), Math.max(6, Math.ceil(Math.sqrt(area))));
  const all: Block = { width: 0, height: 0, places: [] };
  let [column, row] = [0, 0];
  for (const block of blocks) {
    if (column + block.width > most) [column, row] = [0, all.height];
    for (const place of moved(block, column, row)) all.places.push(place);
    column += block.width;
    all.width = Math.max(all.width, column);
    all.height = Math.max(all.height, row + block.height);
  }
  return all;
}

function single(id: string): Block {
  return { width: 1, height: 1, places: [[id, 0, 0]] };
}

function above(id: string, below: Block): Block {
  return below.width === 0
    ? single(id)
    : { width: below.width, height: below.height + 1, places: [[id, (below.width - 1) / 2, 0], ...moved(below, 0, 1)] };
}

/** Grows trees from the roots, breadth first, through the nodes that are not taken. */
function trees({ nodes }: Topology, neighbours: number[][], roots: number[], taken: Set<number>): Block[] {
  return roots.flatMap((root) => {
    if (taken.has(root)) return [];
    taken.add(root);
    const children = new Map<number, number[]>([[root, []]]);
    for (const [node, own] of children) {
      for (const other of neighbours[node] ?? []) {
        if (!taken.has(other)) {
          taken.add(other);
          own.push(other);
          children.set(other, []);
        }
      }
    }
    const blocks = new Map<number, Block>();
    for (const [node, own] of [...children].reverse()) {
      blocks.set(node, above(nodes[node]?.id ?? "", packed(own.flatMap((child) => blocks.get(child) ?? []))));
    }
    return blocks.get(root) ?? [];
  });
}

/** The places that are in use, and the search for free ones. */
class Grid {
  readonly places: Places = new Map();
  private readonly used = new Set<string>();
  private bottom = 0;

  put(block: Block, column: number, row: number): void {
    for (const [id, ...place] of moved(block, column, row)) {
      this.places.set(id, place);
      this.used.add(`${place[0]} ${place[1]}`).add(`${place[0] + 0.5} ${place[1]}`);
      this.bottom = Math.max(this.bottom, place[1] + 1);
    }
  }

  append(block: Block): void {
    this.put(block, 0, this.bottom);
  }

  /** Puts a block at the nearest free place below another one. */
  putBelow(block: Block, [column, row]: Place): void {
    for (let distance = 0; distance < 40; distance++) {
      for (let down = 0; 3 * down <= distance; down++) {
        const aside = (distance - 3 * down) / 2;
        const free = [column + aside, column - aside].find((left) => this.fits(block, left, row + 1 + down));
        if (free !== undefined) {
          this.put(block, free, row + 1 + down);
          return;
        }
      }
    }
    this.append(block);
  }

  private fits(block: Block, left: number, top: number): boolean {
    return block.places.every(([, column, row]) =>
      [0, 0.5].every((half) => !this.used.has(`${left + column + half} ${top + row}`)),
    );
  }
}

/** Returns a place for each node and namespace. Those in `before` keep theirs. */
export function layout(topology: Topology, before: Places): Places {
  const { nodes, links } = topology;
  const neighbours = nodes.map((): number[] => []);
  for (const { one, other } of links) {
    neighbours[one]?.push(other);
    neighbours[other]?.push(one);
  }
  const grid = new Grid();
  const namespaces = topology.namespaces.map(({ name }) => namespaceId(name));
  for (const id of [...nodes.map((node) => node.id), ...namespaces]) {
    const place = before.get(id);
    if (place) grid.put(single(id), ...place);
  }
  const taken = new Set(nodes.flatMap((node, i) => (before.has(node.id) ? [i] : [])));
  for (const old of [...taken]) {
    for (const block of trees(topology, neighbours, neighbours[old] ?? [], taken)) {
      grid.putBelow(block, before.get(nodes[old]?.id ?? "") ?? [0, 0]);
    }
  }
  const roots = (["PROVIDER", "ROUTER", "SWITCH"] as const).flatMap((type) =>
    nodes.flatMap((node, i) => (node.type === type ? [i] : [])),
  );
  grid.append(packed(trees(topology, neighbours, roots, taken)));
  grid.append(packed(namespaces.filter((id) => !before.has(id)).map(single)));
  return grid.places;
}
