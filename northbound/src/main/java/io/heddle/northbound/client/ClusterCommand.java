package io.heddle.northbound.client;

import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.client.text.TextTable;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.MemberStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Shows the members of the cluster, or removes one. */
@Command(
    name = "cluster",
    description = "Shows the members of the cluster, as the one that answers sees them.",
    mixinStandardHelpOptions = true)
final class ClusterCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Option(
      names = "--remove",
      paramLabel = "MEMBER",
      description = "first remove a member that has failed for good")
  private String removed = "";

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var out = spec.commandLine().getOut();
    try (var client = heddlectl.connect(spec.commandLine())) {
      if (!removed.isEmpty()) {
        client.removeMember(removed);
      }
      var members = client.members();
      out.print(json ? RowText.json(members) + "\n" : text(members));
      out.flush();
    }
    return 0;
  }

  private static String text(GetMembersResponse cluster) {
    var table = new TextTable("MEMBER", "ADDRESS", "LIVE", "ROLE", "REVISION", "ENTRY", "VERSION");
    for (var member : cluster.getMembersList()) {
      table.add(
          member.getName(),
          member.getAddress(),
          member.getLive() ? "yes" : "no",
          role(member),
          number(member, member.getRevision()),
          number(member, member.getEntry()),
          number(member, member.getVersion()));
    }
    return table.text()
        + RowText.safe(
            "This is member %s of cluster %s in term %d, with format version %d.%n"
                .formatted(
                    cluster.getSelf(),
                    cluster.getCluster(),
                    cluster.getTerm(),
                    cluster.getVersion()));
  }

  private static String number(MemberStatus member, long number) {
    return member.getLive() ? Long.toUnsignedString(number) : "";
  }

  private static String role(MemberStatus member) {
    if (member.getLeads()) {
      return "leader";
    }
    return member.getVotes() ? "follower" : "joining";
  }
}
