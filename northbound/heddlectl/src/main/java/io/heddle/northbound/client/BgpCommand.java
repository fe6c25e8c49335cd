package io.heddle.northbound.client;

import com.google.gson.JsonParser;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.BgpView;
import io.heddle.northbound.view.BgpView.Subject;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.ListBgpPathsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows BGP sessions and routes. */
@Command(
    name = "bgp",
    description = "Shows the sessions with BGP peers, or the routes that are announced or learned.")
final class BgpCommand extends Subcommand {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "WHAT",
      description = "peers (the default), announced or learned")
  private String what = "peers";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NETWORK",
      description = "only routes that overlap with this address or network")
  private String network = "";

  @Option(
      names = "--limit",
      paramLabel = "NUMBER",
      defaultValue = "100",
      description = "maximum number of destinations (default: 100)")
  private int limit;

  @Option(names = "--json", description = "print one session or route per line, as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var subject = subject();
    try (var client = connect()) {
      if (subject == Subject.PEERS) {
        sessions(client.northbound().activity());
      } else {
        var request = ListBgpPathsRequest.newBuilder().setReceived(subject == Subject.LEARNED);
        paths(
            client.northbound().bgpPaths(request.setNetwork(network).setLimit(limit).build()),
            subject);
      }
    }
    return 0;
  }

  private Subject subject() {
    try {
      var subject = Subject.of(what);
      if (subject == Subject.PEERS && !network.isEmpty()) {
        throw new IllegalArgumentException("only announced and learned take a network");
      }
      return subject;
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
  }

  private void sessions(Activity activity) {
    if (json) {
      for (var member : activity.getMembersList()) {
        for (var session : member.getBgpSessionsList()) {
          var object = JsonParser.parseString(RowText.json(session)).getAsJsonObject();
          object.addProperty("member", member.getMember());
          out().println(object);
        }
      }
    } else {
      out().print(BgpView.sessions(activity.getMembersList()));
    }
    if (activity.getSilentMembersCount() > 0) {
      warn(
          "Incomplete: no answer from member %s.\n"
              .formatted(String.join(", ", activity.getSilentMembersList())));
    }
  }

  private void paths(BgpPaths paths, Subject subject) {
    if (json) {
      paths.getPathsList().forEach(path -> out().println(RowText.json(path)));
      warn(BgpView.rest(paths));
    } else {
      out().print(BgpView.paths(paths, subject));
    }
  }

  private void warn(String lines) {
    err().print(RowText.safe(lines));
    err().flush();
  }
}
