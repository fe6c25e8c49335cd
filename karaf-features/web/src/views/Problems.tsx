import { useData } from "../live";
import { Await, Card, Empty, Filter, Heading, ProblemList, Shortened, type ViewProps } from "../parts";

export function Problems({ parameters }: ViewProps) {
  const list = useData("problems", { q: parameters.q }, { keep: true });
  return (
    <>
      <Heading title="Problems" text="What keeps the network from working as configured, the most severe first." />
      <Card>
        <div class="fields">
          <Filter name="q" label="Filter" hint="Name, impact or text" parameters={parameters} />
        </div>
        <Await loaded={list}>
          {({ problems, total }) =>
            total === 0 ? (
              <Empty icon="good" title={parameters.q ? "No problem matches." : "No problems."} />
            ) : (
              <>
                <ProblemList problems={problems} />
                <Shortened shown={problems.length} total={total} />
              </>
            )
          }
        </Await>
      </Card>
    </>
  );
}
