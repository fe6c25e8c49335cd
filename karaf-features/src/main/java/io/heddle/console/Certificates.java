package io.heddle.console;

import io.heddle.northbound.authority.TestCertificates;
import java.nio.file.Path;
import java.util.List;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:certificates}. */
@Service
@Command(
    scope = "heddle",
    name = "certificates",
    description = "Creates a test CA and certificates as PEM files in a directory")
public final class Certificates extends HeddleCommand {
  @Argument(
      index = 0,
      name = "directory",
      description = "A directory on the controller's machine; a CA in it is used again",
      required = true)
  private String folder;

  @Argument(
      index = 1,
      name = "options",
      description = "Options, which may also follow the arguments",
      multiValued = true)
  private List<String> trailing = List.of();

  @Option(
      name = "--controller",
      description = "Name of a controller, in a cluster that of the member (can be repeated)",
      multiValued = true)
  private List<String> controllers = List.of();

  @Option(
      name = "--address",
      description = "Further DNS name or IP address of the controllers (can be repeated)",
      multiValued = true)
  private List<String> addresses = List.of();

  @Option(
      name = "--chassis",
      description = "The system-id of a host (can be repeated)",
      multiValued = true)
  private List<String> chassis = List.of();

  @Option(
      name = "--client",
      description = "Name of a client of the API (can be repeated)",
      multiValued = true)
  private List<String> clients = List.of();

  @Option(name = "--days", description = "Number of days for which the certificates are valid")
  private int days = 365;

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) throws Exception {
    // A relative path refers to the folder in which the controller was started.
    var place = Path.of(folder).toAbsolutePath().normalize();
    new TestCertificates(controllers, addresses, chassis, clients, days)
        .create(place, session.getConsole()::println);
  }
}
