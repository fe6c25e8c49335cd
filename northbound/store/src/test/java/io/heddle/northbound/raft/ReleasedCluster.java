package io.heddle.northbound.raft;

import io.heddle.model.apply.Restoration;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the folders of three members for {@link ReleasedDataTest}. Each member has committed rows.
 * m3 has then stopped and missed the last commits, m2 has stopped, and m1 was killed. Run it with
 * the classes of the release. Arguments: the archive of a store with rows of all kinds, an empty
 * directory, and the output without its ending.
 */
public final class ReleasedCluster {
  private static final List<String> MEMBERS = List.of("m1", "m2", "m3");

  private ReleasedCluster() {}

  public static void main(String[] arguments) throws IOException {
    var single = Path.of(arguments[1], "single");
    var data = Path.of(arguments[1], "cluster");
    ReleasedStore.unpack(Path.of(arguments[0]), single);
    var stores = open(data);
    try (var source = RaftStore.open(StoreSettings.alone(single))) {
      var version = source.snapshot().rows(ClusterVersion.class).values().iterator().next();
      stores.get(0).commit(Edit.observation(Edit.put(version.uuid(), version.value()))).join();
      ReleasedStore.admitClients(source);
      var backup = new ByteArrayOutputStream();
      SnapshotFile.write(source.snapshot(), backup);
      stores.get(0).commit(Restoration.of(backup.toByteArray())).join();
    }
    for (int i = 0; i < 30; i++) {
      addNetwork(stores.get(i % 3), i);
    }
    stores.get(2).close();
    for (int i = 30; i < 40; i++) {
      addNetwork(stores.get(i % 2), i);
    }
    Files.writeString(
        Path.of(arguments[2] + ".txt"), ReleasedStore.outcomes(stores.get(1).snapshot()));
    stores.get(1).close();
    ReleasedStore.pack(data, Path.of(arguments[2] + ".zip"));
    System.exit(0);
  }

  private static List<RaftStore> open(Path data) throws IOException {
    var addresses = new TreeMap<String, InetSocketAddress>();
    for (var member : MEMBERS) {
      try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        addresses.put(member, (InetSocketAddress) free.getLocalSocketAddress());
      }
    }
    var opening =
        MEMBERS.stream()
            .map(
                member ->
                    CompletableFuture.supplyAsync(
                        () -> open(data, member, addresses), task -> new Thread(task).start()))
            .toList();
    return opening.stream().map(CompletableFuture::join).toList();
  }

  private static RaftStore open(Path data, String member, Map<String, InetSocketAddress> all) {
    var others = new TreeMap<>(all);
    var own = others.remove(member);
    return RaftStore.open(StoreSettings.alone(data.resolve(member)).clustered(member, own, others));
  }

  private static void addNetwork(RaftStore store, int number) {
    var name = "cluster-" + number;
    var network = LogicalSwitch.newBuilder().setName(name).putOtherConfig("subnet", "10.9.0.0/24");
    var port = LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch(name);
    store
        .commit(
            Edit.transaction(
                Edit.put(network.build()), Edit.put(port.addAddresses("dynamic").build())))
        .join();
  }
}
