// Elements that several views have. All text from the controller becomes text nodes, never markup.

import type { NamedRow } from "heddle/v1/observation";
import type { Hit, Port, Problem } from "heddle/web/page";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { kindName, number, sentence } from "./format";
import { Icon, type IconName, kindIcon } from "./icons";
import type { Loaded } from "./live";
import { href, type Parameters, rowHref, select } from "./route";

export interface ViewProps {
  parameters: Parameters;
}

interface Children {
  children?: ComponentChildren;
}

export type Tone = "good" | "bad" | "warn" | "plain";

export function Heading({ title, text, children }: { title: string; text?: string } & Children) {
  useEffect(() => {
    document.title = `${title} · Heddle`;
  }, [title]);
  return (
    <div class="heading">
      <div>
        <h1>{title}</h1>
        {text && <p>{text}</p>}
      </div>
      <div class="actions">{children}</div>
    </div>
  );
}

export function Card({ title, more, children }: { title?: string; more?: ComponentChildren } & Children) {
  return (
    <section class="card" aria-label={title}>
      {title && (
        <header>
          <h2>{title}</h2>
          {more}
        </header>
      )}
      {children}
    </section>
  );
}

export function Badge({ tone, children }: { tone: Tone } & Children) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

export function Empty({ icon, title, children }: { icon: IconName; title: string } & Children) {
  return (
    <div class="empty">
      <Icon name={icon} />
      <strong>{title}</strong>
      {children && <p>{children}</p>}
    </div>
  );
}

/** Shows data once it is there, and else why it is not. */
export function Await<T>({ loaded, children }: { loaded: Loaded<T>; children: (data: T) => ComponentChildren }) {
  if (loaded.data !== undefined) {
    return (
      <>
        {loaded.error && (
          <p class="alert warn outdated" role="status">
            <Icon name="problem" />
            <strong>This may be outdated.</strong>
            {sentence(loaded.error)}
          </p>
        )}
        {children(loaded.data)}
      </>
    );
  }
  return loaded.error ? <Empty icon="problem" title={sentence(loaded.error)} /> : <p class="loading">Loading…</p>;
}

export function Table({ columns, name, children }: { columns: string[]; name: string } & Children) {
  return (
    <div class="scrolling">
      <table class={name.toLowerCase()} aria-label={name}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column}>{column}</th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export function RowLink({ row }: { row: NamedRow | undefined }) {
  if (!row) return null;
  if (!row.uuid) return <span class="name">{row.name} (deleted)</span>;
  return (
    <a class="name" href={rowHref(row)} title={`${kindName(row.kind)} ${row.name}`}>
      {row.name}
    </a>
  );
}

/** A text field whose value is a parameter of the URL. */
export function Filter(props: { name: string; label: string; hint?: string; also?: Parameters } & ViewProps) {
  return (
    <label class="field">
      <span>{props.label}</span>
      <input
        type="search"
        spellcheck={false}
        placeholder={props.hint}
        value={props.parameters[props.name] ?? ""}
        onInput={(event) => select({ ...props.also, [props.name]: event.currentTarget.value })}
      />
    </label>
  );
}

export function Shortened({ shown, total, children }: { shown: number; total: number } & Children) {
  return shown < total ? (
    <footer>
      The first {number(shown)} of {number(total)}. {children}
    </footer>
  ) : null;
}

export function Hits({ hits, kinds = false }: { hits: Hit[]; kinds?: boolean }) {
  return (
    <ul class="list">
      {hits.map(
        ({ row, detail }) =>
          row && (
            <li key={row.uuid}>
              <a class="hit" href={rowHref(row)}>
                <Icon name={kindIcon(row.kind)} />
                <span class="name">{row.name}</span>
                <code>{detail}</code>
                {kinds && <Badge tone="plain">{kindName(row.kind)}</Badge>}
              </a>
            </li>
          ),
      )}
    </ul>
  );
}

const IMPACTS: Record<string, Tone> = {
  security: "bad",
  outage: "bad",
  failure: "bad",
  degraded: "warn",
  notice: "plain",
};

export function impactTone(impact: string): Tone {
  return IMPACTS[impact] ?? "plain";
}

export function ProblemList({ problems }: { problems: Problem[] }) {
  return (
    <ul class="list">
      {problems.map(({ impact, kind, name, row, fault, remedy }) => (
        <li class="problem" key={`${kind} ${name} ${fault}`}>
          <Badge tone={impactTone(impact)}>{sentence(impact)}</Badge>
          <div>
            <span class="muted">{kindName(kind)}</span> {row ? <RowLink row={row} /> : <span class="name">{name}</span>}
            <p>{fault}</p>
            {remedy && (
              <p class="remedy">
                <strong>Remedy</strong> {remedy}
              </p>
            )}
            {kind === "Guard" && impact !== "notice" && <a href={href("trace", { guard: name })}>Trace an example</a>}
          </div>
        </li>
      ))}
    </ul>
  );
}

export function PortState({ port }: { port: Port }) {
  const tone = port.state === "up" ? "good" : port.state === "down" ? "warn" : "plain";
  return <Badge tone={tone}>{sentence(port.state)}</Badge>;
}

export function Zoom({ by, showAll }: { by: (factor: number) => void; showAll: () => void }) {
  return (
    <div class="zoom">
      <button class="button" type="button" aria-label="Zoom in" onClick={() => by(1.4)}>
        <Icon name="plus" />
      </button>
      <button class="button" type="button" aria-label="Zoom out" onClick={() => by(1 / 1.4)}>
        <Icon name="minus" />
      </button>
      <button class="button" type="button" aria-label="Show all" onClick={showAll}>
        <Icon name="fit" />
      </button>
    </div>
  );
}
