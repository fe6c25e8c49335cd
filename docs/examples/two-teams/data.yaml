# yaml-language-server: $schema=../../file.schema.json
# The data team runs a database, which the shop may use.
owner: data
prune: true
resources:
- network: {name: store, subnets: [10.0.2.0/24], domain: data.internal, shared_with: [shop]}
- port: {name: db, network: store, addresses: [10.0.2.10], further_addresses: [10.0.2.11]}
- rule: {name: sql, target: db, verdict: allow, protocol: tcp, ports: 5432, from: 10.0.1.0/24}
- rule: {name: db-ping, target: db, verdict: allow, protocol: icmp4/8}
- rule: {name: db-closed, target: store, verdict: deny, log: true}
- guard: {name: no-ssh-to-db, rule: never-reaches, from: any, to: db, protocol: tcp, ports: 22}

# Behind the same router, but no peer of the shop.
- network: {name: reports, subnets: [10.0.3.0/24], router: store}
- port: {name: analyst, network: reports, addresses: [10.0.3.10]}

# A link between two VMs, which have static addresses.
- network: {name: heartbeat, subnets: [192.168.0.0/24], with_router: false, dhcp: false}
- port: {name: node1, network: heartbeat, addresses: [192.168.0.11]}
- port: {name: node2, network: heartbeat, addresses: [192.168.0.12]}

# VLAN 30 has physical servers, and its own router at 192.0.2.1.
- network: {name: backup, subnets: [192.0.2.1/24], uplink: public, vlan: 30, pool: [192.0.2.100-192.0.2.199]}
- port: {name: archive, network: backup}
