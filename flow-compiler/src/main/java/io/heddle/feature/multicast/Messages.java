package io.heddle.feature.multicast;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import java.util.List;
import java.util.stream.Stream;

/** Matches for messages of IGMP and MLD. */
final class Messages {
  private static final int IGMP = 2;
  private static final int ICMPV6 = 58;

  private static final int MLD_QUERY = 130;

  /** Types of MLD reports, also about left groups (RFC 2710, RFC 3810). */
  private static final List<Integer> MLD_REPORTS = List.of(131, 132, 143);

  private Messages() {}

  /**
   * Queries, except those of IGMP about one group. They have the same headers as reports, so the
   * controller distinguishes them.
   */
  static Stream<Match> queries(Match here) {
    return Stream.of(
        igmp(here).and(Field.IPV4_DST, Bits.of(Groups.ALL_HOSTS)), mld(here, MLD_QUERY));
  }

  /** Reports, and all messages of IGMP. */
  static Stream<Match> reports(Match here) {
    return Stream.concat(Stream.of(igmp(here)), MLD_REPORTS.stream().map(type -> mld(here, type)));
  }

  static Stream<Match> all(Match here) {
    return Stream.concat(reports(here), Stream.of(mld(here, MLD_QUERY)));
  }

  private static Match igmp(Match here) {
    return Family.IPV4.of(here).and(Field.IP_PROTO, IGMP);
  }

  private static Match mld(Match here, int type) {
    return Family.IPV6.of(here).and(Field.IP_PROTO, ICMPV6).and(Field.ICMPV6_TYPE, type);
  }
}
