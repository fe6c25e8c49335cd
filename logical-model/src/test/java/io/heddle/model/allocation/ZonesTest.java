package io.heddle.model.allocation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.TestRows;
import io.heddle.model.Thorough;
import io.heddle.model.apply.Restoration;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.state.TakenNumbers;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The connection tracking zones of ports at their chassis. */
class ZonesTest {
  private static final int ZONES = 24_575;

  private final TestRows rows = new TestRows();
  private int ofport;

  @BeforeEach
  void hosts() {
    rows.commit(Edit.put(TestRows.chassis("hv1")), Edit.put(TestRows.chassis("hv2")));
  }

  private void beginAt(int format) {
    rows.snapshot = FirstRows.ofFormat(format);
    hosts();
  }

  private PortBinding.Builder binding(String chassis, String port) {
    return PortBinding.newBuilder()
        .setChassis(chassis)
        .setLogicalPort(port)
        .setInterface("tap-" + port)
        .setOfport(++ofport);
  }

  private Operation bind(String chassis, String port) {
    return Edit.put(binding(chassis, port).build());
  }

  private Row row(String port) {
    var found = rows.snapshot.index(PortBinding.class, "logical_port", port);
    assertEquals(1, found.size(), port);
    return rows.snapshot.row(PortBinding.class, found.iterator().next()).orElseThrow();
  }

  private int zone(String port) {
    return row(port).as(PortBinding.class).getCtZone();
  }

  private Operation unbind(String port) {
    return Edit.delete(PortBinding.class, row(port).uuid());
  }

  @Test
  void eachBoundPortHasItsOwnZone() throws IOException {

    rows.observe(bind("hv1", "a"), bind("hv1", "b"), bind("hv2", "c"));
    assertEquals(List.of(1, 2, 1), List.of(zone("a"), zone("b"), zone("c")));
    rows.observe(Edit.put(row("a").uuid(), binding("hv1", "a").build()));
    assertEquals(1, zone("a"), "its interface has another number");
    rows.observe(unbind("a"));
    rows.snapshot = TestRows.reloaded(rows.snapshot);
    rows.observe(bind("hv1", "d"), bind("hv1", "a"));
    assertEquals(List.of(3, 4), List.of(zone("d"), zone("a")), "1 was returned last");
    rows.observe(Edit.put(row("a").uuid(), binding("hv2", "a").build()));
    assertEquals(2, zone("a"), "it is at another chassis");
    rows.commit(Edit.delete(Chassis.class, "hv1"));
    assertEquals(1, rows.snapshot.pools.keySet().stream().filter(p -> p.contains("zone")).count());
  }

  private LogicalRouter router(int number) {
    return rows.row(LogicalRouter.class, "r" + number).as(LogicalRouter.class);
  }

  @Test
  void routersOfFormat6WaitForAZone() {
    beginAt(6);
    int zones = 8_192;
    rows.commit(
        IntStream.rangeClosed(0, zones)
            .mapToObj(i -> Edit.put(LogicalRouter.newBuilder().setName("r" + i).build()))
            .toArray(Operation[]::new));
    var waiting = router(zones);
    assertEquals(0, waiting.getNatZone());
    int free = router(7).getNatZone();
    rows.commit(Edit.delete(LogicalRouter.class, "r7"));
    assertEquals(waiting.toBuilder().setNatZone(free).build(), router(zones));
  }

  @Test
  void routersGetNoZoneOfOvnKubernetes() {

    int zones = 8_192 - 5;
    rows.commit(
        IntStream.rangeClosed(0, zones)
            .mapToObj(i -> Edit.put(LogicalRouter.newBuilder().setName("r" + i).build()))
            .toArray(Operation[]::new));
    assertEquals(63_999, router(63_999 - 57_344).getNatZone());
    assertEquals(64_005, router(64_000 - 57_344).getNatZone());
    assertEquals(24_576, router(zones).getNatZone());
  }

  private void routers(int first, int count) {
    rows.commit(
        IntStream.range(first, first + count)
            .mapToObj(i -> Edit.put(LogicalRouter.newBuilder().setName("r" + i).build()))
            .toArray(Operation[]::new));
  }

  @Test
  @Thorough
  void moreThanTwentyThousandRoutersHaveZonesOfTheirOwn() {

    int most = 8_192 - 5 + 16_384;
    routers(0, 16_384);
    routers(16_384, most + 1 - 16_384);
    var zones =
        IntStream.range(0, most)
            .map(i -> router(i).getNatZone())
            .boxed()
            .collect(Collectors.toSet());
    assertEquals(most, zones.size());
    assertTrue(
        zones.stream().allMatch(zone -> zone >= 57_344 || (zone >= 24_576 && zone < 40_960)),
        "none is a zone of ports or containers");
    assertEquals(0, router(most).getNatZone());
    int free = router(20_000).getNatZone();
    rows.commit(Edit.delete(LogicalRouter.class, "r20000"));
    assertEquals(free, router(most).getNatZone());
  }

