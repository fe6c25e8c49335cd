import type { CaptureResult } from "heddle/v1/capture";
import type { Trace as TraceData } from "heddle/web/page";
import { useEffect, useMemo, useState } from "preact/hooks";
import { kindName, sentence } from "../format";
import { Icon, kindIcon } from "../icons";
import { type Loaded, run, useData } from "../live";
import { Await, Card, Empty, Heading, type ViewProps } from "../parts";
import { changed, href, type Parameters, rowHref } from "../route";
import { Leg, Steps } from "./TracePath";

const PROTOCOLS = { icmp: "Ping", tcp: "TCP", udp: "UDP", sctp: "SCTP", packet: "Any packet" };
const PACKET = "eth 0a:00:00:00:00:01 > ff:ff:ff:ff:ff:ff ip 10.0.0.1 > 255.255.255.255 udp 68 > 67";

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
  const { from = "", to = "", packet = "", protocol = packet ? "packet" : "icmp", port = "" } = draft;
  const whole = protocol === "packet";
  const set = (values: Parameters) => setDraft((last) => ({ ...last, ...values }));
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    location.hash = href(
      "trace",
      whole ? { from, packet } : { from, to, protocol, port: protocol === "icmp" ? "" : port },
    );
  };
  return (
    <form class="fields" onSubmit={submit}>
      <EndField label="From" hint="Port or pod" value={from} set={(value) => set({ from: value })} />
      {whole ? (
        <label class="field wide">
          <span>Packet</span>
          <input
            required
            spellcheck={false}
            placeholder={PACKET}
            value={packet}
            onInput={(event) => set({ protocol, packet: event.currentTarget.value })}
          />
        </label>
      ) : (
        <>
          <button
            class="button quiet"
            type="button"
            aria-label="Swap the ends"
            onClick={() => set({ from: to, to: from })}
          >
            <Icon name="connections" />
          </button>
          <EndField label="To" hint="Port, pod, service or IP address" value={to} set={(value) => set({ to: value })} />
        </>
      )}
      <label class="field narrow">
        <span>Protocol</span>
        <select value={protocol} onChange={(event) => set({ protocol: event.currentTarget.value })}>
          {Object.entries(PROTOCOLS).map(([name, label]) => (
            <option key={name} value={name}>
              {label}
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
          disabled={protocol === "icmp" || whole}
          value={protocol === "icmp" || whole ? "" : port}
          onInput={(event) => set({ port: event.currentTarget.value })}
        />
      </label>
      <button class="button primary" type="submit">
        Trace
      </button>
    </form>
  );
}

function Verdict({
  trace: { verdict, assumptions, refusing },
  title,
  good,
}: {
  trace: TraceData;
  title: string;
  good: boolean;
}) {
  return (
    <section class={`verdict ${good ? "good" : "bad"}`} aria-label="Verdict">
      <Icon name={good ? "good" : "bad"} />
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

function title({ works, steps, down }: TraceData, { from, to, packet, guard }: Parameters): string {
  if (packet) {
    const fate = `packet from ${from} ${works ? "arrives" : "does not arrive"}`;
    return guard ? `The guard ${guard} is broken: this ${fate}` : `This ${fate}`;
  }
  if (works) return "The connection works";
  if (down) return `${down.name} is on no host`;
  return steps.length === 0 ? "No packet was traced" : `${from} does not reach ${to}`;
}

/** Counts real packets when the user asks for it. */
function RealPackets(props: {
  ends: Parameters;
  counted: Loaded<CaptureResult>;
  set: (now: Loaded<CaptureResult>) => void;
}) {
  const [busy, setBusy] = useState(false);
  const count = async () => {
    setBusy(true);
    props.set({});
    props.set(await run("capture", props.ends));
    setBusy(false);
  };
  const { data, error } = props.counted;
  return (
    <section class="counted" aria-label="Real packets">
      <button class="button" type="button" disabled={busy} onClick={count}>
        {busy ? "Counting…" : "Count real packets"}
      </button>
      <p class={data?.outcome === "LOST" || error ? "loss" : "muted"} role="status">
        {data?.verdict ?? error ?? "Watches the hosts for five seconds. Send some packets meanwhile."}
      </p>
    </section>
  );
}

function Result({ parameters }: ViewProps) {
  const { from = "", to = "", protocol, port, packet, guard, flows } = parameters;
  const [counted, setCounted] = useState<Loaded<CaptureResult>>({});
  const points = counted.data?.points;
  return (
    <Await loaded={useData("trace", { from, to, protocol, port, packet })}>
      {(trace) => {
        const request = trace.steps.filter((step) => !step.reply);
        const reply = trace.steps.filter((step) => step.reply);
        const returns = trace.works || reply.some((step) => step.text.startsWith(`delivered to ${from} as `));
        return (
          <>
            <Verdict trace={trace} title={title(trace, parameters)} good={trace.works && !guard} />
            {request.length > 0 && (
              <>
                <Card title="Path" more={packet && <code>{packet}</code>}>
                  <Leg
                    title="Request"
                    from={from}
                    to={to}
                    steps={request}
                    arrives={trace.works || reply.length > 0}
                    down={trace.down}
                    points={points?.filter((point) => !point.reply)}
                  />
                  {reply.length > 0 && (
                    <Leg
                      title="Reply"
                      from={to}
                      to={from}
                      steps={reply}
                      arrives={returns}
                      points={points?.filter((point) => point.reply)}
                    />
                  )}
                  {!packet && <RealPackets ends={{ from, to, protocol, port }} counted={counted} set={setCounted} />}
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

function Question({ parameters }: ViewProps) {
  return (
    <>
      <Card>
        <Form parameters={parameters} />
      </Card>
      {parameters.from && (parameters.to || parameters.packet) ? (
        <Result
          key={`${parameters.from} ${parameters.to} ${parameters.protocol} ${parameters.port}`}
          parameters={parameters}
        />
      ) : (
        <Empty icon="trace" title="Choose two ends.">
          Or pick one of the <a href={href("connections", { verdict: "refused" })}>refused connections</a>.
        </Empty>
      )}
    </>
  );
}

/** The guard's present example, so that an old link does not call a repaired guard broken. */
function Example({ parameters: { guard, flows } }: ViewProps) {
  const loaded = useData("guards");
  const { verdict, example } = loaded.data?.guards.find((one) => one.guard === guard) ?? {};
  const parameters = useMemo(
    () => ({ guard, flows, from: example?.port, packet: example?.packet }),
    [guard, flows, example?.port, example?.packet],
  );
  return (
    <Await loaded={loaded}>
      {() =>
        verdict === "BROKEN" && example?.packet ? (
          <Question parameters={parameters} />
        ) : (
          <Empty
            icon="guard"
            title={verdict === "HOLDS" ? `The guard ${guard} holds.` : "This guard has no example."}
          />
        )
      }
    </Await>
  );
}

export function Trace({ parameters }: ViewProps) {
  return (
    <>
      <Heading title="Trace" text="Follows a packet and its reply through the flows of all hosts. Nothing is sent." />
      {parameters.guard ? <Example parameters={parameters} /> : <Question parameters={parameters} />}
    </>
  );
}
