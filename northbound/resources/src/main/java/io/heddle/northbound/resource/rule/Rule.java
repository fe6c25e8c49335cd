package io.heddle.northbound.resource.rule;

import io.heddle.model.net.Prefix;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates a rule into ACLs. Users give no priorities: the more specific rule wins.
 *
 * @param ports destination ports, such as "80,8000-8099"
 * @param outgoing whether it is about connections that VMs open
 */
public record Rule(Verdict verdict, Protocol protocol, Optional<String> ports, boolean outgoing) {
  /** The key of external_ids for the other end, as the user wrote it. */
  public static final String PEER = "heddle-peer";

  private static final int LOWEST_PRIORITY = 1000;
  private static final int DHCP_PRIORITY = 4000;
  private static final Pattern ALL = Pattern.compile("\\w+port == \\S+ && ip");

  /** Of otherwise equal rules, the one with the highest rank wins. */
  public enum Verdict {
    ALLOW("allow-related", 0),
    REJECT("reject", 1),
    DENY("drop", 2);

    private final String action;
    private final int rank;

    Verdict(String action, int rank) {
      this.action = action;
      this.rank = rank;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Returns the ACL that keeps DHCP working under any rule. It also makes the switch track
   * connections, so that a rule that denies does not drop replies.
   */
  public static Acl.Builder forDhcp(String network, List<Gateway> gateways) {
    var requests =
        gateways.stream()
            .map(
                gateway ->
                    gateway.isIpv6()
                        ? "(ip6.dst == ff02::1:2 && udp.dst == 547)"
                        : "(ip4.dst == {255.255.255.255, "
                            + gateway.address()
                            + "} && udp.dst == 67)");
    return direction(true)
        .setName("dhcp")
        .setPriority(DHCP_PRIORITY)
        .setAction(Verdict.ALLOW.action)
        .setMatch(requests.collect(Collectors.joining(" || ")))
        .putExternalIds(Mark.NETWORK.key(), network);
  }

  /**
   * The other end of an ACL.
   *
   * @param addresses a subnet, or the address set of a group
   * @param length the prefix length, which ranks the ACL
   */
  record Peer(String addresses, boolean ipv6, int length) {
    public static Peer of(Prefix subnet) {
      return new Peer(subnet.toString(), subnet.network().isIpv6(), subnet.length());
    }

    /** A group ranks like its ports. */
    static Peer ofGroup(String row, boolean ipv6) {
      return new Peer("$" + row + (ipv6 ? "_ip6" : "_ip4"), ipv6, ipv6 ? 128 : 32);
    }
  }

  public static boolean isOutgoing(Acl acl) {
    return acl.getDirection().equals("from-lport");
  }

  static boolean restricts(Acl acl) {
    return acl.getAction().equals(Verdict.DENY.action)
        || acl.getAction().equals(Verdict.REJECT.action);
  }

  /** Whether an ACL is about all connections of its target. */
  public static boolean matchesAll(Acl acl) {
    return ALL.matcher(acl.getMatch()).matches();
  }

  /** Returns a stored ACL with the decisive fields of a computed one. Its logging stays. */
  public static Acl.Builder onto(Acl stored, Acl.Builder wanted) {
    return stored.toBuilder()
        .clearSwitches()
        .clearPortGroups()
        .clearPriority()
        .clearTier()
        .removeOptions("apply-after-lb")
        .removeExternalIds(DefaultDeny.LEFT_OPEN)
        .removeExternalIds(Mark.NETWORK.key())
        .removeExternalIds(Mark.PORT.key())
        .removeExternalIds(Mark.GROUP.key())
        .mergeFrom(wanted.build());
  }

  /**
   * @param target a quoted port, or a group with "@"
   * @param network whether the target is a network
   * @param peer empty for any address
   */
  Acl.Builder acl(String target, boolean network, Optional<Peer> peer) {
    var match = new ArrayList<String>();
    match.add((outgoing ? "inport" : "outport") + " == " + target);
    peer.ifPresent(
        end ->
            match.add(
                (end.ipv6 ? "ip6" : "ip4") + (outgoing ? ".dst == " : ".src == ") + end.addresses));
    match.add(protocol.match(ports));
    // The digits of a number, the most significant first.
    int rank = peer.map(Peer::length).orElse(0);
    rank = 3 * rank + (ports.isPresent() ? 2 : protocol.rank());
    rank = 2 * rank + (network ? 0 : 1);
    rank = 3 * rank + verdict.rank;
    return direction(outgoing)
        .setPriority(LOWEST_PRIORITY + rank)
        .setMatch(String.join(" && ", match))
        .setAction(verdict.action);
  }

  /** The inverse of {@link #acl}. Empty if another client has changed the ACL beyond that. */
  static Optional<Rule> of(Acl acl) {
    var action = DefaultDeny.leavesOpen(acl) ? Verdict.ALLOW.action : acl.getAction();
    var last = acl.getMatch().replaceFirst(".* && ", "");
    var numbers =
        last.replaceAll(" <= \\w+.dst <= ", "-")
            .replaceAll("\\w+.dst == |[()]", "")
            .replace(" || ", ",");
    var ports = Optional.of(numbers).filter(text -> text.matches("[\\d,-]+"));
    var protocol = Protocol.of(last);
    return Stream.of(Verdict.values())
        .filter(one -> one.action.equals(action))
        .findFirst()
        .flatMap(verdict -> protocol.map(own -> new Rule(verdict, own, ports, isOutgoing(acl))));
  }

  /** Outgoing rules see the back end, so that a service's address does not bypass them. */
  private static Acl.Builder direction(boolean outgoing) {
    return outgoing
        ? Acl.newBuilder().setDirection("from-lport").putOptions("apply-after-lb", "true")
        : Acl.newBuilder().setDirection("to-lport");
  }
}
