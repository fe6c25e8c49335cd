package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.SwitchesView;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows switches and their ports. */
@Command(
    name = "show",
    description = "Shows switches and their ports, with the host and state of each port.")
final class ShowCommand extends Subcommand {

  @Parameters(arity = "0..1", paramLabel = "SWITCH", description = "only this switch")
  private String only = "";

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    try (var client = connect()) {
      var status = client.northbound().status();
      var all = ListedRows.list(client, LogicalSwitch.class);
      var switches = SwitchesView.named(only, all);
      if (!only.isEmpty() && switches.isEmpty()) {
        err().println(RowText.safe(SwitchesView.unknown(only, all)));
        return ErrorMessages.NOT_FOUND;
      }
      var rows =
          ListedRows.of(client, List.of(LogicalSwitchPort.class, Chassis.class, PortBinding.class));
      var view = new SwitchesView(status.getRevision(), status.getMtu(), switches, rows);
      out().print(json ? RowJson.pretty(view.json()) + "\n" : view.text());
    }
    return 0;
  }
}
