# docs/kubernetes-installation.md explains these values.

image:
  # No public registry has the image: `make image` builds it.
  repository: heddle
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []
  # Only nodes with these CPUs run Heddle, such as [amd64]. Empty: all.
  architectures: []

# Empty: that of the release, or heddle-system instead of default. The chart creates it, unless it is the release's.
namespace: ""

# The API server's URL, such as https://192.0.2.11:6443. Empty: the one in the kubelet's kubeconfig.
apiServer: ""

# The networks of services, if Kubernetes has no ServiceCIDR objects (before 1.33).
serviceNetworks: []

# The networks from which nodes get their podCIDRs, if Kubernetes gives them none.
podNetworks: []

# Destinations that see the pods' own addresses. They need routes to the pods.
noMasquerade: []

# The DNS servers of pods besides the service kube-dns, such as NodeLocal DNSCache.
dnsServers: []

# The cluster's DNS domain, for the search list that VMs get by DHCP.
dnsDomain: cluster.local


# true: Heddle serves only further interfaces, beside another pod network.
secondary: false

tenants:
  # Defines the kinds for tenant networks, unless another program has.
  definitions: true
  # Unused networks in which each primary tenant network gets an address. Empty: 100.65.0.0/16 and fd99::/64.
  links: []

# Refuses the edits of namespaces and pods that running pods cannot follow. Needs Kubernetes 1.30, and is left out before.
admissionPolicies: true

# geneve or vxlan
encapsulation: geneve

# Encrypts what pods send to other nodes, with WireGuard. Nodes create and exchange their keys themselves.
encryption: false

# A bridge of Open vSwitch that has the NIC, on each node. Nodes in the same IP network then exchange the
# packets of pods without tunnels.
directBridge: ""

# The directory on each node for Heddle's data, certificates and the database of the chart's Open vSwitch.
dataFolder: /var/lib/heddle-kubernetes

tls:
  enabled: true
  # Certificates are renewed after two thirds of this time.
  lifetime: 8760h

ports:
  ovsdb: 6640
  openflow: 6653
  cluster: 6646
  wireguard: 6647

controller:
  # 1, 3 or 5
  count: 1
  # Controllers are chosen among the nodes with these labels, and stay where their data is. Empty: the control plane.
  nodeSelector: {}
  # The largest Java heap, such as 2g. Empty: half of resources.limits.memory, or of the node's memory without a limit.
  heap: ""
  # Further environment variables, such as HEDDLE_LOG_LEVEL: DEBUG.
  env: {}
  # For up to 1,000 pods; docs/sizing.md has the memory for more.
  resources:
    requests: {cpu: 250m, memory: 1Gi}

node:
  cniBinFolder: /opt/cni/bin
  cniConfFolder: /etc/cni/net.d
  # Load balancers check nodes on this port, as with kube-proxy. 0: none.
  healthPort: 10256
  # true undoes Heddle's changes on all nodes, before the chart is uninstalled.
  remove: false
  resources:
    requests: {cpu: 50m, memory: 30Mi}

openvswitch:
  # Runs Open vSwitch in a container on the nodes that have none.
  enabled: true
  # OnDelete keeps it running through upgrades, until you delete its pod.
  updateStrategy: RollingUpdate
  resources:
    requests: {cpu: 200m, memory: 100Mi}
