package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.MemoryStore;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the chassis that a port is requested for determines whether the port is up. */
class RequestedChassisTest {
  private static final Duration QUIET = Duration.ofMillis(300);

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();
  private final PortStatus status =
      new PortStatus(
          store,
          progress,
          snapshot -> Ownership.sole("m1", 1),
          (host, revision) -> CompletableFuture.completedFuture(null),
          scheduler);

  @BeforeEach
  void start() {
    for (int number = 1; number <= 2; number++) {
      commit(Edit.observation(TestNetwork.chassis("hv" + number, number, "geneve")));
      progress.connected(chassis("hv" + number));
    }
    commit(
        Edit.observation(
            List.of(
                TestNetwork.logicalSwitch("s1"),
                TestNetwork.port("p1", "s1", TestNetwork.address(1)))));
  }

  @AfterEach
  void stop() {
    status.close();
  }

  private void commit(Transaction transaction) {
    assertInstanceOf(Outcome.Committed.class, store.commit(transaction).join());
  }

  private UUID chassis(String name) {
    return store.snapshot().named(Schema.rows().kind(Chassis.class), name).iterator().next();
  }

  private UUID port() {
    return store
        .snapshot()
        .named(Schema.rows().kind(LogicalSwitchPort.class), "p1")
        .iterator()
        .next();
  }

  private void request(String chassis) {
    var row = LogicalSwitchPort.newBuilder().putOptions("requested-chassis", chassis).build();
    commit(Edit.transaction(Edit.update(port(), row, "options")));
  }

  private void confirm(String chassis) {
    progress.installed(chassis(chassis), store.snapshot().revision());
  }

  private boolean isUp() {
    return store.snapshot().get(LogicalSwitchPort.class, port()).orElseThrow().getUp();
  }

  @Test
  void onlyTheRequestedChassisBringsThePortUp() {
    request("hv1");
    commit(Edit.observation(TestNetwork.bind("p1", "hv2", 1)));
    confirm("hv2");
    time.stays("it is down", QUIET, () -> !isUp());
    commit(Edit.observation(TestNetwork.bind("p1", "hv1", 1)));
    confirm("hv1");
    time.becomes(true, this::isUp);
    commit(Edit.observation(TestNetwork.bind("p1", "hv2", 2)));
    time.stays("it is up", QUIET, this::isUp);
  }

  /**
   * The interface at the other chassis already exists, but that chassis has no flows for the port
   * yet.
   */
  @Test
  void thePortIsDownUntilTheNewChassisConfirms() {
    commit(Edit.observation(TestNetwork.bind("p1", "hv2", 1)));
    commit(Edit.observation(TestNetwork.bind("p1", "hv1", 1)));
    confirm("hv1");
    confirm("hv2");
    time.becomes(true, this::isUp);
    request("hv1");
    time.stays("it is up where it was", QUIET, this::isUp);
    request("hv2");
    time.becomes(false, this::isUp);
    confirm("hv2");
    time.becomes(true, this::isUp);
  }

  /** Neutron reports a port that goes down to Nova, and removes its floating IP from the host. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMigratingPortStaysUp(boolean announced) {
    request("hv1,hv2");
    commit(Edit.observation(TestNetwork.bind("p1", "hv1", 1)));
    commit(Edit.observation(TestNetwork.bind("p1", "hv2", 1)));
    confirm("hv1");
    confirm("hv2");
    time.becomes(true, this::isUp);
    if (announced) {
      var claims = store.snapshot().index(PortBinding.class, "chassis", chassis("hv2").toString());
      var arrived = PortBinding.newBuilder().setArrival(1).build();
      commit(Edit.observation(Edit.update(claims.iterator().next(), arrived, "arrival")));
      time.stays("it is up after the VM has arrived", QUIET, this::isUp);
    }
    request("hv2");
    time.stays("it is up after the migration", QUIET, this::isUp);
  }

  @Test
  void theRequestMatchesTheHostnameUnlessAChassisHasThatName() {
    request("rack7");
    commit(Edit.observation(TestNetwork.bind("p1", "hv1", 1)));
    confirm("hv1");
    time.stays("it is down", QUIET, () -> !isUp());
    var named = Chassis.newBuilder().setHostname("rack7").build();
    commit(Edit.observation(Edit.update(chassis("hv1"), named, "hostname")));
    confirm("hv1");
    time.becomes(true, this::isUp);
    commit(Edit.observation(TestNetwork.chassis("rack7", 7, "geneve")));
    time.becomes(false, this::isUp);
  }
}
