package io.heddle.it.neutral;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import io.heddle.model.state.Snapshot;
import io.heddle.packets.Script;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The cases in which a neutral option does change a fate. The manual names each of them. {@link
 * Baseline#refusing} has one more: the ACLs of untracked ports must accept replies.
 */
final class Exceptions {
  private static final String THREE_TAGS = ".*( vlan \\d+){3}.*";

  private static final Bits SYN = Bits.of(0x02);
  private static final Bits SYN_ACK = Bits.of(0x12);

  private boolean untracked;
  private boolean everUntracked;

  /** The source ports of the packets in the latest time with untracked ports. */
  private final Set<Long> senders = new HashSet<>();

  /** The port numbers that back ends have had. */
  private final Set<String> backendPorts = new HashSet<>();

  /** The clients' ports of the connections that were found too late. */
  private final Set<Long> lost = new HashSet<>();

  /** Whether an option is neutral for all packets of a file. */
  static boolean suit(NeutralOption option, Baseline baseline) {
    var obstacle =
        switch (option) {
          // A switch with QoS rules drops frames whose tags would hide them from the rules.
          case RATE_LIMITS -> THREE_TAGS;
          case DSCP -> THREE_TAGS + "|.*ip\\.dscp.*";
          // No fault of the option: these files name the keys that their own mirrors get.
          case MIRRORS -> ".*mirror_id=mirror-.*";
          // These files need their searches, which do not find the connections of untracked ports.
          case SEARCHES, UNTRACKED_PORTS -> ".*search_connections.*";
          default -> "(?!)";
        };
    var lines = baseline.script().entries().stream().map(Script.Entry::command);
    return lines.noneMatch(Pattern.compile(obstacle).asMatchPredicate());
  }

  void switched(NeutralOption option, boolean on) {
    if (option == NeutralOption.UNTRACKED_PORTS) {
      untracked = on;
      everUntracked = true;
      if (on) {
        senders.clear();
      }
    }
  }

  /**
   * Returns whether the next packet may have another fate, because of untracked ports.
   *
   * <ul>
   *   <li>They leave invalid packets to their ACLs, and need fewer passes.
   *   <li>A connection that had lost its back end before the option was switched on breaks, unless
   *       its client sends first.
   *   <li>A client has to repeat its SYN if the option is switched off before the answer.
   *   <li>They cannot confirm the connections of a VM that has moved.
   * </ul>
   *
   * @param invalid whether connection tracking refuses it without options
   */
  boolean cover(Packet packet, boolean invalid, Snapshot rows) {
    var listed = backendPorts(rows);
    backendPorts.addAll(listed);
    long from = port(packet, Field.TCP_SRC, Field.UDP_SRC);
    long to = port(packet, Field.TCP_DST, Field.UDP_DST);
    if (untracked) {
      if (backendPorts.contains("" + from)
          && !listed.contains("" + from)
          && !senders.contains(to)) {
        lost.add(to);
      }
      senders.add(from);
    }
    boolean answersSyn = packet.get(Field.TCP_FLAGS).equals(Optional.of(SYN_ACK));
    return (everUntracked && (invalid || continuesWithMovedVm(packet, rows)))
        || lost.contains(from)
        || lost.contains(to)
        || (answersSyn && !untracked && senders.contains(to));
  }

  private static boolean continuesWithMovedVm(Packet packet, Snapshot rows) {
    var ends =
        Stream.of(packet.address(Family::source), packet.address(Family::destination))
            .flatMap(Optional::stream)
            .map(Address::toString)
            .toList();
    return packet.get(Field.TCP_FLAGS).filter(SYN::equals).isEmpty()
        && rows.values(PortBinding.class)
            .filter(PortBinding::getMoved)
            .flatMap(moved -> rows.byName(LogicalSwitchPort.class, moved.getLogicalPort()).stream())
            .flatMap(port -> port.getAddressesList().stream())
            .flatMap(addresses -> Stream.of(addresses.split(" ", -1)))
            .anyMatch(ends::contains);
  }

  private static long port(Packet packet, Field tcp, Field udp) {
    return packet.get(tcp).or(() -> packet.get(udp)).map(Bits::low).orElse(-1L);
  }

  private static Set<String> backendPorts(Snapshot rows) {
    var ports = new HashSet<String>();
    for (var row : rows.values(LoadBalancer.class).toList()) {
      for (var backend : String.join(",", row.getVipsMap().values()).split(",", -1)) {
        ports.add(backend.substring(backend.lastIndexOf(':') + 1));
      }
    }
    return ports;
  }
}
