package io.heddle.it.packets;

import static io.heddle.compiler.TestNetwork.bind;
import static io.heddle.compiler.TestNetwork.logicalSwitch;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.heddle.compiler.TestNetwork;
import io.heddle.model.Rotation;
import io.heddle.model.store.Edit;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The VMs of a host start at random times, while one of them floods the controller with questions.
 * {@code LeaseBench} does the same with 2,000 VMs.
 */
@Timeout(300)
@Tag("long")
class LeaseIT {
  private static final long SEED = Rotation.seed("LeaseIT");
  private static final int VMS = 20;
  private static final int STARTS_MS = 1_000;
  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(60);

  private static List<Operation> rows() {
    var options =
        DhcpOptions.newBuilder()
            .setCidr("10.0.0.0/24")
            .putOptions("server_id", "10.0.0.254")
            .putOptions("server_mac", "02:00:00:00:00:ff")
            .putOptions("lease_time", "3600");
    var uuid = new UUID(0x4000, 1L << 63);
    var rows = new ArrayList<>(TestNetwork.chassis("hv0", 0, "geneve"));
    rows.add(logicalSwitch("s"));
    rows.add(Edit.put(uuid, options.build()));
    for (int vm = 1; vm <= VMS; vm++) {
      rows.add(
          Edit.put(
              LogicalSwitchPort.newBuilder()
                  .setName("p" + vm)
                  .setLogicalSwitch("s")
                  .addAddresses("02:00:00:00:00:%02x 10.0.0.%d".formatted(vm, vm))
                  .setDhcpv4Options(uuid.toString())
                  .build()));
      rows.add(bind("p" + vm, "hv0", vm));
    }
    return rows;
  }

  private static DhcpClient client(int vm, DummySwitch host, long starts) {
    var mac = new byte[] {2, 0, 0, 0, 0, (byte) vm};
    return new DhcpClient("p" + vm, mac, host.sentBy("p" + vm), starts);
  }

  @Test
  void aFloodOfQuestionsCostsNoOtherVmItsLease() throws Exception {
    var random = new Random(SEED);
    var all = IntStream.rangeClosed(1, VMS).boxed().toList();
    var ports = all.stream().collect(Collectors.toMap(vm -> vm, vm -> "p" + vm));
    try (var pool = new SwitchPool(1);
        var network = new SingleSwitchNetwork(pool, rows(), ports);
        var flooder = network.host().connect();
        var control = network.host().connect()) {
      long start = System.nanoTime();
      var clients =
          all.stream()
              .collect(
                  Collectors.toMap(
                      Function.identity(),
                      vm -> {
                        long delay = TimeUnit.MILLISECONDS.toNanos(random.nextInt(STARTS_MS));
                        return client(vm, network.host(), start + delay);
                      }));
      var noisy = clients.remove(1 + random.nextInt(VMS));
      var flooding = new AtomicBoolean(true);
      var flood = CompletableFuture.supplyAsync(() -> noisy.flood(flooder, flooding));
      while (clients.values().stream().anyMatch(DhcpClient::waits)
          && System.nanoTime() - start < PATIENCE) {
        clients.values().stream()
            .filter(DhcpClient::waits)
            .forEach(client -> client.step(control, System.nanoTime()));
        LockSupport.parkNanos(5_000_000);
      }
      flooding.set(false);
      long questions = flood.join();
      clients.forEach(
          (vm, client) ->
              assertArrayEquals(
                  new byte[] {10, 0, 0, (byte) (int) vm},
                  client.lease(),
                  () -> "p" + vm + " beside " + questions + " questions, seed " + SEED));
    }
  }
}
