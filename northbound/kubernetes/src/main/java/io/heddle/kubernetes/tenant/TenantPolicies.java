package io.heddle.kubernetes.tenant;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.MultiPolicy;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives each tenant network its own copy of the policies that apply to it. */
public final class TenantPolicies {
  private final DesiredRows rows;
  private final Tenants tenants;
  private final Inventory inventory;
  private final BiConsumer<ObjectId, Optional<Policy>> sink;

  /** By namespace; those of the cluster have the empty one. */
  private final Table<String, ObjectId, ClusterObject> policies = HashBasedTable.create();

  private final SetMultimap<ObjectId, Tenant> copies = HashMultimap.create();
  private final Set<ObjectId> ofSwitches = new HashSet<>();
  private final SetMultimap<String, Tenant> primaries = HashMultimap.create();

  /**
   * @param sink gets the copies, and empty for obsolete ones
   */
  public TenantPolicies(
      DesiredRows rows,
      Tenants tenants,
      Inventory inventory,
      BiConsumer<ObjectId, Optional<Policy>> sink) {
    this.rows = rows;
    this.tenants = tenants;
    this.inventory = inventory;
    this.sink = sink;
  }

  /** Replaces a {@link Policy} or {@link MultiPolicy}. */
  public void set(ObjectId id, Optional<ClusterObject> policy) {
    policies.remove(id.namespace(), id);
    policy.ifPresent(one -> policies.put(id.namespace(), id, one));
    distribute(id, true);
    if (id.kind() == ObjectKind.MULTI_POLICY) {
      report(id);
    }
  }

  public void setDefinition(ObjectId id, Optional<AttachmentDefinition> definition) {
    if (definition.filter(one -> !one.ofTenant()).isPresent()
        ? ofSwitches.add(id)
        : ofSwitches.remove(id)) {
      policies.columnKeySet().stream()
          .filter(policy -> policy.kind() == ObjectKind.MULTI_POLICY)
          .forEach(this::report);
    }
  }

  public void namespacesChanged(Set<String> names) {
    boolean ofTenants = false;
    for (var name : names) {
      ofTenants |= !primaries.replaceValues(name, tenants.primaries(name)).isEmpty();
      ofTenants |= primaries.containsKey(name);
      policies.row(name).keySet().forEach(id -> distribute(id, false));
    }
    if (ofTenants) {
      policies.row("").keySet().forEach(id -> distribute(id, false));
    }
  }

  /** The definitions of other plugins are left to other programs. */
  private void report(ObjectId id) {
    if (!(policies.get(id.namespace(), id) instanceof MultiPolicy multi)) {
      rows.remove(id.toString());
      return;
    }
    var part = Part.of(id, multi.policy().uid());
    ClusterRows.record(part);
    part.faults().addAll(multi.policy().faults());
    for (var definition : multi.definitions()) {
      if (definition.name().isEmpty()) {
        part.faults().add("the annotation k8s.v1.cni.cncf.io/policy-for must name its networks");
      } else if (ofSwitches.contains(definition)) {
        part.faults()
            .add(
                "it has no effect in "
                    + definition.path()
                    + ", which is no tenant network; give the switch ACLs");
      }
    }
    rows.replace(part);
  }

  private void distribute(ObjectId id, boolean changed) {
    var object = policies.get(id.namespace(), id);
    var now = object == null ? Set.<Tenant>of() : networks(id, object).collect(Collectors.toSet());
    var before = copies.replaceValues(id, now);
    Sets.difference(before, now)
        .forEach(tenant -> sink.accept(id.variant(tenant.name()), Optional.empty()));
    for (var tenant : changed ? now : Sets.difference(now, before)) {
      sink.accept(id.variant(tenant.name()), Optional.of(copy(policy(object), tenant)));
    }
  }

  private Stream<Tenant> networks(ObjectId id, ClusterObject object) {
    if (object instanceof MultiPolicy multi) {
      // By the name alone, so that the policy does not depend on another namespace.
      return multi.definitions().stream()
          .flatMap(
              one ->
                  tenants.of(id.namespace()).stream()
                      .filter(
                          tenant -> !tenant.spec.primary() && tenant.id.name().equals(one.name()))
                      .filter(
                          tenant ->
                              tenant.id.namespace().isEmpty()
                                  || one.namespace().equals(id.namespace())));
    }
    var subject = policy(object).subject().namespaces();
    return id.namespace().isEmpty()
        ? primaries.keySet().stream()
            .filter(name -> subject.matches(inventory.namespace(name).orElseThrow().labels()))
            .flatMap(name -> primaries.get(name).stream())
        : primaries.get(id.namespace()).stream();
  }

  private static Policy policy(ClusterObject object) {
    return object instanceof MultiPolicy multi ? multi.policy() : (Policy) object;
  }

  private static Policy copy(Policy policy, Tenant tenant) {
    var rules =
        policy.rules().stream()
            .map(
                rule ->
                    new Policy.Rule(
                        rule.direction(),
                        rule.index(),
                        rule.action(),
                        rule.peers().stream()
                            .flatMap(peer -> peers(peer, rule.direction(), tenant))
                            .toList(),
                        rule.ports()));
    return new Policy(
        policy.uid(),
        policy.tier(),
        policy.priority(),
        policy.subject().within(tenant.name()),
        policy.isolated(),
        rules.toList(),
        List.of());
  }

  /** The DNS servers of a primary network are pods of the pod network. */
  private static Stream<Policy.Peer> peers(
      Policy.Peer peer, Policy.Direction direction, Tenant tenant) {
    if (!(peer instanceof Policy.Pods pods)) {
      return Stream.of(peer);
    }
    var own = pods.within(tenant.name());
    return direction == Policy.Direction.EGRESS && tenant.spec.primary()
        ? Stream.of(own, pods)
        : Stream.of(own);
  }
}
