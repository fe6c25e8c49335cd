package io.heddle.analysis.reach;

import com.google.common.collect.Lists;
import io.heddle.analysis.reach.Claim.Finding;
import io.heddle.analysis.reach.network.Cause;
import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Part;
import io.heddle.analysis.reach.network.PartAddresses;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.Passage;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Uuids;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The result of a guard about packets.
 *
 * @param finding the packet that breaks it, or may do so
 * @param trail what happens to that packet
 */
record Judgement(GuardResult result, Optional<Finding> finding, List<Cause> trail) {
  /**
   * @param replaced parties to use instead of those that these ends of the guard name
   */
  record Of(Guard guard, Map<String, Party> replaced) implements Query<Judgement> {
    Of(Guard guard) {
      this(guard, Map.of());
    }

    @Override
    public Judgement answer(Reads network) {
      var result = GuardText.result(guard);
      List<Claim> claims;
      try {
        claims = GuardText.claims(guard, replaced, network);
      } catch (GuardText.UnusableException e) {
        return without(result.setVerdict(Verdict.NOT_DECIDED).setReason(e.getMessage()));
      }
      var found =
          claims.stream()
              .flatMap(claim -> claim.find(network).stream())
              .max(Comparator.comparing(Finding::certain));
      var caveat =
          claims.stream().flatMap(claim -> network.ask(new Caveats(claim)).stream()).findFirst();
      // A claim about all packets cannot be tested on ports without addresses.
      if (caveat.isPresent()
          && found.filter(one -> one.certain() && !one.claim().always()).isEmpty()) {
        return without(
            result
                .setVerdict(Verdict.NOT_DECIDED)
                .setReason(caveat.get().text())
                .setRow(Cause.id(caveat.get().row())));
      }
      return found
          .map(finding -> explained(result, finding, network))
          .orElseGet(
              () ->
                  without(
                      result
                          .setVerdict(Verdict.HOLDS)
                          .addAllAssumptions(
                              claims.stream()
                                  .flatMap(claim -> network.ask(new Assumptions(claim)).stream())
                                  .distinct()
                                  .toList())));
    }
  }

  private static Judgement without(GuardResult.Builder result) {
    return new Judgement(result.build(), Optional.empty(), List.of());
  }

  private static Judgement explained(GuardResult.Builder result, Finding finding, Reads network) {
    var passage = finding.explain(network).orElseThrow();
    var example = Examples.of(finding.sender(), finding.packet(), passage, network);
    var packet = finding.packet();
    boolean always = finding.claim().always();
    var cause =
        !finding.certain()
            ? passage.last(Role.DOUBTS)
            : always ? passage.first(Role.DROPS) : opening(passage);
    var verb =
        finding.certain()
            ? (always ? "does not reach" : "reaches")
            : always ? "may not reach" : "may reach";
    var receiver = receiver(finding, passage, network);
    var sender = Part.all(PortClass.of(finding.sender(), network)).one(finding.sender());
    boolean forged =
        finding.claim().relay() != Claim.Relay.SENDER
            && !network
                .ask(new PartAddresses.Sent(sender, finding.claim().mode(), false))
                .own()
                .overlaps(Packets.space(network).of(packet));
    var unexplained =
        finding.certain()
            ? "no switch or router leads it there"
            : "the analysis does not cover all its headers";
    result
        .setVerdict(finding.certain() ? Verdict.BROKEN : Verdict.NOT_DECIDED)
        .setReason(
            "%s %s %s on %s%s, because %s"
                .formatted(
                    example.getPort(),
                    verb,
                    receiver,
                    ServiceText.of(packet),
                    forged ? " with the forged source " + packet.source().toString() : "",
                    cause.map(Cause::text).orElse(unexplained)))
        .setExample(example)
        .setRow(
            Cause.id(
                cause
                    .map(Cause::row)
                    .orElseGet(() -> Cause.row(LogicalSwitchPort.class, finding.sender()))));
    return new Judgement(result.build(), Optional.of(finding), passage.trail());
  }

  /** The port that a packet is for, with the packet's address if that is not in its row. */
  private static String receiver(Finding finding, Passage passage, Reads network) {
    var ip = finding.packet().destination();
    var claim = finding.claim();
    return Examples.receiver(passage, network)
        .or(
            () ->
                claim.to().parts(network).stream()
                    .flatMap(part -> part.ports(network).stream())
                    .filter(
                        port ->
                            claim.always()
                                && port.ips().contains(ip)
                                && !port.uuid().equals(finding.sender()))
                    .findFirst())
        .map(
            port ->
                port.name()
                    + (port.ips().isEmpty() || port.ips().contains(ip)
                        ? ""
                        : " at " + ip.toString()))
        .orElse(ip.toString());
  }

  /** The last ACL that accepts a packet that arrives or, without one, the receiver's switch. */
  private static Optional<Cause> opening(Passage passage) {
    var trail = passage.trail();
    return passage
        .last(Role.ACCEPTS)
        .or(() -> Optional.of(trail.size() - 2).filter(i -> i >= 0).map(trail::get));
  }

  /** Adds that the result is about the ports that a commit takes out of these ends. */
  Judgement ofFormer(Set<String> ends) {
    var names = ends.stream().map(GuardText::words).sorted().toList();
    var reason =
        result.getReason() + "; the commit takes all ports out of " + String.join(" and ", names);
    return new Judgement(result.toBuilder().setReason(reason).build(), finding, trail);
  }

  /**
   * Names the row of a commit that has caused the result.
   *
   * @param earlier what happened to the packet before the commit
   * @param changes those of the commit
   */
  GuardResult blaming(List<Cause> earlier, List<Change> changes, Snapshot after) {
    var changed = new LinkedHashMap<UUID, Change>();
    changes.stream()
        .filter(change -> change.kind().type() != Guard.class)
        .forEach(change -> changed.put(change.uuid(), change));
    var suspects = new ArrayList<UUID>();
    Uuids.parse(result.getRow().getUuid()).ifPresent(suspects::add);
    Stream.concat(Lists.reverse(earlier).stream(), Lists.reverse(trail).stream())
        .forEach(cause -> suspects.add(cause.row().uuid()));
    var matches =
        suspects.stream()
            .flatMap(uuid -> after.get(Acl.class, uuid).stream())
            .map(Acl::getMatch)
            .toList();
    return suspects.stream()
        .flatMap(uuid -> Optional.ofNullable(changed.get(uuid)).stream())
        .findFirst()
        .or(() -> changed.values().stream().filter(change -> isNamed(change, matches)).findFirst())
        .or(() -> changed.values().stream().filter(any -> changed.size() == 1).findFirst())
        .map(this::blaming)
        .orElse(result);
  }

  private static boolean isNamed(Change change, List<String> matches) {
    return change.kind().type() == AddressSet.class
        && matches.stream().anyMatch(match -> match.contains("$" + row(change).name()));
  }

  private static Row row(Change change) {
    return change.after().or(change::before).orElseThrow();
  }

  private GuardResult blaming(Change change) {
    if (result.getRow().getUuid().equals(change.uuid().toString())) {
      return result;
    }
    var verb =
        change.after().isEmpty() ? "deletes" : change.before().isEmpty() ? "adds" : "changes";
    return result.toBuilder()
        .setRow(Cause.id(new RowIdentity(change.kind(), change.uuid())))
        .setReason(result.getReason() + "; the commit " + verb + " " + Cause.name(row(change)))
        .build();
  }
}
