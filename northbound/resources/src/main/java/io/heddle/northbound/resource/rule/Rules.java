package io.heddle.northbound.resource.rule;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.ModelLimits;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.Acl;
import io.heddle.v1.AclOrBuilder;
import io.heddle.v1.ResourceChange.Action;
import io.heddle.v1.RuleResource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rules that allow or deny connections. */
public final class Rules implements ResourceKind<RuleResource> {
  static final String ANY = "any";

  /**
   * The key of external_ids on an ACL whose rule asks for the log. Other clients may turn it on
   * too.
   */
  private static final String LOG = "heddle-log";

  private static final int NAME_LENGTH = 63;

  /** Maximum product of the numbers of a rule's targets, other ends and port ranges. */
  private static final int COMBINATIONS = 1_000_000;

  @Override
  public Phase phase() {
    return Phase.RULES;
  }

  @Override
  public Stream<RuleResource> remains(RuleResource selection, Rows rows) {
    return names(rows.all(Acl.class))
        .sorted()
        .map(name -> RuleResource.newBuilder().setName(name).build());
  }

  @Override
  public Stream<RuleResource> all(RuleResource selection, Rows rows) {
    return remains(selection, rows).flatMap(rule -> find(rule, rows).stream());
  }

  private static Stream<String> names(List<Stored<Acl>> acls) {
    return acls.stream().flatMap(acl -> Fields.given(acl.id(Mark.RULE)).stream()).distinct();
  }

  /** Whether an ACL describes a rule. The implied rows follow from these. */
  public static boolean isOwn(Acl acl) {
    return !Mark.RULE.in(acl).isEmpty() && !Implied.has(acl);
  }

  public static List<Stored<Acl>> ownAcls(String rule, Rows rows) {
    return rows.marked(Acl.class, Mark.RULE, rule).stream()
        .filter(acl -> isOwn(acl.row()))
        .toList();
  }

  /** The rules that have a port, group or network at either end. */
  public static Stream<String> about(String name, Rows rows) {
    return Stream.concat(
        names(naming(rows, name)),
        Stream.of(Mark.PORT, Mark.GROUP, Mark.NETWORK)
            .flatMap(sort -> names(Party.acls(sort, name, rows))));
  }

  @Override
  public Optional<RuleResource> find(RuleResource wanted, Rows rows) {
    var name = name(wanted);
    var acls =
        ownAcls(name, rows).stream()
            .map(Stored::row)
            .sorted(Comparator.comparing(Acl::getMatch))
            .toList();
    if (acls.isEmpty()) {
      return Optional.empty();
    }
    var found =
        RuleResource.newBuilder()
            .setName(name)
            .setTarget(joined(acls, Party::target))
            .addAllAcls(acls);
    Rule.of(acls.get(0))
        .ifPresent(
            rule ->
                rule.ports()
                    .map(found::setPorts)
                    .orElse(found)
                    .setVerdict("" + rule.verdict())
                    .setProtocol("" + rule.protocol()));
    if (acls.stream().anyMatch(acl -> acl.containsExternalIds(LOG))) {
      found.setLog(true);
    }
    var peer = joined(acls, acl -> acl.getExternalIdsOrDefault(Rule.PEER, ANY));
    return Optional.of(
        (Rule.isOutgoing(acls.get(0)) ? found.setTo(peer) : found.setFrom(peer)).build());
  }

  @Override
  public CommandFailure absent(RuleResource wanted, Rows rows) {
    return rows.absent(Acl.class, Mark.RULE, name(wanted));
  }

  private static String joined(List<Acl> acls, Function<Acl, String> part) {
    return acls.stream().map(part).distinct().sorted().collect(Collectors.joining(","));
  }

  @Override
  public List<Stored<Acl>> mainRows(RuleResource wanted, Rows rows) {
    return rows.marked(Acl.class, Mark.RULE, name(wanted));
  }

  @Override
  public CommandFailure taken(RuleResource wanted) {
    return CommandFailure.refused(
        Reason.EXISTS,
        "the rule " + name(wanted) + " exists already; give a different rule another name");
  }

  /** The ACLs whose other end has this name. */
  public static List<Stored<Acl>> naming(Rows rows, String name) {
    return rows.where(Acl.class, "external_ids:" + Rule.PEER, name);
  }

