import type { ConnectionEnd, ConnectionReport, ObservedConnection } from "heddle/v1/observation";
import { ago, count, number, sentence, useNow } from "../format";
import { Icon } from "../icons";
import { useData } from "../live";
import { Await, Badge, Card, Empty, Filter, Heading, RowLink, Table, type Tone, type ViewProps } from "../parts";
import { changed, href, select } from "../route";

const LIMIT = 200;
const TONES: Record<ObservedConnection["verdict"], Tone> = {
  UNKNOWN: "plain",
  ACCEPTED: "good",
  DROPPED: "bad",
  REJECTED: "bad",
  WAITING: "warn",
};
const VERDICTS = ["", "refused", "accepted"];
const TRACEABLE = ["icmp", "tcp", "udp", "sctp"];
/** A trace sends a fresh, small packet from the port's own address, which these causes do not drop. */
const UNTRACEABLE = ["security-of-sender", "no-connection", "too-large", "ttl-expired"];

function isOn({ sampling }: ConnectionReport): boolean {
  return Boolean(sampling?.everywhere || sampling?.switches);
}

/** The trace of a connection. A trace begins at a port, and with the port's own addresses. */
function traceHref({ source, destination, protocol, port, cause }: ObservedConnection): string | undefined {
  if (source?.row?.kind !== "LogicalSwitchPort" || !TRACEABLE.includes(protocol) || UNTRACEABLE.includes(cause)) {
    return undefined;
  }
  // For a name, the trace prefers IPv4.
  const own = destination?.row?.kind === "LogicalSwitchPort" && cause !== "security-of-receiver";
  const named = own && !destination.address.includes(":");
  const to = named ? destination.row?.name : destination?.address;
  return href("trace", { from: source.row.name, to, protocol, port: port ? `${port}` : undefined });
}

function EndCell({ end }: { end: ConnectionEnd | undefined }) {
  const name = end?.row ? <RowLink row={end.row} /> : end?.interface;
  return (
    <td>
      {name || <code class="name">{end?.address || "–"}</code>}
      {name && <code class="second">{end?.address}</code>}
    </td>
  );
}

export const COLUMNS = ["Verdict", "Source", "Destination", "Service", "Decided by", "Packets", "Last seen", ""];

/** `outside` is the trace of a sender that has no port. */
export function Line({ connection, now, outside }: { connection: ObservedConnection; now: number; outside?: string }) {
  const { verdict, protocol, port, row, network, host, last = "" } = connection;
  const trace = outside ?? traceHref(connection);
  const reason = sentence(connection.reason);
  const place = [network && `in ${network.name}`, host && `on ${host}`].filter(Boolean).join(" ");
  const byRule = row !== undefined && ["Acl", "LogicalRouterPolicy", "StaticRoute"].includes(row.kind);
  return (
    <tr>
      <td>
        <Badge tone={TONES[verdict]}>{sentence(verdict.toLowerCase())}</Badge>
      </td>
      <EndCell end={connection.source} />
      <EndCell end={connection.destination} />
      <td>
        {protocol.startsWith("0x") ? protocol : protocol.toUpperCase()} {port || ""}
      </td>
      <td>
        {byRule ? <RowLink row={row} /> : reason}
        <span class="second">
          {byRule ? connection.reason : row && <RowLink row={row} />}{" "}
          {row?.uuid === network?.uuid ? `on ${host}` : place}
        </span>
      </td>
      <td>{number(connection.packets)}</td>
      <td title={new Date(last).toLocaleString()}>{ago(last, now)}</td>
      <td>
        {trace && (
          <a class="button small" href={trace}>
            {verdict === "ACCEPTED" ? "Trace" : "Why?"}
          </a>
        )}
      </td>
    </tr>
  );
}

