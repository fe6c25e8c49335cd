package io.heddle.kubernetes.rows;

import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.IsolatingAcls;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.rows.Selections.Selection;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Keeps the ACLs of policies up to date, and the groups and sets that they name. */
final class PolicyRows {
  /** A policy with what its ACLs name. */
  private record Known(Policy policy, Set<Selection> selections, Set<Policy.Peer> nodes) {}

  private final DesiredRows rows;
  private final Selections selections;
  private final NodeSets nodeSets;
  private final Map<ObjectId, Known> policies = new HashMap<>();
  private final BiConsumer<ObjectId, Part> built;
  private DomainRows domains;
  private IsolatingAcls isolating = IsolatingAcls.OWN;

  /**
   * @param built gets the new rows and faults of each policy
   */
  PolicyRows(
      DesiredRows rows,
      Selections selections,
      NodeSets nodeSets,
      List<Address> dnsServers,
      BiConsumer<ObjectId, Part> built) {
    this.built = built;
    this.domains = new DomainRows(List.of(), dnsServers, Map.of());
    this.rows = rows;
    this.selections = selections;
    this.nodeSets = nodeSets;
  }

  /** Follows the cluster's DNS service. */
  void followDns(Map<ObjectId, Optional<ClusterObject>> changes) {
    var before = domains;
    domains = before.after(changes);
    if (!domains.equals(before)) {
      policies.keySet().stream()
          .filter(id -> id.kind() != ObjectKind.NETWORK_POLICY)
          .toList()
          .forEach(this::rebuild);
    }
  }

  /** Moves on to a later stage. */
  void isolateBy(IsolatingAcls acls) {
    if (acls != isolating) {
      isolating = acls;
      rows.replace(ClusterRows.isolation());
      List.copyOf(policies.keySet()).forEach(this::rebuild);
    }
  }

  /** Returns the servers that guests should ask. */
  List<Address> dnsServers() {
    return domains.servers().isEmpty() ? domains.further() : domains.servers();
  }

  /** Replaces a policy and its rows. */
  void set(ObjectId id, Optional<Policy> policy) {
    var old = Optional.ofNullable(policies.get(id));
    if (old.map(Known::policy).equals(policy)) {
      return;
    }
    policies.remove(id);
    policy.ifPresent(one -> policies.put(id, new Known(one, Set.of(), Set.of())));
    build(id, old);
  }

  /** Builds the rows of a policy again, after the numbers of its named ports have changed. */
  void rebuild(ObjectId id) {
    build(id, Optional.ofNullable(policies.get(id)));
  }

  private static Selection subject(Known known) {
    return new Selection(known.policy.subject(), "");
  }

  private void build(ObjectId id, Optional<Known> old) {
    var used = new HashMap<Selection, List<Selections.Group>>();
    var nodes = new HashSet<Policy.Peer>();
    var known = policies.get(id);
    if (known == null) {
      rows.remove(id.toString());
    } else {
      var acls =
          new PolicyAcls(
              id,
              known.policy,
              selection -> used.computeIfAbsent(selection, one -> selections.use(one, id)),
              peer -> {
                nodes.add(peer);
                return nodeSets.use(peer, id);
              },
              nodeSets::hiddenClients,
              domains);
      var part = acls.part(isolating);
      rows.replace(part);
      built.accept(id, part);
      if (isolating != IsolatingAcls.OWN) {
        selections.isolate(subject(known), id, known.policy.isolated());
      }
      policies.put(id, new Known(known.policy, Set.copyOf(used.keySet()), Set.copyOf(nodes)));
    }
    if (old.isPresent()) {
      if (known == null || !subject(known).equals(subject(old.get()))) {
        selections.isolate(subject(old.get()), id, Set.of());
      }
      Sets.difference(old.get().selections, used.keySet())
          .forEach(one -> selections.release(one, id));
      Sets.difference(old.get().nodes, nodes).forEach(one -> nodeSets.release(one, id));
    }
  }
}
