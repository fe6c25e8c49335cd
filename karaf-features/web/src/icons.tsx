const CIRCLE = "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18z";

const PATHS = {
  overview: "M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z",
  bandwidth: "M3 4v16h18M6.5 15l4-6 4 4 5-7",
  connections: "M4 8h15m-4-4 4 4-4 4M20 16H5m4-4-4 4 4 4",
  trace: "M5 4a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM19 16a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM7 6h9a3 3 0 0 1 0 6H8a3 3 0 0 0 0 6h9",
  topology: "M9 3h6v5H9zM3 16h6v5H3zM15 16h6v5h-6zM12 8v4M6 16v-4h12v4",
  problem: "M12 4 2.5 20h19zM12 10v4M12 17v.2",
  host: "M4 4h16v7H4zM4 13h16v7H4zM7.5 7.5h.2M7.5 16.5h.2",
  guard: "M12 3 4.5 6v6c0 4.5 3.2 7.5 7.5 9 4.3-1.5 7.5-4.5 7.5-9V6zM9 12l2 2 4-4",
  rule: "M12 3 4.5 6v6c0 4.5 3.2 7.5 7.5 9 4.3-1.5 7.5-4.5 7.5-9V6z",
  commits: "M12 8.5a3.5 3.5 0 1 0 0 7 3.5 3.5 0 0 0 0-7zM3 12h5.5M15.5 12H21",
  search: "M10.5 4a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13zM15.5 15.5 20 20",
  switch: "M3 7h18v10H3zM7 12h.2M10.3 12h.2M13.6 12h.2M17 12h.2",
  router: `${CIRCLE}M8 10h8l-2-2M16 14H8l2 2`,
  provider: `${CIRCLE}M3 12h18M12 3c-4.5 5-4.5 13 0 18M12 3c4.5 5 4.5 13 0 18`,
  port: "M3 5h18v11H3zM9 20h6M12 16v4",
  namespace: "M12 3 4 7.5v9l8 4.5 8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9",
  balancer: "M3 12h6l5-6h7M9 12h12M9 12l5 6h7",
  row: "M6 3h8l4 4v14H6zM9 12h6M9 16h6",
  good: `${CIRCLE}M8 12.5l2.7 2.7L16 9.5`,
  bad: `${CIRCLE}M9 9l6 6M15 9l-6 6`,
  pause: "M8 5v14M16 5v14",
  play: "M7 4.5v15l12-7.5z",
  theme: `${CIRCLE}M12 3v18M12 8l6-2M12 13l8.5-3M12 18l8-3`,
  close: "M6 6l12 12M18 6 6 18",
  plus: "M12 5v14M5 12h14",
  minus: "M5 12h14",
  fit: "M4 9V4h5M20 9V4h-5M4 15v5h5M20 15v5h-5",
};

export type IconName = keyof typeof PATHS;

const KINDS = new Map<string, IconName>([
  ["Acl", "rule"],
  ["BgpPeer", "provider"],
  ["Chassis", "host"],
  ["Guard", "guard"],
  ["LoadBalancer", "balancer"],
  ["LogicalRouter", "router"],
  ["LogicalRouterPolicy", "rule"],
  ["LogicalSwitch", "switch"],
  ["LogicalSwitchPort", "port"],
  ["PortGroup", "namespace"],
]);

export function kindIcon(kind: string): IconName {
  return KINDS.get(kind) ?? "row";
}

export function Icon({ name, x, y }: { name: IconName; x?: number; y?: number }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" x={x} y={y} width="22" height="22" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
