package io.heddle.console;

import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.observation.ObservationLimits;
import io.heddle.northbound.view.ConnectionsView;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.ConnectionQuery;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:observe}. */
@Service
@Command(
    scope = "heddle",
    name = "observe",
    description = "Shows accepted and refused connections with the rows that decided")
public final class ObserveCommand extends QueryCommand {
  @Option(name = "--switch", description = "Only in this switch or router")
  @Completion(SwitchCompleter.class)
  private String network = "";

  @Option(
      name = "--port",
      description = "Only from or to this logical port, or to the TCP or UDP port of this number")
  @Completion(PortCompleter.class)
  private String port = "";

  @Option(name = "--address", description = "Only from or to this IP address or network")
  private String address = "";

  @Option(name = "--pod", description = "Only from or to this pod: NAMESPACE/NAME or NAMESPACE/")
  private String pod = "";

  @Option(name = "--verdict", description = "Only " + ConnectionsView.VERDICTS + " connections")
  private String verdict = "";

  @Option(name = "--rule", description = "Only decisions of the row with this name or UUID")
  private String rule = "";

  @Option(name = "--limit", description = "Maximum number of connections")
  private int limit = ObservationLimits.REPORT;

  @Override
  Answer answer() {
    if (limit < 1) {
      throw new IllegalArgumentException("--limit must be at least 1");
    }
    var query =
        ConnectionQuery.newBuilder()
            .setNetwork(network)
            .setPort(port)
            .setAddress(address)
            .setPod(pod)
            .addAllVerdicts(ConnectionsView.verdicts(verdict))
            .setRule(rule)
            .setLimit(limit)
            .build();
    var report = service(ConnectionReader.class).read(query).join();
    return new Answer(
        () -> ConnectionsView.text(report, Terminal.CONSOLE), () -> RowJson.of(report));
  }
}
