package io.heddle.feature.acl;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Acls.Applied;
import io.heddle.feature.acl.Acls.MeaningOf;
import io.heddle.feature.acl.Acls.PacketsOf;
import io.heddle.feature.acl.Acls.Verdict;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds rules without effect: another rule has the same priority and match, and does something else
 * with the packets.
 */
final class Rivals {
  private Rivals() {}

  /** For each rule, those that decide in its place in some scope and do something else. */
  static final Relation<UUID, UUID> BEFORE =
      new Relation<>(
          "RIVAL_ACLS",
          Domain.keys(RuleScopes.APPLIED),
          (applied, network) ->
              decider(applied, network)
                  .filter(other -> !effect(other, network).equals(effect(applied.acl(), network)))
                  .map(other -> new Pair<>(applied.acl(), other))
                  .stream()
                  .toList());

  /** Rules with the same match have all products in common, so the first one is enough. */
  private static Optional<UUID> decider(Applied applied, Reads network) {
    var packets = network.ask(new PacketsOf(applied));
    if (packets.matches().isEmpty()) {
      return Optional.empty();
    }
    var products = packets.products();
    var same =
        products.isEmpty() || products.get(0).clauses().isEmpty()
            ? Cases.same(packets, packets.matches().get(0), network)
            : RuleClauses.same(applied, products.get(0), network);
    return Optional.of(Acls.decider(same, network)).filter(other -> !other.equals(applied.acl()));
  }

  private record Effect(Verdict verdict, int function) {}

  private static Effect effect(UUID acl, Reads network) {
    var meaning = network.ask(new MeaningOf(acl));
    var verdict = meaning.verdict() == Verdict.ALLOW_STATELESS ? Verdict.ALLOW : meaning.verdict();
    return new Effect(verdict, meaning.function());
  }
}
