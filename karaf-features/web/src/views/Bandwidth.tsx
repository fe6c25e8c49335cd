import type { TrafficCount } from "heddle/v1/activity";
import type { NamedRow } from "heddle/v1/observation";
import type { BandwidthLine } from "heddle/web/page";
import { metric, number } from "../format";
import { useData } from "../live";
import { Await, Card, Empty, Heading, RowLink, Table, type ViewProps } from "../parts";
import { useWidth } from "../place";
import { changed } from "../route";

const EVERY_MS = 3000;

const TYPES: Record<TrafficCount["type"], [one: string, many: string]> = {
  UNKNOWN: ["", "All"],
  PORT: ["Port", "Ports"],
  UPLINK: ["Uplink", "Uplinks"],
  FLOATING_IP: ["Floating IP", "Floating IPs"],
  SERVICE: ["Service", "Services"],
};

const bits = (bytes: string | number | undefined) => metric(8 * Number(bytes ?? 0), "bit/s");
const size = (bytes: string | undefined) => metric(Number(bytes ?? 0), "B");
const peak = ({ sent, received }: BandwidthLine) => Math.max(1, ...sent, ...received);

/** Both directions on one scale, from 0 to their peak. */
function Plot({ line, width, height }: { line: BandwidthLine; width: number; height: number }) {
  const top = peak(line);
  const points = (rates: number[]) =>
    rates.map((rate, i) => `${(i / (rates.length - 1)) * width},${1 + (1 - rate / top) * (height - 2)}`).join(" ");
  return (
    <svg class="plot" width={width} height={height} role="img" aria-label={`Recent rates, up to ${bits(top)}`}>
      <polyline class="received" points={points(line.received)} />
      <polyline class="sent" points={points(line.sent)} />
    </svg>
  );
}

function History({ line, seconds }: { line: BandwidthLine; seconds: number }) {
  const [frame, width] = useWidth();
  const { total, per_second: rate } = line.count ?? {};
  return (
    <>
      <div class="history" ref={frame}>
        <span class="second">{bits(peak(line))}</span>
        <Plot line={line} width={width} height={110} />
        <p class="axis">
          <span>{Math.round((line.sent.length * seconds) / 60)} min ago</span>
          <span>now</span>
        </p>
      </div>
      <footer class="facts">
        <span class="sent">
          Sends {bits(rate?.sent_bytes)}; in all {size(total?.sent_bytes)} in {number(total?.sent_packets)} packets
        </span>
        <span class="received">
          Receives {bits(rate?.received_bytes)}; in all {size(total?.received_bytes)} in{" "}
          {number(total?.received_packets)} packets
        </span>
      </footer>
    </>
  );
}

/** Nothing for a row without counted traffic. */
export function RowBandwidth({ row: { kind, uuid } }: { row: NamedRow }) {
  const { data, error } = useData("bandwidth", { kind, id: uuid }, { every: EVERY_MS });
  const line = data?.lines[0];
  return line ? (
    <Card title="Bandwidth">
      <Await loaded={{ data, error }}>
        {({ interval_seconds }) => <History line={line} seconds={interval_seconds} />}
      </Await>
    </Card>
  ) : null;
}

function Line({ line }: { line: BandwidthLine }) {
  if (!line.count) return null;
  const { row, type, total, per_second: rate } = line.count;
  return (
    <tr>
      <td>
        <RowLink row={row} />
        <span class="second">{TYPES[type][0]}</span>
      </td>
      <td>
        <span class="sent">{bits(rate?.sent_bytes)}</span>
        <span class="second">{size(total?.sent_bytes)} in all</span>
      </td>
      <td>
        <span class="received">{bits(rate?.received_bytes)}</span>
        <span class="second">{size(total?.received_bytes)} in all</span>
      </td>
      <td>{number(Number(rate?.sent_packets) + Number(rate?.received_packets))}</td>
      <td>
        <Plot line={line} width={180} height={30} />
      </td>
    </tr>
  );
}

export function Bandwidth({ parameters: { type = "" } }: ViewProps) {
  return (
    <>
      <Heading title="Bandwidth" text="The busiest ports, routers' uplinks, floating IPs and services.">
        <div class="choices">
          {Object.entries(TYPES).map(([name, [one, many]]) => (
            <a key={name} href={changed({ type: one && name })} aria-current={type === (one && name)}>
              {many}
            </a>
          ))}
        </div>
      </Heading>
      <Card>
        <Await loaded={useData("bandwidth", { type }, { every: EVERY_MS })}>
          {({ lines, counts_routers, interval_seconds }) => (
            <>
              {lines.length === 0 ? (
                <Empty icon="bandwidth" title="No traffic has been counted yet." />
              ) : (
                <Table name="Bandwidth" columns={["Name", "Sends", "Receives", "Packets/s", "Recent rates"]}>
                  {lines.map((line) => (
                    <Line key={line.count?.row?.uuid} line={line} />
                  ))}
                </Table>
              )}
              <footer>
                Rates are averages of {interval_seconds} s.{" "}
                {!counts_routers && (
                  <>
                    Only ports are counted. <code>heddlectl counters --start SWITCH</code> adds the routers at an
                    external switch.
                  </>
                )}
              </footer>
            </>
          )}
        </Await>
      </Card>
    </>
  );
}
