package io.heddle.northbound.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChassisNumbersTest {
  private static final UUID GLOBAL = new UUID(1, 1);
  private static final UUID HV1 = new UUID(2, 1);
  private static final UUID HV2 = new UUID(2, 2);

  /** Many turns of the writer. */
  private static final Duration LONG = Duration.ofSeconds(30);

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();
  private final ChassisNumbers numbers = new ChassisNumbers(store, progress, scheduler);

  @BeforeEach
  void begin() {
    progress.divided(1, Set.of(), Set.of(), Set.of());
    observe(Edit.put(GLOBAL, NbGlobal.getDefaultInstance()));
    observe(
        Edit.put(HV1, Chassis.newBuilder().setName("hv1").build()),
        Edit.put(HV2, Chassis.newBuilder().setName("hv2").build()));
  }

  @AfterEach
  void close() {
    numbers.close();
  }

  /** Commits the operations and returns the revision. */
  private long observe(Operation... operations) {
    store.commit(Edit.observation(operations)).join();
    return store.snapshot().revision();
  }

  private long raise(long to) {
    return observe(Edit.update(GLOBAL, NbGlobal.newBuilder().setNbCfg(to).build(), "nb_cfg"));
  }

  private List<Row> rows(UUID chassis) {
    var snapshot = store.snapshot();
    return snapshot.rows(ChassisPrivate.class).values().stream()
        .filter(row -> row.as(ChassisPrivate.class).getChassis().equals(chassis.toString()))
        .toList();
  }

  /** The numbers in all rows of the chassis, of which there should be one. */
  private List<Long> numbers(UUID chassis) {
    return rows(chassis).stream().map(r -> r.as(ChassisPrivate.class).getNbCfg()).toList();
  }

  @Test
  void numberIsWrittenOnceTheChassisHasConfirmedIt() {
    long first = raise(7);
    progress.connected(HV1);
    time.stays("it has confirmed none", LONG, () -> numbers(HV1).isEmpty());
    progress.installed(HV1, first);
    time.becomes(List.of(7L), () -> numbers(HV1));
    var row = rows(HV1).get(0);
    var ids = ChassisPrivate.newBuilder().putExternalIds("neutron:agent", "alive").build();
    observe(Edit.update(row.uuid(), ids, "external_ids"));
    long second = raise(8);
    time.stays("it has not confirmed that", LONG, () -> numbers(HV1).equals(List.of(7L)));
    long before = scheduler.clock().millis();
    progress.installed(HV1, second);
    time.becomes(List.of(8L), () -> numbers(HV1));
    var seen = rows(HV1).get(0).as(ChassisPrivate.class);
    assertTrue(seen.getNbCfgTimestamp() >= before);
    assertEquals(Map.of("neutron:agent", "alive"), seen.getExternalIdsMap());
    assertEquals(List.of(), numbers(HV2), "it is not connected");
  }

  @Test
  void disconnectedChassisKeepsItsLastNumber() {
    long first = raise(1);
    for (var chassis : List.of(HV1, HV2)) {
      progress.connected(chassis);
      progress.installed(chassis, first);
      time.becomes(List.of(1L), () -> numbers(chassis));
    }
    progress.gone(HV1);
    long second = raise(2);
    progress.installed(HV2, second);
    time.becomes(List.of(2L), () -> numbers(HV2));
    progress.connected(HV1);
    time.stays("it has confirmed nothing yet", LONG, () -> numbers(HV1).equals(List.of(1L)));
  }

  @Test
  void allNumbersAreWrittenInOneCommit() {
    var both = Set.of(HV1, HV2);
    progress.divided(2, Set.of(), both, Set.of());
    both.forEach(chassis -> progress.installed(chassis, 1_000));
    time.eventually(
        "both have rows", () -> both.stream().allMatch(c -> numbers(c).equals(List.of(0L))));
    raise(1);
    time.becomes(List.of(1L), () -> numbers(HV1));
    assertEquals(List.of(1L), numbers(HV2));
    long revision = store.snapshot().revision();
    both.forEach(chassis -> progress.installed(chassis, 2_000));
    time.stays("nothing is new", LONG, () -> store.snapshot().revision() == revision);
  }

  /** Each chassis has always confirmed the number before the newest one. */
  @Test
  void frequentIncreasesDoNotDelayTheNumbers() {
    progress.connected(HV1);
    long revision = raise(1);
    var seen = new HashSet<Long>();
    for (int number = 2; number < 200; number++) {
      long earlier = revision;
      revision = raise(number);
      progress.installed(HV1, earlier);
      time.runFor(Duration.ofMillis(500));
      seen.addAll(numbers(HV1));
    }
    assertTrue(seen.size() > 50, seen::toString);
  }

  @Test
  void failedCommitIsRetried() {
    long revision = raise(1);
    store.available(false);
    progress.connected(HV1);
    progress.installed(HV1, revision);
    time.stays("there is no row", LONG, () -> numbers(HV1).isEmpty());
    store.available(true);
    time.becomes(List.of(1L), () -> numbers(HV1));
  }
}
