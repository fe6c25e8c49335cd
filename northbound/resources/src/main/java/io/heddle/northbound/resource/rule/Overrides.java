package io.heddle.northbound.resource.rule;

import io.heddle.model.net.Prefix;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.v1.Acl;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Notes where a rule that denies a protocol or port loses to a broader allow rule, only because
 * that rule has the longer prefix. Users expect the opposite.
 */
final class Overrides {
  private static final Pattern END = Pattern.compile(" ip[46]\\.\\w+ == (\\S+) ");

  private Overrides() {}

  /**
   * @param end its other end in the match; empty for any address
   */
  private record Line(Acl acl, Rule rule, Optional<String> end) {
    int specificity() {
      return rule.ports().isPresent() ? 2 : rule.protocol().rank();
    }

    boolean overrides(Line denial) {
      return rule.outgoing() == denial.rule.outgoing()
          && acl.getPriority() > denial.acl.getPriority()
          && specificity() < denial.specificity()
          && (rule.protocol().equals(Protocol.ALL)
              || denial.rule.protocol().name().startsWith(rule.protocol().name()))
          && (denial.end.isEmpty() || isWithin(denial.end.get()));
    }

    private boolean isWithin(String other) {
      return Prefix.parseNetwork(other)
          .flatMap(
              wide -> end.flatMap(Prefix::parseNetwork).filter(own -> wide.contains(own.address())))
          .isPresent();
    }
  }

  /** The rules of one target that can be either side of such a pair. */
  private record Candidates(List<Line> allowing, List<Line> denying) {}

  /** Compares a written rule with those of its targets, and of the networks of these. */
  static void note(String name, Draft draft) {
    var rows = draft.rows().unrecorded();
    for (var acl : Rules.ownAcls(name, rows)) {
      var own = line(acl.row());
      for (var target :
          own.isPresent()
              ? List.of(Party.target(acl.row()), acl.id(Mark.NETWORK))
              : List.<String>of()) {
        var others = draft.whole().once(Candidates.class, target, () -> candidates(target, rows));
        if (Rule.restricts(acl.row())) {
          others.allowing.stream()
              .filter(other -> other.overrides(own.get()))
              .findFirst()
              .ifPresent(other -> note(other, own.get(), others, draft));
        } else {
          others.denying.stream()
              .filter(own.get()::overrides)
              .findFirst()
              .ifPresent(other -> note(own.get(), other, others, draft));
        }
      }
    }
  }

  private static void note(Line allowing, Line denying, Candidates others, Draft draft) {
    if (others.denying.stream()
        .anyMatch(other -> other.rule.equals(denying.rule) && other.end.equals(allowing.end))) {
      return;
    }
    var end =
        (allowing.rule.outgoing() ? "to " : "from ")
            + allowing.acl.getExternalIdsOrDefault(Rule.PEER, "");
    draft.note(
        "connections %s pass the rule %s, because the rule %s allows them with a longer prefix; to stop them, add the same rule %s"
            .formatted(end, Mark.RULE.in(denying.acl), Mark.RULE.in(allowing.acl), end));
  }

  private static Candidates candidates(String target, Rows rows) {
    var lines =
        Stream.of(Mark.PORT, Mark.GROUP, Mark.NETWORK)
            .filter(_ -> !target.isEmpty())
            .flatMap(sort -> Party.acls(sort, target, rows).stream())
            .map(Stored::row)
            .filter(Rules::isOwn)
            .flatMap(acl -> line(acl).stream())
            .collect(Collectors.partitioningBy(one -> Rule.restricts(one.acl)));
    return new Candidates(
        lines.get(false).stream()
            .filter(one -> one.end.isPresent() && one.specificity() < 2)
            .toList(),
        lines.get(true).stream().filter(one -> one.specificity() > 0).toList());
  }

  private static Optional<Line> line(Acl acl) {
    var end = END.matcher(acl.getMatch()).results().map(found -> found.group(1)).findFirst();
    return Rule.of(acl).map(rule -> new Line(acl, rule, end));
  }
}
