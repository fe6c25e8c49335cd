package io.heddle.kubernetes.rows;

import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.tenant.TenantRows;
import io.heddle.model.net.Prefix;
import io.heddle.v1.ChassisTemplateVar;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The rows to which many objects add load balancers or notes: those of nodes, and groups. */
final class ScopeRows {
  /** Of two groups with the same VIP, the one that is created first has it. */
  private final Set<Scope> outdatedBalancers =
      new LinkedHashSet<>(List.of(Scope.CLUSTER, Scope.HOST_PORTS));

  private final Set<Scope> outdatedNotes = new HashSet<>(Set.of(Scope.CLUSTER));

  final SharedEntries attachments = new SharedEntries(outdatedBalancers::add);
  final SharedEntries notes = new SharedEntries(outdatedNotes::add);
  final SharedEntries variables = new SharedEntries(outdatedBalancers::add);

  void balancersChanged(Scope scope) {
    outdatedBalancers.add(scope);
  }

  void notesChanged(Scope scope) {
    outdatedNotes.add(scope);
  }

  void settle(
      Topics topics, AnnouncedRows announced, TenantRows tenants, List<Prefix> serviceNetworks) {
    for (var scope : Sets.union(outdatedBalancers, outdatedNotes)) {
      if (scope.level() == Scope.Level.NODE) {
        var part = node(scope, topics);
        announced.addNetworks(scope.name(), part);
        addVariables(scope, part);
        topics.rows().replace(part);
      } else if (outdatedBalancers.contains(scope)) {
        boolean exists =
            switch (scope.level()) {
              case ZONE -> topics.nodes().zones().contains(scope.name());
              case TENANT, ENTRANCE -> tenants.has(scope);
              default -> true;
            };
        topics
            .rows()
            .replace(
                ClusterRows.groupPart(
                    scope, Optional.of(attachments.of(scope).keySet()).filter(all -> exists)));
      }
    }
    if (outdatedNotes.contains(Scope.CLUSTER)) {
      var part =
          ClusterRows.nodeGroup(
              notes.of(Scope.CLUSTER),
              serviceNetworks.stream()
                  .map(Prefix::toString)
                  .collect(Collectors.toCollection(TreeSet::new)));
      if (serviceNetworks.isEmpty() && !topics.settings().secondary()) {
        part.faults()
            .add(
                "nodes cannot reach services, because the API server has no ServiceCIDR; set kubernetes.service.networks");
      }
      topics.rows().replace(part);
    }
    outdatedBalancers.clear();
    outdatedNotes.clear();
  }

  private void addVariables(Scope node, Part part) {
    if (!variables.of(node).isEmpty()) {
      part.add(
          Names.uuid("variables of " + node),
          ChassisTemplateVar.newBuilder()
              .setChassis(node.name())
              .putAllVariables(variables.of(node)));
    }
  }

  private Part node(Scope scope, Topics topics) {
    if (topics.settings().secondary()) {
      return topics.nodes().withoutPods(scope.name());
    }
    var pods = topics.inventory();
    boolean machines =
        pods.podsOn(scope.name()).stream()
            .anyMatch(
                id ->
                    pods.pod(id)
                        .flatMap(Pod::machine)
                        .filter(vm -> vm.launcher().bridged())
                        .isPresent());
    return topics
        .nodes()
        .part(scope.name(), attachments.of(scope).keySet(), notes.of(scope), machines);
  }
}
