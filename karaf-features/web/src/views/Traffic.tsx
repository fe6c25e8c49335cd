import type { TrafficEdge, TrafficMap, TrafficNode } from "heddle/web/page";
import { useState } from "preact/hooks";
import { ago, count, cut, number, sentence, useNow } from "../format";
import { Icon, type IconName } from "../icons";
import { useData } from "../live";
import { Await, Card, Empty, Filter, Heading, Shortened, Table, type ViewProps, Zoom } from "../parts";
import { useReveal, useWidth } from "../place";
import { changed, href } from "../route";
import { COLUMNS, Line } from "./Connections";
import { LABEL, layout, NODE } from "./trafficLayout";

/** The least scale at which the map is drawn unasked. A wider map scrolls. */
const LEGIBLE = 0.85;

/** An edge without a connection for this long shows its age. */
const OLD_MS = 30_000;

/** The icon, the word for the node, and the word for its ends with connections if they are counted. */
const TYPES: Record<TrafficNode["type"], [IconName, string, string?]> = {
  OUTSIDE: ["provider", "unnamed", "IP"],
  GROUP: ["port", "group", "active"],
  NAMESPACE: ["namespace", "namespace"],
  SERVICE: ["balancer", "service"],
  SWITCH: ["switch", "switch", "active"],
  ROUTER: ["router", "router"],
  UNKNOWN: ["row", "gone", "port"],
};

function nameOf(map: TrafficMap, id: string): string {
  return map.nodes.find((node) => node.id === id)?.name ?? "";
}

function title(map: TrafficMap, edge: TrafficEdge): string {
  return `${edge.repaired ? "Formerly refused" : edge.refused ? "Refused" : "Accepted"} from ${nameOf(map, edge.from)} to ${nameOf(map, edge.to)}`;
}

function tone(edge: TrafficEdge): string {
  return edge.repaired ? "plain" : edge.refused ? "bad" : "good";
}

function Drawing({ map, parameters }: { map: TrafficMap } & ViewProps) {
  const { width, height, nodes, edges } = layout(map);
  const now = useNow();
  const [frame, room] = useWidth();
  const [zoom, setZoom] = useState<number>();
  const whole = Math.min(1, room / width);
  const scale = zoom ?? Math.max(LEGIBLE, whole);
  return (
    <div class="zoomed">
      <div class="traffic" ref={frame}>
        <svg viewBox={`0 0 ${width} ${height}`} width={Math.floor(width * scale)} aria-label="Map of traffic">
          {["good", "bad", "plain"].map((tone) => (
            <marker
              key={tone}
              id={tone}
              class={tone}
              viewBox="0 0 8 8"
              refX="7"
              refY="4"
              markerWidth="5"
              markerHeight="5"
              orient="auto"
            >
              <path d="M0 0 8 4 0 8z" />
            </marker>
          ))}
          {edges.map(({ edge, path, label }) => (
            <a
              key={edge.id}
              class={`edge ${tone(edge)}`}
              href={changed({ edge: edge.id === parameters.edge ? "" : edge.id })}
              aria-label={title(map, edge)}
              aria-current={edge.id === parameters.edge}
            >
              <path class="reach" d={path} />
              <path d={path} marker-end={`url(#${tone(edge)})`} />
              <rect x={label.x - LABEL.width / 2} y={label.y - LABEL.height / 2} {...LABEL} rx="10" />
              <text x={label.x} y={label.y + 4}>
                {edge.all_services > 9 ? `${number(edge.all_services)} ports` : edge.services[0]}
                {edge.all_services > 1 && edge.all_services <= 9 && ` +${edge.all_services - 1}`}
              </text>
              {edge.last && (edge.repaired || now - Date.parse(edge.last) > OLD_MS) && (
                <text class="age" x={label.x} y={label.y + 21}>
                  {ago(edge.last, now)}
                </text>
              )}
            </a>
          ))}
          {map.nodes.map(({ id, name, type, ends }) => {
            const { x = 0, y = 0 } = nodes.get(id) ?? {};
            const [icon, word, unit] = TYPES[type];
            return (
              <a
                key={id}
                class={type === "OUTSIDE" ? "node provider" : "node"}
                href={changed({ node: id === parameters.node ? "" : id, edge: "" })}
                aria-label={`${word} ${name}`}
                aria-current={id === parameters.node}
              >
                <title>{name}</title>
                <g transform={`translate(${x - NODE.width / 2} ${y - NODE.height / 2})`}>
                  <rect class="frame" {...NODE} rx="10" />
                  <circle cx="23" cy="25" r="16" />
                  <Icon name={icon} x={12} y={14} />
                  <text class="title" x="45" y="22">
                    {cut(name, 12, 6)}
                  </text>
                  <text x="45" y="38">
                    {unit ? `${word}, ${count(ends, unit, unit === "active" ? unit : undefined)}` : word}
                  </text>
                </g>
              </a>
            );
          })}
        </svg>
      </div>
      <Zoom
        by={(factor) => setZoom(Math.min(2, Math.max(Math.min(whole, 0.5), scale * factor)))}
        showAll={() => setZoom(whole)}
      />
    </div>
  );
}