  @Test
  void portsKeepTheirZonesWhenRoutersGetThatRange() throws IOException {
    beginAt(6);
    var pool = "zone/" + rows.uuid(Chassis.class, "hv1");
    rows.snapshot = TakenNumbers.in(rows.snapshot, pool, 1, 24_575);
    rows.observe(bind("hv1", "old"));
    routers(0, 8_193);
    assertEquals(List.of(24_576, 0), List.of(zone("old"), router(8_192).getNatZone()));

    rows.observe(FirstRows.format(FormatVersion.VERSION));
    assertEquals(List.of(24_576, 24_577), List.of(zone("old"), router(8_192).getNatZone()));
    rows.snapshot = TestRows.reloaded(rows.snapshot);
    rows.observe(bind("hv1", "new"));
    assertEquals(1, zone("new"), "the next zone is a router's");

    var backup = new ByteArrayOutputStream();
    SnapshotFile.write(rows.snapshot, backup);
    rows.commit(Edit.delete(LogicalRouter.class, "r8192"));
    rows.commit(Restoration.of(backup.toByteArray()));
    assertEquals(List.of(24_576, 24_577), List.of(zone("old"), router(8_192).getNatZone()));
  }

  @Test
  void boundPortsOfFormat5GetZonesWithTheRaise() throws IOException {
    beginAt(5);
    rows.observe(bind("hv1", "a"), bind("hv1", "b"));
    assertEquals(0, zone("a"));

    assertEquals(rows.snapshot.pools, TestRows.reloaded(rows.snapshot).pools);
    var older = new ByteArrayOutputStream();
    SnapshotFile.write(rows.snapshot, older);

    rows.observe(FirstRows.format(FormatVersion.VERSION));
    assertEquals(3, zone("a") + zone("b"));
    assertEquals(3, rows.changes.size(), "the version and both ports: " + rows.changes);
    assertEquals(rows.snapshot.pools, TestRows.reloaded(rows.snapshot).pools);

    rows.commit(Restoration.of(older.toByteArray()));
    assertEquals(3, zone("a") + zone("b"), "a backup from before");
  }

  @Test
  void backupsContainZones() throws IOException {

    rows.observe(bind("hv1", "gone"), bind("hv1", "a"));
    rows.observe(unbind("gone"));
    var backup = new ByteArrayOutputStream();
    SnapshotFile.write(rows.snapshot, backup);
    rows.snapshot = FirstRows.NEW_STORE;
    rows.commit(Restoration.of(backup.toByteArray()));
    assertEquals(2, zone("a"));
    rows.observe(bind("hv1", "b"));
    assertEquals(3, zone("b"));
  }

  private List<String> problems() {
    return new RowProblems()
            .follow(rows.snapshot, Difference.between(Snapshot.empty(), rows.snapshot))
            .orElse(List.of())
            .stream()
            .map(problem -> problem.kind() + " " + problem.name() + ": " + problem.message())
            .sorted()
            .toList();
  }

  /** Leaves only the first and the last zones of hv1 free, as if it had many more ports. */
  private void crowd() {
    var pool = "zone/" + rows.uuid(Chassis.class, "hv1");
    rows.snapshot = TakenNumbers.in(rows.snapshot, pool, 3, ZONES - 2);
  }

  @Test
  void portsWithoutAZoneAreAProblemAndGetTheNextFreeOne() throws IOException {

    crowd();
    rows.observe(bind("hv1", "a"), bind("hv1", "b"), bind("hv1", "c"), bind("hv1", "d"));
    var used = Stream.of("a", "b", "c", "d").map(this::zone).toList();
    assertEquals(List.of(1, 2, ZONES - 1, ZONES), used.stream().sorted().toList());
    rows.observe(bind("hv1", "late"), bind("hv1", "later"), bind("hv2", "elsewhere"));
    assertEquals(List.of(0, 0, 1), List.of(zone("late"), zone("later"), zone("elsewhere")));
    var why = ": all connection tracking zones of chassis hv1 are taken; move VMs to other chassis";
    assertEquals(
        List.of("LogicalSwitchPort late" + why, "LogicalSwitchPort later" + why), problems());

    rows.snapshot = TestRows.reloaded(rows.snapshot);
    crowd();
    int freed = zone("b");
    rows.observe(unbind("b"));
    assertEquals(List.of(freed), List.of(zone("late") + zone("later")));
    assertEquals(1, problems().size());
    rows.observe(unbind("c"), unbind("d"));
    assertTrue(zone("late") != 0 && zone("later") != 0);
    assertEquals(List.of(), problems());
  }
}
