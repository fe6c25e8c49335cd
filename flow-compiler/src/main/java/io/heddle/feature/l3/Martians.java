package io.heddle.feature.l3;

import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.stream.Stream;

/**
 * Drops packets with a source or destination address that is not valid in any network (RFC 1812
 * section 5.3.7, RFC 4291 section 2), and packets to group addresses, which routers do not forward.
 * The first router drops them, without an ICMP error.
 */
public final class Martians implements Feature {

  /**
   * IPv4: this network, loopback, groups to broadcast; IPv6: unspecified, loopback and the forms of
   * IPv4 addresses (RFC 4942 section 2.2), groups. Megaflows of Open vSwitch before 3.5 match as
   * many bits of a source as these have.
   */
  private static final List<String> NETWORKS =
      List.of("0.0.0.0/8", "127.0.0.0/8", "224.0.0.0/3", "::/16", "ff00::/8");

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.fixed(Martians::emit));
  }

  private static void emit(Emission.Sink out) {
    Stream.concat(
            NETWORKS.stream().map(text -> in(text, true)),
            NETWORKS.stream().map(text -> in(text, false)))
        .forEach(
            match ->
                out.flow(
                    new Layer.Pipeline(),
                    Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.MARTIANS, match)));
  }

  private static Match in(String text, boolean source) {
    var prefix = Prefix.of(text);
    var ip = prefix.address();
    Field field = source ? Family.of(ip).source() : Family.of(ip).destination();
    return Match.ALL.andIp(field, ip, prefix.length());
  }
}
