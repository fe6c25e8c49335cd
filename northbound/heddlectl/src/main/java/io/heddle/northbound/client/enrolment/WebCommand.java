package io.heddle.northbound.client.enrolment;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.connection.PageRelay;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets a browser without a certificate see the web page. */
@Command(
    name = "web",
    description = {
      "Serves the web page on this machine with your certificate, until you end it.",
      "Open the address that it prints. The browser needs no certificate."
    })
public final class WebCommand extends Subcommand {
  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "on 127.0.0.1 (default: any free one)")
  private int port;

  @Option(
      names = "--web-port",
      paramLabel = "PORT",
      defaultValue = "9654",
      description = "the members' web.port (default: ${DEFAULT-VALUE})")
  private int webPort;

  @Override
  public Integer call() throws InterruptedException {
    // The API names a wrong certificate or a missing role more clearly than a browser would.
    try (var client = connect()) {
      var unused = client.cluster().members();
    }
    try (var relay =
        new PageRelay(connector().server(), webPort, connector().login(commandLine()), port)) {
      out().println(relay.url());
      out().flush();
      Thread.currentThread().join();
      return 0;
    } catch (IOException | IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
  }
}
