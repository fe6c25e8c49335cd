package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.Message;
import io.heddle.model.Seeds;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.rowfile.FileChange;
import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.Dns;
import io.heddle.v1.Guard;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortGroup;
import io.heddle.v1.Qos;
import io.heddle.v1.Resource;
import io.heddle.v1.StaticRoute;
import io.heddle.v1.Transaction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** After any earlier file and any drift, pruning leaves the network that the file describes. */
public class RandomFilesTest {
  /** Has the subnet of one of the random networks. */
  private static final String OTHER =
      """
      - owner: other
      - network: {name: theirs, subnets: [10.0.1.0/24]}
      - port: {name: their-vm, network: theirs}
      - group: {name: their-group, ports: [their-vm]}
      - rule: {name: their-rule, target: their-group, verdict: deny}
      - service: {name: their-service, port: 80, address: 10.0.1.80, backends: [their-vm]}
      """;

  private static final Pattern SUFFIX = Pattern.compile("(?<=network_a_b)_[0-9a-f]+");

  private final TestCluster cluster = new TestCluster().forcing();
  private BiConsumer<RandomFile, List<Transaction>> judge = (file, log) -> {};

  /** Plays a seed, and shows all commits up to each file to a further judge. */
  public static void play(long seed, BiConsumer<RandomFile, List<Transaction>> judge) {
    var test = new RandomFilesTest();
    test.judge = judge;
    test.theSecondFileIsTheTruth(seed);
  }

  @ParameterizedTest
  @Seeds(
      value = 40,
      quick = 3,
      kept = {632775595, 20, 94, 852})
  void theSecondFileIsTheTruth(long seed) {
    var random = new Random(seed * 0x9e3779b97f4a7c15L);
    var newer = Optional.of(new Random(~seed * 0x9e3779b97f4a7c15L));
    var first = new RandomFile(random, newer);
    var second = new RandomFile(random, newer);
    cluster.declare(OTHER);
    var theirs = cluster.portable(RandomFilesTest::isTheirs);
    cluster.declare(first.text());
    checkAccess(first);
    var before = cluster.export();
    var lost = new HashSet<String>();
    for (int i = random.nextInt(4); i > 0; i--) {
      drift(random, lost, first);
    }
    assertDoesNotThrow(() -> cluster.declare(second.text()), first.text() + second.text());

    checkAccess(second);
    assertEquals(theirs, cluster.portable(RandomFilesTest::isTheirs));
    checkAddresses(before, lost);
    var alone = new TestCluster();
    alone.declare(OTHER);
    alone.declare(second.text());
    assertEquals(withoutChoices(alone), withoutChoices(cluster), second.text());
    // The export has all choices, so it gives the same rows, without leftovers or drift.
    cluster.assertUnchanged(cluster.exportedFile());
    var rebuilt = new TestCluster();
    rebuilt.declare(cluster.exportedFile());
    // It has no rows.
    var rows = second.text().lines().filter(line -> line.startsWith("- {kind")).toList();
    if (!rows.isEmpty()) {
      rebuilt.declare("- owner: team\n" + String.join("\n", rows));
    }
    assertEquals(List.of(), only(cluster, rebuilt), "left over");
    assertEquals(List.of(), only(rebuilt, cluster), "missing");
  }

  /** Other resources may name the one with the mistake, and are not reported for that. */
  @ParameterizedTest
  @Seeds(value = 20, quick = 2)
  void oneMistakeIsReportedOnce(long seed, @TempDir Path folder) throws Exception {
    var random = new Random(seed * 0x9e3779b97f4a7c15L);
    var newer = Optional.of(new Random(~seed * 0x9e3779b97f4a7c15L));
    cluster.declare(new RandomFile(random, newer).text());
    var lines = new ArrayList<>(new RandomFile(random, newer).text().lines().toList());
    int broken = 3 + random.nextInt(lines.size() - 3);
    lines.set(broken, lines.get(broken).replaceFirst("\\{", "{colour: red, "));
    var text = String.join("\n", lines);
    var file =
        (FileChange.Faulty)
            FileChange.read(
                    Optional.of(Files.writeString(folder.resolve("f.yaml"), text)),
                    ResourceFile.Options.NONE)
                .forcing(true);
    var refusal =
        assertThrows(
            CommandFailure.class,
            () ->
                ResourceCommit.of(
                    file.rest(),
                    cluster.rows(),
                    () -> new UUID(random.nextLong(), random.nextLong())));
    assertEquals(1, file.faults().size(), file.faults()::toString);
    assertEquals(List.of(file.rest().getMistake()), refusal.lines(), text);
  }

  /** The rows that one cluster has and another lacks. Of two like names, the later has a suffix. */
  private static List<String> only(TestCluster one, TestCluster other) {
    var rows = new ArrayList<>(one.portable(row -> true));
    rows.replaceAll(row -> SUFFIX.matcher(row).replaceAll(""));
    other.portable(row -> true).forEach(row -> rows.remove(SUFFIX.matcher(row).replaceAll("")));
    return rows;
  }

  private static boolean isTheirs(Row row) {
    return ExternalIds.existIn(row.kind())
        && ExternalIds.of(row.value()).values().stream()
            .anyMatch(value -> value.startsWith("their"));
  }

  private void checkAccess(RandomFile file) {
    var stored = new StoredAccess(cluster.rows());
    for (var probe : file.probes(cluster.rows())) {
      assertEquals(file.expected(probe), stored.verdict(probe), () -> probe + "\n" + file.text());
    }
    assertEquals(file.facts(), StoredFacts.of(cluster.rows()), file::text);
    judge.accept(file, cluster.log());
  }

