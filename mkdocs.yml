# The manual as a site; `make site` builds it. Each page of docs/ needs a line in "nav".
site_name: Heddle
use_directory_urls: false
hooks:
  - distribution/site/hooks.py
theme:
  name: material
  custom_dir: distribution/site/theme
  # The theme would load its fonts from the Internet.
  font: false
  logo: icon.svg
  favicon: icon.svg
  palette:
    primary: white

nav:
  - Overview: index.md
  - Start:
      - getting-started.md
      - everyday.md
      - files.md
      - libvirt.md
      - concepts.md
      - packet-walks.md
      - status.md
      - installation.md
      - production.md
      - ansible.md
      - migration.md
  - Build networks:
      - switches.md
      - routing.md
      - firewall.md
      - domain-names.md
      - guards.md
      - gateways.md
      - surviving-gateways.md
      - bgp.md
      - leaf-spine.md
      - load-balancers.md
      - dhcp-dns.md
      - vlans.md
      - qos.md
      - multicast.md
      - zones.md
      - evpn.md
      - mirrors.md
      - network-functions.md
  - Kubernetes:
      - kubernetes.md
      - kubernetes-installation.md
      - kubernetes-platforms.md
      - kubernetes-load-balancers.md
      - kubernetes-egress.md
      - kubernetes-tenants.md
      - kubevirt.md
      - pod-addresses.md
      - kubernetes-nodes.md
  - Other platforms:
      - openstack.md
      - incus.md
      - ovn-kubernetes.md
  - Operate:
      - hosts.md
      - sizing.md
      - packet-cost.md
      - changes.md
      - cluster.md
      - upgrading.md
      - security.md
      - encryption.md
      - web.md
      - connections.md
      - surviving-connections.md
      - metrics.md
      - doctor.md
      - disaster-recovery.md
      - troubleshooting.md
  - Look up:
      - api.md
      - http-api.md
      - commands.md
      - rows.md
      - ovsdb.md
      - southbound.md
      - ovn.md
      - configuration.md
      - limits.md
      - benchmarks.md
      - CHANGELOG.md
      - security-policy.md
  - Develop:
      - CONTRIBUTING.md
      - development.md
      - testing.md
      - labs.md
      - ARCHITECTURE.md
      - module-logical-model.md
      - module-northbound.md
      - module-flow-compiler.md
      - module-southbound-openflow.md
      - module-southbound-ovsdb.md
      - module-karaf-features.md
      - decisions.md
      - tables.md
