package io.heddle.it.simulation;

import com.google.common.collect.Maps;
import io.heddle.kubernetes.Manifests;
import io.heddle.kubernetes.TestCluster;
import io.heddle.kubernetes.api.ClusterObjects;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Patch;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** An API server with two nodes, in which pods, a service and a policy come and go. */
final class SimulatedKubernetes implements Workload, ClusterObjects.Source {
  private final Map<ObjectId, Optional<ClusterObject>> objects = new LinkedHashMap<>();
  private final List<Connection> connections = new ArrayList<>();
  private final Set<String> pods = new TreeSet<>();

  SimulatedKubernetes() {
    apply(
        Manifests.twoNodes().replaceAll("\\bn(\\d)", "hv$1").replace("198.51.100.", "192.0.2.10"),
        true);
  }

  @Override
  public void change(RandomGenerator random) {
    boolean exists = random.nextInt(3) > 0;
    int number = random.nextInt(1, 4);
    switch (random.nextInt(4)) {
      case 0 ->
          apply(
              Manifests.policy(
                  "shop/only",
                  "podSelector: {}, ingress: [{from: [{podSelector: {matchLabels: {app: a"
                      + number
                      + "}}}]}]"),
              exists);
      case 1 ->
          apply(
              Manifests.service(
                  "shop/web", "clusterIPs: [10.96.0.1" + number + "], ports: [{port: 80}]"),
              exists);
      default -> {
        apply(
            Manifests.pod(
                "shop/p" + number, "hv" + (1 + number % 2), "app: a" + random.nextInt(1, 4)),
            exists);
        pods.remove("shop/p" + number);
        if (exists) {
          pods.add("shop/p" + number);
        }
      }
    }
  }

  private void apply(String yaml, boolean exists) {
    var changes = TestCluster.read(Manifests.parse(yaml));
    changes.replaceAll((id, object) -> object.filter(any -> exists));
    objects.putAll(changes);
    for (var connection : connections) {
      connection.news.putAll(changes);
      connection.changed.run();
    }
  }

  @Override
  public List<String> lacking(Snapshot rows) {
    return Workload.expect(
        "the ports of pods",
        pods,
        rows.values(LogicalSwitchPort.class)
            .map(LogicalSwitchPort::getName)
            .filter(name -> name.startsWith("shop/"))
            .collect(Collectors.toSet()));
  }

  @Override
  public ClusterObjects open(Set<ObjectKind> expected, Runnable changed) {
    var connection = new Connection(changed);
    connections.add(connection);
    return connection;
  }

  private final class Connection implements ClusterObjects {
    private final Runnable changed;
    private Map<ObjectId, Optional<ClusterObject>> news =
        new LinkedHashMap<>(Maps.filterValues(objects, Optional::isPresent));

    Connection(Runnable changed) {
      this.changed = changed;
    }

    @Override
    public Map<ObjectId, Optional<ClusterObject>> take() {
      var taken = news;
      news = new LinkedHashMap<>();
      return taken;
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public boolean isDead() {
      return false;
    }

    @Override
    public Optional<String> fault() {
      return Optional.empty();
    }

    @Override
    public List<Fault> write(Set<Patch> pending) {
      return List.of();
    }

    /** Faults are problems too, which the simulation checks. */
    @Override
    public void report(List<Fault> faults) {}

    @Override
    public void close() {
      connections.remove(this);
    }
  }
}
