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
      - start/requirements.md
      - start/getting-started.md
      - start/concepts.md
      - start/production.md
  - How-to:
      - Build networks:
          - how-to/leaf-spine.md
      - Use Kubernetes:
          - how-to/install-kubernetes.md
          - how-to/expose-service.md
          - how-to/egress-ip.md
          - how-to/tenant-network.md
          - how-to/kubevirt-vm.md
      - Connect platforms:
          - how-to/libvirt.md
          - how-to/openstack.md
          - how-to/incus.md
          - how-to/ovn-kubernetes.md
      - Move from OVN:
          - how-to/move-from-ovn.md
          - how-to/move-neutron.md
          - how-to/move-incus.md
          - how-to/return-to-ovn.md
      - Manage hosts:
          - how-to/add-hosts.md
          - how-to/remove-host.md
          - how-to/update-hosts.md
          - how-to/set-mtu.md
          - how-to/change-tunnels.md
          - how-to/host-interface.md
          - how-to/find-drops.md
      - Operate controllers:
          - how-to/ansible.md
          - how-to/invite-client.md
          - how-to/remote-databases.md
          - how-to/renew-certificates.md
          - how-to/rotate-ca.md
          - how-to/own-ca.md
          - how-to/monitor.md
          - how-to/upgrade.md
          - how-to/back-up.md
          - how-to/replace-member.md
          - how-to/recover-cluster.md
  - Explanation:
      - explanation/packet-walks.md
      - explanation/high-availability.md
  - Reference:
      - Networks:
          - everyday.md
          - files.md
          - switches.md
          - routing.md
          - firewall.md
          - domain-names.md
          - guards.md
          - gateways.md
          - bgp.md
          - load-balancers.md
          - dhcp-dns.md
          - vlans.md
          - qos.md
          - multicast.md
          - zones.md
          - evpn.md
          - mirrors.md
          - network-functions.md
          - encryption.md
          - packet-cost.md
          - changes.md
          - connections.md
          - web.md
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
      - Operation:
          - installation.md
          - hosts.md
          - sizing.md
          - cluster.md
          - upgrading.md
          - security.md
          - migration.md
          - metrics.md
          - doctor.md
          - disaster-recovery.md
          - troubleshooting.md
          - trace.md
      - Interfaces:
          - api.md
          - http-api.md
          - commands.md
          - rows.md
          - ovsdb.md
          - southbound.md
          - ovn.md
          - configuration.md
          - limits.md
      - The project:
          - status.md
          - benchmarks.md
          - CHANGELOG.md
          - security-policy.md
  - Develop:
      - CONTRIBUTING.md
      - develop/development.md
      - develop/testing.md
      - develop/labs.md
      - ARCHITECTURE.md
      - module-logical-model.md
      - module-northbound.md
      - module-flow-compiler.md
      - module-southbound-openflow.md
      - module-southbound-ovsdb.md
      - module-karaf-features.md
      - develop/kubernetes-internals.md
      - develop/decisions.md
      - develop/tables.md
