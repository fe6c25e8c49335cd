package io.heddle.kubernetes.tenant;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.object.AddressClaim;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.model.net.Prefix;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** A tenant network that has rows. Another specification gets another instance. */
public final class Tenant {
  final ObjectId id;
  final TenantNetwork.Spec spec;
  final TenantAddresses addresses;

  /** The ports of its VMs. */
  final Set<UUID> machines = new HashSet<>();

  Tenant(ObjectId id, TenantNetwork.Spec spec) {
    this.id = id;
    this.spec = spec;
    this.addresses = new TenantAddresses(spec);
  }

  public ObjectId id() {
    return id;
  }

  /** Returns "NAMESPACE/NAME", or the name alone for a network of the cluster. */
  public String name() {
    return id.path();
  }

  public Scope scope(Scope.Level level) {
    return new Scope(level, name());
  }

  public List<Prefix> subnets() {
    return spec.networks();
  }

  public boolean hasMachines() {
    return !machines.isEmpty();
  }

  static ObjectId id(String name) {
    int slash = name.indexOf('/');
    return slash < 0
        ? new ObjectId(ObjectKind.CLUSTER_NETWORK, "", name)
        : new ObjectId(ObjectKind.NETWORK, name.substring(0, slash), name.substring(slash + 1));
  }

  /** Returns ovn-kubernetes' name for the configuration of CNI, which claims refer to. */
  String configuration() {
    return (id.namespace().isEmpty() ? "cluster_udn" : id.namespace()) + "_" + id.name();
  }

  /** Older releases of ovn-kubernetes have dots in the name. */
  boolean serves(AddressClaim claim) {
    return claim.network().replace('.', '_').equals(configuration().replace('.', '_'));
  }

  String rowName(String suffix) {
    return rowName(id, suffix);
  }

  static String rowName(ObjectId id, String suffix) {
    return Names.fit("k8s.tenant/" + id.path() + suffix);
  }

  static UUID logicalSwitch(ObjectId id, int segment) {
    return Names.uuid(id + " switch " + segment);
  }

  UUID router() {
    return Names.uuid(id + " router");
  }
}
