package io.heddle.northbound.resource;

import io.heddle.model.net.Subnet;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Acl;
import io.heddle.v1.AclOrBuilder;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.RuleResource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rules that allow or deny connections. */
final class Rules implements ResourceKind<RuleResource> {
  private static final String ANY = "any";
  private static final int NAME_LENGTH = 63;

  @Override
  public Stream<RuleResource> all(RuleResource selection, Rows rows) {
    return rows.all(Acl.class).stream()
        .flatMap(
            acl -> Fields.given(acl.row().getExternalIdsOrDefault(Mark.RULE.key(), "")).stream())
        .distinct()
        .sorted()
        .flatMap(name -> find(RuleResource.newBuilder().setName(name).build(), rows).stream());
  }

  @Override
  public Optional<RuleResource> find(RuleResource wanted, Rows rows) {
    var name = name(wanted);
    var acls =
        rows.marked(Acl.class, Mark.RULE, name).stream()
            .map(Stored::row)
            .sorted(Comparator.comparing(Acl::getMatch))
            .toList();
    if (acls.isEmpty()) {
      return Optional.empty();
    }
    var ids = acls.get(0).getExternalIdsMap();
    var found =
        RuleResource.newBuilder()
            .setName(name)
            .setTarget(ids.getOrDefault(Mark.PORT.key(), ids.getOrDefault(Mark.NETWORK.key(), "")))
            .addAllAcls(acls);
    Rule.of(acls.get(0))
        .ifPresent(
            rule ->
                rule.ports()
                    .map(found::setPorts)
                    .orElse(found)
                    .setVerdict("" + rule.verdict())
                    .setProtocol("" + rule.protocol()));
    var peer = ids.getOrDefault(Rule.PEER, ANY);
    return Optional.of(
        (acls.get(0).getDirection().equals("from-lport") ? found.setTo(peer) : found.setFrom(peer))
            .build());
  }

  @Override
  public CommandFailure absent(RuleResource wanted, Rows rows) {
    return rows.absent(Acl.class, Mark.RULE, name(wanted));
  }

  @Override
  public void create(RuleResource wanted, Rows rows, Draft draft) {
    var acls = acls(wanted, rows);
    var name = name(wanted);
    if (hasRows(wanted, rows)) {
      throw CommandFailure.refused(
          "the rule " + name + " exists already; give a different rule another --name");
    }
    acls.forEach(draft::create);
    draft.note("the rule is called " + name);
    if (rule(wanted).verdict() == Rule.Verdict.ALLOW
        && !isRestricted(wanted.getTarget(), acls.get(0), rows)) {
      draft.note(
          "other connections pass too, until you run: heddlectl rule add "
              + wanted.getTarget()
              + " deny"
              + (wanted.hasTo() ? " --to any" : ""));
    }
  }

  @Override
  public void update(RuleResource wanted, RuleResource present, Rows rows, Draft draft) {
    var acls = acls(wanted, rows);
    if (!meaning(acls).equals(meaning(present.getAclsList()))) {
      delete(present, rows, draft);
      acls.forEach(draft::create);
    }
  }

  @Override
  public void delete(RuleResource wanted, Rows rows, Draft draft) {
    rows.marked(Acl.class, Mark.RULE, name(wanted)).forEach(draft::delete);
  }

  private static Set<List<?>> meaning(List<? extends AclOrBuilder> acls) {
    return acls.stream()
        .<List<?>>map(
            acl ->
                List.of(
                    acl.getDirection(),
                    acl.getPriority(),
                    acl.getMatch(),
                    acl.getAction(),
                    acl.getExternalIdsOrDefault(Rule.PEER, "")))
        .collect(Collectors.toSet());
  }

  private static Rule rule(RuleResource wanted) {
    return new Rule(
        Fields.choice(Rule.Verdict.class, "verdict", wanted.getVerdict()),
        Fields.choice(
            Rule.Protocol.class, "protocol", Fields.given(wanted.getProtocol()).orElse("all")),
        Fields.given(wanted.hasPorts(), wanted.getPorts()),
        wanted.hasTo());
  }

