package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Selector;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.v1.AddressSet;
import java.util.HashSet;
import java.util.Set;

/** The addresses of the nodes that policies select, as one address set for each selector. */
final class NodeSets {
  private final DesiredRows rows;
  private final NodeRows nodes;
  private final SetMultimap<Selector, ObjectId> policies = HashMultimap.create();
  private final Set<Selector> outdated = new HashSet<>();

  NodeSets(DesiredRows rows, NodeRows nodes) {
    this.rows = rows;
    this.nodes = nodes;
  }

  static String name(Selector selector) {
    return Names.identifier(Names.uuid(owner(selector)));
  }

  private static String owner(Selector selector) {
    return "nodes [" + selector + "]";
  }

  void use(Selector selector, ObjectId policy) {
    if (policies.put(selector, policy)) {
      outdated.add(selector);
    }
  }

  void release(Selector selector, ObjectId policy) {
    policies.remove(selector, policy);
    outdated.add(selector);
  }

  /** Notes a node as it was before a change, or as it is afterwards. */
  void changed(Node node) {
    policies.keySet().stream().filter(one -> one.matches(node.labels())).forEach(outdated::add);
  }

  void settle() {
    for (var selector : outdated) {
      var part = Part.of(owner(selector));
      if (policies.containsKey(selector)) {
        var addresses =
            nodes.all().stream()
                .filter(node -> selector.matches(node.labels()))
                .flatMap(NodeRows::ownAddresses)
                .map(Address::toString)
                .distinct()
                .sorted()
                .toList();
        part.add(
            Names.uuid(part.owner()),
            AddressSet.newBuilder().setName(name(selector)).addAllAddresses(addresses));
      }
      rows.replace(part);
    }
    outdated.clear();
  }
}
