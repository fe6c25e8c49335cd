package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.HiddenClients;
import io.heddle.kubernetes.cluster.IsolatingAcls;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.Policy.Direction;
import io.heddle.kubernetes.object.Policy.Peer;
import io.heddle.kubernetes.object.Policy.Pods;
import io.heddle.kubernetes.object.Policy.Rule;
import io.heddle.kubernetes.rows.Selections.Group;
import io.heddle.kubernetes.rows.Selections.Selection;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Prefix;
import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates one policy into ACLs. A rule has one ACL for its numbered ports, and one for each
 * number that a named port has in the destination pods.
 */
final class PolicyAcls {
  private static final int ADMITS = Acls.ISOLATES + 1;

  /** The priority that drops {@link HiddenClients}, so that no ipBlock for pods admits them. */
  private static final int NO_PODS = ADMITS + 1;

  /** The priority of the rules that admit them. */
  private static final int ADMITS_HIDDEN = NO_PODS + 1;

  /** The priority of the first rule of a ClusterNetworkPolicy with priority 0. */
  private static final int FIRST = 30_000;

  private final ObjectId id;
  private final Policy policy;
  private final Function<Selection, List<Group>> groups;
  private final Function<Peer, Optional<String>> nodes;
  private final Function<Policy.Block, HiddenClients> hidden;
  private final DomainRows domains;
  private final Part part;
  private final Set<String> persistent = new HashSet<>();

  /** Whether an earlier rule of a firewall has allowed a domain name. */
  private boolean afterDomain;

  /** Whether an ipBlock contains the address of hidden clients, but does not mean them. */
  private boolean mistakesClients;

  /**
   * @param groups returns the port groups of a selection
   * @param nodes returns the name of the address set of some nodes
   */
  PolicyAcls(
      ObjectId id,
      Policy policy,
      Function<Selection, List<Group>> groups,
      Function<Peer, Optional<String>> nodes,
      Function<Policy.Block, HiddenClients> hidden,
      DomainRows domains) {
    this.id = id;
    this.policy = policy;
    this.groups = groups;
    this.nodes = nodes;
    this.hidden = hidden;
    this.domains = domains;
    this.part = Part.of(id, policy.uid());
  }

  Part part(IsolatingAcls isolating) {
    part.faults().addAll(policy.faults());
    var subject = group(policy.subject());
    if (isolating != IsolatingAcls.SHARED) {
      for (var direction : policy.isolated()) {
        var acl = acl(direction, subject, "ip").setAction("drop").setPriority(Acls.ISOLATES);
        add(direction.word(), acl);
      }
    }
    for (var rule : rules(subject)) {
      var numbers = new ArrayList<String>();
      for (var port : rule.ports()) {
        if (port instanceof Policy.Range range) {
          numbers.add(match(range));
        } else if (rule.direction() == Direction.INGRESS) {
          namedInSubject(rule, (Policy.Named) port);
        } else {
          namedInPeers(rule, (Policy.Named) port, subject);
        }
      }
      if (rule.ports().isEmpty()) {
        add(rule, "", subject, peers(rule));
      } else if (!numbers.isEmpty()) {
        add(rule, "", subject, peers(rule) + " && " + Acls.or(numbers));
      }
    }
    if (mistakesClients) {
      var clients = Acls.in("src", ClusterRows.CLIENT_SOURCES, ClusterRows.CLIENT_SOURCES);
      var acl = acl(Direction.INGRESS, subject, "(" + clients + ")");
      add("hidden clients", acl.setAction("drop").setPriority(NO_PODS));
    }
    return part;
  }

  /** Nodes hide no clients in secondary networks, whose pods may have the same addresses. */
  private boolean meetsClients(Rule rule) {
    return rule.direction() == Direction.INGRESS && id.kind() == ObjectKind.NETWORK_POLICY;
  }

  private boolean admitsHidden(Rule rule, Peer peer) {
    return meetsClients(rule)
        && peer instanceof Policy.Block block
        && hidden.apply(block).areAdmitted();
  }

  /** Returns the rules, with one of its own for each domain name and for hidden clients. */
  private List<Rule> rules(Group subject) {
    var rules = new ArrayList<Rule>();
    for (var rule : policy.rules()) {
      var others = new ArrayList<Peer>();
      var forClients = new ArrayList<Peer>();
      for (var peer : rule.peers()) {
        if (admitsHidden(rule, peer)) {
          forClients.add(peer);
        } else if (!(peer instanceof Policy.Domain domain)) {
          others.add(peer);
        } else if (domains.add(domain, subject.uuid(), rule.action(), part)) {
          rules.add(withPeers(rule, List.of(peer)));
        } else if (rule.action() == Policy.Action.DENY) {
          rules.add(withPeers(rule, List.of()));
        }
      }
      if (!forClients.isEmpty()) {
        rules.add(withPeers(rule, forClients));
      }
      if (!others.isEmpty() || rule.peers().isEmpty()) {
        rules.add(withPeers(rule, others));
      }
    }
    return rules;
  }

  private static Rule withPeers(Rule rule, List<Peer> peers) {
    return new Rule(rule.direction(), rule.index(), rule.action(), peers, rule.ports());
  }

  private void namedInSubject(Rule rule, Policy.Named port) {
    var peers = peers(rule);
    for (var group : having(policy.subject(), port)) {
      add(rule, group.name(), group, peers + " && " + match(group.port().orElseThrow()));
    }
  }

