import type { BgpPaths, BgpSession } from "heddle/v1/activity";
import type { Peer } from "heddle/web/page";
import { ago, number, sentence, useNow } from "../format";
import { useData } from "../live";
import { Await, Badge, Card, Empty, Filter, Heading, RowLink, Shortened, Table, type ViewProps } from "../parts";
import { changed } from "../route";

function SessionCells({ member, session, now }: { member: string; session: BgpSession; now: number }) {
  const up = session.state === "Established";
  return (
    <>
      <td>{member}</td>
      <td>
        <Badge tone={up ? "good" : "bad"}>{session.state}</Badge>
      </td>
      <td>{session.since && ago(session.since, now)}</td>
      <td>{number(session.announced)}</td>
      <td>{number(session.received)}</td>
      <td>{up ? session.capabilities.join(", ") : sentence(session.last_error)}</td>
    </>
  );
}

/** One line for each session of each member. */
function PeerTable({ peers }: { peers: Peer[] }) {
  const now = useNow();
  return (
    <Table name="Peers" columns={["Peer", "AS", "Member", "State", "Since", "Announced", "Received", "Details"]}>
      {peers.flatMap(({ row, address, as, enabled, sessions }) =>
        (enabled && sessions.length > 0 ? sessions : [undefined]).map((of) => (
          <tr key={`${row?.uuid} ${of?.member}`}>
            <td>
              <RowLink row={row} />
              <code class="second">{address}</code>
            </td>
            <td>{as}</td>
            {of?.session ? (
              <SessionCells member={of.member} session={of.session} now={now} />
            ) : (
              <td colSpan={6}>{enabled ? "No member reports a session." : "Disabled"}</td>
            )}
          </tr>
        )),
      )}
    </Table>
  );
}

function RouteTable({ routes, received }: { routes: BgpPaths; received: boolean }) {
  const { paths, listed, destinations } = routes;
  if (paths.length === 0) return <Empty icon="router" title="No such routes." />;
  return (
    <>
      <Table
        name="Routes"
        columns={["Network", "Next hop", "MED", "Communities", "Peers", received ? "Used by" : "Source"]}
      >
        {paths.map(({ vrf, destination, next_hop, metric, communities, peers, source, routers, switches }) => (
          <tr key={`${vrf} ${destination} ${next_hop} ${peers}`}>
            <td>
              <code>{destination}</code>
              {vrf && <span class="second">VRF {vrf}</span>}
            </td>
            <td>
              <code>{next_hop}</code>
            </td>
            <td>{number(metric)}</td>
            <td>{communities.join(" ") || "–"}</td>
            <td>{peers.join(", ") || "–"}</td>
            <td>{source || [...routers, ...switches].join(", ") || "–"}</td>
          </tr>
        ))}
      </Table>
      <Shortened shown={listed} total={destinations}>
        Enter a network to see others.
      </Shortened>
    </>
  );
}

function RouteList({ parameters }: ViewProps) {
  const { received, network } = parameters;
  const choices = (
    <div class="choices">
      <a href={changed({ received: "" })} aria-current={!received}>
        Announced
      </a>
      <a href={changed({ received: "yes" })} aria-current={Boolean(received)}>
        Received
      </a>
    </div>
  );
  return (
    <Card title="Routes of this member" more={choices}>
      <div class="fields">
        <Filter name="network" label="Network" hint="203.0.113.0/24" parameters={parameters} />
      </div>
      <Await loaded={useData("routes", { received, network }, { every: 700 })}>
        {(routes) => <RouteTable routes={routes} received={Boolean(received)} />}
      </Await>
    </Card>
  );
}

export function Bgp({ parameters }: ViewProps) {
  return (
    <>
      <Heading title="BGP" text="The sessions of all members with the routers of the data centre." />
      <Await loaded={useData("peers", {}, { every: 700 })}>
        {({ peers }) =>
          peers.length === 0 ? (
            <Empty icon="provider" title="No BGP peers.">
              A row of the kind BgpPeer makes each member connect to a router.
            </Empty>
          ) : (
            <>
              <Card title="Peers">
                <PeerTable peers={peers} />
              </Card>
              <RouteList parameters={parameters} />
            </>
          )
        }
      </Await>
    </>
  );
}
