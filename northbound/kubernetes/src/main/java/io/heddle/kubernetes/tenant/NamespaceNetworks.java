package io.heddle.kubernetes.tenant;

import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.TenantNetwork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The tenant networks of one namespace.
 *
 * @param isolated whether its new pods need a primary network
 * @param open the networks for its new pods
 * @param all these, and then those that only its running pods have
 * @param obstacles for each network that selects it but cannot serve it, the reason
 */
record NamespaceNetworks(
    Optional<Namespace> namespace,
    boolean isolated,
    List<Tenant> open,
    List<Tenant> all,
    Map<ObjectId, String> obstacles) {
  static final NamespaceNetworks NONE =
      new NamespaceNetworks(Optional.empty(), false, List.of(), List.of(), Map.of());

  private static final Comparator<Tenant> OLDEST_FIRST =
      Comparator.comparing((Tenant one) -> one.spec.created()).thenComparing(Tenant::name);

  /**
   * @param isOpen whether a network admits new pods
   */
  static NamespaceNetworks of(TenantInputs in, String name, Predicate<ObjectId> isOpen) {
    var namespace = in.namespaces.get(name);
    var used = in.used.withSecond(name);
    // The removal of the label must not open a tenant that has pods.
    boolean isolated =
        namespace.filter(Namespace::isIsolated).isPresent()
            || used.stream().anyMatch(id -> isPrimary(in, id));
    var chosen = new ArrayList<Tenant>();
    var obstacles = new HashMap<ObjectId, String>();
    for (var tenant :
        tenants(in, in.selected.withSecond(name).stream())
            .sorted(Comparator.comparing(one -> !used.contains(one.id)))
            .toList()) {
      obstacle(tenant, name, isolated, chosen)
          .ifPresentOrElse(why -> obstacles.put(tenant.id, why), () -> chosen.add(tenant));
    }
    var open = chosen.stream().filter(one -> isOpen.test(one.id)).sorted(OLDEST_FIRST).toList();
    var all = Stream.concat(open.stream(), tenants(in, used.stream())).distinct().toList();
    return new NamespaceNetworks(
        namespace, isolated, List.copyOf(open), List.copyOf(all), Map.copyOf(obstacles));
  }

  private static Stream<Tenant> tenants(TenantInputs in, Stream<ObjectId> ids) {
    return ids.flatMap(id -> in.tenants.get(id).stream()).sorted(OLDEST_FIRST);
  }

  private static boolean isPrimary(TenantInputs in, ObjectId id) {
    return in.realised
        .get(id)
        .or(() -> in.networks.get(id).map(TenantNetwork::spec))
        .filter(TenantNetwork.Spec::primary)
        .isPresent();
  }

  private static Optional<String> obstacle(
      Tenant tenant, String namespace, boolean isolated, List<Tenant> earlier) {
    if (tenant.spec.primary() && !isolated) {
      return Optional.of(
          "namespace %s stays in the pod network; create it with the label %s"
              .formatted(namespace, Namespace.ISOLATED));
    }
    return earlier.stream()
        .filter(
            one ->
                (one.spec.primary() && tenant.spec.primary())
                    || one.id.name().equals(tenant.id.name()))
        .findFirst()
        .map(
            one ->
                "namespace %s already has %s; it can have one primary network, and one of each name"
                    .formatted(namespace, one.id));
  }
}
