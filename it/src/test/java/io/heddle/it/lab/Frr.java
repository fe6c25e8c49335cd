package io.heddle.it.lab;

import com.google.common.io.MoreFiles;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * FRR on a machine of the lab: bgpd, and zebra, which puts its routes into the machine's kernel.
 */
public final class Frr implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Vm machine;
  private final Path folder;
  private final List<RunningProgram> daemons = new ArrayList<>();

  /**
   * @param configuration that of bgpd, and from a line "bfd" on that of bfdd
   */
  public Frr(Vm machine, String configuration) {
    this.machine = machine;
    var parts = configuration.split("(?m)(?=^bfd$)", 2);
    try {
      // The daemons run as the user frr.
      this.folder = Files.createTempDirectory("heddle-frr-");
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
      // FRR 8.4 does not restore the members of a group of next hops after a link has flapped.
      Files.writeString(folder.resolve("zebra.conf"), "no zebra nexthop kernel enable\n");
      Files.writeString(folder.resolve("bgpd.conf"), parts[0]);
      Files.writeString(folder.resolve("bfdd.conf"), parts.length > 1 ? parts[1] : "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    machine.run("sysctl", "-q", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
    // Otherwise it deletes an IPv6 route before it adds the changed one.
    start("zebra", "--v6-rr-semantics");
    start("bgpd");
    if (parts.length > 1) {
      start("bfdd", "--bfdctl", file("bfdd.sock"));
    }
  }

  /** What bgpd has logged. */
  public String log() {
    return daemons.get(1).output();
  }

  /** Runs commands of bgpd, and returns their output. */
  public String vtysh(String... commands) {
    var words = new ArrayList<>(List.of("vtysh", "--vty_socket", folder.toString(), "-d", "bgpd"));
    Stream.of(commands).forEach(command -> words.addAll(List.of("-c", command)));
    return Command.run(words, Map.of(), PATIENCE);
  }

  /** The output of a command that ends with "json". */
  public JsonObject json(String command) {
    return JsonParser.parseString(vtysh(command)).getAsJsonObject();
  }

  /** The next hop and MED of each path to an IPv4 network, such as "192.0.2.1 100", sorted. */
  public List<String> paths(String network) {
    var route = json("show bgp ipv4 unicast " + network + " json");
    return (route.has("paths") ? route.getAsJsonArray("paths").asList() : List.<JsonElement>of())
        .stream()
            .map(JsonElement::getAsJsonObject)
            .map(
                path ->
                    path.getAsJsonArray("nexthops").get(0).getAsJsonObject().get("ip").getAsString()
                        + (path.has("metric") ? " " + path.get("metric").getAsLong() : "")
                        + (path.has("stale") ? " stale" : ""))
            .sorted()
            .toList();
  }

  /** The kernel's next hops for exactly this network, sorted. */
  public List<String> installed(String network) {
    return Pattern.compile("via (\\S+)")
        .matcher(machine.run("ip", network.contains(":") ? "-6" : "-4", "route", "show", network))
        .results()
        .map(via -> via.group(1))
        .sorted()
        .toList();
  }

  @Override
  public void close() throws IOException {
    daemons.forEach(RunningProgram::close);
    MoreFiles.deleteRecursively(folder);
  }

  private void start(String daemon, String... options) {
    var words =
        Stream.of(
            "/usr/lib/frr/" + daemon,
            "-f",
            file(daemon + ".conf"),
            "-i",
            file(daemon + ".pid"),
            "-z",
            file("zserv"),
            "--vty_socket",
            folder.toString(),
            "-P",
            "0",
            "--log",
            "stdout");
    var program = machine.start(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    daemons.add(program);
    program.await(output -> Files.exists(folder.resolve(daemon + ".vty")), PATIENCE);
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }
}
