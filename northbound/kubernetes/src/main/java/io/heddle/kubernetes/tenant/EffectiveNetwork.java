package io.heddle.kubernetes.tenant;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.object.TenantNetwork.Spec;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Decides which specification a network's rows have. Running pods cannot follow a change, so a
 * network with pods outlasts its object, and ignores a specification that would cut them off.
 */
record EffectiveNetwork(TenantInputs in, ClusterSettings settings, ObjectId id)
    implements Query<EffectiveNetwork.Answer> {
  private static final String UNUSED_SUBNETS = "its further subnets are not used: ";

  /**
   * @param spec empty if the network has no rows
   * @param open whether new pods can join
   */
  record Answer(Optional<Spec> spec, boolean open, List<String> faults) {
    static final Answer NONE = new Answer(Optional.empty(), false, List.of());
  }

  @Override
  public Answer answer(Reads reads) {
    boolean used = !in.used.withFirst(id).isEmpty();
    var object = in.networks.get(id).filter(one -> used || !one.lifecycle().deleted());
    var kept = in.realised.get(id).filter(spec -> used && !isOutdated(spec, object));
    if (object.isEmpty()) {
      return kept.isEmpty() ? Answer.NONE : closed(kept, "the network was deleted");
    }
    var spec = object.get().spec();
    if (used && !inheritsPods(object.get())) {
      return closed(kept, "a deleted network with this name served other namespaces");
    } else if (spec.faults().isEmpty() && kept.filter(old -> !spec.keepsPodsOf(old)).isPresent()) {
      return closed(kept, "the network had another specification");
    }
    var former = in.realised.get(id).or(() -> beforeLoss(object.get()));
    var faults =
        spec.faults().isEmpty() ? obstacle(spec, former, used).stream().toList() : spec.faults();
    if (faults.isEmpty()) {
      return new Answer(Optional.of(spec), true, faults);
    }
    var extended =
        former
            .filter(old -> old.uid().equals(spec.uid()) && spec.keepsPodsOf(old))
            .filter(old -> old.blocks().size() < spec.blocks().size());
    return extended.isEmpty()
        ? new Answer(kept, false, faults)
        : new Answer(extended, true, faults.stream().map(why -> UNUSED_SUBNETS + why).toList());
  }

  private Answer closed(Optional<Spec> kept, String cause) {
    var fault =
        "%s, and its pods in %s keep it; new pods wait until these are deleted"
            .formatted(cause, NetworkConditions.some(in.used.withFirst(id)));
    return new Answer(kept, false, List.of(fault));
  }

  /** After the loss of the store, only the status shows that a network ran with fewer subnets. */
  private Optional<Spec> beforeLoss(TenantNetwork object) {
    var spec = object.spec();
    if (spec.topology() != TenantNetwork.Topology.LAYER3
        || !object
            .conditions()
            .getOrDefault(TenantNetwork.CREATED, "")
            .startsWith(UNUSED_SUBNETS)) {
      return Optional.empty();
    }
    var shorter =
        IntStream.range(1, spec.blocks().size())
            .mapToObj(spec::withSubnets)
            .takeWhile(one -> one.faults().isEmpty())
            .filter(spec::keepsPodsOf)
            .toList();
    return shorter.stream()
        .takeWhile(one -> obstacle(one, Optional.of(shorter.get(0)), true).isEmpty())
        .reduce((first, longer) -> longer);
  }

  /** A store from a backup can have the predecessor of a network with pods. */
  private static boolean isOutdated(Spec stored, Optional<TenantNetwork> object) {
    return object
        .filter(one -> !one.spec().uid().equals(stored.uid()))
        .filter(one -> !NetworkConditions.users(one).isEmpty())
        .isPresent();
  }

  /** A new object with the name of a deleted one may be for another tenant. */
  private boolean inheritsPods(TenantNetwork object) {
    return in.realised.get(id).filter(spec -> spec.uid().equals(object.spec().uid())).isPresent()
        || !NetworkConditions.users(object).isEmpty()
        || in.selected.withFirst(id).containsAll(in.used.withFirst(id));
  }

  private Optional<String> obstacle(Spec spec, Optional<Spec> former, boolean used) {
    if (!spec.primary()) {
      return Optional.empty();
    } else if (settings.secondary()) {
      return Optional.of("Heddle is not the pod network, so role must be Secondary");
    }
    // New addresses of the cluster end no running network.
    var running =
        former.filter(Spec::primary).map(Spec::networks).orElse(used ? spec.networks() : List.of());
    var added = spec.networks().stream().filter(one -> !running.contains(one)).toList();
    var links = settings.tenantLinks();
    var cluster = added.isEmpty() ? List.<Prefix>of() : clusterNetworks();
    return overlap(running.isEmpty() ? links : List.of(), cluster)
        .map(why -> why + "; set kubernetes.tenant.links to unused networks")
        .or(
            () ->
                overlap(spec.networks(), links)
                    .or(() -> overlap(added, cluster))
                    .map(why -> why + "; choose another subnet"));
  }

  private List<Prefix> clusterNetworks() {
    var all = new ArrayList<>(in.cluster().innerNetworks());
    all.addAll(settings.podNetworks());
    for (var node : in.nodes.all().values()) {
      all.addAll(node.allNetworks());
      node.addresses().forEach(ip -> all.add(Prefix.host(ip)));
    }
    return all;
  }

  private static Optional<String> overlap(List<Prefix> networks, List<Prefix> others) {
    return networks.stream()
        .flatMap(
            one ->
                others.stream()
                    .filter(one::overlaps)
                    .map(other -> one + " overlaps the cluster's " + other))
        .min(Comparator.naturalOrder());
  }
}