  private static List<Acl.Builder> acls(RuleResource wanted, Rows rows) {
    var target = wanted.getTarget();
    if (wanted.hasFrom() && wanted.hasTo()) {
      throw CommandFailure.invalid("give --from or --to, because " + target + " is the other end");
    }
    var port = port(rows, target);
    var network = Network.read(rows, port.map(Port::network).orElse(target));
    var peer = wanted.hasTo() ? wanted.getTo() : wanted.hasFrom() ? wanted.getFrom() : ANY;
    var name = name(wanted);
    Mark.RULE.checkName(name);
    var ids =
        new TreeMap<>(
            Map.of(Mark.RULE.key(), name, Mark.NETWORK.key(), network.name(), Rule.PEER, peer));
    port.ifPresent(own -> ids.put(Mark.PORT.key(), own.name()));
    var selector = port.map(own -> '"' + own.ifaceId() + '"').orElse("@" + Network.group(target));
    var ends =
        peer.equals(ANY)
            ? Stream.of(Optional.<Subnet>empty())
            : subnets(rows, network, peer).stream().map(Optional::of);
    return ends.map(
            end ->
                rule(wanted)
                    .acl(selector, end)
                    .setName(name)
                    .addSwitches(network.uuid())
                    .putAllExternalIds(ids))
        .toList();
  }

  private static boolean isRestricted(String target, Acl.Builder added, Rows rows) {
    return rows.unrecorded().where(Acl.class, "switches", added.getSwitches(0)).stream()
        .map(Stored::row)
        .filter(acl -> acl.getExternalIdsOrDefault(Mark.PORT.key(), target).equals(target))
        .anyMatch(
            acl ->
                acl.getDirection().equals(added.getDirection())
                    && !acl.getAction().startsWith("allow"));
  }

  private static String name(RuleResource wanted) {
    if (!wanted.getName().isEmpty()) {
      return wanted.getName();
    }
    var rule = rule(wanted);
    var words =
        new ArrayList<>(List.of(wanted.getTarget(), "" + rule.verdict(), "" + rule.protocol()));
    rule.ports().ifPresent(words::add);
    Fields.given(wanted.getFrom()).ifPresent(peer -> words.add("from-" + peer));
    Fields.given(wanted.getTo()).ifPresent(peer -> words.add("to-" + peer));
    var name = String.join("-", words).replaceAll("[^\\w.-]", "_");
    var hash = "-%08x".formatted(name.hashCode());
    return name.length() <= NAME_LENGTH
        ? name
        : name.substring(0, NAME_LENGTH - hash.length()) + hash;
  }

  /** Returns the port with this name, or nothing if a network has it. */
  private static Optional<Port> port(Rows rows, String name) {
    if (!rows.where(LogicalSwitch.class, "name", name).isEmpty()) {
      return Optional.empty();
    }
    if (rows.marked(LogicalSwitchPort.class, Mark.PORT, name).isEmpty()) {
      throw CommandFailure.refused(
          "there is no network or port "
              + name
              + "; heddlectl network list and port list show their names");
    }
    return Optional.of(Port.read(rows, name));
  }

  private static List<Subnet> subnets(Rows rows, Network own, String peer) {
    var subnets =
        Subnet.parse(peer).map(List::of).orElseGet(() -> named(rows, own, peer)).stream()
            .filter(
                subnet ->
                    own.gateways().stream()
                        .anyMatch(gateway -> gateway.isIpv6() == subnet.network().isIpv6()))
            .toList();
    if (subnets.isEmpty()) {
      throw CommandFailure.refused(
          peer + " and network " + own.name() + " have no IP version in common");
    }
    return subnets;
  }

  private static List<Subnet> named(Rows rows, Network own, String peer) {
    if (peer.matches(".*[:/].*")) {
      throw CommandFailure.invalid("\"" + peer + "\" is no address or subnet");
    }
    var port = port(rows, peer);
    var network = Network.read(rows, port.map(Port::network).orElse(peer));
    if (!network.router().equals(own.router())) {
      throw CommandFailure.refused(
          peer + " is behind another router; give the address that it has outside");
    }
    return port.map(one -> one.addresses().stream().map(Subnet::of))
        .orElseGet(() -> network.gateways().stream().map(Gateway::subnet))
        .toList();
  }
}
