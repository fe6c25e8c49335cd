package io.heddle.kubernetes.object;

import java.util.Optional;

/** The kinds of Kubernetes object that rows depend on. */
public enum ObjectKind {
  NAMESPACE("Namespace", "v1", "namespaces"),
  NODE("Node", "v1", "nodes"),
  POD("Pod", "v1", "pods"),
  ATTACHMENT_DEFINITION(
      "NetworkAttachmentDefinition", "k8s.cni.cncf.io/v1", "network-attachment-definitions"),
  NETWORK("UserDefinedNetwork", "k8s.ovn.org/v1", "userdefinednetworks"),
  CLUSTER_NETWORK("ClusterUserDefinedNetwork", "k8s.ovn.org/v1", "clusteruserdefinednetworks"),
  ADDRESS_CLAIM("IPAMClaim", "k8s.cni.cncf.io/v1alpha1", "ipamclaims"),
  MULTI_POLICY("MultiNetworkPolicy", "k8s.cni.cncf.io/v1beta1", "multi-networkpolicies"),
  SERVICE("Service", "v1", "services"),
  ENDPOINT_SLICE("EndpointSlice", "discovery.k8s.io/v1", "endpointslices"),
  SERVICE_CIDR("ServiceCIDR", "networking.k8s.io/v1", "servicecidrs"),
  ADDRESS_POOL("AddressPool", "k8s.heddle.io/v1alpha1", "addresspools"),
  EGRESS_ADDRESS("EgressAddress", "k8s.heddle.io/v1alpha1", "egressaddresses"),
  NETWORK_POLICY("NetworkPolicy", "networking.k8s.io/v1", "networkpolicies"),
  CLUSTER_POLICY(
      "ClusterNetworkPolicy", "policy.networking.k8s.io/v1alpha2", "clusternetworkpolicies"),
  ADMIN_POLICY("AdminNetworkPolicy", "policy.networking.k8s.io/v1alpha1", "adminnetworkpolicies"),
  BASELINE_POLICY(
      "BaselineAdminNetworkPolicy",
      "policy.networking.k8s.io/v1alpha1",
      "baselineadminnetworkpolicies"),
  EGRESS_FIREWALL("EgressFirewall", "k8s.ovn.org/v1", "egressfirewalls"),

  // The following kinds are only reported.
  EGRESS_IP("EgressIP", "k8s.ovn.org/v1", "egressips"),
  EGRESS_SERVICE("EgressService", "k8s.ovn.org/v1", "egressservices"),
  EGRESS_QOS("EgressQoS", "k8s.ovn.org/v1", "egressqoses"),
  NETWORK_QOS("NetworkQoS", "k8s.ovn.org/v1alpha1", "networkqoses"),
  EXTERNAL_ROUTE(
      "AdminPolicyBasedExternalRoute", "k8s.ovn.org/v1", "adminpolicybasedexternalroutes"),
  ROUTE_ADVERTISEMENTS("RouteAdvertisements", "k8s.ovn.org/v1", "routeadvertisements"),
  NETWORK_CONNECT("ClusterNetworkConnect", "k8s.ovn.org/v1", "clusternetworkconnects"),
  VTEP("VTEP", "k8s.ovn.org/v1", "vteps"),
  UPLINK("Uplink", "k8s.ovn.org/v1alpha1", "uplinks");

  private final String text;
  private final String apiVersion;
  private final String plural;

  ObjectKind(String text, String apiVersion, String plural) {
    this.text = text;
    this.apiVersion = apiVersion;
    this.plural = plural;
  }

  /** Returns Kubernetes' name of the kind. */
  public String text() {
    return text;
  }

  /** Returns "GROUP/VERSION", or the version alone for the core group. */
  public String apiVersion() {
    return apiVersion;
  }

  public String plural() {
    return plural;
  }

  public boolean hasNamespaces() {
    return this == POD
        || this == NETWORK
        || this == ADDRESS_CLAIM
        || this == MULTI_POLICY
        || this == ATTACHMENT_DEFINITION
        || this == SERVICE
        || this == ENDPOINT_SLICE
        || this == NETWORK_POLICY
        || this == EGRESS_FIREWALL
        || this == EGRESS_SERVICE
        || this == EGRESS_QOS
        || this == NETWORK_QOS;
  }

  /** Returns whether its objects get an event instead of rows. */
  public boolean isOnlyReported() {
    return compareTo(EGRESS_IP) >= 0;
  }

  /** Returns whether an API server may lack the kind. */
  public boolean isOptional() {
    return switch (this) {
      case NAMESPACE, NODE, POD, SERVICE, ENDPOINT_SLICE, NETWORK_POLICY -> false;
      default -> true;
    };
  }

  public boolean isPolicy() {
    return this == NETWORK_POLICY || this == EGRESS_FIREWALL || apiVersion.startsWith("policy.");
  }

  /** Reads the fields that rows depend on; empty if the object needs no rows. */
  public Optional<? extends ClusterObject> read(Fields object) {
    return Unsupported.read(this, object, supported(object).map(ClusterObject.class::cast));
  }

  private Optional<? extends ClusterObject> supported(Fields object) {
    return switch (this) {
      case NAMESPACE -> Optional.of(Namespace.read(object));
      case NODE -> Optional.of(Node.read(object));
      case POD -> NodeRemoval.read(object).or(() -> Pod.read(object));
      case ATTACHMENT_DEFINITION -> AttachmentDefinition.read(object);
      case NETWORK, CLUSTER_NETWORK ->
          Optional.of(TenantNetworkReader.read(object, this == CLUSTER_NETWORK));
      case ADDRESS_CLAIM -> Optional.of(AddressClaim.read(object));
      case MULTI_POLICY -> Optional.of(MultiPolicy.read(object));
      case SERVICE -> Service.read(object);
      case ENDPOINT_SLICE -> EndpointSlice.read(object);
      case SERVICE_CIDR -> Optional.of(ServiceCidr.read(object));
      case ADDRESS_POOL -> Optional.of(AddressPool.read(object));
      case EGRESS_ADDRESS -> Optional.of(EgressAddress.read(object));
      case NETWORK_POLICY -> Optional.of(NetworkPolicyReader.read(object));
      case CLUSTER_POLICY -> Optional.of(ClusterPolicyReader.read(object));
      case ADMIN_POLICY, BASELINE_POLICY ->
          Optional.of(
              ClusterPolicyReader.read(AdminPolicies.current(object, this == BASELINE_POLICY)));
      case EGRESS_FIREWALL -> Optional.of(EgressFirewall.read(object));
      case EGRESS_IP,
          EGRESS_SERVICE,
          EGRESS_QOS,
          NETWORK_QOS,
          EXTERNAL_ROUTE,
          ROUTE_ADVERTISEMENTS,
          NETWORK_CONNECT,
          VTEP,
          UPLINK ->
          Optional.empty();
    };
  }
}
