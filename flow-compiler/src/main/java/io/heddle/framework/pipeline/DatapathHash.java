package io.heddle.framework.pipeline;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Match;
import io.heddle.framework.topology.GlobalOptions;
import java.util.List;

/**
 * The packets whose next hop the datapath's hash may choose, by the option {@code ecmp_dp_hash}.
 *
 * <p>A host computes that hash once for a packet. A service needs it only for the first packet of a
 * connection, before the translation, so later packets would get another hash and another next hop.
 * Therefore no packet for a service uses it for routing.
 */
public final class DatapathHash {
  private DatapathHash() {}

  public static boolean isWanted(Reads network) {
    return GlobalOptions.isTrue("ecmp_dp_hash", false, network);
  }

  /** The actions for each packet that is addressed to a service. */
  public static List<Action> forService(Reads network) {
    return isWanted(network) ? List.of(Action.set(Flag.FOR_SERVICE)) : List.of();
  }

  /**
   * Restricts a match of IP packets to those that may use the hash. Fragments may not: Open vSwitch
   * would no longer assemble them for NAT and ACLs.
   */
  public static Match suits(Match packets) {
    return packets.and(Flag.FOR_SERVICE, false).and(Field.IP_FRAG, Bits.ZERO, Bits.of(1));
  }
}
