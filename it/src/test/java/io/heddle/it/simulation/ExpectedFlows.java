package io.heddle.it.simulation;

import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;

/** The flows of hosts in each revision. A compiler of its own computes them on demand. */
final class ExpectedFlows {
  private final SimulatedLog log;
  private final Network network = new Network(Features.ALL);

  /** The sums of the cookies, by revision and name of the host. */
  private final Map<Long, Map<String, Long>> sums = new HashMap<>();

  private Snapshot compiled = Snapshot.empty();

  ExpectedFlows(SimulatedLog log) {
    this.log = log;
  }

  /** Whether a host has exactly the flows of this revision or of a later one. */
  boolean areOn(SimulatedHost host, long revision) {
    for (int size = log.size(); size > 0 && log.state(size).revision() >= revision; size--) {
      var state = log.state(size);
      var sum = sums.computeIfAbsent(state.revision(), unknown -> compile(state)).get(host.name());
      if (sum != null && sum == host.bridge().cookieSum()) {
        return true;
      }
    }
    return false;
  }

  private Map<String, Long> compile(Snapshot state) {
    network.update(
        state.valid(), compiled.validChanges(state, Difference.between(compiled, state)));
    compiled = state;
    var byHost = new HashMap<String, Long>();
    for (var chassis : state.rows(Chassis.class).values()) {
      if (network.placed(chassis.uuid())) {
        byHost.put(chassis.name(), cookieSum(chassis.uuid()));
      }
    }
    return byHost;
  }

  /** A flow that several units have counts once. */
  private long cookieSum(UUID chassis) {
    var all = LongStream.builder();
    network.plan(chassis).forEach(unit -> unit.flows().forEach(flow -> all.add(flow.cookie())));
    long sum = 0;
    long last = 0;
    for (long cookie : all.build().sorted().toArray()) {
      sum += cookie == last ? 0 : cookie;
      last = cookie;
    }
    return sum;
  }
}
