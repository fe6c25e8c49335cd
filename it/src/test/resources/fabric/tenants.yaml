# The VM "routed" is in a network that the edge router announces.
- {kind: LogicalSwitch, name: s0}
- {kind: LogicalSwitchPort, name: routed, logical_switch: s0, addresses: ["0a:00:00:00:00:01 10.0.0.1 fd00::1"]}
- {kind: LogicalRouterPort, name: edge-s0, logical_router: edge, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24, "fd00::fe/64"],
   options: {dynamic-routing-redistribute: connected}}
- {kind: LogicalSwitchPort, name: s0-edge, logical_switch: s0, type: router, addresses: [router], options: {router-port: edge-s0}}
# A tenant's router has both gateways. The VM "hidden" uses its SNAT, and "floating" has a distributed floating IP.
- {kind: LogicalSwitch, name: pub}
- {kind: LogicalRouterPort, name: edge-pub, logical_router: edge, mac: "0e:00:00:00:00:02", networks: [203.0.113.254/24],
   options: {dynamic-routing-redistribute: nat}}
- {kind: LogicalSwitchPort, name: pub-edge, logical_switch: pub, type: router, addresses: [router], options: {router-port: edge-pub}}
- {kind: LogicalRouter, name: r}
- {kind: LogicalRouterPort, name: r-pub, logical_router: r, mac: "0e:00:00:00:00:03", networks: [203.0.113.1/24]}
- {kind: LogicalSwitchPort, name: pub-r, logical_switch: pub, type: router, addresses: [router], options: {router-port: r-pub}}
- {kind: GatewayChassis, name: active, router_ports: [r-pub], chassis_name: gw1, priority: 20}
- {kind: GatewayChassis, name: standby, router_ports: [r-pub], chassis_name: gw2, priority: 10}
- {kind: StaticRoute, logical_router: r, ip_prefix: 0.0.0.0/0, nexthop: 203.0.113.254}
- {kind: LogicalSwitch, name: s1}
- {kind: LogicalRouterPort, name: r-s1, logical_router: r, mac: "0e:00:00:00:00:04", networks: [10.0.1.254/24]}
- {kind: LogicalSwitchPort, name: s1-r, logical_switch: s1, type: router, addresses: [router], options: {router-port: r-s1}}
- {kind: LogicalSwitchPort, name: hidden, logical_switch: s1, addresses: ["0a:00:00:00:00:02 10.0.1.2"]}
- {kind: LogicalSwitchPort, name: floating, logical_switch: s1, addresses: ["0a:00:00:00:00:03 10.0.1.3"]}
- {kind: Nat, routers: [r], type: snat, external_ip: 203.0.113.1, logical_ip: 10.0.1.0/24}
- {kind: Nat, routers: [r], type: dnat_and_snat, external_ip: 203.0.113.3, logical_ip: 10.0.1.3, logical_port: floating,
   external_mac: "0e:00:00:00:00:05"}
