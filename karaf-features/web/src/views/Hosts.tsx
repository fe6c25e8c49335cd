import type { Host } from "heddle/web/page";
import { number, sentence } from "../format";
import { useData } from "../live";
import { Await, Badge, Card, Empty, Filter, Heading, RowLink, Shortened, Table, type ViewProps } from "../parts";

const SHOWN = 200;

function works({ remote, activity }: Host): boolean {
  return remote || Boolean(activity?.openflow && activity.ovsdb);
}

function State({ host }: { host: Host }) {
  if (works(host)) return host.remote ? <Badge tone="plain">Remote</Badge> : <Badge tone="good">Connected</Badge>;
  if (host.activity?.ovsdb) return <Badge tone="warn">No OpenFlow</Badge>;
  return host.activity?.openflow ? <Badge tone="warn">No OVSDB</Badge> : <Badge tone="bad">Not connected</Badge>;
}

/** Hosts that do not work come first. */
function HostTable({ hosts, none }: { hosts: Host[]; none: string }) {
  const shown = [...hosts].sort((one, other) => Number(works(one)) - Number(works(other))).slice(0, SHOWN);
  if (hosts.length === 0) return <Empty icon="host" title={none} />;
  return (
    <>
      <Table
        name="Hosts"
        columns={["Host", "State", "Tunnels", "Ports", "Flows", "Revision", "Open vSwitch", "Member"]}
      >
        {shown.map((host) => (
          <tr key={host.row?.uuid}>
            <td>
              <RowLink row={host.row} />
            </td>
            <td>
              <State host={host} />
            </td>
            <td>
              <code>{host.tunnels.join(", ")}</code>
            </td>
            <td>{number(host.ports)}</td>
            <td>{host.activity?.openflow && number(host.activity.flows)}</td>
            <td>{host.activity?.openflow && number(host.activity.installed)}</td>
            <td>{host.activity?.open_vswitch || "–"}</td>
            <td>{host.member}</td>
          </tr>
        ))}
      </Table>
      <Shortened shown={shown.length} total={hosts.length} />
    </>
  );
}

export function Hosts({ parameters }: ViewProps) {
  const text = (parameters.q ?? "").toLowerCase();
  return (
    <>
      <Heading title="Hosts" text="The hosts of the network, and the members of the cluster that control them." />
      <Await loaded={useData("hosts", {}, { every: 700 })}>
        {({ hosts, members }) => (
          <>
            <Card title="Members">
              <Table name="Members" columns={["Member", "State", "Role", "Address", "Revision", "Hosts"]}>
                {members.map((member) => (
                  <tr key={member.name}>
                    <td>
                      <span class="name">{member.name}</span>
                      {member.self && <span class="second">serves this page</span>}
                    </td>
                    <td>{member.live ? <Badge tone="good">Live</Badge> : <Badge tone="bad">No answer</Badge>}</td>
                    <td>{sentence(member.role)}</td>
                    <td>
                      <code>{member.address || "–"}</code>
                    </td>
                    <td>{member.live && number(member.revision)}</td>
                    <td>{number(hosts.filter((host) => host.member === member.name).length)}</td>
                  </tr>
                ))}
              </Table>
            </Card>
            <Card title="Hosts">
              <div class="fields">
                <Filter name="q" label="Filter" hint="Name or address" parameters={parameters} />
              </div>
              <HostTable
                none={text ? "No host matches." : "No hosts."}
                hosts={hosts.filter((h) => `${h.row?.name} ${h.tunnels}`.toLowerCase().includes(text))}
              />
            </Card>
          </>
        )}
      </Await>
    </>
  );
}
