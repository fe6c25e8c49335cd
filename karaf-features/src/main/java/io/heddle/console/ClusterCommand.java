package io.heddle.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.ClusterView;
import io.heddle.northbound.view.Terminal;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:cluster}. */
@Service
@Command(
    scope = "heddle",
    name = "cluster",
    description = "Shows the members and the newest revision of each")
public final class ClusterCommand extends QueryCommand {
  @Override
  Answer answer() {
    var cluster = service(Cluster.class);
    int version = FormatVersion.of(service(Store.class).snapshot());
    var view =
        new ClusterView(
            cluster.id().toString(), cluster.self(), cluster.term(), version, cluster.members());
    return new Answer(() -> view.text(Terminal.CONSOLE), () -> json(view));
  }

  private static JsonObject json(ClusterView cluster) {
    var members = new JsonArray();
    for (var member : cluster.members()) {
      var described = new JsonObject();
      described.addProperty("name", member.name());
      member.address().ifPresent(a -> described.addProperty("address", a));
      described.addProperty("live", member.live());
      described.addProperty("votes", member.votes());
      described.addProperty("leads", member.leads());
      member
          .told()
          .ifPresent(
              reached -> {
                described.addProperty("revision", reached.revision());
                described.addProperty("entry", reached.entry());
                described.addProperty("version", reached.version());
              });
      members.add(described);
    }
    var answer = new JsonObject();
    answer.addProperty("cluster", cluster.cluster());
    answer.addProperty("self", cluster.self());
    answer.addProperty("term", cluster.term());
    answer.addProperty("version", cluster.version());
    answer.add("members", members);
    return answer;
  }
}
