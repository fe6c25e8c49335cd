package io.heddle.northbound.resource;

import io.heddle.northbound.command.CommandFailure;
import io.heddle.northbound.command.CommandFailure.Reason;
import java.util.stream.Stream;

/** Refuses to remove what other things still need. */
final class Dependents {
  private static final int NAMED = 5;

  private Dependents() {}

  /**
   * @param cause such as "network web still has ports"
   */
  static void refuse(String cause, Stream<String> names, String remedy) {
    refuse(Reason.IN_USE, cause, names, remedy);
  }

  static void refuse(Reason reason, String cause, Stream<String> names, String remedy) {
    var all = names.distinct().sorted().toList();
    if (!all.isEmpty()) {
      var some = String.join(", ", all.subList(0, Math.min(NAMED, all.size())));
      throw CommandFailure.refused(
          reason, cause + ": " + some + (all.size() > NAMED ? ", …; " : "; ") + remedy);
    }
  }

  /** Rules contain the addresses of their other end, which the next port or network would get. */
  static void refuseRules(Draft draft, Mark mark, String name) {
    draft.later(
        Phase.CHECKS,
        () -> {
          var rules =
              Rules.naming(draft.rows(), name).stream()
                  .map(acl -> acl.id(Mark.RULE))
                  .filter(rule -> !draft.whole().request().writes("rule " + rule));
          refuse("rules name " + mark + " " + name, rules, "remove them first");
        });
  }
}
