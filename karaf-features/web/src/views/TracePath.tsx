// Draws the way of a packet: one box for each host, with the switches, routers and rules that the packet passes there.

import type { CapturePoint } from "heddle/v1/capture";
import type { NamedRow } from "heddle/v1/observation";
import type { Step } from "heddle/web/page";
import { Fragment } from "preact";
import { kindName, sentence } from "../format";
import { Icon, type IconName, kindIcon } from "../icons";
import { RowLink } from "../parts";
import { rowHref } from "../route";

interface Stop {
  icon: IconName;
  name: string;
  caption: string;
  tone?: "end" | "refuses" | "lost" | "unreached";
  step?: Step;
}

interface Visit {
  host: string;
  /** How the packet came from the host before. */
  by: string;
  stops: Stop[];
}

/** Decisions that no row makes are only in the list of steps. */
function stop(step: Step): Stop | undefined {
  const words = step.text.split(" ");
  switch (step.kind) {
    case "switch":
    case "router":
      return { icon: step.kind, name: words.slice(1).join(" "), caption: sentence(step.kind), step };
    case "physical":
      return { icon: "provider", name: words[5] ?? "", caption: "Physical network", step };
    case "delivery":
      return {
        icon: "port",
        name: /^delivered to (.*) as /.exec(step.text)?.[1] ?? "",
        caption: "Receiver",
        tone: "end",
      };
    case "decision":
      return (
        step.row && {
          icon: step.refuses ? "bad" : kindIcon(step.row.kind),
          name: step.row.name,
          caption: kindName(step.row.kind),
          tone: step.refuses ? "refuses" : undefined,
          step,
        }
      );
    default:
      return undefined;
  }
}

function visits(from: string, steps: Step[], lost: boolean): Visit[] {
  const all: Visit[] = [];
  let by = "";
  for (const step of steps) {
    let visit = all.at(-1);
    // A step without a host has happened on the host before.
    if (!visit || (step.host && visit.host !== step.host)) {
      const sender: Stop[] = visit ? [] : [{ icon: "port", name: from, caption: "Sender", tone: "end" }];
      visit = { host: step.host, by, stops: sender };
      all.push(visit);
    }
    const next = stop(step);
    const last = visit.stops.at(-1);
    if (next && (next.name !== last?.name || next.caption !== last.caption)) visit.stops.push(next);
    by = step.kind === "tunnel" ? (step.text.split(" ").at(-1) ?? "") : "";
  }
  if (lost && !steps.some((step) => step.refuses)) {
    all.at(-1)?.stops.push({ icon: "bad", name: "Ends here", caption: "", tone: "lost" });
  }
  return all;
}

/** The real packets at the first and the last point of each visit. A way may visit a host twice. */
function counts(all: Visit[], points: CapturePoint[]): string[] {
  const unknown = points.some((point) => point.incomplete);
  const passes: CapturePoint[][] = [];
  for (const point of points) {
    const last = passes.at(-1);
    if (last?.[0]?.host === point.host) last.push(point);
    else passes.push([point]);
  }
  return all.map((visit) => {
    const index = passes.findIndex((pass) => pass[0]?.host === visit.host);
    const pass = index < 0 ? [] : (passes.splice(index, 1)[0] ?? []);
    if (unknown) return "unknown";
    const out = pass.findLast((point) => point.leaves);
    return `${pass[0]?.packets ?? 0} in, ${out?.packets ?? 0} out`;
  });
}

function StopBox({ stop: { icon, name, caption, tone, step } }: { stop: Stop }) {
  return (
    <a class={`stop ${tone ?? ""}`} href={step?.row && rowHref(step.row)} title={step?.text ?? name}>
      <span class="disc">
        <Icon name={icon} />
      </span>
      <span class="name">{name}</span>
      <span class="second">{caption}</span>
    </a>
  );
}

/** The reply is drawn from right to left. */
export function Leg(props: {
  title: string;
  from: string;
  to: string;
  steps: Step[];
  arrives: boolean;
  down?: NamedRow;
  points?: CapturePoint[] | undefined;
}) {
  const all = visits(props.from, props.steps, !props.arrives && !props.down);
  const counted = props.points && counts(all, props.points);
  return (
    <figure class={props.steps[0]?.reply ? "leg back" : "leg"} aria-label={props.title}>
      <figcaption>{props.title}</figcaption>
      <div class="way">
        {all.map((visit, i) => (
          <Fragment key={i}>
            {i > 0 && <span class="tunnel">{sentence(visit.by)}</span>}
            <div class="visit">
              <span class="host">
                <Icon name="host" />
                {visit.host}
                {counted && <b class="count">{counted[i]}</b>}
              </span>
              {visit.stops.map((one, j) => (
                <StopBox key={j} stop={one} />
              ))}
            </div>
          </Fragment>
        ))}
        {props.down && <StopBox stop={{ icon: "bad", name: props.down.name, caption: "On no host", tone: "lost" }} />}
        {!props.arrives && !props.down && props.to && (
          <StopBox stop={{ icon: "port", name: props.to, caption: "Not reached", tone: "unreached" }} />
        )}
      </div>
    </figure>
  );
}

export function Steps({ steps, flows }: { steps: Step[]; flows: boolean }) {
  return (
    <ol class="list steps">
      {steps.map((step, i) => (
        <li key={i} class={step.refuses ? "refuses" : ""}>
          <span class="muted">{step.reply ? "Reply" : "Request"}</span>
          <span>{step.host}</span>
          <span>{sentence(step.text)}</span>
          <span>{step.kind === "decision" && step.row && <RowLink row={step.row} />}</span>
          {flows && step.flows.length > 0 && <pre>{step.flows.join("\n")}</pre>}
        </li>
      ))}
    </ol>
  );
}
