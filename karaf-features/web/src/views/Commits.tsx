import type { Difference, HistoryEntry } from "heddle/v1/changes";
import { ago, kindName, number, sentence, useNow } from "../format";
import { useData } from "../live";
import { Await, Badge, Card, Empty, Heading, Shortened, type Tone, type ViewProps } from "../parts";
import { useReveal } from "../place";
import { changed, href, rowHref } from "../route";

/** As many as the server sends at a time. */
const PAGE = 100;

const TONES: Record<string, Tone> = { ADDED: "good", CHANGED: "warn", DELETED: "bad" };

function total({ added, changed, deleted }: Omit<Difference, "rows">): number {
  return added + changed + deleted;
}

function Entry({ commit, open, now }: { commit: HistoryEntry; open: boolean; now: number }) {
  const { revision, origin, difference, undoes } = commit;
  if (!difference) return null;
  const first = difference.rows[0];
  const others = total(difference) - 1;
  return (
    <a class="commit" href={changed({ revision })} aria-current={open}>
      <span class="name">
        {first && `${kindName(first.kind)} ${first.name}`}
        {others > 0 && <span class="muted"> and {number(others)} more</span>}
      </span>
      <span class="sums">
        {difference.added > 0 && <ins>+{number(difference.added)}</ins>}
        {difference.changed > 0 && <b>~{number(difference.changed)}</b>}
        {difference.deleted > 0 && <del>−{number(difference.deleted)}</del>}
      </span>
      <span class="second">
        {[
          `Revision ${revision}`,
          origin?.time && ago(origin.time, now),
          origin ? [origin.who, origin.door].filter(Boolean).join(" by ") : "Heddle",
          undoes !== "0" && `rolls back ${undoes}`,
          commit.confirm_by && "awaits confirmation",
        ]
          .filter(Boolean)
          .join(" · ")}
      </span>
    </a>
  );
}

function Changes({ revision }: { revision: string }) {
  return (
    <Card title={`Revision ${revision}`}>
      <Await loaded={useData("commit", { revision }, { paused: true })}>
        {({ rows, ...sums }) => (
          <>
            {rows.length === 0 && <Empty icon="commits" title="It changed no configuration." />}
            <ul class="list">
              {rows.map((row) => (
                <li class="change" key={row.uuid}>
                  <p>
                    {row.type && <Badge tone={TONES[row.type] ?? "plain"}>{sentence(row.type.toLowerCase())}</Badge>}
                    <span class="muted">{kindName(row.kind)}</span>
                    <a class="name" href={row.type === "DELETED" ? undefined : rowHref(row)}>
                      {row.name || row.uuid}
                    </a>
                  </p>
                  {row.fields.map(({ name, removed, added }) => (
                    <div key={name}>
                      {removed.map((value) => (
                        <del key={value}>{`− ${name}: ${value}`}</del>
                      ))}
                      {added.map((value) => (
                        <ins key={value}>{`+ ${name}: ${value}`}</ins>
                      ))}
                    </div>
                  ))}
                </li>
              ))}
            </ul>
            <Shortened shown={rows.length} total={total(sums)}>
              <code>heddlectl diff {revision}</code> shows more.
            </Shortened>
          </>
        )}
      </Await>
    </Card>
  );
}

export function Commits({ parameters: { revision, before } }: ViewProps) {
  const now = useNow();
  const changes = useReveal(revision);
  return (
    <>
      <Heading title="Commits" text="Recent changes of the configuration, the newest first." />
      <Await loaded={useData("commits", { before })}>
        {({ commits }) => {
          const open = revision ?? commits[0]?.revision;
          return open === undefined ? (
            <Empty icon="commits" title="No commits." />
          ) : (
            <div class="beside">
              <Card>
                <ul class="list" aria-label="Commits">
                  {commits.map((commit) => (
                    <li key={commit.revision}>
                      <Entry commit={commit} open={commit.revision === open} now={now} />
                    </li>
                  ))}
                </ul>
                {(before || commits.length === PAGE) && (
                  <footer class="facts">
                    {before && <a href={href("commits")}>Newest</a>}
                    {commits.length === PAGE && (
                      <a href={href("commits", { before: commits.at(-1)?.revision })}>Older</a>
                    )}
                  </footer>
                )}
              </Card>
              <div ref={changes} tabIndex={-1} class={revision ? "revealed chosen" : "revealed"}>
                <Changes revision={open} />
              </div>
            </div>
          );
        }}
      </Await>
    </>
  );
}
