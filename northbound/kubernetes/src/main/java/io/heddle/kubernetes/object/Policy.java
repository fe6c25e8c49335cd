package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.DomainPattern;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A NetworkPolicy, ClusterNetworkPolicy or {@link EgressFirewall}. Parts that cannot be realised
 * are already replaced by ones that deny at least as much.
 *
 * @param priority within the tier; lower numbers come first. For a firewall, that of its first ACL
 * @param isolated the directions in which the subject's other traffic is denied
 * @param faults what was replaced, for users
 */
public record Policy(
    String uid,
    Tier tier,
    int priority,
    Pods subject,
    Set<Direction> isolated,
    List<Rule> rules,
    List<String> faults)
    implements ClusterObject {
  /** The highest priority of a ClusterNetworkPolicy. */
  public static final int LAST_PRIORITY = 1000;

  /** The most ranks that the rules of one direction have. */
  public static final int RULES = 25;

  /** The annotation of a ClusterNetworkPolicy with the DNS servers that its domainNames trust. */
  public static final String DNS_SERVERS = "k8s.heddle.io/dns-servers";

  static final int LAST_PORT = 65_535;

  /**
   * Returns a rule's place in the evaluation. In a long list, neighbours with one action share it.
   */
  public int rank(Rule rule) {
    var own = rules.stream().filter(one -> one.direction == rule.direction).toList();
    if (own.get(own.size() - 1).index < RULES) {
      return rule.index;
    }
    return (int)
        IntStream.range(1, own.size())
            .filter(
                i -> own.get(i).index <= rule.index && own.get(i).action != own.get(i - 1).action)
            .count();
  }

  /** The tiers, which are evaluated in the order of their numbers. */
  public enum Tier {
    ADMIN,
    NAMESPACE,
    BASELINE,
    /** An EgressFirewall. It comes before the others, and passes what it allows on to them. */
    FIREWALL;

    /** Returns the tier of its ACLs. */
    public int number() {
      return this == FIREWALL ? 0 : ordinal() + 1;
    }
  }

  public enum Direction {
    INGRESS,
    EGRESS;

    /** Returns the name of the field with the rules. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    String peers() {
      return this == INGRESS ? "from" : "to";
    }
  }

  public enum Action {
    ACCEPT,
    DENY,
    PASS
  }

  /**
   * A rule.
   *
   * @param index its place among the rules of its direction
   * @param peers none for all
   * @param ports none for all traffic
   */
  public record Rule(
      Direction direction, int index, Action action, List<Peer> peers, List<Port> ports) {}

  /** The other end of connections. */
  public sealed interface Peer {}

  public record Pods(Selector namespaces, Selector pods) implements Peer {
    public static final Pods ALL = new Pods(Selector.ALL, Selector.ALL);

    /** Returns the ports of these pods in a tenant network. */
    public Pods within(String network) {
      return new Pods(namespaces.within(network), pods);
    }
  }

  public record Block(Prefix network, List<Prefix> except) implements Peer {}

  public record Nodes(Selector selector) implements Peer {}

  /**
   * The addresses that DNS returns for some names.
   *
   * @param servers the trusted servers; none for those of the cluster
   */
  public record Domain(DomainPattern names, List<Address> servers) implements Peer {}

  /** The destination ports of connections. */
  public sealed interface Port {}

  /** Port numbers, including both ends. */
  public record Range(Protocol protocol, int first, int last) implements Port {
    static Range all(Protocol protocol) {
      return new Range(protocol, 0, LAST_PORT);
    }

    static Optional<Port> of(Protocol protocol, int first, int last) {
      return 0 < first && first <= last && last <= LAST_PORT
          ? Optional.of(new Range(protocol, first, last))
          : Optional.empty();
    }

    public boolean isAll() {
      return equals(all(protocol));
    }
  }

  /** The port of this name in the destination pod. */
  public record Named(String name, Set<Protocol> protocols) implements Port {}
}
