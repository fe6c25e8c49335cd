package io.heddle.it.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.lab.Command;
import io.heddle.northbound.authority.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The CPU and elapsed time of commands with TLS, beside those of ovn-nbctl at the same controller.
 * The times are the client's. The properties {@code heddle.bench.rounds} and {@code
 * heddle.bench.ports} change the number of calls and the sizes of the network.
 */
class CommandBench {
  private static final int ROUNDS = Integer.getInteger("heddle.bench.rounds", 5);
  private static final String SIZES = System.getProperty("heddle.bench.ports", "10,10000");
  private static final int PORTS_PER_NETWORK = 100;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /**
   * Each line has a command of heddlectl, and perhaps its counterpart. A round leaves the network
   * as it was. The commands that are missing need hosts, several members or OVN.
   */
  private static final String COMMANDS =
      """
      status
      show | show
      list LogicalSwitchPort | list Logical_Switch_Port
      get LogicalSwitchPort p0 | list Logical_Switch_Port p0
      network list | ls-list
      network add extra 10.200.0.0/24 | ls-add other
      port add extra vm | lsp-add other guest
      port list
      port show vm | lsp-get-addresses guest
      group add web vm | pg-add others guest
      rule list | acl-list others
      floating list | lr-nat-list n0
      service list | lb-list
      uplink list
      guard list
      group remove web | pg-del others
      port remove vm | lsp-del guest
      network remove extra | ls-del other
      plan row.yaml
      apply row.yaml
      delete LogicalSwitch plain
      diff $(awk "NR == 1 {print int(\\$2)}" output)
      history
      rollback latest --dry-run
      declare cloud.yaml
      resources
      wait latest --for compiled
      watch LogicalSwitch --revisions 1
      trace p0 p1
      verify
      problems
      chassis
      bgp
      top --once
      counters
      observe --once
      audit
      cluster
      log
      backup rows.backup
      restore rows.backup --plan
      report report.zip
      token read reader
      help
      """;

  @TempDir Path folder;

  private record Times(double elapsed, double cpu) {}

  @Test
  void eachCommand() throws Exception {
    var pki = folder.resolve("pki");
    new TestCertificates(List.of("heddle"), List.of("127.0.0.1"), List.of(), List.of("op"), 1)
        .create(pki, line -> {});
    Files.writeString(folder.resolve("row.yaml"), "{kind: LogicalSwitch, name: plain}");
    var settings =
        Map.of(
            "HEDDLE_GRPC_TLS", "true",
            "HEDDLE_NORTHBOUND_TLS", "true",
            "HEDDLE_TLS_CERTIFICATE", pki + "/heddle.pem",
            "HEDDLE_TLS_KEY", pki + "/heddle-key.pem",
            "HEDDLE_TLS_AUTHORITIES", pki + "/ca.pem",
            "HEDDLE_ACCESS_FILE",
                "" + Files.writeString(folder.resolve("access"), "admin certificate op"));
    try (var heddle = new Distribution(folder, settings)) {
      heddle.awaitReady();
      var heddlectl =
          String.join(" ", heddle.heddlectl())
              + " --ca pki/ca.pem --certificate pki/op.pem --key pki/op-key.pem ";
      var nbctl =
          "ovn-nbctl --db=ssl:127.0.0.1:%d -C pki/ca.pem -c pki/op.pem -p pki/op-key.pem "
              .formatted(heddle.northbound);
      for (var size : SIZES.split(",", -1)) {
        Files.writeString(folder.resolve("cloud.yaml"), cloud(Integer.parseInt(size)));
        time(heddlectl + "declare cloud.yaml --wait compiled --timeout 600");
        measure(size, heddlectl, nbctl);
      }
    }
  }

  private void measure(String size, String heddlectl, String nbctl) throws Exception {
    var lines = COMMANDS.lines().map(line -> line.split(" \\| ", -1)).toList();
    var own = lines.stream().map(line -> new ArrayList<Times>()).toList();
    var other = lines.stream().map(line -> new ArrayList<Times>()).toList();
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < lines.size(); i++) {
        own.get(i).add(time(heddlectl + lines.get(i)[0]));
        if (lines.get(i).length > 1) {
          other.get(i).add(time(nbctl + lines.get(i)[1]));
        }
      }
    }
    for (int i = 0; i < lines.size(); i++) {
      var counterpart = other.get(i).isEmpty() ? "" : "; ovn-nbctl: " + medians(other.get(i));
      BenchFigures.print(
          "%5s ports, %-34s %s%s", size, lines.get(i)[0], medians(own.get(i)), counterpart);
    }
  }

  private static String medians(List<Times> all) {
    return String.format(
        Locale.ROOT,
        "%.2f s CPU, %.2f s elapsed",
        BenchFigures.median(all.stream().mapToDouble(Times::cpu).toArray()),
        BenchFigures.median(all.stream().mapToDouble(Times::elapsed).toArray()));
  }

  private Times time(String command) throws Exception {
    // A plan with changes has the exit status 7, and a trace between ports without a host 1.
    var script =
        "TIMEFORMAT='%%R %%U %%S'; { time %s >output 2>&1; } 2>&1; echo $?".formatted(command);
    var words =
        Command.run(
                List.of("bash", "-c", "cd \"$0\"; " + script, "" + folder),
                Map.of("LC_ALL", "C.UTF-8"),
                PATIENCE)
            .strip()
            .split("\\s+", -1);
    assertEquals(
        "0",
        words[3].replace(command.contains(" trace ") ? "1" : "7", "0"),
        command + "\n" + Files.readString(folder.resolve("output")));
    return new Times(
        Double.parseDouble(words[0]), Double.parseDouble(words[1]) + Double.parseDouble(words[2]));
  }

  private static String cloud(int ports) {
    var file = new StringBuilder("owner: bench\nresources:\n");
    for (int port = 0; port < ports; port++) {
      int network = port / PORTS_PER_NETWORK;
      if (port % PORTS_PER_NETWORK == 0) {
        file.append("- network: {name: n%1$d, subnets: [10.0.%1$d.0/24]}\n".formatted(network));
      }
      file.append("- port: {name: p%d, network: n%d}\n".formatted(port, network));
    }
    return file.toString();
  }
}
