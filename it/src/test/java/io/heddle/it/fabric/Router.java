package io.heddle.it.fabric;

import io.heddle.it.lab.Frr;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A physical router. It runs FRR if its name ends with 2, and otherwise BIRD. */
final class Router {
  /**
   * Replies may return by another link. Each router needs a hash of its own, or all would make the
   * same choice for a connection.
   */
  private static final String KERNEL =
      """
      cd /proc/sys/net
      for file in ipv4/conf/*/rp_filter ipv6/conf/*/accept_dad ipv6/conf/*/disable_ipv6; do echo 0 >$file; done
      for file in ipv?/conf/all/forwarding ipv6/conf/all/keep_addr_on_down; do echo 1 >$file; done
      for version in ipv4 ipv6; do
        echo 3 >$version/fib_multipath_hash_policy
        echo $0 >$version/fib_multipath_hash_fields
      done
      """;

  /**
   * Other programs must not interrupt BIRD while it changes routes. The path of a Unix socket has
   * at most 107 bytes, so it is relative.
   */
  private static final String BIRD =
      "chrt --fifo --pid 1 $$; exec bird -f -c bird.conf -s bird.ctl";

  private static final int HASH_OF_PORTS = 0x30;

  private final Vm machine;
  private final Path folder;
  private List<String> blocks = List.of();
  private boolean drained;
  private Optional<AutoCloseable> daemon = Optional.empty();

  /**
   * @param number from 0 to 7; selects the fields that it hashes besides the ports
   */
  Router(Lab lab, String name, int number, Path logs) throws IOException {
    machine = lab.outside(name);
    folder = Files.createDirectory(logs.resolve(name));
    machine.run("sh", "-ec", KERNEL, "" + (HASH_OF_PORTS | number));
  }

  Vm machine() {
    return machine;
  }

  String shell(String script) {
    return machine.run("env", "-C", folder.toString(), "sh", "-ec", script);
  }

  void start(List<String> configuration) throws IOException {
    blocks = configuration;
    if (machine.name().endsWith("2")) {
      var bgp = new StringBuilder(drained ? "bgp graceful-shutdown\n" : "");
      var bfd = new StringBuilder();
      for (var block : blocks) {
        var parts = block.split("(?m)(?=^bfd$)", 2);
        bgp.append(parts[0]);
        bfd.append(parts.length > 1 ? parts[1] : "");
      }
      daemon = Optional.of(new Frr(machine, bgp.append(bfd).toString()));
    } else {
      writeBird();
      shell("bird -p -c bird.conf");
      daemon = Optional.of(machine.start("env", "-C", folder.toString(), "sh", "-c", BIRD));
    }
  }

  /** The setting outlasts a reboot. */
  void drain(boolean now) throws IOException {
    drained = now;
    if (daemon.orElseThrow() instanceof Frr frr) {
      frr.vtysh("configure terminal", (now ? "" : "no ") + "bgp graceful-shutdown");
    } else {
      writeBird();
      shell("birdc -s bird.ctl configure");
    }
  }

  /** Its links go down first, so no peer gets a last message. */
  void switchOff() throws Exception {
    links("down");
    stop();
    shell(
        "for v in -4 -6; do for p in bird bgp; do ip $v route flush proto $p; done; done; ss -Kt");
  }

  void switchOn() throws IOException {
    links("up");
    start(blocks);
  }

  /** The number of its established BGP sessions. */
  long sessions() {
    return daemon.orElseThrow() instanceof Frr frr
        ? count(frr.vtysh("show bgp neighbors"), "state = Established")
        : count(shell("birdc -s bird.ctl show protocols || true"), "Established");
  }

  /** Writes its routes and sessions beside its log. */
  void describe() throws IOException {
    var state = shell("ip -br address; ip route; ip -6 route; ip neighbour");
    if (daemon.orElse(null) instanceof Frr frr) {
      state += frr.vtysh("show bgp all", "show bgp neighbors") + frr.log();
    } else {
      state +=
          shell("for what in route protocols; do birdc -s bird.ctl show $what all || true; done");
    }
    Files.writeString(folder.resolve("state"), state);
  }

  void stop() throws Exception {
    if (daemon.isPresent()) {
      daemon.get().close();
      daemon = Optional.empty();
    }
  }

  private void links(String state) {
    shell(
        "ip -br link show type veth | sed 's/\\(.*\\)@.*/link set \\1 "
            + state
            + "/' | ip -batch -");
  }

  private void writeBird() throws IOException {
    Files.writeString(
        folder.resolve("bird.conf"),
        "log \"bird.log\" all; debug protocols { states, routes, events };\n"
            + String.join("", blocks).replace("DRAINED = false", "DRAINED = " + drained));
  }

  private static long count(String output, String text) {
    return output.lines().filter(line -> line.contains(text)).count();
  }
}