  /** Writes the rules of these ACLs again, and those with this name as their other end. */
  public static void follow(Draft draft, String name, List<Stored<Acl>> acls) {
    follow(draft, acls);
    follow(draft, naming(draft.rows(), name));
  }

  public static void follow(Draft draft, List<Stored<Acl>> acls) {
    names(acls).forEach(name -> draft.follow(RuleResource.newBuilder().setName(name).build()));
  }

  /** Deletes the ACLs of a deleted target. Rules that the change writes get their new one later. */
  public static void deleteWithTarget(Draft draft, List<Stored<Acl>> acls) {
    for (var acl : acls) {
      var rule = acl.id(Mark.RULE);
      if (Implied.has(acl.row())) {
        draft.delete(acl);
      } else {
        draft.deleteOther(rule.isEmpty() ? "the ACL " + acl.uuid() : "rule " + rule, acl);
      }
    }
  }

  @Override
  public void write(RuleResource request, Draft draft) {
    var rows = draft.rows();
    var name = name(request);
    var present = find(request, rows);
    var wanted = draft.rights().follows() ? present.orElse(request) : request;
    draft.whole().implyRule(name);
    if (draft.rights().follows() && (present.isEmpty() || !mustFollow(wanted, draft))) {
      return;
    }
    if (!rule(wanted).protocol().isOld()) {
      draft.requireUpgrade();
    }
    var acls = acls(wanted, rows, draft);
    present.ifPresent(old -> checkMove(old, wanted, draft));
    var stored = new LinkedHashMap<String, Stored<Acl>>();
    var spare = new ArrayDeque<Stored<Acl>>();
    var keys = acls.stream().map(Rules::key).collect(Collectors.toSet());
    for (var acl : ownAcls(name, rows)) {
      if (!keys.contains(key(acl.row())) || stored.putIfAbsent(key(acl.row()), acl) != null) {
        spare.add(acl);
      }
    }
    var owner = draft.rights().former();
    for (var acl : acls) {
      var old = stored.containsKey(key(acl)) ? stored.get(key(acl)) : spare.poll();
      if (old == null) {
        old = new Stored<>("", Acl.getDefaultInstance());
        Fields.given(owner).ifPresent(own -> acl.putExternalIds(ExternalIds.OWNER, own));
        if (Implied.areWritten(rows)) {
          acl.putExternalIds(Implied.COMPLETE, "true");
        }
      }
      var row = Rule.onto(old.row(), acl);
      if (wanted.getLog()) {
        draft.requireUpgrade();
        row.setLog(true).putExternalIds(LOG, "true");
      } else if (wanted.hasLog() || row.containsExternalIds(LOG)) {
        row.clearLog().removeExternalIds(LOG);
      }
      draft.save(old, row);
    }
    spare.forEach(draft::delete);
    if (present.isEmpty()) {
      draft.note("the rule is called " + name);
    }
    if (draft.changed() && !draft.rights().follows()) {
      draft.later(Phase.CHECKS, () -> Overrides.note(name, draft));
    }
    Fields.split("target", wanted.getTarget())
        .forEach(target -> Consent.checkTarget(target, draft));
  }

  /**
   * Whether the change alters a rule that it does not name. Only the ACLs describe such a rule, so
   * writing it again would undo what another client has edited. That is refused.
   */
  private boolean mustFollow(RuleResource present, Draft draft) {
    // These fields do not depend on other rows, and an edited ACL may not show them.
    var ends = present.toBuilder().setVerdict("deny").clearProtocol().clearPorts().build();
    var after = effects(acls(ends, draft.rows(), draft));
    if (effects(ends, draft.base(), draft).equals(Optional.of(after))) {
      return false;
    }
    var stored = effects(present.getAclsList());
    var next = effects(present, draft.rows(), draft);
    if (next.equals(Optional.of(stored))) {
      return false;
    }
    boolean intact =
        effects(present, draft.base(), draft)
            .map(stored::equals)
            // A port or network was lost, so its former addresses are unknown.
            .orElseGet(
                () -> next.filter(own -> shapes(own).containsAll(shapes(stored))).isPresent());
    if (!intact) {
      throw CommandFailure.refused(
          "another client has changed its ACLs, and following this change would undo that;"
              + " declare the rule again, or remove it first");
    }
    return true;
  }

