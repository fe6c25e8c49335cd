import { Fragment } from "preact";
import { number } from "../format";
import { Icon } from "../icons";
import { useData } from "../live";
import { Await, Empty, Filter, Hits, PortState, RowLink, Shortened, type ViewProps } from "../parts";
import { changed, href, rowHref } from "../route";
import type { Box } from "./TopologyMap";

/** As many as the server sends at a time. */
const PAGE = 100;

function Ports({ box, parameters }: { box: Box } & ViewProps) {
  const owner = box.type === "namespace" ? { namespace: box.name } : { switch: box.id };
  const offset = Number(parameters.offset) || 0;
  const page = useData("ports", { ...owner, q: parameters.q, offset: `${offset}` }, { keep: true });
  return (
    <>
      <div class="fields">
        <Filter name="q" label="Filter" hint="Name or address" parameters={parameters} also={{ offset: "" }} />
      </div>
      <Await loaded={page}>
        {({ ports, total }) => (
          <>
            {total === 0 && <Empty icon="port" title={parameters.q ? "No port matches." : "No ports."} />}
            <ul class="list">
              {ports.map((port, i) => (
                <Fragment key={port.row?.uuid}>
                  {owner.switch && port.namespace !== (ports[i - 1]?.namespace ?? "") && (
                    <li class="group">Namespace {port.namespace}</li>
                  )}
                  <li class="port">
                    <div>
                      <RowLink row={port.row} />
                      <code class="second">{port.addresses.join(", ") || port.type}</code>
                    </div>
                    <span class="muted">{port.hosts.length === 1 && port.hosts[0]?.name}</span>
                    <PortState port={port} />
                  </li>
                </Fragment>
              ))}
            </ul>
            {total > PAGE && (
              <footer class="facts">
                <span>
                  {number(offset + 1)} to {number(offset + ports.length)} of {number(total)}
                </span>
                {offset > 0 && <a href={changed({ offset: `${Math.max(0, offset - PAGE)}` })}>Previous</a>}
                {offset + PAGE < total && <a href={changed({ offset: `${offset + PAGE}` })}>Next</a>}
              </footer>
            )}
          </>
        )}
      </Await>
    </>
  );
}

function RouterPorts({ id }: { id: string }) {
  return (
    <Await loaded={useData("row", { kind: "LogicalRouter", id })}>
      {({ related }) =>
        related.map(({ kind, field, hits, total }) => (
          <Fragment key={kind + field}>
            <Hits hits={hits} />
            <Shortened shown={hits.length} total={total} />
          </Fragment>
        ))
      }
    </Await>
  );
}

/** What is in the open switch, router or namespace. */
export function PortPanel({ box, parameters }: { box: Box } & ViewProps) {
  const kind = box.type === "router" ? "LogicalRouter" : "LogicalSwitch";
  const filter = box.type === "namespace" ? { pod: `${box.name}/` } : { network: box.name };
  return (
    <aside class="card panel" aria-label={box.name}>
      <header>
        <h2>{box.type === "namespace" ? box.name : <a href={rowHref({ kind, uuid: box.id })}>{box.name}</a>}</h2>
        <a href={href("connections", filter)}>Connections</a>
        <a class="button quiet" href={href("topology")} aria-label="Close">
          <Icon name="close" />
        </a>
      </header>
      {box.type === "router" ? <RouterPorts id={box.id} /> : <Ports box={box} parameters={parameters} />}
    </aside>
  );
}
