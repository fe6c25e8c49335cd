package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import io.heddle.model.schema.RowIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The translations of one address at one place: services, or NAT rules.
 *
 * @param may the packets that each translation may apply to
 * @param untouched the packets that may stay as they are
 * @param ambiguous the packets for which there are several of these outcomes
 * @param selected all packets of {@code may}
 * @param targets all packets with an address that a translation writes
 */
public record Rewrites(
    HeaderField field,
    Map<Rewrite, PacketSet> may,
    PacketSet untouched,
    PacketSet ambiguous,
    PacketSet selected,
    PacketSet targets) {
  /** What has translated an address. */
  public enum Origin {
    NOTHING,
    NAT,
    SERVICE
  }

  /**
   * One translation.
   *
   * @param targets the addresses of which each connection gets one; none if packets are dropped
   * @param exact whether all of them are in use, and keep or get a known port
   * @param anyPort whether the destination may get any port
   */
  public record Rewrite(
      RowIdentity row, Origin origin, List<Endpoint> targets, boolean exact, boolean anyPort) {
    static Rewrite to(RowIdentity row, Address ip) {
      return new Rewrite(row, Origin.NAT, List.of(new Endpoint(ip, 0)), true, false);
    }

    static Rewrite dropping(RowIdentity row) {
      return new Rewrite(row, Origin.NAT, List.of(), true, false);
    }
  }

  /**
   * @param entries an empty outcome leaves packets as they are
   */
  static Rewrites of(HeaderField field, List<Entry<Optional<Rewrite>>> entries, PacketSpace space) {
    var table = FirstMatch.of(entries, space);
    var may = new LinkedHashMap<Rewrite, PacketSet>();
    table
        .may()
        .forEach((outcome, packets) -> outcome.ifPresent(rewrite -> may.put(rewrite, packets)));
    var targets =
        may.keySet().stream()
            .flatMap(rewrite -> rewrite.targets().stream())
            .map(Endpoint::ip)
            .toList();
    return new Rewrites(
        field,
        may,
        table.unmatched().or(table.may(Optional.empty())),
        table.ambiguous(),
        space.union(List.copyOf(may.values())),
        space.addresses(field, targets));
  }

  /** The same table, whose translations take only some packets. */
  public Rewrites within(PacketSet packets) {
    var some = new LinkedHashMap<Rewrite, PacketSet>();
    may.forEach((rewrite, all) -> some.put(rewrite, all.and(packets)));
    return new Rewrites(field, some, untouched, ambiguous, selected, targets);
  }

  /** At least the packets that a translation turns into some others. */
  public PacketSet leadingTo(PacketSet translated) {
    var space = translated.space();
    var addresses = translated.only(field);
    var parts = new ArrayList<PacketSet>();
    may.forEach(
        (rewrite, packets) -> {
          for (var target : rewrite.targets()) {
            if (addresses.has(field, target.ip())) {
              var some = translated.after(field, space.address(field, target.ip()));
              if (field == HeaderField.SOURCE) {
                some = some.withSome(HeaderField.SOURCE_PORT);
              } else if (rewrite.anyPort()) {
                some = some.withSome(HeaderField.DESTINATION_PORT);
              } else if (target.port() != 0) {
                var port = HeaderField.DESTINATION_PORT;
                some = some.after(port, space.number(port, target.port()));
              }
              parts.add(some.and(packets));
            }
          }
        });
    return space.union(parts);
  }

  boolean isEmpty() {
    return may.isEmpty();
  }
}