  /** Empty if the rule cannot be computed from these rows. */
  private Optional<Set<Acl>> effects(RuleResource rule, Rows rows, Draft draft) {
    try {
      return Optional.of(effects(acls(rule, rows, draft)));
    } catch (CommandFailure incomplete) {
      return Optional.empty();
    }
  }

  /** The ACLs with only the fields that decide about packets. */
  private static Set<Acl> effects(List<? extends AclOrBuilder> acls) {
    return acls.stream()
        .map(
            acl ->
                Acl.newBuilder()
                    .addAllSwitches(acl.getSwitchesList())
                    .addAllPortGroups(acl.getPortGroupsList())
                    .setDirection(acl.getDirection())
                    .setTier(acl.getTier())
                    .setPriority(acl.getPriority())
                    .setMatch(acl.getMatch())
                    .setAction(acl.getAction())
                    .putOptions("apply-after-lb", acl.getOptionsOrDefault("apply-after-lb", ""))
                    .build())
        .collect(Collectors.toSet());
  }

  /** The ACLs without their targets, and with only the prefix lengths of their other ends. */
  private static Set<Acl> shapes(Set<Acl> acls) {
    return acls.stream()
        .map(
            acl ->
                acl.toBuilder()
                    .clearSwitches()
                    .clearPortGroups()
                    .setMatch(acl.getMatch().replaceAll("(?<=port == )\\S+|[\\da-f.:]+(?=/)", ""))
                    .build())
        .collect(Collectors.toSet());
  }

  private static String key(AclOrBuilder acl) {
    return acl.getMatch() + " " + acl.getExternalIdsOrDefault(Rule.PEER, "");
  }

  /** Two files may use one name for different rules, and the second would remove the first. */
  private static void checkMove(RuleResource present, RuleResource wanted, Draft draft) {
    var left = new TreeSet<>(Splitter.on(',').omitEmptyStrings().splitToList(present.getTarget()));
    Fields.split("target", wanted.getTarget()).forEach(left::remove);
    if (left.isEmpty()) {
      return;
    }
    var rights = draft.rights();
    var former = String.join(", ", left);
    boolean file = draft.whole().change().getAction() == Action.DECLARE;
    if (!rights.rebuilds() && (file || !rights.former().isEmpty())) {
      throw CommandFailure.refused(
          Reason.EXISTS,
          "the rule %s exists for %s; give this rule another name, or remove that one first"
              .formatted(present.getName(), former));
    }
    draft.note(
        "the rule %s moves from %s to %s".formatted(present.getName(), former, wanted.getTarget()));
  }

  @Override
  public void checkPlace(RuleResource wanted, RuleResource present, Rows rows) {
    var targets = Splitter.on(',').trimResults();
    if (Collections.disjoint(
        targets.splitToList(wanted.getTarget()), targets.splitToList(present.getTarget()))) {
      Fields.checkPlace(
          "rule " + present.getName(), "target", wanted.getTarget(), present.getTarget());
    }
  }

  @Override
  public void delete(RuleResource wanted, Draft draft) {
    mainRows(wanted, draft.rows()).forEach(draft::delete);
  }

  private static Rule rule(RuleResource wanted) {
    return new Rule(
        Fields.choice(Rule.Verdict.class, "verdict", wanted.getVerdict()),
        Protocol.parse(wanted.getProtocol()),
        Fields.given(wanted.hasPorts(), wanted.getPorts()),
        wanted.hasTo());
  }

