package io.heddle.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.cluster.Membership;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import io.heddle.northbound.view.BgpView;
import io.heddle.northbound.view.BgpView.Subject;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.MemberActivity;
import java.util.List;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:bgp}. */
@Service
@Command(
    scope = "heddle",
    name = "bgp",
    description =
        "This member's sessions with BGP peers, or the routes that it announces or has learned")
public final class BgpCommand extends QueryCommand {
  @Argument(index = 0, name = "what", description = "peers (the default), announced or learned")
  private String what = "peers";

  @Argument(
      index = 1,
      name = "network",
      description = "Only routes that overlap with this address or network")
  private String network = "";

  @Option(name = "--limit", description = "Maximum number of destinations")
  private int limit = 100;

  @Override
  Answer answer() {
    var subject = Subject.of(what);
    var speaker = service(BgpState.class);
    if (subject == Subject.PEERS) {
      var self = service(Membership.class).view().self();
      var own =
          MemberActivity.newBuilder().setMember(self).addAllBgpSessions(speaker.sessions()).build();
      return new Answer(
          () -> BgpView.sessions(List.of(own), Terminal.CONSOLE),
          () -> json(own.getBgpSessionsList()));
    }
    var within = Prefix.parseNetwork(network);
    if (within.isEmpty() && !network.isEmpty()) {
      throw new IllegalArgumentException(Quoted.of(network) + " is not an IP address or network");
    }
    if (limit < 1) {
      throw new IllegalArgumentException("--limit must be at least 1");
    }
    var paths = speaker.paths(subject == Subject.LEARNED, within, limit);
    return new Answer(
        () -> BgpView.paths(paths, subject, Terminal.CONSOLE), () -> json(paths.getPathsList()));
  }

  private static JsonArray json(List<? extends Message> messages) {
    var printer = JsonFormat.printer().preservingProtoFieldNames();
    var all = new JsonArray();
    try {
      for (var message : messages) {
        all.add(JsonParser.parseString(printer.print(message)));
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
    return all;
  }
}
