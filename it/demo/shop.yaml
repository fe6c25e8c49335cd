# The demo's second tenant: a shop with three tiers behind a router, and an office. The demo starts its VMs.
- {kind: LogicalRouter, name: shop}
- {kind: LogicalRouter, name: office}
- {kind: LogicalSwitch, name: frontend}
- {kind: LogicalSwitch, name: backend}
- {kind: LogicalSwitch, name: database}
- {kind: LogicalSwitch, name: staff, load_balancer: [storefront]}

- {kind: LogicalRouterPort, name: shop-frontend, logical_router: shop, mac: "0e:00:00:00:01:01", networks: [10.1.1.1/24]}
- {kind: LogicalRouterPort, name: shop-backend, logical_router: shop, mac: "0e:00:00:00:02:01", networks: [10.1.2.1/24]}
- {kind: LogicalRouterPort, name: shop-database, logical_router: shop, mac: "0e:00:00:00:03:01", networks: [10.1.3.1/24]}
- {kind: LogicalRouterPort, name: office-staff, logical_router: office, mac: "0e:00:00:00:09:01", networks: [10.9.0.1/24]}
- {kind: LogicalRouterPort, name: shop-office, logical_router: shop, mac: "0e:00:00:00:ff:01", networks: [100.64.0.1/30],
   peer: office-shop}
- {kind: LogicalRouterPort, name: office-shop, logical_router: office, mac: "0e:00:00:00:ff:02", networks: [100.64.0.2/30],
   peer: shop-office}
- {kind: StaticRoute, logical_router: shop, ip_prefix: 10.9.0.0/24, nexthop: 100.64.0.2}
- {kind: StaticRoute, logical_router: office, ip_prefix: 10.1.0.0/16, nexthop: 100.64.0.1}
- {kind: LogicalSwitchPort, name: frontend-shop, logical_switch: frontend, type: router, addresses: [router],
   options: {router-port: shop-frontend}}
- {kind: LogicalSwitchPort, name: backend-shop, logical_switch: backend, type: router, addresses: [router],
   options: {router-port: shop-backend}}
- {kind: LogicalSwitchPort, name: database-shop, logical_switch: database, type: router, addresses: [router],
   options: {router-port: shop-database}}
- {kind: LogicalSwitchPort, name: staff-office, logical_switch: staff, type: router, addresses: [router],
   options: {router-port: office-staff}}

- {kind: PortGroup, name: web}
- {kind: PortGroup, name: api}
- {kind: PortGroup, name: db}
- {kind: LogicalSwitchPort, name: web-1, logical_switch: frontend, port_groups: [web],
   addresses: ["0a:00:00:00:01:11 10.1.1.11"], port_security: ["0a:00:00:00:01:11 10.1.1.11"]}
- {kind: LogicalSwitchPort, name: api-1, logical_switch: backend, port_groups: [api],
   addresses: ["0a:00:00:00:02:11 10.1.2.11"], port_security: ["0a:00:00:00:02:11 10.1.2.11"]}
- {kind: LogicalSwitchPort, name: db-1, logical_switch: database, port_groups: [db], addresses: ["0a:00:00:00:03:11 10.1.3.11"]}
# This one has no VM.
- {kind: LogicalSwitchPort, name: db-2, logical_switch: database, port_groups: [db], addresses: ["0a:00:00:00:03:12 10.1.3.12"]}
- {kind: LogicalSwitchPort, name: laptop, logical_switch: staff, addresses: ["0a:00:00:00:09:11 10.9.0.11"]}
- {kind: LoadBalancer, name: storefront, protocol: tcp, vips: {"10.1.0.80:80": "10.1.1.11:8080"}}

- {kind: Acl, name: allow-http, port_groups: [web], direction: to-lport, priority: 1000, action: allow-related,
   match: outport == @web && tcp.dst == 8080}
- {kind: Acl, name: no-ssh, port_groups: [web], direction: to-lport, priority: 1000, action: reject,
   match: outport == @web && tcp.dst == 22}
- {kind: Acl, name: web-to-api, port_groups: [api], direction: to-lport, priority: 1000, action: allow-related,
   match: outport == @api && ip4.src == $web_ip4}
- {kind: Acl, name: api-to-db, port_groups: [db], direction: to-lport, priority: 1000, action: allow-related,
   match: outport == @db && ip4.src == $api_ip4 && tcp.dst == 5432}
- {kind: Acl, name: protect-db, port_groups: [db], direction: to-lport, priority: 100, action: drop,
   match: outport == @db && ip4}
- {kind: LogicalRouterPolicy, logical_router: office, priority: 100, action: drop, match: ip4.dst == 10.1.3.0/24}

# A mistake, so that there is a problem to look at: the address set does not exist.
- {kind: Acl, name: backups, port_groups: [db], direction: to-lport, priority: 900, action: allow-related,
   match: outport == @db && ip4.src == $backup_servers}

- {kind: Guard, name: database-is-private, rule: never-reaches, from: "switch:staff", to: "group:db", action: warn}
- {kind: Guard, name: api-has-its-data, rule: always-reaches, from: "group:api", to: "port:db-1", match: tcp.dst == 5432,
   action: warn}
- {kind: Guard, name: api-is-internal, rule: never-reaches, from: "switch:staff", to: "group:api", action: warn}
