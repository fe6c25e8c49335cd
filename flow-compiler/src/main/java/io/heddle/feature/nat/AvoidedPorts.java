package io.heddle.feature.nat;

import io.heddle.engine.Reads;
import io.heddle.feature.nat.NatKeys.Case;
import io.heddle.feature.nat.NatKeys.External;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.flow.Translation.Range;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Source ports that some packets must not keep when they get an external address as their source.
 *
 * @param packets their headers
 */
public record AvoidedPorts(Match packets, int first, int last) {
  /** The ports that translations choose from if no row names any. */
  private static final Range<Integer> USUAL = new Range<>(1024, 65535);

  /** Translates the source to an address, and to a port that is not avoided. */
  public List<Action> translateSource(Gate gate, Address to) {
    return actions(gate, without(Translation.source(to)).orElseThrow());
  }

  /** Emits a variant for these packets of each flow by which a row gives them the address. */
  public void emitRows(External external, Reads network, Emission.Sink out) {
    var router = network.ask(new RouterPortOf(external.port())).orElseThrow().router();
    var done = new HashSet<Case>();
    for (var nat : network.related(NatKeys.EXTERNALS, external).stream().sorted().toList()) {
      for (var at : network.ask(new Nats.PlacesOf(nat, router)).leaving()) {
        for (var selected : Selection.at(at, nat, true, network).selections()) {
          var decided = new Case(at, true, selected);
          if (selected.effect() == Selection.Effect.TRANSLATE && done.add(decided)) {
            Gate.of(at, network)
                .ifPresent(gate -> emit(decided, gate, external.ip(), network, out));
          }
        }
      }
    }
  }

  private void emit(Case decided, Gate gate, Address ip, Reads network, Emission.Sink out) {
    var nat = Nats.firstAt(gate.port(), network.related(NatKeys.CASES, decided), network);
    var rule = Nats.read(nat, network).rule().orElseThrow();
    var selected = decided.packets();
    var how = without(rule.source());
    var match = GatewayRouters.leaving(gate, network).and(selected.packets()).intersection(packets);
    if (rule.external().equals(ip) && !rule.stateless() && how.isPresent() && match.isPresent()) {
      out.flow(
          gate.layer(),
          Flow.of(
              Table.GATEWAY, selected.priority().plus(1), match.get(), actions(gate, how.get())),
          Decision.of(nat, selected.effect().reason()));
    }
  }

  private static List<Action> actions(Gate gate, Translation how) {
    var actions = new ArrayList<Action>(List.of(Action.set(Flag.TRANSLATES)));
    actions.addAll(gate.translate(how, Table.TRANSLATED));
    return actions;
  }

  /** Limits a translation to the larger part of its ports; empty if it has only avoided ones. */
  private Optional<Translation> without(Translation how) {
    var all = how.ports().orElse(USUAL);
    var below = new Range<>(all.first(), Math.min(all.last(), first - 1));
    var above = new Range<>(Math.max(all.first(), last + 1), all.last());
    return Stream.of(below, above)
        .filter(part -> part.first() <= part.last())
        .max(Comparator.comparingInt(part -> part.last() - part.first()))
        .map(part -> new Translation(how.kind(), how.addresses(), Optional.of(part)));
  }
}