  /** Ports with odd numbers leave their addresses to Heddle. */
  private void checkAddresses(List<Resource> before, Set<String> lost) {
    var after = cluster.export();
    for (var old : before) {
      for (var now : after) {
        var port = now.getPort();
        if (port.getName().matches("p[135]") && port.getName().equals(old.getPort().getName())) {
          assertEquals(old.getPort().getMac(), port.getMac());
          var subnets =
              after.stream()
                  .map(Resource::getNetwork)
                  .filter(own -> own.getName().equals(port.getNetwork()))
                  .findFirst()
                  .orElseThrow()
                  .getSubnetsList();
          for (var address : old.getPort().getAddressesList()) {
            boolean fits =
                Addresses.subnets(subnets).anyMatch(own -> own.contains(Addresses.parse(address)));
            assertEquals(fits, port.getAddressesList().contains(address), address);
          }
        }
        var floating = now.getFloating();
        if (floating.getPort().matches("p[135]")
            && floating.getPort().equals(old.getFloating().getPort())
            && !lost.contains(floating.getPort())) {
          assertEquals(old.getFloating().getAddress(), floating.getAddress());
        }
        var service = now.getService();
        if (service.getName().equals(old.getService().getName())
            && service.getAddress().startsWith("198.")
            && old.getService().getAddress().startsWith("198.")) {
          assertEquals(old.getService().getAddress(), service.getAddress());
        }
        var network = now.getNetwork();
        if (network.getRouter().equals(old.getNetwork().getRouter())
            && network.getOutsideCount() > 0
            && old.getNetwork().getOutsideCount() > 0) {
          assertEquals(old.getNetwork().getOutside(0), network.getOutside(0));
        }
      }
    }
  }

  private static List<Resource> withoutChoices(TestCluster cluster) {
    var all = new ArrayList<Resource>();
    for (var one : cluster.export()) {
      var plain = one.toBuilder();
      switch (one.getKindCase()) {
        case NETWORK ->
            plain
                .getNetworkBuilder()
                .clearOutside()
                .clearSubnets()
                .addAllSubnets(
                    Addresses.texts(Addresses.subnets(one.getNetwork().getSubnetsList()).toList()));
        case PORT ->
            plain
                .getPortBuilder()
                .clearMac()
                .clearIfaceId()
                .clearAddresses()
                .addAddresses("" + one.getPort().getAddressesCount());
        case RULE -> plain.getRuleBuilder().clearAcls();
        case FLOATING -> {
          if (!one.getFloating().getPort().isEmpty()) {
            plain.getFloatingBuilder().clearAddress().clearInside();
          }
        }
        case SERVICE ->
            plain
                .getServiceBuilder()
                .clearVips()
                .setAddress(one.getService().getAddress().substring(0, 3));
        default -> {}
      }
      all.add(plain.build());
    }
    all.sort(Comparator.comparing(one -> Resources.typed(one).subject()));
    return all;
  }

  /**
   * Edits or deletes a row, which the next plan must notice.
   *
   * @param lost gets the ports whose floating IP is forgotten
   */
  private void drift(Random random, Set<String> lost, RandomFile file) {
    var rows = new TreeMap<String, Row>();
    Stream.<Class<? extends Message>>of(
            LogicalSwitchPort.class,
            Acl.class,
            Nat.class,
            StaticRoute.class,
            DhcpOptions.class,
            PortGroup.class,
            Dns.class,
            Qos.class,
            AddressSet.class,
            Guard.class,
            LogicalRouterPolicy.class,
            LoadBalancer.class,
            LoadBalancerHealthCheck.class)
        .flatMap(type -> cluster.rows().rows(type).values().stream())
        .filter(one -> !isTheirs(one) && !one.name().startsWith("theirs"))
        .forEach(one -> rows.put(cluster.portable(one), one));
    var row = List.copyOf(rows.values()).get(random.nextInt(rows.size()));
    int how = random.nextInt(5);
    if (row.value() instanceof LogicalSwitchPort port && port.getType().isEmpty()) {
      cluster.edit(
          LogicalSwitchPort.class,
          row,
          own ->
              switch (how) {
                case 0 -> own.toBuilder().clearPortGroups().build();
                case 1 ->
                    !own.hasDhcpv4Options()
                        ? own.toBuilder().clearPortGroups().build()
                        : own.toBuilder().clearDhcpv4Options().build();
                case 2 ->
                    own.toBuilder()
                        .clearPortSecurity()
                        .addPortSecurity("52:54:00:00:09:09")
                        .build();
                case 3 ->
                    own.toBuilder()
                        .clearAddresses()
                        .addAddresses("52:54:00:00:09:09 10.9.9.9")
                        .build();
                default -> own.toBuilder().setEnabled(false).build();
              });
    } else if (row.value() instanceof Acl && how < 3) {
      cluster.edit(
          Acl.class,
          row,
          acl ->
              (how == 0
                      ? acl.toBuilder().setMatch("ip")
                      : acl.toBuilder().setPriority(9).setAction("allow"))
                  .build());
    } else if (row.value() instanceof LoadBalancer) {
      cluster.edit(LoadBalancer.class, row, service -> service.toBuilder().clearVips().build());
    } else {
      lost.add(ExternalIds.of(row.value()).getOrDefault("heddle-port", ""));
      cluster.commit(Edit.transaction(Edit.delete(row.kind().type(), row.uuid())));
    }
    assertNotEquals(0, cluster.plan(file.text()).transaction().getOperationsCount(), row::toString);
  }
}
