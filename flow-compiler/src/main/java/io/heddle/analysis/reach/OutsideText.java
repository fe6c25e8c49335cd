package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.PartAddresses;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.List;

/** Describes the addresses that some packets have outside. */
final class OutsideText {
  /** Number of networks that are named. */
  private static final int NETWORKS = 3;

  private OutsideText() {}

  /**
   * The networks in a field of some packets. Addresses inside do not divide a network.
   *
   * @return empty if there are too many, or if they are a whole IP version
   */
  static List<String> prefixes(PacketSet packets, HeaderField field, Reads network) {
    var space = packets.space();
    var rest = packets.only(field);
    var others = network.ask(new PartAddresses.Outside(field)).minus(rest);
    var names = new ArrayList<String>();
    while (!rest.isEmpty()) {
      var ip = field == HeaderField.SOURCE ? rest.first().source() : rest.first().destination();
      int length = 0;
      while (space.subnets(field, List.of(new Prefix(ip, length))).overlaps(others)) {
        length++;
      }
      if (length == 0 || names.size() == NETWORKS) {
        return List.of();
      }
      names.add(ip.network(length).toString() + (length == ip.bits() ? "" : "/" + length));
      rest = rest.minus(space.subnets(field, List.of(new Prefix(ip, length))));
    }
    return names;
  }
}
