package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Pings and a TCP connection between two VMs, by the program {@code it/storm/traffic}. */
final class VmTraffic implements AutoCloseable {
  private final Process process;

  /**
   * @param address that of the server
   */
  VmTraffic(LabHosts lab, String client, String server, String address) throws IOException {
    process =
        lab.command()
            .command(Path.of("../it/storm/traffic").toAbsolutePath().toString())
            .redirectErrorStream(true)
            .start();
    call("serve " + server);
    call("ping vms " + client + " " + address);
    call("echo " + client + " " + address);
  }

  void assertNoLoss(String during) throws IOException {
    // A connection that only pauses on a busy machine has lost nothing.
    assertEquals(
        List.of(),
        call("gaps").stream().filter(gap -> !gap.startsWith("stream")).toList(),
        "gaps in the traffic during: " + during);
  }

  String totals() throws IOException {
    return String.join(" ", call("totals"));
  }

  private List<String> call(String command) throws IOException {
    process.outputWriter().append(command).append('\n').flush();
    var lines = new ArrayList<String>();
    for (var line = process.inputReader().readLine();
        !"ok".equals(line);
        line = process.inputReader().readLine()) {
      assertTrue(
          line != null && List.of("gaps", "totals").contains(command),
          command + ": " + lines + line);
      lines.add(line);
    }
    return lines;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
