package io.heddle.it;

import io.heddle.model.ManualPages;
import io.heddle.northbound.client.Heddlectl;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The blocks of the how-tos about EVPN, with the addresses of the lab, and the commands that they
 * use.
 */
record EvpnPage(ControllerProcess controller, String peerAddress, String vtepAddress) {
  static final Duration PATIENCE = Duration.ofSeconds(120);

  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^( *)```(text|yaml|sh)\\n(.*?)^\\1```");

  /** The network that the pages begin with. */
  static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitch, name: green}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.1.1 fd00:1::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: green, addresses: ["02:00:00:00:00:02 10.0.2.2"]}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalRouterPort, name: r-blue, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.1.254/24, "fd00:1::fe/64"]}
      - {kind: LogicalRouterPort, name: r-green, logical_router: r, mac: "0e:00:00:00:00:02", networks: [10.0.2.254/24]}
      - {kind: LogicalSwitchPort, name: blue-r, logical_switch: blue, type: router, addresses: [router], options: {router-port: r-blue}}
      - {kind: LogicalSwitchPort, name: green-r, logical_switch: green, type: router, addresses: [router], options: {router-port: r-green}}
      """;

  /** The first block that contains a text. */
  String block(String text) throws IOException {
    var pages =
        Files.readString(ManualPages.named("evpn-layer-2.md"))
            + Files.readString(ManualPages.named("evpn-vrf.md"));
    return BLOCK
        .matcher(pages)
        .results()
        .map(block -> block.group(3).stripTrailing().stripIndent() + "\n")
        .filter(block -> block.contains(text))
        .findFirst()
        .orElseThrow()
        .replace("address: 192.0.2.200", "address: " + peerAddress)
        .replace("192.0.2.200", vtepAddress);
  }

  /** Applies the file of a block. The router of {@link #NETWORK} has another name. */
  void run(String text) throws IOException {
    PrintedFile.apply(
        block(text).replaceAll("(Router, name|logical_router): blue", "$1: r"),
        controller.ports().grpc());
  }

  /** Waits until heddlectl prints a line that matches. */
  void awaitLine(String arguments, String regex) {
    var words =
        ("--server 127.0.0.1:" + controller.ports().grpc() + " " + arguments).split(" ", -1);
    await(
        regex,
        () -> {
          var out = new StringWriter();
          Heddlectl.run(new PrintWriter(out), new PrintWriter(out), words);
          return out.toString();
        });
  }

  /** Waits until an output contains a match, and otherwise fails with the output. */
  static void await(String regex, Supplier<String> output) {
    var pattern = Pattern.compile(regex);
    try {
      Northbound.await(regex, PATIENCE, () -> pattern.matcher(output.get()).find());
    } catch (AssertionError | IllegalStateException e) {
      throw new AssertionError("no " + regex + " in:\n" + output.get(), e);
    }
  }
}
