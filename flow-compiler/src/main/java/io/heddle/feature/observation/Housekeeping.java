package io.heddle.feature.observation;

import io.heddle.feature.acl.MovedConnections;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.model.observation.Cause;
import java.util.ArrayList;
import java.util.List;

/**
 * The packets that are not sampled, because a healthy network drops them all the time. Switches and
 * kernels send them by themselves, and they are no attempt at a connection.
 */
final class Housekeeping {
  /** The addresses of all of Open vSwitch's BFD sessions: 169.254.1.1 to 169.254.1.0. */
  private static final long BFD_SOURCE = 0xa9fe_0101L;

  private static final long BFD_DESTINATION = 0xa9fe_0100L;
  private static final int BFD = 3784;
  private static final int UDP = 17;
  private static final int ICMPV6 = 58;

  /** Reports of MLD (RFC 2710, RFC 3810), and router solicitations (RFC 4861). */
  private static final List<Integer> AT_LINK_UP = List.of(131, 132, 143, 133);

  private static final int NEIGHBOUR_SOLICITATION = 135;

  private Housekeeping() {}

  /** The flows that end the copies of these packets. */
  static List<Flow> flows() {
    var matches = new ArrayList<Match>();
    // The sender's ACLs and port security still report a VM that imitates these heartbeats.
    matches.add(
        Family.IPV4
            .of(SampleFlows.in(Cause.Group.UNICAST, Match.ALL))
            .and(Family.IPV4.source(), BFD_SOURCE)
            .and(Family.IPV4.destination(), BFD_DESTINATION)
            .and(Field.IP_PROTO, UDP)
            .and(Field.UDP_DST, BFD));
    var toGroup = Match.ALL.and(Field.ETH_DST, SampleFlows.GROUP_BIT, SampleFlows.GROUP_BIT);
    var icmp = Family.IPV6.of(toGroup).and(Field.IP_PROTO, ICMPV6);
    AT_LINK_UP.forEach(type -> matches.add(icmp.and(Field.ICMPV6_TYPE, type)));
    // Duplicate address detection (RFC 4862).
    matches.add(
        icmp.and(Field.ICMPV6_TYPE, NEIGHBOUR_SOLICITATION)
            .and(Family.IPV6.source(), Bits.ZERO, Bits.ones(Family.IPV6.source().width())));
    // A trial decides nothing yet.
    matches.add(MovedConnections.ON_TRIAL);
    return matches.stream()
        .map(match -> Flow.of(Table.OBSERVE, SampleFlows.PRIORITY + 1, match))
        .toList();
  }
}
