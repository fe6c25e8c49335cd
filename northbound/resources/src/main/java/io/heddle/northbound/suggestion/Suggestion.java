package io.heddle.northbound.suggestion;

import com.google.common.base.Splitter;
import com.google.common.collect.TreeMultiset;
import com.google.gson.JsonPrimitive;
import io.heddle.model.observation.Conversations;
import io.heddle.model.observation.Traffic;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.Resources;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.RuleResource;
import io.heddle.v1.api.SuggestRulesRequest;
import io.heddle.v1.api.SuggestRulesResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes a file of rules that allow the observed connections of a network, and deny all others. */
public final class Suggestion {
  private final SuggestRulesRequest request;
  private final Snapshot snapshot;
  private final Neighbourhood around;
  private final String network;
  private final String owner;
  private final List<String> lines = new ArrayList<>();
  private final ResourceChange.Builder change = ResourceChange.newBuilder();

  private Suggestion(SuggestRulesRequest request, Snapshot snapshot) {
    this.request = request;
    this.snapshot = snapshot;
    this.network = request.getNetwork();
    this.around = new Neighbourhood(network, snapshot);
    this.owner = request.getOwner().isBlank() ? network + "-rules" : request.getOwner().strip();
  }

  /**
   * @throws CommandFailure if there is no such network, or the samples do not suffice
   */
  public static SuggestRulesResponse of(
      SuggestRulesRequest request, Traffic traffic, Snapshot snapshot) {
    var suggestion = new Suggestion(request, snapshot);
    suggestion.check(traffic);
    suggestion.write(traffic);
    return SuggestRulesResponse.newBuilder()
        .setFile(String.join("\n", suggestion.lines) + "\n")
        .setChange(suggestion.change)
        .build();
  }

  private void check(Traffic traffic) {
    if (around.all.stream()
        .anyMatch(one -> one.getOwner().equals(owner) && !one.hasRule() && !one.hasGroup())) {
      throw CommandFailure.refused(
          "the file would prune the other resources of the owner "
              + owner
              + "; choose another --owner");
    } else if (traffic.basis().getSilentMembersCount() > 0) {
      throw CommandFailure.refused(
          "no answer from %s, so the rules would deny the connections of its hosts; try again"
              .formatted(Traffic.some(traffic.basis().getSilentMembersList())));
    } else if (traffic.sums().stream()
        .noneMatch(
            sum ->
                sum.getVerdict() == ObservedConnection.Verdict.ACCEPTED
                    && sum.getNetwork().getKind().equals("LogicalSwitch")
                    && sum.getNetwork().getName().equals(network))) {
      throw CommandFailure.refused(
          "no accepted connection has been observed in %s; run heddlectl observe --start, and use the application"
              .formatted(network));
    }
  }

  private void write(Traffic traffic) {
    comment(
        "Rules for the network %s, from %s of observation. This can have missed:"
            .formatted(network, Traffic.time(traffic.basis().getSeconds())));
    traffic.basis().getGapsList().forEach(gap -> comment("  " + gap));
    var permits = permits(new Conversations(traffic, snapshot));
    var names = wanted(Permit.ofNameServers(around));
    var covered = Set.copyOf(names);
    permits.removeIf(permit -> covered.contains(permit.forNetwork(around)));
    noteOtherRules();
    lines.addAll(List.of("owner: " + value(owner), "prune: true", "resources:"));
    change.setAction(ResourceChange.Action.DECLARE).setOwner(owner).setPrune(true);

    var roles = new Roles(Stream.concat(permits.stream(), names.stream()).toList(), around, owner);
    var observed = Allowance.of(permits, roles);
    var dns = Allowance.of(names, roles);
    addGroups(roles, Stream.concat(observed.stream(), dns.stream()).toList());
    observed.forEach(one -> add(one.rule(), remark(one)));
    dns.forEach(one -> add(one.rule(), "DNS, as DHCP announces it"));
    comment("All other connections. Replies, DHCP and health checks pass without a rule.");
    var deny = RuleResource.newBuilder().setTarget(network).setVerdict("deny");
    add(deny.build(), "");
    if (!request.getIncomingOnly()) {
      add(deny.setTo("any").build(), "");
    }
  }

  private List<Permit> wanted(List<Permit> permits) {
    return permits.stream().filter(one -> !one.outgoing() || !request.getIncomingOnly()).toList();
  }

