package io.heddle.kubernetes.tenant;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.gson.Gson;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.store.Patch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the conditions and the finalizer of a tenant network, and the definitions by which Multus
 * and KubeVirt find it.
 */
final class NetworkStatus {
  /** Keeps the object of a network with pods. */
  static final String FINALIZER = "k8s.heddle.io/network-in-use";

  /** The most faults of one network that are reported. */
  private static final int FAULTS = 5;

  /** The most namespaces in a condition, whose message may have 32,768 characters. */
  private static final int NAMESPACES = 400;

  private static final Set<String> OWN_CONDITIONS =
      Set.of(
          TenantNetwork.CREATED,
          "NetworkAllocationSucceeded",
          NetworkConditions.IN_USE,
          NetworkConditions.GATEWAYS);

  private static final Gson JSON = new Gson();

  private NetworkStatus() {}

  static Part of(
      TenantInputs in,
      ObjectId id,
      EffectiveNetwork.Answer effective,
      Function<String, NamespaceNetworks> namespaces) {
    var object = in.networks.get(id);
    var uid = object.map(TenantNetwork::spec).or(effective::spec).map(TenantNetwork.Spec::uid);
    var part = Part.of(id, uid.orElse(""));
    var selected = in.selected.withFirst(id);
    var obstacles =
        selected.stream()
            .flatMap(name -> Stream.ofNullable(namespaces.apply(name).obstacles().get(id)));
    Stream.concat(effective.faults().stream(), obstacles.sorted())
        .limit(FAULTS)
        .forEach(part.faults()::add);
    if (object.isEmpty()) {
      return part;
    }
    ClusterRows.record(part);
    // The pods of a deleted network are not those of a new object with its name.
    boolean own =
        effective.spec().map(TenantNetwork.Spec::uid).equals(uid)
            || !NetworkConditions.users(object.get()).isEmpty();
    var users =
        in.used.withFirst(id).stream()
            .filter(any -> own)
            .sorted(
                Comparator.comparing((String name) -> selected.contains(name))
                    .thenComparing(name -> name))
            .toList();
    if (!users.isEmpty() || !object.get().lifecycle().deleted()) {
      setConditions(
          object.get(),
          created(id, selected),
          users,
          in.placements.get(id).filter(any -> own),
          part);
    }
    protect(object.get(), !users.isEmpty() && !in.cluster().uninstalling(), part);
    addNotices(object.get(), users, selected, part);
    in.tenants
        .get(id)
        .filter(any -> own)
        .ifPresent(tenant -> define(in, tenant, served(in, tenant, namespaces), part));
    return part;
  }

  /** A namespace has one definition of each name, and the network for new pods comes first. */
  private static List<String> served(
      TenantInputs in, Tenant tenant, Function<String, NamespaceNetworks> namespaces) {
    return Sets.union(in.selected.withFirst(tenant.id), in.used.withFirst(tenant.id)).stream()
        .filter(
            name ->
                namespaces.apply(name).all().stream()
                    .filter(one -> one.id.name().equals(tenant.id.name()))
                    .limit(1)
                    .anyMatch(tenant::equals))
        .toList();
  }

  private static void addNotices(
      TenantNetwork network, List<String> users, Set<String> selected, Part part) {
    var strays = users.stream().filter(name -> !selected.contains(name)).toList();
    if (network.lifecycle().deleted() && !users.isEmpty()) {
      part.faults()
          .add(
              "its deletion waits for the pods in %s; delete them"
                  .formatted(NetworkConditions.some(users)));
    } else if (!strays.isEmpty()) {
      part.faults()
          .add(
              "it no longer selects %s, whose running pods keep it; delete them"
                  .formatted(NetworkConditions.some(strays)));
    }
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

  private static void setConditions(
      TenantNetwork network,
      String created,
      List<String> users,
      Optional<GatewayNodes.Placement> placement,
      Part part) {
    boolean works = part.faults().isEmpty();
    var message = works ? created : String.join(". ", part.faults());
    var conditions = new ArrayList<Map<String, String>>();
    for (var type : List.of(TenantNetwork.CREATED, "NetworkAllocationSucceeded")) {
      conditions.add(Patch.condition(type, works, works ? "Realised" : "NotRealised", message));
    }
    conditions.add(
        Patch.condition(
            NetworkConditions.IN_USE,
            !users.isEmpty(),
            users.isEmpty() ? "NoPods" : "HasPods",
            NetworkConditions.users(users)));
    // A network that is refused for a while gets its link address again.
    placement
        .map(one -> NetworkConditions.placement(one.links().get(0), one.gateways()))
        .or(
            () ->
                Optional.ofNullable(network.conditions().get(NetworkConditions.GATEWAYS))
                    .filter(any -> !users.isEmpty()))
        .ifPresent(
            text ->
                conditions.add(
                    Patch.condition(NetworkConditions.GATEWAYS, true, "Assigned", text)));
    var messages =
        conditions.stream()
            .collect(Collectors.toMap(one -> one.get("type"), one -> one.get("message")));
    if (!messages.equals(Maps.filterKeys(network.conditions(), OWN_CONDITIONS::contains))) {
      part.setStatus(Map.of("conditions", conditions));
    }
  }

  /** The patch replaces all finalizers, so it names the version of the object that has them. */
  private static void protect(TenantNetwork network, boolean wanted, Part part) {
    var lifecycle = network.lifecycle();
    var finalizers = new LinkedHashSet<>(lifecycle.finalizers());
    // Kubernetes adds no finalizer to a deleted object.
    if (wanted ? !lifecycle.deleted() && finalizers.add(FINALIZER) : finalizers.remove(FINALIZER)) {
      var subject = part.subject().orElseThrow();
      var metadata =
          Map.of("resourceVersion", lifecycle.version(), "finalizers", List.copyOf(finalizers));
      part.patches()
          .add(
              new Patch(
                  subject,
                  "its finalizer",
                  Patch.Verb.PATCH,
                  subject.id(),
                  Map.of("metadata", metadata)));
    }
  }

  private static void define(TenantInputs in, Tenant tenant, List<String> namespaces, Part part) {
    var wanted =
        namespaces.stream()
            .map(name -> new ObjectId(ObjectKind.ATTACHMENT_DEFINITION, name, tenant.id.name()))
            .collect(Collectors.toSet());
    var present =
        Sets.filter(
            in.definitions.withFirst(tenant.configuration()),
            id -> id.name().equals(tenant.id.name()));
    for (var id : Sets.union(wanted, present)) {
      var verb = wanted.contains(id) ? Patch.Verb.CREATE : Patch.Verb.DELETE;
      if (wanted.contains(id) && present.contains(id)) {
        if (in.configurations.get(id).orElseThrow().subnets().equals(subnets(tenant))) {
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
