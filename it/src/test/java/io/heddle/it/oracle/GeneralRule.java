package io.heddle.it.oracle;

import java.util.List;
import java.util.function.Consumer;

/**
 * Differences that recur in many packet files. {@code oracle/general-rules.txt} has the reason of
 * each.
 */
enum GeneralRule {
  NO_ROUTE(
      left -> {
        if (left.exchange().punted("ICMPV[46]_UNREACHABLE_NET")) {
          left.heddle().removeIf(line -> line.matches(".* error (3/0|1/0) .*"));
        }
      }),

  NARROW_TUNNEL(
      left -> {
        // Routers give the same error for gateway_mtu, so only that of Geneve in 1500 bytes counts.
        var mtu = left.exchange().punted("ICMPV[46]_TUNNEL_TOO_NARROW") ? "" : "1442 ";
        if (left.ovn().stream().noneMatch(line -> line.contains(" error "))
            && left.heddle()
                .removeIf(line -> line.matches(".* error (3/4|2/0) mtu " + mtu + ".*"))) {
          left.ovn().clear();
        }
      }),

  ADVERTISED_HOP_LIMIT(
      left ->
          left.ovn()
              .replaceAll(line -> line.replace("advertisement hops 255", "advertisement hops 64"))),

  FLOODED_SOLICITATION(
      left -> {
        if (left.exchange().punted("ROUTER_SOLICITATION")) {
          left.heddle().removeIf(line -> line.contains(" icmp type 133 "));
        }
      }),

  HELD_PACKETS(
      left -> {
        if (left.exchange().punted("NEIGHBOUR_HEARD")) {
          left.ovn().removeIf(line -> !line.matches(".* (arp|icmp solicit|icmp advertise) .*"));
        }
      });

  /** The lines that only one side has. Rules change these lists. */
  record Left(Exchange exchange, List<String> heddle, List<String> ovn) {}

  private final Consumer<Left> effect;

  GeneralRule(Consumer<Left> effect) {
    this.effect = effect;
  }

  void apply(Left left) {
    effect.accept(left);
  }
}