  private List<Permit> permits(Conversations traffic) {
    var permits = new ArrayList<Permit>();
    var scans = TreeMultiset.<String>create();
    for (var line : traffic.accepted()) {
      var needed = wanted(Permit.of(line, traffic, around));
      if (!traffic.isScan(line)) {
        permits.addAll(needed);
      } else if (!needed.isEmpty()) {
        scans.add(around.peer(line.getSource().getAddress()));
      }
    }
    if (!scans.isEmpty()) {
      comment(
          "Left out, because they look like a scan: %d connections from %s."
              .formatted(scans.size(), Traffic.some(scans.elementSet())));
    }
    var unfit =
        permits.stream().filter(one -> !one.fitsRule()).map(Permit::unfit).distinct().toList();
    if (!unfit.isEmpty()) {
      comment("Left out, because a rule would allow more: " + Traffic.some(unfit) + ".");
    }
    permits.removeIf(one -> !one.fitsRule());
    return permits;
  }

  private void noteOtherRules() {
    var targets = new HashSet<>(Set.of(network));
    around.all.stream()
        .map(Resource::getGroup)
        .filter(group -> group.getPortsList().stream().anyMatch(around::isOwn))
        .forEach(group -> targets.add(group.getName()));
    var others =
        around.all.stream()
            .filter(one -> !one.getOwner().equals(owner))
            .map(Resource::getRule)
            .filter(rule -> rule.getVerdict().equals("allow"))
            .filter(
                rule ->
                    Splitter.on(',')
                        .splitToStream(rule.getTarget())
                        .anyMatch(target -> targets.contains(target) || around.isOwn(target)))
            .map(RuleResource::getName)
            .toList();
    if (!others.isEmpty()) {
      comment("These rules stay in force, and may allow more: " + Traffic.some(others) + ".");
    }
  }

  private void addGroups(Roles roles, List<Allowance> rules) {
    var used =
        rules.stream()
            .flatMap(one -> Stream.concat(one.targets().stream(), one.peers().stream()))
            .collect(Collectors.toSet());
    for (var group : roles.groups().entrySet()) {
      if (used.contains(group.getKey())) {
        change
            .addResourcesBuilder()
            .getGroupBuilder()
            .setName(group.getKey())
            .addAllPorts(group.getValue());
        lines.add(
            "- group: {name: %s, ports: %s}"
                .formatted(value(group.getKey()), list(group.getValue())));
      }
    }
  }

  private static String remark(Allowance one) {
    return (one.count() == 0
            ? "further back ends of a service"
            : one.count() == 1 ? "seen once" : "seen " + one.count() + " times")
        + (one.addresses() > 0 ? ", with " + one.addresses() + " addresses" : "");
  }

  private void add(RuleResource rule, String remark) {
    var resource = Resource.newBuilder().setRule(rule).build();
    var fields = new StringJoiner(", ", "- rule: {", "}");
    rule.getAllFields()
        .forEach(
            (field, text) -> {
              var values = Splitter.on(',').splitToList((String) text);
              boolean numbers = field.getNumber() == RuleResource.PORTS_FIELD_NUMBER;
              var single = numbers ? values.get(0) : value(values.get(0));
              var several = numbers ? values.toString() : list(values);
              fields.add(field.getName() + ": " + (values.size() == 1 ? single : several));
            });
    var other = ownerOf(resource);
    if (other.isEmpty() || other.equals(owner)) {
      change.addResources(resource);
      lines.add(fields + (remark.isEmpty() ? "" : "  # " + remark));
    } else {
      comment("The owner " + other + " has a rule with the name of this one: " + fields);
    }
  }

  /** The owner of the present rule with the same name; empty if there is none. */
  private String ownerOf(Resource rule) {
    try {
      return Resources.get(rule, snapshot).getOwner();
    } catch (CommandFailure absent) {
      return "";
    }
  }

  /** Clients choose the names of hosts, switches and owners, which must not become resources. */
  private void comment(String text) {
    lines.add("# " + text.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " "));
  }

  private static String list(List<String> values) {
    return values.stream().map(Suggestion::value).toList().toString();
  }

  /** Quotes what YAML would not read as this text. */
  private static String value(String text) {
    boolean plain =
        text.matches("[A-Za-z][\\w.-]*|(\\d+\\.){3}[\\d/]+")
            && !text.matches("(?i)null|true|false|yes|no|on|off|y|n");
    return plain ? text : new JsonPrimitive(text).toString();
  }
}
