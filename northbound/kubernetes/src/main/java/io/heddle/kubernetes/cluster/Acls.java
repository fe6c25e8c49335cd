package io.heddle.kubernetes.cluster;

import com.google.common.base.Ascii;
import io.heddle.model.net.Address;
import io.heddle.v1.Acl;
import java.util.Collection;
import java.util.List;

/**
 * Parts of ACLs. Tier 0 has the rules of the integration itself, and the tiers of policies follow.
 */
public final class Acls {
  /** The priority in tier 0 of connections that return to a node. */
  public static final int RETURNS = 32_002;

  /** The priority in tier 0 of rules that protect the controller. */
  public static final int PROTECTS = 32_001;

  /** The priority in tier 0 of traffic that no policy can deny. */
  public static final int ADMITS = 32_000;

  /** The priority, in the tier of NetworkPolicies, of the rules that drop what none admits. */
  public static final int ISOLATES = 1000;

  private static final int LONGEST_NAME = 63;

  private Acls() {}

  public static Acl.Builder ingress(String name, String match) {
    return named(name, match).setDirection("to-lport");
  }

  /** Returns a rule that sees the back end of a service instead of its address. */
  public static Acl.Builder egress(String name, String match) {
    return beforeServices(name, match).putOptions("apply-after-lb", "true");
  }

  public static Acl.Builder beforeServices(String name, String match) {
    return named(name, match).setDirection("from-lport");
  }

  private static Acl.Builder named(String name, String match) {
    return Acl.newBuilder().setName(Ascii.truncate(name, LONGEST_NAME, "...")).setMatch(match);
  }

  /**
   * Matches any of the addresses.
   *
   * @param side "src" or "dst"
   */
  public static String any(String side, List<Address> addresses) {
    return or(addresses.stream().map(ip -> field(side, ip) + " == " + ip).toList());
  }

  public static String field(String side, Address ip) {
    return (ip.isIpv6() ? "ip6." : "ip4.") + side;
  }

  /** Matches the members of two sets, one for each IP version. */
  public static String in(String side, String ipv4, String ipv6) {
    return "ip4." + side + " == $" + ipv4 + " || ip6." + side + " == $" + ipv6;
  }

  /** Joins alternatives so that the result can be an operand of "&amp;&amp;". */
  public static String or(Collection<String> alternatives) {
    return "(" + String.join(" || ", alternatives) + ")";
  }
}
