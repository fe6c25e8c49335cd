package io.heddle.northbound.client;

import com.google.gson.JsonParser;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.BgpView;
import io.heddle.northbound.view.BgpView.Subject;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.ListBgpPathsRequest;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Shows BGP sessions and routes. */
@Command(
    name = "bgp",
    description = "Shows the sessions with BGP peers, or the routes that are announced or learned.",
    mixinStandardHelpOptions = true)
final class BgpCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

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
    var out = spec.commandLine().getOut();
    try (var client = heddlectl.connect(spec.commandLine())) {
      if (subject == Subject.PEERS) {
        sessions(client.activity(), out);
      } else {
        var request = ListBgpPathsRequest.newBuilder().setReceived(subject == Subject.LEARNED);
        paths(client.bgpPaths(request.setNetwork(network).setLimit(limit).build()), subject, out);
      }
      out.flush();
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
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  private void sessions(Activity activity, PrintWriter out) {
    if (json) {
      for (var member : activity.getMembersList()) {
        for (var session : member.getBgpSessionsList()) {
          var object = JsonParser.parseString(RowText.json(session)).getAsJsonObject();
          object.addProperty("member", member.getMember());
          out.println(object);
        }
      }
    } else {
      out.print(BgpView.sessions(activity.getMembersList(), Terminal.HEDDLECTL));
    }
    if (activity.getSilentMembersCount() > 0) {
      warn(
          "Incomplete: no answer from member %s.\n"
              .formatted(String.join(", ", activity.getSilentMembersList())));
    }
  }

  private void paths(BgpPaths paths, Subject subject, PrintWriter out) {
    if (json) {
      paths.getPathsList().forEach(path -> out.println(RowText.json(path)));
      warn(BgpView.rest(paths));
    } else {
      out.print(BgpView.paths(paths, subject, Terminal.HEDDLECTL));
    }
  }

  private void warn(String lines) {
    spec.commandLine().getErr().print(RowText.safe(lines));
    spec.commandLine().getErr().flush();
  }
}
