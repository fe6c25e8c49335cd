package io.heddle.framework.topology;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.net.Address;
import java.util.List;
import java.util.function.Supplier;

/** Address conflicts: ports of one switch with the same address, which is rare. */
public final class DuplicateAddresses {
  /**
   * Limit on conflicting ports that are reported by name; for the others only their number is
   * reported.
   */
  static final int NAMED = 10;

  private DuplicateAddresses() {}

  /**
   * Returns the owner of an address, and reports the other enabled ports as problems.
   *
   * @param relation an ordered relation
   */
  public static <K> Port owner(
      Reads network, Relation<K, Claim> relation, K key, Supplier<String> address, Conflicts out) {
    var claims = network.related(relation, key);
    var owner = network.ask(new PortOf(claims.iterator().next().port())).orElseThrow();
    if (claims.size() > 1) {
      // The text is created only here, because conflicts are rare.
      var enabled = claims.stream().filter(Claim::isEnabled).toList();
      report(network, enabled, owner, address.get(), out);
    }
    return owner;
  }

  private static void report(
      Reads network, List<Claim> claims, Port owner, String text, Conflicts out) {
    var taken = "address " + text + " already belongs to port " + owner.name() + "; set another";
    claims.stream()
        .skip(1)
        .limit(NAMED)
        .map(claim -> network.ask(new PortOf(claim.port())).orElseThrow().name())
        .forEach(name -> out.problem("LogicalSwitchPort", name, taken));
    int more = claims.size() - 1 - NAMED;
    if (more > 0) {
      out.problem(
          "LogicalSwitchPort",
          owner.name(),
          more
              + " more ports have the address "
              + text
              + " and do not receive its packets; set others");
    }
  }

  public static String macText(long mac) {
    return Address.mac(mac).toString();
  }
}
