import type { GuardResult } from "heddle/v1/access";
import { sentence } from "../format";
import { useData } from "../live";
import { Await, Badge, Card, Empty, Heading, Table, type Tone } from "../parts";
import { href, rowHref } from "../route";

const VERDICTS: Record<GuardResult["verdict"], [string, Tone]> = {
  UNKNOWN: ["Unknown", "plain"],
  HOLDS: ["Holds", "good"],
  BROKEN: ["Broken", "bad"],
  NOT_DECIDED: ["Not decided", "warn"],
};

function Line({
  guard: { guard, verdict, statement, reason, row, example, refuses, assumptions },
}: {
  guard: GuardResult;
}) {
  const [text, tone] = VERDICTS[verdict];
  return (
    <tr>
      <td>
        <Badge tone={tone}>{text}</Badge>
      </td>
      <td>
        <a class="name" href={href("row", { kind: "Guard", id: guard })}>
          {guard}
        </a>
      </td>
      <td>
        {sentence(statement)}
        <span class="second">
          {reason} {row && <a href={rowHref(row)}>Show the row</a>}
        </span>
        {assumptions.length > 0 && <span class="second">Assumed: {assumptions.join("; ")}.</span>}
      </td>
      <td>{refuses ? "Refuses" : "Warns"}</td>
      <td>
        {example?.packet && (
          <a class="button small" href={href("trace", { guard })}>
            Trace an example
          </a>
        )}
      </td>
    </tr>
  );
}

export function Guards() {
  return (
    <>
      <Heading title="Guards" text="Statements about all packets. Each commit is checked against them." />
      <Card>
        <Await loaded={useData("guards")}>
          {({ guards }) =>
            guards.length === 0 ? (
              <Empty icon="guard" title="No guards.">
                A row of the kind <code>Guard</code> states what must always or never be reachable.
              </Empty>
            ) : (
              <Table name="Guards" columns={["Verdict", "Guard", "Statement", "Action", ""]}>
                {guards.map((guard) => (
                  <Line key={guard.guard} guard={guard} />
                ))}
              </Table>
            )
          }
        </Await>
      </Card>
    </>
  );
}
