import type { Topology as TopologyData } from "heddle/web/page";
import { useMemo, useRef, useState } from "preact/hooks";
import { count } from "../format";
import { useData } from "../live";
import { Await, Empty, Heading, type ViewProps } from "../parts";
import { layout, namespaceId, type Places } from "./layout";
import { PortPanel } from "./PortPanel";
import { type Box, TopologyMap } from "./TopologyMap";

/** The browser keeps the places, so that they also outlast a reload. */
const PLACES = "heddle-places";

function stored(): Places {
  try {
    return new Map(JSON.parse(localStorage.getItem(PLACES) ?? "[]"));
  } catch {
    return new Map();
  }
}

function store(places: Places): void {
  try {
    localStorage.setItem(PLACES, JSON.stringify([...places]));
  } catch {
    // Without room in the browser's storage, the places last until a reload.
  }
}

const BOXES = { ROUTER: "router", SWITCH: "switch", PROVIDER: "provider" } as const;

function boxes({ nodes, namespaces }: TopologyData, places: Places): Box[] {
  const groups = namespaces.map(({ name, ports, up }) => ({
    id: namespaceId(name),
    name,
    type: "namespace" as const,
    detail: "Namespace",
    ports,
    up,
  }));
  const networks = nodes.map((node) => ({ ...node, type: BOXES[node.type] }));
  return [...networks, ...groups].map((node) => ({ ...node, place: places.get(node.id) ?? [0, 0] }));
}

function Network({ topology, tidied, parameters }: { topology: TopologyData; tidied: number } & ViewProps) {
  const places = useRef<Places | undefined>(undefined);
  const all = useMemo(() => {
    places.current = layout(topology, places.current ?? (tidied ? new Map() : stored()));
    store(places.current);
    return boxes(topology, places.current);
  }, [topology, tidied]);
  const open = all.findIndex((box) => box.id === parameters.open);
  const opened = all[open];
  // A namespace has no links of its own. While it is open, they lead to the switches of its pods.
  const pods = topology.namespaces[open - topology.nodes.length]?.switches ?? [];
  const links = [
    ...topology.links.map(({ one, other }): [number, number] => [one, other]),
    ...pods.map((node): [number, number] => [node, open]),
  ];
  if (all.length === 0) return <Empty icon="topology" title="There are no switches or routers yet." />;
  return (
    <div class="topology">
      <TopologyMap boxes={all} links={links} open={open} />
      {opened && <PortPanel key={opened.id} box={opened} parameters={parameters} />}
    </div>
  );
}

export function Topology({ parameters }: ViewProps) {
  const loaded = useData("topology");
  const [tidied, setTidied] = useState(0);
  const nodes = loaded.data?.nodes ?? [];
  const routers = nodes.filter((node) => node.type === "ROUTER").length;
  const text = `${count(routers, "router")} and ${count(nodes.length - routers, "switch", "switches")}.`;
  return (
    <>
      <Heading title="Topology" text={`${text} Open a switch to see its ports.`}>
        <button class="button" type="button" onClick={() => setTidied(tidied + 1)}>
          Arrange again
        </button>
      </Heading>
      <Await loaded={loaded}>
        {(topology) => <Network key={tidied} topology={topology} tidied={tidied} parameters={parameters} />}
      </Await>
    </>
  );
}
