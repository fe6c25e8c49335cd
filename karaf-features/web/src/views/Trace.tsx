import type { Trace as TraceData } from "heddle/web/page";
import { useEffect, useState } from "preact/hooks";
import { kindName, sentence } from "../format";
import { Icon, kindIcon } from "../icons";
import { useData } from "../live";
import { Await, Card, Empty, Heading, type ViewProps } from "../parts";
import { changed, href, type Parameters, rowHref } from "../route";
import { Leg, Steps } from "./TracePath";

const PROTOCOLS = ["icmp", "tcp", "udp", "sctp"];

/** A field that suggests ports. */
function EndField(props: { label: string; hint: string; value: string; set: (value: string) => void }) {
  const { data } = useData("search", { q: props.value, ends: "yes" }, { keep: true, paused: true });
  return (
    <label class="field">
      <span>{props.label}</span>
      <input
        required
        list={`ends-${props.label}`}
        aria-label={props.label}
        autocomplete="off"
        spellcheck={false}
        placeholder={props.hint}
        value={props.value}
        onInput={(event) => props.set(event.currentTarget.value)}
      />
      <datalist id={`ends-${props.label}`}>
        {data?.hits.slice(0, 20).map(({ row, detail }) => (
          <option key={row?.uuid} value={row?.name} label={detail} />
        ))}
      </datalist>
    </label>
  );
}

function Form({ parameters }: ViewProps) {
  const [draft, setDraft] = useState(parameters);
  useEffect(() => setDraft(parameters), [parameters]);
  const { from = "", to = "", protocol = "icmp", port = "" } = draft;
  const set = (values: Parameters) => setDraft((last) => ({ ...last, ...values }));
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    location.hash = href("trace", { from, to, protocol, port: protocol === "icmp" ? "" : port });
  };
  return (
    <form class="fields" onSubmit={submit}>
      <EndField label="From" hint="Port or pod" value={from} set={(value) => set({ from: value })} />
      <button class="button quiet" type="button" aria-label="Swap the ends" onClick={() => set({ from: to, to: from })}>
        <Icon name="connections" />
      </button>
      <EndField label="To" hint="Port, pod, service or IP address" value={to} set={(value) => set({ to: value })} />
      <label class="field narrow">
        <span>Protocol</span>
        <select value={protocol} onChange={(event) => set({ protocol: event.currentTarget.value })}>
          {PROTOCOLS.map((name) => (
            <option key={name} value={name}>
              {name === "icmp" ? "Ping" : name.toUpperCase()}
            </option>
          ))}
        </select>
      </label>
      <label class="field narrow">
        <span>Port</span>
        <input
          type="number"
          min="1"
          max="65535"
          required
          disabled={protocol === "icmp"}
          value={protocol === "icmp" ? "" : port}
          onInput={(event) => set({ port: event.currentTarget.value })}
        />
      </label>
      <button class="button primary" type="submit">
        Trace
      </button>
    </form>
  );
}

function Verdict({ trace: { works, verdict, assumptions, refusing }, title }: { trace: TraceData; title: string }) {
  return (
    <section class={`verdict ${works ? "good" : "bad"}`} aria-label="Verdict">
      <Icon name={works ? "good" : "bad"} />
      <div>
        <h2>{title}</h2>
        <p>{verdict.replace(/^(the|router|no) /, sentence)}</p>
        {assumptions.length > 0 && <p class="muted">Assumed: {assumptions.join("; ")}.</p>}
      </div>
      {refusing?.row && (
        <a class="deciding" href={rowHref(refusing.row)}>
          <span>
            <Icon name={kindIcon(refusing.row.kind)} />
            {kindName(refusing.row.kind)} <b class="name">{refusing.row.name}</b>
          </span>
          <code>{refusing.detail}</code>
        </a>
      )}
    </section>
  );
}

function Result({ parameters }: ViewProps) {
  const { from = "", to = "", protocol, port, packet, flows } = parameters;
  return (
    <Await loaded={useData("trace", { from, to, protocol, port, packet })}>
      {(trace) => {
        const request = trace.steps.filter((step) => !step.reply);
        const reply = trace.steps.filter((step) => step.reply);
        const title = packet
          ? `This packet from ${from} ${trace.works ? "arrives" : "does not arrive"}`
          : trace.works
            ? "The connection works"
            : request.length === 0
              ? "No packet was traced"
              : `${from} does not reach ${to}`;
        return (
          <>
            <Verdict trace={trace} title={title} />
            {request.length > 0 && (
              <>
                <Card title="Path" more={packet && <code>{packet}</code>}>
                  <Leg title="Request" from={from} to={to} steps={request} arrives={trace.works || reply.length > 0} />
                  {reply.length > 0 && <Leg title="Reply" from={to} to={from} steps={reply} arrives={trace.works} />}
                </Card>
                <Card
                  title="Steps"
                  more={<a href={changed({ flows: flows ? "" : "yes" })}>{flows ? "Hide" : "Show"} OpenFlow flows</a>}
                >
                  <Steps steps={trace.steps} flows={Boolean(flows)} />
                </Card>
              </>
            )}
          </>
        );
      }}
    </Await>
  );
}

export function Trace({ parameters }: ViewProps) {
  return (
    <>
      <Heading title="Trace" text="Follows a packet and its reply through the flows of all hosts. Nothing is sent." />
      <Card>
        <Form parameters={parameters} />
      </Card>
      {parameters.from && (parameters.to || parameters.packet) ? (
        <Result parameters={parameters} />
      ) : (
        <Empty icon="trace" title="Choose two ends.">
          Or pick one of the <a href={href("connections", { verdict: "refused" })}>refused connections</a>.
        </Empty>
      )}
    </>
  );
}
