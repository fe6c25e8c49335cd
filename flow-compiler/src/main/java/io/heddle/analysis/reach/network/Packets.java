package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Family;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The space of one engine's sets, and the sets that do not depend on rows. */
public final class Packets {
  public static final int ICMP = 1;
  public static final int TCP = 6;
  public static final int UDP = 17;
  public static final int ICMPV6 = 58;
  public static final int SCTP = 132;
  public static final int ECHO = 8;
  public static final int ECHO_IPV6 = 128;
  public static final int LAST_PORT = 0xffff;

  static final List<Prefix> EVERYTHING = subnets("0.0.0.0/0", "::/0");
  public static final Prefix LINK_LOCAL = subnets("fe80::/64").get(0);

  /** The link-local addresses of both IP versions. They are not those of the outside. */
  static final List<Prefix> LINK_LOCALS = subnets("169.254.0.0/16", "fe80::/64");

  /** Addresses that no router forwards (RFC 1812 section 5.3.7, RFC 4291 section 2). */
  private static final List<Prefix> MARTIANS =
      subnets("0.0.0.0/8", "127.0.0.0/8", "224.0.0.0/3", "::/16", "ff00::/8");

  /** Heap bytes for each node that a space may have: an eighth of the heap is for nodes. */
  private static final int HEAP_PER_NODE = 8 * 30;

  /** Each engine has one answer, which its {@link AccessModel} keeps. */
  record Shared() implements Query<Packets> {
    @Override
    public Packets answer(Reads network) {
      return new Packets();
    }
  }

  public final PacketSpace space;

  /** The packets that the analysis is about: unicast IP, without neighbour discovery and MLD. */
  public final PacketSet covered;

  /** Those for which replies are known: TCP, UDP, SCTP and pings, without DHCP and port 0. */
  public final PacketSet conversations;

  /** These and other protocols that no host treats in a special way. Only they can be examples. */
  public final PacketSet ordinary;

  public final PacketSet icmp;
  public final PacketSet pings;

  /** ICMP errors and replies to pings, which connection tracking accepts only for a connection. */
  final PacketSet icmpAnswers;

  public final PacketSet withPorts;
  public final PacketSet martian;

  private Packets() {
    long fit = Runtime.getRuntime().maxMemory() / HEAP_PER_NODE;
    space = new PacketSpace((int) Math.min(AnalysisLimits.NODES, fit));
    var icmp4 = space.of(Family.IPV4).and(protocols(ICMP));
    var icmp6 = space.of(Family.IPV6).and(protocols(ICMPV6));
    icmp = icmp4.or(icmp6);
    pings = icmp4.and(to(ECHO, ECHO)).or(icmp6.and(to(ECHO_IPV6, ECHO_IPV6))).and(from(0, 0));
    icmpAnswers =
        icmp4.and(to(0, 0).or(to(3, 5)).or(to(11, 12))).or(icmp6.and(to(1, 4).or(to(129, 129))));
    withPorts = protocols(TCP, UDP, SCTP);
    martian = martians(HeaderField.SOURCE).or(martians(HeaderField.DESTINATION));
    covered =
        space
            .ip()
            .minus(space.toGroups())
            .minus(martians(HeaderField.DESTINATION))
            .minus(icmp.minus(to(0, 0xff).and(from(0, 0xff))))
            .minus(icmp6.and(to(130, 137).or(to(143, 143))));
    var dhcp =
        protocols(UDP).and(from(67, 68).and(to(67, 68)).or(from(546, 547).and(to(546, 547))));
    var usual = covered.minus(martian);
    conversations =
        usual.and(withPorts.and(to(1, LAST_PORT)).and(from(1, LAST_PORT)).minus(dhcp).or(pings));
    // Multicast management, and the extension headers of IPv6.
    var special = protocols(ICMP, ICMPV6, 2, 0, 43, 44, 51, 59, 60);
    ordinary = conversations.or(usual.minus(withPorts).minus(special));
  }

  public static Packets of(Reads network) {
    return network.ask(new Shared());
  }

  public static PacketSpace space(Reads network) {
    return of(network).space;
  }

  public static Prefix subnet(Prefix prefix) {
    return new Prefix(prefix.address(), prefix.length());
  }

  private static List<Prefix> subnets(String... texts) {
    return Stream.of(texts).map(Prefix::of).map(Packets::subnet).toList();
  }

  PacketSet martians(HeaderField field) {
    return space.subnets(field, MARTIANS);
  }

  public PacketSet protocols(int... numbers) {
    return space.union(
        IntStream.of(numbers).mapToObj(n -> space.number(HeaderField.PROTOCOL, n)).toList());
  }

  /** Frames to a range of ports. */
  public PacketSet to(int first, int last) {
    return space.range(HeaderField.DESTINATION_PORT, first, last);
  }

  /** Frames from a range of ports. */
  public PacketSet from(int first, int last) {
    return space.range(HeaderField.SOURCE_PORT, first, last);
  }
}
