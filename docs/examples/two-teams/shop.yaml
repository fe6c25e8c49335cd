# yaml-language-server: $schema=../../file.schema.json
# The shop team runs two web servers, and a VPN gateway to its offices.
owner: shop
prune: true
resources:
- network:
    name: web
    subnets: [10.0.1.0/24]
    uplink: public
    peers: [store]
    routes: [{to: 172.16.0.0/16, via: vpn}]
    domain: shop.internal
    records: {sql.shop.internal: 10.0.2.11}
- port: {name: web1, network: web, addresses: [10.0.1.11], virtual_ips: [10.0.1.99], egress_kbps: 100000}
- port: {name: web2, network: web, addresses: [10.0.1.12], virtual_ips: [10.0.1.99], ingress_kbps: 1000}
- port: {name: vpn, network: web, addresses: [10.0.1.5], port_security: false}

- group: {name: front, ports: [web1, web2]}
- group: {name: offices, addresses: [172.16.0.0/16, 198.51.100.254]}
- rule: {name: http, target: front, verdict: allow, protocol: tcp, ports: [80, 443]}
- rule: {name: trusted, target: front, verdict: allow, from: [offices, web]}
- rule: {name: ipsec, target: vpn, verdict: allow, protocol: esp}
- rule: {name: to-offices, target: vpn, verdict: allow, from: web}

# The first entry keeps the address for the shop, also while no port has it.
- floating: {address: 198.51.100.50}
- floating: {port: web1, address: 198.51.100.50}
- floating: {port: web/10.0.1.99, address: 198.51.100.51}
- service: {name: www, port: 80, backends: [web1, web2], health_check: true}

# No resource marks packets, so this is a row.
- {kind: Qos, switches: [web], direction: from-lport, priority: 50, match: 'inport == "vpn"', action: {dscp: 46}}
