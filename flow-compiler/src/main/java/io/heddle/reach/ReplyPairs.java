package io.heddle.reach;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.engine.Reads;
import io.heddle.reach.AccessDifference.Ends;
import io.heddle.reach.AccessDifference.Halves;
import io.heddle.reach.network.ArpExchange;
import io.heddle.reach.network.Condition;
import io.heddle.reach.network.Part;
import io.heddle.reach.network.Party;
import io.heddle.reach.network.PortClass;
import io.heddle.reach.network.SwitchRules;
import io.heddle.reach.sets.Estimate;
import io.heddle.reach.sets.HeaderField;
import io.heddle.reach.sets.PacketSpace;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the parties between which a change may affect replies and ARP. */
final class ReplyPairs {
  private ReplyPairs() {}

  /**
   * The pairs whose replies may fare differently. Most are among those whose first packets do, in
   * one direction or the other.
   */
  static Set<Ends> of(
      List<Ends> pairs, ChangeScope scope, Halves earlier, Halves later, PacketSpace space) {
    var all = new LinkedHashSet<Ends>();
    for (var party : scope.translated) {
      // Without SNAT, a neighbour replies past the router that has translated its address.
      scope.published(party).forEach(neighbour -> all.add(new Ends(party, neighbour)));
      scope.outside().stream()
          .filter(outside -> !outside.equals(party))
          .forEach(
              outside -> all.addAll(List.of(new Ends(party, outside), new Ends(outside, party))));
    }
    var keeps = new HashMap<Party, Boolean>();
    Predicate<Party> alike =
        party ->
            keeps.computeIfAbsent(
                party,
                one ->
                    scope.keepsReplies(one)
                        && Objects.equals(earlier.asking().get(one), later.asking().get(one)));
    for (var ends : pairs) {
      if (!alike.test(ends.from()) || !alike.test(ends.to())) {
        all.addAll(List.of(ends, new Ends(ends.to(), ends.from())));
      }
    }
    later
        .ways()
        .forEach(
            (target, bySwitch) -> {
              boolean differently = scope.answersDifferently(target);
              bySwitch.forEach(
                  (in, ways) -> {
                    if (differently || scope.answersDifferently(in)) {
                      scope
                          .senders(in, space.union(List.copyOf(ways.values())))
                          .forEach(
                              from ->
                                  all.addAll(
                                      List.of(new Ends(from, target), new Ends(target, from))));
                    }
                  });
            });
    return all;
  }

  static Set<Estimate> asking(Party party, Reads network) {
    return party.parts(network).stream()
        .flatMap(
            part ->
                Stream.concat(
                    new ArpExchange(part.of().logicalSwitch(), network).asking(part.of()).stream(),
                    answers(part.of(), network).values().stream().flatMap(List::stream)))
        .map(Condition::passing)
        .collect(Collectors.toSet());
  }

  /**
   * The conditions for ARP that depend on the ACLs of both the sender and the owner of an address.
   */
  static Map<PortClass, List<Condition>> answers(PortClass from, Reads network) {
    var in = from.logicalSwitch();
    if (!network.ask(new SwitchRules.Of(in)).namesSenders()) {
      return Map.of();
    }
    var arp = new ArpExchange(in, network);
    return Maps.toMap(
        Sets.union(network.related(PortClass.ENDS, in), network.related(PortClass.SPECIAL, in)),
        owner -> arp.answered(from, Part.all(owner), HeaderField.DESTINATION));
  }
}
