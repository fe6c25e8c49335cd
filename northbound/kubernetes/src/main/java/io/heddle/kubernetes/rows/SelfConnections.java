package io.heddle.kubernetes.rows;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Multiset;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import com.google.common.collect.TreeRangeSet;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Applies cluster policies to a pod that reaches itself through a service. The ACLs of policies do
 * not see such a connection, and no match can say that both ends are the same pod. So this class
 * evaluates the policies, and pods with the same denied ports share a group with one ACL.
 */
final class SelfConnections {
  private static final int PORTS = 1 << Short.SIZE;

  private record Denial(ObjectId policy, String match) {
    String owner() {
      return policy + " for pods themselves " + Names.uuid(match);
    }
  }

  /** A pod at one of its addresses. */
  private record End(Namespace namespace, Pod pod, Address ip) {
    boolean is(Policy.Peer peer) {
      return peer instanceof Policy.Pods pods
          ? pods.namespaces().matches(namespace.labels()) && pods.pods().matches(pod.labels())
          : peer instanceof Policy.Block block && block.network().contains(ip);
    }
  }

  private final DesiredRows rows;
  private final Inventory inventory;
  private final Consumer<ObjectId> outdated;

  /** By namespace; those of the cluster have the empty one. */
  private final Table<String, ObjectId, Policy> policies = HashBasedTable.create();

  private final SetMultimap<ObjectId, Denial> denials = HashMultimap.create();
  private final Multiset<Denial> uses = HashMultiset.create();

  SelfConnections(DesiredRows rows, Inventory inventory, Consumer<ObjectId> outdated) {
    this.rows = rows;
    this.inventory = inventory;
    this.outdated = outdated;
  }

  void set(ObjectId id, Optional<Policy> policy) {
    var old = Optional.ofNullable(policies.remove(id.namespace(), id));
    policy.ifPresent(one -> policies.put(id.namespace(), id, one));
    if (!old.equals(policy) && (id.namespace().isEmpty() || policies.containsRow(""))) {
      Stream.concat(old.stream(), policy.stream())
          .flatMap(one -> inventory.podsIn(one.subject().namespaces()))
          .forEach(outdated);
    }
  }

  /** Takes a pod out of its groups. */
  void release(ObjectId id) {
    for (var denial : denials.removeAll(id)) {
      if (uses.remove(denial, 1) == 1) {
        rows.remove(denial.owner());
      }
    }
  }

  /** Returns the UUIDs of a pod's groups. */
  List<String> groups(ObjectId id, Pod pod, List<Address> addresses) {
    if (!policies.containsRow("")) {
      return List.of();
    }
    for (var ip : addresses) {
      var end = new End(inventory.namespace(id.namespace()).orElseThrow(), pod, ip);
      var denied = new HashMap<ObjectId, RangeSet<Integer>>();
      for (var direction : Policy.Direction.values()) {
        var open =
            TreeRangeSet.create(List.of(Range.closedOpen(0, PORTS * Protocol.values().length)));
        evaluate(Policy.Tier.ADMIN, direction, end, open, denied);
        // A NetworkPolicy never keeps a pod from itself, and replaces the baseline.
        if (policies.row(id.namespace()).values().stream()
            .noneMatch(one -> one.isolated().contains(direction) && end.is(one.subject()))) {
          evaluate(Policy.Tier.BASELINE, direction, end, open, denied);
        }
      }
      denied.forEach((policy, ports) -> join(id, new Denial(policy, match(ip, ports))));
    }
    return denials.get(id).stream()
        .map(one -> Names.uuid(one.owner()).toString())
        .sorted()
        .toList();
  }

  /** Removes the ports that a tier decides from the open ones. */
  private void evaluate(
      Policy.Tier tier,
      Policy.Direction direction,
      End end,
      RangeSet<Integer> open,
      Map<ObjectId, RangeSet<Integer>> denied) {
    var all = policies.row("");
    var passed = TreeRangeSet.<Integer>create();
    var order =
        all.keySet().stream()
            .filter(id -> all.get(id).tier() == tier && end.is(all.get(id).subject()))
            .sorted(
                Comparator.comparing((ObjectId id) -> all.get(id).priority())
                    .thenComparing(ObjectId::toString));
    for (var id : order.toList()) {
      for (var rule : all.get(id).rules()) {
        if (rule.direction() == direction
            && (rule.peers().isEmpty() || rule.peers().stream().anyMatch(end::is))) {
          var ports = ports(rule, end.pod).intersection(open);
          open.removeAll(ports);
          if (rule.action() == Policy.Action.PASS) {
            passed.addAll(ports);
          } else if (rule.action() == Policy.Action.DENY && !ports.isEmpty()) {
            denied.computeIfAbsent(id, first -> TreeRangeSet.create()).addAll(ports);
          }
        }
      }
    }
    open.addAll(passed);
  }

  private static ImmutableRangeSet<Integer> ports(Policy.Rule rule, Pod pod) {
    var ranges = new ArrayList<Range<Integer>>();
    for (var port : rule.ports()) {
      if (port instanceof Policy.Range range) {
        ranges.add(numbers(range.protocol(), range.first(), range.last()));
      } else {
        pod.ports().stream()
            .filter(own -> own.name().equals(((Policy.Named) port).name()))
            .forEach(own -> ranges.add(numbers(own.protocol(), own.number(), own.number())));
      }
    }
    return rule.ports().isEmpty()
        ? ImmutableRangeSet.of(Range.all())
        : ImmutableRangeSet.unionOf(ranges);
  }

  /** Numbers the ports of all protocols consecutively. */
  private static Range<Integer> numbers(Protocol protocol, int first, int last) {
    int start = protocol.ordinal() * PORTS;
    return Range.closedOpen(start + first, start + last + 1);
  }

  private static String match(Address ip, RangeSet<Integer> ports) {
    var alternatives = new ArrayList<String>();
    for (var protocol : Protocol.values()) {
      for (var range : ports.subRangeSet(numbers(protocol, 0, PORTS - 1)).asRanges()) {
        alternatives.add(
            PolicyAcls.match(
                new Policy.Range(
                    protocol, range.lowerEndpoint() % PORTS, (range.upperEndpoint() - 1) % PORTS)));
      }
    }
    var sources = ClusterRows.HAIRPINS.stream().filter(one -> one.bits() == ip.bits()).toList();
    return Acls.any("src", sources) + " && " + Acls.or(alternatives);
  }

  private void join(ObjectId pod, Denial denial) {
    if (denials.put(pod, denial) && uses.add(denial, 1) == 0) {
      var part = Part.of(denial.owner());
      var group = Names.uuid(part.owner());
      var name = Names.identifier(group);
      part.add(group, PortGroup.newBuilder().setName(name));
      part.add(
          Names.uuid("rule of " + part.owner()),
          Acls.ingress(denial.policy.path(), "outport == @" + name + " && " + denial.match)
              .addPortGroups(group.toString())
              .setPriority(Acls.PROTECTS)
              .setAction("drop"));
      rows.replace(part);
    }
  }
}
