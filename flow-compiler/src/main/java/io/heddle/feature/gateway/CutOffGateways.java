package io.heddle.feature.gateway;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.Watched;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.host.GatewayWitnesses;
import io.heddle.model.host.TransportZones;
import io.heddle.model.net.WatchPort;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lets a gateway that reaches no other host by tunnel notice that. It watches the other gateways,
 * and some hosts that are none ({@link GatewayWitnesses}).
 *
 * <p>Such a gateway announces nothing if two other hosts exist, because these may have replaced it.
 * It still serves its own VMs if no other gateway answers in the physical network. If none has ever
 * answered there, that silence says nothing, and the gateway {@linkplain ReplacedGateways waits}.
 */
final class CutOffGateways {
  private CutOffGateways() {}

  /** A chassis that can be watched. */
  record Candidate(int key, UUID chassis) implements Comparable<Candidate> {
    @Override
    public int compareTo(Candidate other) {
      return Integer.compare(key, other.key);
    }
  }

  /** The chassis that are not remote, by whether they are gateways. */
  static final Relation<Boolean, Candidate> CANDIDATES =
      Relation.inOrder(
          new Relation<Boolean, Candidate>(
              "WITNESSES",
              Chassis.class,
              (uuid, network) -> {
                int key = network.ask(new ChassisKey(uuid));
                return key > WatchPort.MOST || Remotes.isRemote(uuid, network)
                    ? List.of()
                    : List.of(new Pair<>(network.ask(new Watched(uuid)), new Candidate(key, uuid)));
              }));

  /** The witnesses of a gateway. */
  record WitnessesOf(UUID gateway) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      return GatewayWitnesses.among(others(gateway, /* gateways= */ false, network), network);
    }
  }

  /** The gateways or the other hosts to which a gateway has tunnels, ordered by key. */
  private static Stream<UUID> others(UUID gateway, boolean gateways, Reads network) {
    return network.related(CANDIDATES, gateways).stream()
        .map(Candidate::chassis)
        .filter(host -> !host.equals(gateway) && TransportZones.connect(gateway, host, network));
  }

  /** Whether other hosts can tell that a gateway is cut off, and not they. */
  static boolean canBeOutvoted(UUID gateway, Reads network) {
    return sessions(gateway, network).size() > 1;
  }

  /** Whether a gateway waits whenever it is cut off. */
  record Yields(UUID gateway) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var links = network.ask(new LinkSessions.Reported(gateway));
      return !links.isEmpty()
          && links.stream().noneMatch(GatewayLink::heard)
          && !network.ask(new Remotes.Any())
          && canBeOutvoted(gateway, network);
    }
  }

  /** The ports of the sessions over physical networks in which other gateways have answered. */
  static List<Integer> heardLinks(UUID gateway, Reads network) {
    return network.ask(new Remotes.Any())
        ? List.of()
        : network.ask(new LinkSessions.Reported(gateway)).stream()
            .filter(GatewayLink::heard)
            .map(link -> WatchPort.linkSession(link.number()))
            .toList();
  }

  /**
   * Sets the field to {@link Action.FirstLive#NONE} if neither another gateway nor a witness
   * answers by tunnel. This gateway is then probably cut off.
   */
  static List<Action> reached(UUID gateway, Field to, Reads network) {
    return List.of(inSession(gateway, to, network), Action.resubmit(Stage.ANSWERED));
  }

  /**
   * Sets the field like {@link #reached}, but needs a session that is up; a first answer does not
   * count.
   */
  static Action inSession(UUID gateway, Field to, Reads network) {
    return new Action.FirstLive(sessions(gateway, network), to);
  }

  /** The ports of the sessions by which a gateway knows that it is not cut off. */
  static List<Integer> sessions(UUID gateway, Reads network) {
    return network.ask(new SessionsOf(gateway));
  }

  private record SessionsOf(UUID gateway) implements Query<List<Integer>> {
    @Override
    public List<Integer> answer(Reads network) {
      var hosts = new ArrayList<>(network.related(GatewayPeers.PARTNERS, gateway));
      others(gateway, /* gateways= */ true, network)
          .limit(GatewayWitnesses.MOST)
          .forEach(hosts::add);
      hosts.addAll(network.ask(new WitnessesOf(gateway)));
      return ActiveGateway.sessions(hosts, network).stream().distinct().sorted().toList();
    }
  }
}
