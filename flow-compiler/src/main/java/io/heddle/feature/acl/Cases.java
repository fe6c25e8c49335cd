package io.heddle.feature.acl;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Acls.Applied;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Finds the rule that decides if several have the same match and priority. */
final class Cases {
  private Cases() {}

  /**
   * A match at one priority of a table, which only one rule can decide.
   *
   * @param chassis the only chassis where the rule applies, if there is one
   */
  record Case(Optional<UUID> chassis, Table table, int priority, Match match) {}

  /** The rules for each case. */
  static final Relation<Case, UUID> CASES =
      new Relation<>(
          "ACL_CASES",
          Acls.PACKETS,
          (Acls.Packets packets) -> {
            var applied = packets.applied();
            var meaning = packets.meaning();
            var pairs = new ArrayList<Pair<Case, UUID>>();
            for (var match : packets.matches()) {
              for (var table : meaning.tables()) {
                pairs.add(new Pair<>(decided(applied, table, meaning, match), applied.acl()));
              }
            }
            return pairs;
          });

  private static Case decided(Applied applied, Table table, Acls.Meaning meaning, Match match) {
    return new Case(applied.chassis(), table, meaning.flowPriority(), match);
  }

  /** The rules with the same match and priority in the same tier. */
  static Set<UUID> same(Acls.Packets packets, Match match, Reads network) {
    var meaning = packets.meaning();
    return network.related(CASES, decided(packets.applied(), meaning.table(), meaning, match));
  }

  /**
   * Whether this rule applies if several have the same match. Rules for all chassis take precedence
   * over rules for one chassis.
   */
  static boolean decides(Acls.Packets packets, Table table, Match match, Reads network) {
    var applied = packets.applied();
    var meaning = packets.meaning();
    var here = decided(applied, table, meaning, match);
    var everywhere = new Case(Optional.empty(), table, meaning.flowPriority(), match);
    return (applied.chassis().isEmpty() || network.related(CASES, everywhere).isEmpty())
        && Acls.decider(network.related(CASES, here), network).equals(applied.acl());
  }
}
