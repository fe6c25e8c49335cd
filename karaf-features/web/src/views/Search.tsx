import { count } from "../format";
import { useData } from "../live";
import { Await, Card, Empty, Heading, Hits, Shortened, type ViewProps } from "../parts";

export function Search({ parameters }: ViewProps) {
  const found = useData("search", { q: parameters.q }, { keep: true });
  return (
    <>
      <Heading title="Search" text={found.data && count(found.data.total, "result")} />
      <Card>
        <Await loaded={found}>
          {({ hits, total }) =>
            total === 0 ? (
              <Empty icon="search" title="Nothing matches.">
                Type a part of a name, a UUID, an IP address, a network such as 10.0.0.0/24, or a MAC address.
              </Empty>
            ) : (
              <>
                <Hits hits={hits} kinds />
                <Shortened shown={hits.length} total={total}>
                  Type more to narrow the search.
                </Shortened>
              </>
            )
          }
        </Await>
      </Card>
    </>
  );
}
