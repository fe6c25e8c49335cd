package io.heddle.it.kubernetes;

import io.heddle.it.Northbound;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * An emulated host that {@code heddle-cni node} makes a node, with strict reverse path filters.
 * Node "nN" has the addresses 198.51.100.N and 2001:db8:51::N.
 */
record KernelNode(Host host) {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /**
   * @param archive written by it/lab/node/pack
   */
  static KernelNode start(Lab lab, int number, Path archive, int ovsdbPort) {
    var address = "198.51.100." + number;
    var node =
        new KernelNode(lab.host("n" + number, address, "--kernel", "--no-join", "--mtu", "1500"));
    node.unpack(archive, lab.controllerAddress());
    node.sh(
        """
        /node/install; sysctl -w net.ipv4.conf.all.rp_filter=1;
        ip address add 2001:db8:51::%1$d/64 dev phys0 nodad;
        setsid heddle-cni node --node n%1$d --tunnel-address %2$s --controllers tcp:%3$s:%4$d
          --ready-file /tmp/ready >/tmp/log 2>&1 &
        """
            .formatted(number, address, lab.controllerAddress(), ovsdbPort));
    return node;
  }

  void awaitReady() {
    try {
      Northbound.await(
          "the set-up of " + host.name(),
          PATIENCE,
          () -> sh("sleep 1; cat /tmp/ready || true").strip().equals("ready"));
    } catch (AssertionError e) {
      throw new AssertionError(sh("cat /tmp/log"), e);
    }
  }

  /** Calls the installed plugin for a pod of the namespace "shop", as a container runtime does. */
  String cni(String command, String pod) {
    return sh(
        """
        [ -e /run/netns/%2$s ] || ip netns add %2$s;
        echo '{"cniVersion": "1.0.0", "name": "heddle", "type": "heddle-cni", "timeout": 120}' |
        CNI_COMMAND=%1$s CNI_CONTAINERID=%2$s CNI_IFNAME=eth0 CNI_NETNS=/run/netns/%2$s
        CNI_ARGS='K8S_POD_NAMESPACE=shop;K8S_POD_NAME=%2$s;K8S_POD_UID=uid-shop/%2$s'
        /opt/cni/bin/heddle-cni
        """
            .formatted(command, pod));
  }

  String inPod(String pod, String command) {
    return sh("nsenter --net=/run/netns/" + pod + " " + command);
  }

  /** Runs shell commands. Line breaks count as spaces, because the host reads one line. */
  String sh(String commands) {
    return host.run("sh", "-ec", commands.replace('\n', ' '));
  }

  private void unpack(Path archive, String ownAddress) {
    try (var server = new ServerSocket(0, 1, InetAddress.getByName(ownAddress))) {
      var sent = CompletableFuture.runAsync(() -> send(server, archive));
      sh("socat -u TCP:%s:%d - | tar -x -C /".formatted(ownAddress, server.getLocalPort()));
      sent.join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void send(ServerSocket server, Path file) {
    try (var connection = server.accept()) {
      Files.copy(file, connection.getOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
