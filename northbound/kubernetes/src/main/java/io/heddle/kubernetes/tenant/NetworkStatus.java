package io.heddle.kubernetes.tenant;

import com.google.common.base.Joiner;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.gson.Gson;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.store.Patch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the conditions of tenant networks, and the definitions by which Multus and KubeVirt find
 * them.
 */
final class NetworkStatus {
  /** The most faults of one network that are reported. */
  private static final int FAULTS = 5;

  /** The most namespaces in a condition, whose message may have 32,768 characters. */
  private static final int NAMESPACES = 400;

  private static final Gson JSON = new Gson();

  private final DesiredRows rows;
  private final Map<ObjectId, AttachmentDefinition> configurations = new HashMap<>();
  private final SetMultimap<String, ObjectId> definitions = HashMultimap.create();

  NetworkStatus(DesiredRows rows) {
    this.rows = rows;
  }

  void setDefinition(ObjectId id, Optional<AttachmentDefinition> definition) {
    Optional.ofNullable(configurations.remove(id))
        .ifPresent(old -> definitions.remove(old.name(), id));
    if (definition.filter(AttachmentDefinition::ofTenant).isPresent()) {
      configurations.put(id, definition.get());
      definitions.put(definition.get().name(), id);
    }
  }

  /**
   * @param namespaces the selected ones, each with the reason why it is not served, if any
   */
  void report(
      ObjectId id,
      Optional<TenantNetwork> network,
      Optional<Tenant> tenant,
      List<String> faults,
      Map<String, Optional<String>> namespaces) {
    var part = Part.of(id, network.map(one -> one.spec().uid()).orElse(""));
    if (network.isPresent()) {
      ClusterRows.record(part);
      Stream.concat(
              faults.stream(), namespaces.values().stream().flatMap(Optional::stream).sorted())
          .limit(FAULTS)
          .forEach(part.faults()::add);
      setConditions(network.get(), created(id, namespaces.keySet()), part);
    }
    tenant.ifPresent(
        one -> define(one, Maps.filterValues(namespaces, Optional::isEmpty).keySet(), part));
    rows.replace(part);
  }

  private static String created(ObjectId id, Set<String> namespaces) {
    var message = "Heddle has created the network";
    if (!id.namespace().isEmpty()) {
      return message;
    }
    return message
        + " in the following namespaces: "
        + namespaces.stream().sorted().limit(NAMESPACES).toList()
        + (namespaces.size() > NAMESPACES
            ? " and " + (namespaces.size() - NAMESPACES) + " more"
            : "");
  }

  private static void setConditions(TenantNetwork network, String created, Part part) {
    boolean works = part.faults().isEmpty();
    var message = works ? created : String.join(". ", part.faults());
    if (!message.equals(network.message())) {
      var conditions =
          Stream.of(TenantNetwork.CREATED, "NetworkAllocationSucceeded")
              .map(
                  type ->
                      Patch.condition(type, works, works ? "Realised" : "NotRealised", message));
      part.setStatus(Map.of("conditions", conditions.toList()));
    }
  }

  private void define(Tenant tenant, Set<String> namespaces, Part part) {
    var wanted =
        namespaces.stream()
            .map(name -> new ObjectId(ObjectKind.ATTACHMENT_DEFINITION, name, tenant.id.name()))
            .collect(Collectors.toSet());
    var present =
        Sets.filter(
            definitions.get(tenant.configuration()), id -> id.name().equals(tenant.id.name()));
    for (var id : Sets.union(wanted, present)) {
      var verb = wanted.contains(id) ? Patch.Verb.CREATE : Patch.Verb.DELETE;
      if (wanted.contains(id) && present.contains(id)) {
        if (configurations.get(id).subnets().equals(subnets(tenant))) {
          continue;
        }
        verb = Patch.Verb.PATCH;
      }
      part.patches()
          .add(
              new Patch(
                  part.subject().orElseThrow(), id.toString(), verb, id, definition(id, tenant)));
    }
  }

  private static String subnets(Tenant tenant) {
    return Joiner.on(',').join(tenant.spec.networks());
  }

  /**
   * Kubernetes deletes it with its owner. KubeVirt's ipam-extensions read the last three fields of
   * its configuration.
   */
  private static Map<String, ?> definition(ObjectId id, Tenant tenant) {
    var config =
        ImmutableMap.of(
            "cniVersion",
            "1.0.0",
            "name",
            tenant.configuration(),
            "type",
            "heddle-cni",
            "network",
            tenant.name(),
            "role",
            tenant.spec.primary() ? "primary" : "secondary",
            "allowPersistentIPs",
            tenant.spec.persistent(),
            "subnets",
            subnets(tenant));
    var kind = tenant.id.kind();
    var owner =
        Map.of(
            "apiVersion",
            kind.apiVersion(),
            "kind",
            kind.text(),
            "name",
            id.name(),
            "uid",
            tenant.spec.uid());
    return Map.of(
        "apiVersion",
        id.kind().apiVersion(),
        "kind",
        id.kind().text(),
        "metadata",
        Map.of("namespace", id.namespace(), "name", id.name(), "ownerReferences", List.of(owner)),
        "spec",
        Map.of("config", JSON.toJson(config)));
  }
}
