package io.heddle.it.events;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import io.heddle.it.lab.ControllerNamespace;
import io.heddle.it.platform.Cloud;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The guests of a cloud and its upstream router, in the program {@code it/lab/tenants}. */
final class Machines implements AutoCloseable {
  /**
   * What happened when all paths were tried at once.
   *
   * @param servers the machine that has replied on each path, or ""
   * @param doubled the machines that got a packet twice
   * @param moves how often each MAC address has changed its port of the physical switch
   */
  record Round(List<String> servers, Set<String> doubled, Map<String, Integer> moves) {}

  private record Machine(String name, String host, String mac, List<String> commands) {}

  private record Attempt(String client, String source, String destination, int port, boolean udp) {}

  /** Ends before TCP repeats a SYN. */
  private static final double ROUND_SECONDS = 0.9;

  private static final String UPSTREAM_MAC = "0a:00:00:00:00:01";
  private static final int CLOSED_PORT = 22;

  private final Gson json = new Gson();
  private final String seat;
  private final Process program;
  private final Writer orders;
  private final BufferedReader answers;

  /**
   * @param wires has the physical switch
   */
  Machines(ControllerNamespace wires) throws IOException {
    var line = new ArrayList<>(wires.prefix());
    line.add(wires.lab().program("tenants"));
    seat = wires.name();
    program = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    orders = program.outputWriter(StandardCharsets.UTF_8);
    answers = program.inputReader(StandardCharsets.UTF_8);
  }

  /** The end of a machine's cable on its host. */
  static String cable(String machine) {
    return "g-" + machine;
  }

  /** Replaces all machines. */
  void create(Cloud cloud) {
    var all = new ArrayList<Machine>();
    for (var guest : cloud.guests()) {
      var commands = addresses(guest.net(), guest.number());
      Stream.of(false, true)
          .forEach(six -> commands.add("route add default via " + guest.net().ip(six, 1)));
      all.add(new Machine(guest.name(), guest.host(), guest.mac(), commands));
    }
    var commands = addresses(Cloud.PROVIDER, Cloud.UPSTREAM);
    Cloud.FAR.forEach(far -> commands.add("address add " + far + " dev lo"));
    cloud.routes().forEach((prefix, via) -> commands.add("route add " + prefix + " via " + via));
    all.add(new Machine(Cloud.OUTSIDE, seat, UPSTREAM_MAC, commands));
    order(Map.of("create", all, "ports", List.of(Cloud.SERVED, Cloud.BACKEND, CLOSED_PORT)));
  }

  private static List<String> addresses(Cloud.Net net, int number) {
    return Stream.of(false, true)
        .map(six -> "address add " + net.withLength(six, number) + " dev eth0")
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Runs a command of ip(8) in a machine. */
  void configure(String machine, String command) {
    order(Map.of("configure", machine, "commands", List.of(command)));
  }

  void announce(String machine, String address) {
    order(Map.of("announce", machine, "address", address));
  }

  void move(String machine, String host) {
    order(Map.of("move", machine, "host", host));
  }

  /**
   * @param keep whether the TCP connections stay open for {@link #resume}
   */
  Round attempt(List<Cloud.Path> paths, boolean keep) {
    var attempts =
        paths.stream()
            .map(
                one ->
                    new Attempt(
                        one.client(), one.source(), one.destination(), one.port(), one.udp()))
            .toList();
    return json.fromJson(
        order(Map.of("try", attempts, "seconds", ROUND_SECONDS, "keep", keep)), Round.class);
  }

  /**
   * Lets the servers of the kept connections send, and returns for each path whether that arrives.
   */
  List<Boolean> resume(Duration patience) {
    return List.of(json.fromJson(order(Map.of("resume", patience.toSeconds())), Boolean[].class));
  }

  private JsonElement order(Map<String, ?> order) {
    try {
      orders.write(json.toJson(order) + "\n");
      orders.flush();
      var answer = answers.readLine();
      if (answer == null) {
        throw new IllegalStateException("it/lab/tenants has ended during " + order);
      }
      return json.fromJson(answer, JsonElement.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    program.destroyForcibly().onExit().join();
  }
}