function Lines({ map, edge }: { map: TrafficMap; edge: TrafficEdge }) {
  const now = useNow();
  const card = useReveal(edge.id);
  return (
    <div ref={card} tabIndex={-1} class="revealed">
      <Card title={title(map, edge)}>
        <Table name="Connections" columns={COLUMNS}>
          {edge.lines.map(({ connection, entrance, packet }) => {
            const outside = packet ? href("trace", { from: entrance, packet }) : undefined;
            return connection && <Line key={connection.id} connection={connection} now={now} outside={outside} />;
          })}
        </Table>
        <Shortened shown={edge.lines.length} total={edge.all_lines} />
      </Card>
    </div>
  );
}

export function Traffic({ parameters }: ViewProps) {
  const { verdict = "", q, node, edge } = parameters;
  const loaded = useData("traffic", { verdict, q, node, edge }, { every: 3000, keep: true });
  const selected = loaded.data?.edges.find((one) => one.id === edge);
  return (
    <>
      <Heading title="Traffic" text="Open an edge for its rules and traces, or a node for its neighbours.">
        {node && (
          <a class="button" href={changed({ node: "" })}>
            Show all
          </a>
        )}
        <div class="choices">
          {["", "refused", "accepted"].map((choice) => (
            <a key={choice} href={changed({ verdict: choice })} aria-current={choice === verdict}>
              {sentence(choice || "all")}
            </a>
          ))}
        </div>
      </Heading>
      <Card>
        <div class="fields">
          <Filter name="q" label="Filter" hint="Group, namespace, port or address" parameters={parameters} />
        </div>
        <Await loaded={loaded}>
          {(map) => (
            <>
              {map.edges.length > 0 ? (
                <Drawing map={map} parameters={parameters} />
              ) : map.basis?.sampling?.everywhere || map.basis?.sampling?.switches ? (
                <Empty
                  icon="connections"
                  title={
                    q || node || verdict ? "No observed connection matches." : "No connection has been observed yet."
                  }
                />
              ) : (
                <Empty icon="connections" title="Connections are not observed.">
                  Observation begins with <code>heddlectl observe --start</code>.
                </Empty>
              )}
              <footer>
                {map.edges.length < map.all_edges &&
                  `The ${map.edges.length} busiest of ${number(map.all_edges)} edges; open a node or filter to see others. `}
                Observed for {number(map.basis?.seconds)} s. This can have missed {map.basis?.gaps.join("; ")}.
              </footer>
            </>
          )}
        </Await>
      </Card>
      {loaded.data && selected && <Lines map={loaded.data} edge={selected} />}
    </>
  );
}