/** Lines are ordered by their first packet, so that they stay in place while their counts grow. */
export function ConnectionTable({
  report,
  none,
  paused,
}: {
  report: ConnectionReport;
  none: string;
  paused?: boolean;
}) {
  const now = useNow(paused);
  const lines = [...report.connections].sort(
    (one, other) => Date.parse(other.first ?? "") - Date.parse(one.first ?? "") || one.id.localeCompare(other.id),
  );
  if (lines.length > 0) {
    return (
      <Table name="Connections" columns={COLUMNS}>
        {lines.map((connection) => (
          <Line key={connection.id} connection={connection} now={now} />
        ))}
      </Table>
    );
  }
  if (isOn(report) && report.sampling?.records === "0") {
    return (
      <Empty icon="connections" title="No sample has arrived yet.">
        If this lasts while the network has traffic, let the hosts reach the controller on UDP port 4739.
      </Empty>
    );
  }
  if (report.silent_members.length > 0) {
    return <Empty icon="connections" title={`No answer from ${report.silent_members.join(", ")}.`} />;
  }
  return isOn(report) ? (
    <Empty icon="good" title={none} />
  ) : (
    <Empty icon="connections" title="Connections are not observed.">
      Run <code>heddlectl observe --start</code>, or add <code>--switch NAME</code> for one switch.
    </Empty>
  );
}

function Sampling({ report }: { report: ConnectionReport }) {
  if (!report.sampling || !isOn(report)) return <footer>Observation is off.</footer>;
  const { everywhere, switches, one_in, rate, lost, over_rate, evicted } = report.sampling;
  return (
    <footer class="facts">
      {report.truncated && <span>The {LIMIT} most recent; filter to see others</span>}
      <span>Observing {everywhere ? "the whole network" : count(switches, "switch", "switches")}</span>
      <span>
        Sampling 1 in {number(one_in)}, up to {number(rate)} a second per meter
      </span>
      <span>{count(Number(lost), "record")} lost</span>
      <span>{count(Number(over_rate), "packet")} over the rate</span>
      {evicted !== "0" && <span>{count(Number(evicted), "line")} evicted</span>}
      {(lost !== "0" || over_rate !== "0" || Number(one_in) > 1) && (
        <span>An accepted line may lack the sample of a later drop</span>
      )}
      {report.silent_members.length > 0 && <Badge tone="warn">No answer from {report.silent_members.join(", ")}</Badge>}
    </footer>
  );
}

export function Connections({ parameters }: ViewProps) {
  const { verdict = "", port, address, pod, rule, network } = parameters;
  const paused = Boolean(parameters.paused);
  const query = { verdict, port, address, pod, rule, network, limit: `${LIMIT}` };
  const loaded = useData("connections", query, { every: 400, paused, keep: true });
  return (
    <>
      <Heading title="Connections" text="New connections and drops on all hosts, each with the row that decided.">
        <div class="choices">
          {VERDICTS.map((choice) => (
            <a key={choice} href={changed({ verdict: choice })} aria-current={choice === verdict}>
              {sentence(choice || "all")}
            </a>
          ))}
        </div>
        <button
          class={paused ? "button primary" : "button"}
          type="button"
          onClick={() => select({ paused: paused ? "" : "yes" })}
        >
          <Icon name={paused ? "play" : "pause"} />
          {paused ? "Resume" : "Pause"}
        </button>
      </Heading>
      <Card>
        <div class="fields">
          <Filter name="port" label="Port" hint="Exact name or number" parameters={parameters} />
          <Filter name="address" label="Address" hint="10.0.0.0/24" parameters={parameters} />
          <Filter name="pod" label="Pod" hint="namespace/name" parameters={parameters} />
          <Filter name="rule" label="Rule" hint="Exact name or UUID" parameters={parameters} />
          <Filter name="network" label="Switch or router" hint="Exact name or UUID" parameters={parameters} />
        </div>
        <Await loaded={loaded}>
          {(report) => (
            <>
              <ConnectionTable
                report={report}
                none={
                  port || pod || rule || network
                    ? "No connection matches. These filters need whole names."
                    : "No connection matches."
                }
                paused={paused}
              />
              <Sampling report={report} />
            </>
          )}
        </Await>
      </Card>
    </>
  );
}
