import { number } from "../format";
import { Icon, type IconName } from "../icons";
import { useContact, useData } from "../live";
import { Await, Card, Empty, Heading, ProblemList, Shortened } from "../parts";
import { href } from "../route";
import { ConnectionTable } from "./Connections";

const PROBLEMS = 3;

const TILES: [kind: string, label: string, icon: IconName, view: string][] = [
  ["Chassis", "Hosts", "host", "hosts"],
  ["LogicalRouter", "Routers", "router", "topology"],
  ["LogicalSwitch", "Switches", "switch", "topology"],
  ["LogicalSwitchPort", "Ports", "port", "topology"],
  ["Acl", "ACLs", "rule", "connections"],
  ["Guard", "Guards", "guard", "guards"],
];

export function Overview() {
  const rows = useContact().pulse?.rows ?? {};
  const refused = useData("connections", { verdict: "refused", limit: "8" }, { every: 500 });
  const problems = useData("problems");
  return (
    <>
      <Heading title="Overview" text="What needs attention, and what the network refuses.">
        <a class="button primary" href={href("trace")}>
          <Icon name="trace" />
          Trace a connection
        </a>
      </Heading>
      <Card title="Problems" more={<a href={href("problems")}>All problems</a>}>
        <Await loaded={problems}>
          {({ problems, total }) =>
            total === 0 ? (
              <Empty icon="good" title="No problems." />
            ) : (
              <>
                <ProblemList problems={problems.slice(0, PROBLEMS)} />
                <Shortened shown={PROBLEMS} total={total} />
              </>
            )
          }
        </Await>
      </Card>
      <div class="tiles">
        {TILES.map(([kind, label, icon, view]) => (
          <a key={kind} class="tile" href={href(view)}>
            <span>
              <Icon name={icon} />
              {label}
            </span>
            <strong>{number(rows[kind])}</strong>
          </a>
        ))}
      </div>
      <Card title="Refused connections" more={<a href={href("connections")}>All connections</a>}>
        <Await loaded={refused}>{(report) => <ConnectionTable report={report} none="Nothing was refused." />}</Await>
      </Card>
    </>
  );
}
