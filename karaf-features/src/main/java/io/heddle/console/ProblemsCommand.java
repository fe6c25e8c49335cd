package io.heddle.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.model.problem.Problems;
import io.heddle.northbound.view.ProblemsView;
import io.heddle.northbound.view.Terminal;
import java.util.List;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:problems}. */
@Service
@Command(
    scope = "heddle",
    name = "problems",
    description =
        "Lists problems that keep the network from working as configured, the most severe first")
public final class ProblemsCommand extends QueryCommand {
  @Override
  Answer answer() {
    var lines =
        service(Problems.class).list().stream()
            .map(p -> new ProblemsView.Line(p.kind(), p.name(), p.message(), p.impact().text()))
            .toList();
    return new Answer(() -> new ProblemsView(lines).text(Terminal.CONSOLE), () -> json(lines));
  }

  private static JsonArray json(List<ProblemsView.Line> problems) {
    var answer = new JsonArray();
    for (var problem : problems) {
      var described = new JsonObject();
      described.addProperty("kind", problem.kind());
      described.addProperty("name", problem.name());
      described.addProperty("message", problem.message());
      described.addProperty("impact", problem.impact());
      answer.add(described);
    }
    return answer;
  }
}
