package io.heddle.it.neutral;

import com.google.common.hash.Hashing;
import io.heddle.analysis.trace.Hashes;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Two unrelated hashes of addresses and ports, as the datapath and ovs-vswitchd have them. */
record DrawnHashes(long seed) implements Hashes {
  @Override
  public int ofDatapath(Packet packet) {
    return hash(seed, ends(packet));
  }

  @Override
  public int member(Action.Select select, int hash) {
    return (Math.floorMod(hash, select.members()) + select.rotation()) % select.members();
  }

  @Override
  public int member(Action.Multipath multipath, Packet packet) {
    var headers =
        switch (multipath.hash()) {
          case ETH_SRC -> packet.get(Field.ETH_SRC).toString();
          case NW_SRC -> packet.address(Family::source).toString();
          case NW_DST -> packet.address(Family::destination).toString();
          case SYMMETRIC_L4, SYMMETRIC_L3L4, SYMMETRIC_L3L4_UDP -> ends(packet);
        };
    return Math.floorMod(hash(~seed, headers), multipath.members());
  }

  /** Returns the addresses and ports, which all packets of one direction of a connection have. */
  static String ends(Packet packet) {
    return List.of(
            packet.address(Family::source),
            packet.address(Family::destination),
            packet.get(Field.TCP_SRC),
            packet.get(Field.TCP_DST),
            packet.get(Field.UDP_SRC),
            packet.get(Field.UDP_DST))
        .toString();
  }

  private static int hash(long key, String headers) {
    return Hashing.murmur3_32_fixed((int) key).hashString(headers, StandardCharsets.UTF_8).asInt();
  }
}
