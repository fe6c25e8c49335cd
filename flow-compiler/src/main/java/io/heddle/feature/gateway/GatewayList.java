package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import com.google.common.hash.Hashing;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.framework.topology.Uplinks.Uplink;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.WatchPort;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The gateways that rows name for ports into one switch. The flows of a port contain only the
 * number of its list. So a gateway that joins, leaves or is drained changes the flows of a few
 * lists, not those of each router.
 *
 * @param logicalSwitch empty for ports that lead to none
 * @param names of chassis, which need not exist, by priority
 * @param designated whether one chassis of the switch's physical network takes the place of named
 *     ones
 */
public record GatewayList(Optional<UUID> logicalSwitch, List<String> names, boolean designated) {
  static final GatewayList NONE = new GatewayList(Optional.empty(), List.of(), false);

  /** Writes the number of the list of the router's port that has sent a frame, or 0. */
  static final Action OF_SENDER = resubmit(Stage.GATEWAY_LISTS);

  /** The bits of a number that separate lists with the same hash. */
  private static final int RANK_BITS = 12;

  /** Whether switches choose among several gateways. Only such lists have a number. */
  public boolean isChoice() {
    return names.size() > 1 && logicalSwitch.isPresent();
  }

  /** The existing gateways, of which the first one that works is active. */
  public List<UUID> chassis(Reads network) {
    return equals(NONE) ? List.of() : network.ask(new Members(this));
  }

  /** Whether no gateway exists. Further gateways do not run the caller again. */
  public boolean isEmpty(Reads network) {
    return network.ask(new Empty(this));
  }

  /** The keys of the ports that connect the gateways to the physical network, normally one. */
  public List<Integer> uplinks(Reads network) {
    return network.ask(new UplinkKeys(this));
  }

  /** Hands a packet to the flows of this list. */
  public Action select(Reads network) {
    return load(Field.GATEWAY_LIST, number(network));
  }

  /** The packets after {@link #select}. */
  public Match packets(Reads network) {
    return Match.of(Field.GATEWAY_LIST, number(network));
  }

  long number(Reads network) {
    return isChoice() ? network.ask(new NumberOf(this)) : 0;
  }

  /** The layer of the hosts that run a router with this list. */
  Layer layer() {
    return new Layer.Choice(logicalSwitch.orElseThrow(), names);
  }

  /** Has no UUID, so that a network has the same flows after it was restored. */
  String text(Reads network) {
    return text(network.ask(new DatapathKey(logicalSwitch.orElseThrow())), names);
  }

  static String text(int datapath, List<String> names) {
    return datapath
        + names.stream()
            .map(name -> " " + name.length() + ":" + name)
            .collect(Collectors.joining());
  }

  static long hash(String text) {
    return Integer.toUnsignedLong(Hashing.farmHashFingerprint64().hashUnencodedChars(text).asInt())
        >>> RANK_BITS;
  }

  private record NumberOf(GatewayList list) implements Query<Long> {
    @Override
    public Long answer(Reads network) {
      var text = list.text(network);
      long rank =
          network.related(Passages.LISTS_BY_HASH, hash(text)).stream()
              .filter(other -> other.compareTo(text) <= 0)
              .count();
      return hash(text) << RANK_BITS | rank;
    }
  }

  private record Members(GatewayList list) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      if (list.designated) {
        return DesignatedGateways.active(list.logicalSwitch.orElseThrow(), network).stream()
            .toList();
      }
      var all =
          GatewayChoice.drainedLast(list.names, network).stream()
              .flatMap(name -> network.index(Chassis.class, "name", name).stream().limit(1))
              .toList();
      boolean watched =
          all.stream().allMatch(c -> network.ask(new ChassisKey(c)) <= WatchPort.MOST);
      return watched ? all : List.of(all.get(0));
    }
  }

  private record Empty(GatewayList list) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return list.chassis(network).isEmpty();
    }
  }

  private record UplinkKeys(GatewayList list) implements Query<List<Integer>> {
    @Override
    public List<Integer> answer(Reads network) {
      return list.chassis(network).stream()
          .map(chassis -> new Site(list.logicalSwitch.orElseThrow(), chassis))
          .flatMap(site -> network.first(Uplinks.UPLINKS, site).stream())
          .map(Uplink::key)
          .distinct()
          .sorted()
          .toList();
    }
  }
}