  private List<Acl.Builder> acls(RuleResource wanted, Rows rows, Draft draft) {
    if (wanted.hasFrom() && wanted.hasTo()) {
      throw CommandFailure.invalid(
          "a rule has either \"from\" or \"to\", because its target "
              + wanted.getTarget()
              + " is the other end");
    }
    var rule = rule(wanted);
    var name = name(wanted);
    var peers =
        wanted.hasTo()
            ? Fields.split("to", wanted.getTo())
            : wanted.hasFrom() ? Fields.split("from", wanted.getFrom()) : List.of(ANY);
    var targets = Fields.split("target", wanted.getTarget());
    checkSize((long) targets.size() * peers.size(), rule);
    var acls = new ArrayList<Acl.Builder>();
    for (var text : targets) {
      var target = Party.withPorts(rows, text);
      for (var peer : peers) {
        var ends =
            peer.equals(ANY)
                ? Stream.of(Optional.<Rule.Peer>empty())
                : ends(target, peer, rows, draft).stream().map(Optional::of);
        ends.forEach(
            end ->
                acls.add(
                    target
                        .attach(rule.acl(target.selector(), target.sort() == Mark.NETWORK, end))
                        .setName(name)
                        .putExternalIds(Mark.RULE.key(), name)
                        .putExternalIds(Rule.PEER, peer)));
      }
    }
    Mark.RULE.checkName(name);
    if (rule.verdict() == Rule.Verdict.ALLOW
        && ownAcls(name, draft.base()).stream()
            .anyMatch(acl -> DefaultDeny.leavesOpen(acl.row()))) {
      acls.stream().filter(acl -> Rule.matchesAll(acl.build())).forEach(DefaultDeny::leavingOpen);
    }
    return acls;
  }

  /** Each pair of a target and another end has an ACL with all port ranges. */
  private static void checkSize(long pairs, Rule rule) {
    long ranges = rule.ports().map(text -> CharMatcher.is(',').countIn(text) + 1).orElse(1);
    if (pairs > ModelLimits.OPERATIONS_PER_TRANSACTION || pairs * ranges > COMBINATIONS) {
      throw CommandFailure.invalid(
          ("the rule has %d pairs of a target and another end, and %d port ranges; the limits are %d"
                  + " pairs, and %d for their product with the ranges. Use groups or subnets")
              .formatted(pairs, ranges, ModelLimits.OPERATIONS_PER_TRANSACTION, COMBINATIONS));
    }
  }

  @Override
  public String name(RuleResource wanted) {
    if (!wanted.getName().isEmpty()) {
      return wanted.getName();
    }
    var rule = rule(wanted);
    var words =
        new ArrayList<>(List.of(wanted.getTarget(), "" + rule.verdict(), "" + rule.protocol()));
    rule.ports().ifPresent(words::add);
    Fields.given(wanted.getFrom()).ifPresent(peer -> words.add("from-" + peer));
    Fields.given(wanted.getTo()).ifPresent(peer -> words.add("to-" + peer));
    return shortened(String.join("-", words).replaceAll("[^\\w.-]", "_"));
  }

  /** Fits a name into an ACL. */
  public static String shortened(String name) {
    var hash = "-%08x".formatted(name.hashCode());
    return name.length() <= NAME_LENGTH
        ? name
        : name.substring(0, NAME_LENGTH - hash.length()) + hash;
  }

  private static List<Rule.Peer> ends(Party target, String peer, Rows rows, Draft draft) {
    var subnet = Prefix.parseNetwork(peer);
    if (subnet.isPresent() && !draft.rights().follows()) {
      Addresses.subnet(peer);
    }
    var ends =
        subnet
            .map(own -> List.of(Rule.Peer.of(own)))
            .orElseGet(() -> named(rows, target, peer))
            .stream()
            .filter(end -> target.speaks(end.ipv6()))
            .toList();
    if (ends.isEmpty()) {
      throw CommandFailure.refused(
          peer
              + " and network "
              + target.network().map(Network::name).orElse("")
              + " have no IP version in common");
    }
    return ends;
  }

  private static List<Rule.Peer> named(Rows rows, Party target, String peer) {
    if (peer.matches(".*[:/].*")) {
      throw CommandFailure.invalid("\"" + peer + "\" is no address or subnet");
    }
    var other = Party.read(rows, peer);
    if (!other.router().isEmpty()
        && !target.router().isEmpty()
        && !other.router().equals(target.router())) {
      throw CommandFailure.refused(
          peer
              + " is behind another router; give the address that it has outside, or its own if the networks are peers");
    }
    return other.ends();
  }

  /** Rules contain the addresses of their other end, which the next port or network would get. */
  public static void refuseNaming(Draft draft, Mark mark, String name) {
    draft.later(
        Phase.CHECKS,
        () -> {
          var rules =
              naming(draft.rows(), name).stream()
                  .map(acl -> acl.id(Mark.RULE))
                  .filter(rule -> !draft.whole().writes("rule " + rule));
          Dependents.refuse("rules name " + mark + " " + name, rules, "remove them first");
        });
  }
}
