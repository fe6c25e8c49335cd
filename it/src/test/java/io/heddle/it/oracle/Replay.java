package io.heddle.it.oracle;

import io.heddle.framework.packet.Packet;
import io.heddle.v1.ForwardingGroup;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.StaticRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Sends the packets of a scene through OVN too, with the same learned rows and choices. */
final class Replay {
  /** ovn-controller delays a learned row by up to 50 ms, so that not all hosts write it. */
  private static final Duration LEARNING = Duration.ofMillis(60);

  private final Oracle oracle;
  private final SouthboundFacts facts;
  private long prepared = -1;
  private int bucket;
  private int buckets;

  Replay(Oracle oracle) {
    this.oracle = oracle;
    this.facts = new SouthboundFacts(oracle.central());
  }

  /**
   * Repeats the packet that the scene has sent last.
   *
   * @param heddle the scene's answer
   */
  Exchange repeat(List<String> heddle) {
    var snapshot = oracle.scene().snapshot();
    if (facts.copy(snapshot)) {
      // The state of a BFD session takes a detour through the northbound database.
      oracle.learn();
      oracle.learn();
      prepared = -1;
    }
    if (prepared != snapshot.revision() && hasChoices()) {
      choose(bucket);
    }
    prepared = snapshot.revision();
    var first = send(heddle);
    var exchange = first;
    for (int tried = 1; tried <= buckets && exchange.difference().isPresent(); tried++) {
      choose(bucket + 1);
      exchange = tried < buckets ? send(heddle) : first;
    }
    return exchange;
  }

  private Exchange send(List<String> heddle) {
    var sent = oracle.last();
    // The interfaces of packet files lead straight to the physical network, without a bridge.
    oracle.switches(own -> own.forgetMacs());
    var came = new ArrayList<>(oracle.send(sent.host(), sent.port(), sent.packet()));
    came.addAll(oracle.late());
    var exchange = new Exchange(sent.packet(), heddle, came);
    if (exchange.punted("")
        || exchange.resolves()
        || teaches(sent.logicalPort(), sent.packet())
        || exchange.difference().isPresent()) {
      LockSupport.parkNanos(LEARNING.toNanos());
      came.addAll(oracle.learn());
    }
    return new Exchange(sent.packet(), heddle, came);
  }

  /** Whether OVN may learn a MAC address from this packet, for a router or a switch. */
  private boolean teaches(String logicalPort, Packet packet) {
    return packet.toString().matches(".* (arp|icmp solicit|icmp advertise) .*")
        || SouthboundFacts.all(oracle.scene().snapshot(), LogicalSwitchPort.class).stream()
            .filter(port -> port.getName().equals(logicalPort))
            .filter(port -> port.getAddressesList().contains("unknown"))
            .anyMatch(
                port -> port.getType().isEmpty() || port.containsOptions("localnet_learn_fdb"));
  }

  private boolean hasChoices() {
    var snapshot = oracle.scene().snapshot();
    buckets = 0;
    return !snapshot.rows(LoadBalancer.class).isEmpty()
        || snapshot.rows(StaticRoute.class).size() > 1
        || !snapshot.rows(LogicalRouterPolicy.class).isEmpty()
        || !snapshot.rows(ForwardingGroup.class).isEmpty();
  }

  private void choose(int next) {
    bucket = next;
    oracle.switches(own -> buckets = Math.max(buckets, SelectGroups.choose(own, next)));
  }
}
