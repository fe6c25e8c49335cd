package io.heddle.northbound.resource;

import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Acl;
import java.util.stream.Stream;

/** Refuses to remove what other things still need. */
final class Dependents {
  private static final int NAMED = 5;

  private Dependents() {}

  /**
   * @param cause such as "network web still has ports"
   */
  static void refuse(String cause, Stream<String> names, String remedy) {
    var all = names.distinct().sorted().toList();
    if (!all.isEmpty()) {
      var some = String.join(", ", all.subList(0, Math.min(NAMED, all.size())));
      throw CommandFailure.refused(
          cause + ": " + some + (all.size() > NAMED ? ", …; " : "; ") + remedy);
    }
  }

  /** Rules contain the addresses of their other end, which the next port or network would get. */
  static void refuseRules(Rows rows, Mark mark, String name) {
    var rules =
        rows.where(Acl.class, "external_ids:" + Rule.PEER, name).stream()
            .map(Stored::row)
            .filter(acl -> !acl.getExternalIdsOrDefault(mark.key(), "").equals(name));
    refuse("rules name " + mark + " " + name, rules.map(Acl::getName), "remove them first");
  }
}
