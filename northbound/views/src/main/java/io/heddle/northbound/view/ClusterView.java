package io.heddle.northbound.view;

import io.heddle.model.cluster.Cluster;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The command {@code cluster}: the members as one of them sees them.
 *
 * @param cluster the cluster ID
 * @param self the member that answers
 * @param version the cluster's format version
 */
public record ClusterView(
    String cluster, String self, long term, int version, List<Cluster.Member> members) {
  public String text() {
    var table = new TextTable("MEMBER", "ADDRESS", "LIVE", "ROLE", "REVISION", "ENTRY", "VERSION");
    for (var member : members) {
      table.add(
          member.name(),
          member.address().orElse(""),
          member.live() ? "yes" : "no",
          role(member),
          number(member, Cluster.Reached::revision),
          number(member, Cluster.Reached::entry),
          number(member, Cluster.Reached::version));
    }
    return table.text()
        + SafeText.lines(
            "This is member %s of cluster %s in term %d, with format version %d.\n"
                .formatted(self, cluster, term, version));
  }

  private static String number(Cluster.Member member, ToLongFunction<Cluster.Reached> field) {
    return member
        .told()
        .map(reached -> Long.toUnsignedString(field.applyAsLong(reached)))
        .orElse("");
  }

  private static String role(Cluster.Member member) {
    if (member.leads()) {
      return "leader";
    }
    return member.votes() ? "follower" : "joining";
  }
}
