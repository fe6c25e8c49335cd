package io.heddle.feature.qos;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.v1.Qos;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** What Qos rows require of their switches: frames take the same way as for ACLs. */
final class QosNeeds {
  static final Relation<UUID, Need> OF_SWITCHES =
      SwitchNeeds.NEEDS.part(new Relation<>("NEEDS_OF_QOS", Qos.class, QosNeeds::pairs));

  private QosNeeds() {}

  private static List<Pair<UUID, Need>> pairs(UUID uuid, Reads network) {
    var row = network.get(Qos.class, uuid).orElseThrow();
    var needs = needs(row);
    if (WrittenMatch.namesConnections(row.getMatch())) {
      needs.add(Need.CONNECTION_STATES);
    }
    return row.getSwitchesList().stream()
        .distinct()
        .map(UUID::fromString)
        .flatMap(owner -> needs.stream().map(need -> new Pair<>(owner, need)))
        .toList();
  }

  private static Set<Need> needs(Qos row) {
    if (!row.getDirection().equals("to-lport")) {
      return EnumSet.of(Need.ENTERING, Need.MARKED_ENTERING);
    }
    var needs = EnumSet.of(Need.LEAVING);
    if (WrittenMatch.namesSenders(row.getMatch())) {
      needs.add(Need.SENDERS);
    }
    if (row.containsBandwidth("rate")) {
      needs.add(Need.LIMITED_LEAVING);
    }
    return needs;
  }
}
