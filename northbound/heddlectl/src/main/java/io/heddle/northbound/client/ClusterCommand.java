package io.heddle.northbound.client;

import io.heddle.model.cluster.Cluster;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.ClusterView;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.MemberStatus;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the members of the cluster, or removes one. */
@Command(
    name = "cluster",
    description = "Shows the members of the cluster, as the one that answers sees them.")
final class ClusterCommand extends Subcommand {

  @Option(
      names = "--remove",
      paramLabel = "MEMBER",
      description = "first remove a member that has failed for good")
  private String removed = "";

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    try (var client = connect()) {
      if (!removed.isEmpty()) {
        client.cluster().removeMember(removed);
      }
      var members = client.cluster().members();
      out().print(json ? RowText.json(members) + "\n" : view(members).text());
    }
    return 0;
  }

  private static ClusterView view(GetMembersResponse cluster) {
    var members = cluster.getMembersList().stream().map(ClusterCommand::member).toList();
    return new ClusterView(
        cluster.getCluster(), cluster.getSelf(), cluster.getTerm(), cluster.getVersion(), members);
  }

  private static Cluster.Member member(MemberStatus member) {
    var reached = new Cluster.Reached(member.getRevision(), member.getEntry(), member.getVersion());
    return new Cluster.Member(
        member.getName(),
        Optional.of(member.getAddress()).filter(address -> !address.isEmpty()),
        member.getVotes(),
        member.getLive(),
        member.getLeads(),
        member.getLive() ? Optional.of(reached) : Optional.empty());
  }
}
