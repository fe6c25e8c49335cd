package io.heddle.console;

import io.heddle.northbound.resource.Resources;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.Resource;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:resources}. */
@Service
@Command(
    scope = "heddle",
    name = "resources",
    description = "Prints all networks, ports and other resources, as heddle:declare reads them")
public final class ResourcesCommand extends HeddleCommand {
  @Override
  void run(Session session) {
    for (var one :
        Resources.list(Resource.getDefaultInstance(), ConsoleChanges.past(this).snapshot())) {
      session.getConsole().println(lines(RowJson.of(one).toString()));
    }
  }
}
