package io.heddle.console;

import io.heddle.model.host.Mtu;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.SortedRows;
import io.heddle.northbound.view.SwitchesView;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:show}. */
@Service
@Command(
    scope = "heddle",
    name = "show",
    description = "Shows switches and their ports, with the chassis and state of each port")
public final class Show extends QueryCommand {
  @Argument(name = "switch", description = "Only switches with this name")
  @Completion(SwitchCompleter.class)
  private String only = "";

  @Argument(
      index = 1,
      name = "options",
      description = "Options, which may also follow the arguments",
      multiValued = true)
  private List<String> trailing = List.of();

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  Answer answer() {
    var snapshot = service(Store.class).snapshot();
    var all = SortedRows.of(snapshot, LogicalSwitch.class);
    var switches = SwitchesView.named(only, all);
    if (!only.isEmpty() && switches.isEmpty()) {
      throw new IllegalArgumentException(SwitchesView.unknown(only, all));
    }
    var view =
        new SwitchesView(snapshot.revision(), Mtu.carried(snapshot).orElse(0), switches, snapshot);
    return new Answer(() -> view.text(Terminal.CONSOLE), view::json);
  }
}