  /** Only pods have named ports, so other peers narrow down the pods of the whole cluster. */
  private void namedInPeers(Rule rule, Policy.Named port, Group subject) {
    var others = new ArrayList<Peer>();
    var everywhere =
        Stream.of(Pods.ALL, Pods.ALL.within(policy.subject().namespaces().network()))
            .distinct()
            .toList();
    for (var peer : rule.peers().isEmpty() ? List.<Peer>copyOf(everywhere) : rule.peers()) {
      if (peer instanceof Pods pods) {
        having(pods, port).forEach(group -> add(rule, group.name(), subject, destination(group)));
      } else {
        others.add(peer);
      }
    }
    if (!others.isEmpty()) {
      var within = peers("dst", others) + " && ";
      for (var group : everywhere.stream().flatMap(pods -> having(pods, port).stream()).toList()) {
        add(rule, "within " + group.name(), subject, within + destination(group));
      }
    }
  }

  private static String destination(Group group) {
    return "(" + members("dst", group) + ") && " + match(group.port().orElseThrow());
  }

  private List<Group> having(Pods pods, Policy.Named port) {
    return groups.apply(new Selection(pods, port.name())).stream()
        .filter(group -> port.protocols().contains(group.port().orElseThrow().protocol()))
        .toList();
  }

  private Group group(Pods pods) {
    return groups.apply(new Selection(pods, "")).get(0);
  }

  private String peers(Rule rule) {
    return peers(rule.direction() == Direction.INGRESS ? "src" : "dst", rule.peers());
  }

  private String peers(String side, List<Peer> peers) {
    return peers.isEmpty()
        ? "ip"
        : Acls.or(peers.stream().map(peer -> peer(side, peer)).distinct().toList());
  }

  private String peer(String side, Peer peer) {
    if (peer instanceof Pods pods) {
      return members(side, group(pods));
    }
    if (peer instanceof Policy.Nodes selected) {
      var set = nodes.apply(selected).orElseThrow();
      return Acls.in(side, set, set);
    }
    if (peer instanceof Policy.Domain domain) {
      var set = Names.identifier(DomainRows.set(domain, part));
      return Acls.in(side, set, set);
    }
    var block = (Policy.Block) peer;
    var field = Acls.field(side, block.network().network());
    var except = block.except().stream().map(Prefix::toString).collect(Collectors.joining(", "));
    var addresses =
        except.isEmpty()
            ? field + " == " + block.network()
            : "(%s == %s && %s != {%s})".formatted(field, block.network(), field, except);
    var ofNodes = side.equals("src") ? nodes.apply(block) : Optional.<String>empty();
    var meaning =
        side.equals("src") && id.kind() == ObjectKind.NETWORK_POLICY
            ? hidden.apply(block)
            : HiddenClients.NONE;
    mistakesClients |= meaning == HiddenClients.MISTAKEN;
    var clients =
        Optional.of(ClusterRows.CLIENT_SOURCES)
            .filter(_ -> meaning == HiddenClients.ALL && !except.isEmpty());
    return Stream.concat(ofNodes.stream(), clients.stream())
        .map(set -> " || " + field + " == $" + set)
        .collect(Collectors.joining("", addresses, ""));
  }

  private static String members(String side, Group group) {
    return Acls.in(side, group.name() + "_ip4", group.name() + "_ip6");
  }

  static String match(Policy.Range range) {
    var protocol = range.protocol().word();
    if (range.isAll()) {
      return protocol;
    }
    return range.first() == range.last()
        ? protocol + ".dst == " + range.first()
        : range.first() + " <= " + protocol + ".dst <= " + range.last();
  }

  private void add(Rule rule, String variant, Group subject, String match) {
    var action =
        switch (rule.action()) {
          case ACCEPT -> "allow-related";
          case DENY -> "drop";
          case PASS -> "pass";
        };
    boolean forClients =
        rule.peers().isEmpty() ? meetsClients(rule) : admitsHidden(rule, rule.peers().getFirst());
    int priority =
        switch (policy.tier()) {
          case NAMESPACE -> forClients ? ADMITS_HIDDEN : ADMITS;
          case FIREWALL -> policy.priority() - rule.index();
          case ADMIN, BASELINE -> FIRST - policy.priority() * Policy.RULES - policy.rank(rule);
        };
    boolean ofDomain = !rule.peers().isEmpty() && rule.peers().get(0) instanceof Policy.Domain;
    // Connections must outlast the TTL of their address, but a rule that passes cannot persist.
    afterDomain |= ofDomain && rule.action() == Policy.Action.PASS;
    var narrowed =
        afterDomain && rule.action() == Policy.Action.DENY ? match + " && ct.new" : match;
    var acl = acl(rule.direction(), subject, narrowed).setAction(action).setPriority(priority);
    if (ofDomain && rule.action() == Policy.Action.ACCEPT) {
      // Connections outlast the TTL of their address. They end with the row, which therefore
      // depends
      // on the match alone. Of two rules with one match, the second never decides.
      if (persistent.add(acl.getMatch())) {
        add(acl.getMatch(), acl.putOptions("persist-established", "true"));
      }
    } else {
      var key = rule.direction().word() + " " + rule.index() + " " + variant;
      add(forClients && !rule.peers().isEmpty() ? key + " for clients" : key, acl);
    }
  }

  private Acl.Builder acl(Direction direction, Group subject, String match) {
    var acl =
        direction == Direction.INGRESS
            ? Acls.ingress(id.origin().path(), "outport == @" + subject.name() + " && " + match)
            : Acls.egress(id.origin().path(), "inport == @" + subject.name() + " && " + match);
    return acl.addPortGroups(subject.reference()).setTier(policy.tier().number());
  }

  private void add(String key, Acl.Builder acl) {
    part.add(Names.uuid(part.owner() + " " + key), acl);
  }
}
