import { useEffect, useState } from "preact/hooks";

const KINDS: Record<string, string> = {
  Acl: "ACL",
  BgpPeer: "BGP peer",
  BgpRoute: "BGP route",
  EvpnRoute: "EVPN route",
  Chassis: "Host",
  Dns: "DNS records",
  DhcpOptions: "DHCP options",
  LogicalRouter: "Router",
  LogicalRouterPolicy: "Router policy",
  LogicalRouterPort: "Router port",
  LogicalSwitch: "Switch",
  LogicalSwitchPort: "Port",
  Nat: "NAT rule",
  NbGlobal: "Global options",
  Qos: "QoS rule",
};

/** A kind of row for people, such as "Load balancer". */
export function kindName(kind: string): string {
  return Object.hasOwn(KINDS, kind)
    ? (KINDS[kind] ?? kind)
    : kind.replace(/([a-z])([A-Z])/g, (_, end: string, start: string) => `${end} ${start.toLowerCase()}`);
}

export function kindNames(kind: string): string {
  return kindName(kind)
    .replace(/y$/, "ie")
    .replace(/(ch|ss)$/, "$1e")
    .replace(/s?$/, "s");
}

const NUMBER = new Intl.NumberFormat("en");

export function number(value: number | string | undefined): string {
  return NUMBER.format(Number(value ?? 0));
}

export function count(value: number, one: string, many = `${one}s`): string {
  return `${number(value)} ${value === 1 ? one : many}`;
}

export function ago(time: string, now: number): string {
  const seconds = Math.max(0, Math.round((now - Date.parse(time)) / 1000));
  if (seconds < 2) return "now";
  if (seconds < 60) return `${seconds} s ago`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ago`;
  return seconds < 86_400 ? `${Math.floor(seconds / 3600)} h ago` : new Date(time).toLocaleDateString();
}

/** The time, renewed each second unless it is stopped. */
export function useNow(stopped = false): number {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = stopped ? undefined : setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, [stopped]);
  return now;
}

export function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

const LETTERS = new Intl.Segmenter();
const WIDE = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{Extended_Pictographic}\p{RI}\uff00-\uff60]/u;

function fitting(letters: string[], room: number): string[] {
  let used = 0;
  return letters.filter((letter) => {
    used += WIDE.test(letter) ? 2 : 1;
    return used <= room;
  });
}

/** Shortens a text to the width of so many Latin letters. `tail` of them are for its end. */
export function cut(text: string, room: number, tail = 0): string {
  const letters = Array.from(LETTERS.segment(text), ({ segment }) => segment);
  if (fitting(letters, room).length === letters.length) return text;
  return [...fitting(letters, room - tail - 1), "…", ...fitting(letters.toReversed(), tail).reverse()].join("");
}

/** Such as "1.5 MB", with decimal prefixes. */
export function metric(value: number, unit: string): string {
  const step = Math.min(5, Math.floor(Math.log10(Math.max(1, value * 1.0005)) / 3));
  return `${Number((value / 1000 ** step).toPrecision(3))} ${["", "k", "M", "G", "T", "P"][step]}${unit}`;
}
