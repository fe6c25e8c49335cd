import type { NamedRow } from "heddle/v1/observation";
import type { Row as RowData } from "heddle/web/page";
import { Fragment } from "preact";
import { count, kindName, kindNames, number } from "../format";
import { Icon } from "../icons";
import { useData } from "../live";
import { Await, Card, Heading, Hits, PortState, ProblemList, RowLink, Shortened, type ViewProps } from "../parts";
import { href, type Parameters } from "../route";
import { RowBandwidth } from "./Bandwidth";

/** The filter for the connections that a row takes part in. */
function connections({ kind, name, uuid }: NamedRow): Parameters | undefined {
  switch (kind) {
    case "LogicalSwitchPort":
    case "LoadBalancer":
      // The filter would take such a name for a TCP port, or strip its spaces.
      return { port: /^\d*$|^\s|\s$/.test(name) ? uuid : name };
    case "LogicalSwitch":
    case "LogicalRouter":
      return { network: name };
    case "Acl":
    case "LogicalRouterPolicy":
    case "StaticRoute":
      return { rule: uuid };
    default:
      return undefined;
  }
}

const COUNTED = ["LogicalSwitchPort", "LogicalRouterPort", "Nat", "LoadBalancer"];

const TITLES: Record<string, string> = {
  "Acl.": "ACLs of its switch and groups",
  "Nat.logical_ip": "Floating IPs",
  "PortBinding.chassis": "Ports",
};

interface RowProps {
  row: NamedRow;
  data: RowData;
}

function Actions({ row, data: { port } }: RowProps) {
  const filter = connections(row);
  return (
    <>
      {filter && (
        <a class="button" href={href("connections", filter)}>
          <Icon name="connections" />
          Connections
        </a>
      )}
      {filter?.network && (
        <a class="button" href={href("topology", { open: row.uuid })}>
          <Icon name="topology" />
          Show in the topology
        </a>
      )}
      {port?.type === "" && (
        <>
          <a class="button" href={href("trace", { to: row.name })}>
            Trace to here
          </a>
          <a class="button primary" href={href("trace", { from: row.name })}>
            <Icon name="trace" />
            Trace from here
          </a>
        </>
      )}
    </>
  );
}

function Counter({ uuid }: { uuid: string }) {
  const { data } = useData("counter", { id: uuid }, { every: 3000 });
  return (
    <>
      <dt>Decided about</dt>
      <dd>
        {data ? count(Number(data.packets), "packet") : "…"}
        {data && data.replies !== "0" ? ` and ${count(Number(data.replies), "reply", "replies")}` : ""}
        {data?.silent.length ? <span class="muted">no answer from {data.silent.join(", ")}</span> : null}
      </dd>
    </>
  );
}

function Fields({ row, data: { port, fields, created, version } }: RowProps) {
  return (
    <dl>
      {port && (
        <>
          <dt>State</dt>
          <dd class="inline">
            <PortState port={port} />
            {port.hosts.length === 0 ? port.type === "" && "on no host" : "on"}
            {port.hosts.map((host) => (
              <RowLink key={host.uuid} row={host} />
            ))}
          </dd>
        </>
      )}
      {row.kind === "Acl" && <Counter uuid={row.uuid} />}
      {fields.map(({ name, texts, rows, total }) => (
        <Fragment key={name}>
          <dt>{name}</dt>
          <dd>
            {texts.map((text) => (
              <code key={text}>{text}</code>
            ))}
            {rows.map((other) => (
              <RowLink key={other.uuid} row={other} />
            ))}
            {total > texts.length + rows.length && (
              <span class="muted">and {number(total - texts.length - rows.length)} more</span>
            )}
          </dd>
        </Fragment>
      ))}
      <dt>UUID</dt>
      <dd>
        <code>{row.uuid}</code>
      </dd>
      <dt>Revisions</dt>
      <dd class="inline">
        <a href={href("commits", { revision: created })}>created in {number(created)}</a>
        {version !== created && <span class="muted">last changed in {number(version)}</span>}
      </dd>
    </dl>
  );
}

export function Row({ parameters: { kind, id } }: ViewProps) {
  return (
    <Await loaded={useData("row", { kind, id })}>
      {(data) =>
        data.row && (
          <>
            <Heading title={data.row.name} text={kindName(data.row.kind)}>
              <Actions row={data.row} data={data} />
            </Heading>
            {data.problems.length > 0 && (
              <Card title="Problems">
                <ProblemList problems={data.problems} />
              </Card>
            )}
            <Card title="Fields">
              <Fields row={data.row} data={data} />
            </Card>
            {COUNTED.includes(data.row.kind) && <RowBandwidth row={data.row} />}
            {data.related.map((related) => (
              <Card
                key={related.kind + related.field}
                title={TITLES[`${related.kind}.${related.field}`] ?? kindNames(related.kind)}
                more={<span class="muted">{number(related.total)}</span>}
              >
                <Hits hits={related.hits} />
                <Shortened shown={related.hits.length} total={related.total} />
              </Card>
            ))}
          </>
        )
      }
    </Await>
  );
}
