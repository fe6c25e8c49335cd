package io.heddle.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.Observation;
import io.heddle.runtime.JoinQueue;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The store refuses the host's address as long as its chassis is missing. */
class FactWriterTest {
  private static final Encap ADDRESS =
      Encap.newBuilder().setChassis("hv1").setType("geneve").setIp("192.0.2.1").build();

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final Loop host = scheduler.loop("host");
  private final MemoryStore store = new MemoryStore();
  private final FactWriter writer =
      new FactWriter(
          store, scheduler, host, host, () -> host.execute(this::compare), new JoinQueue());

  @Test
  void forgetsARefusalThatArrivesAfterItsCauseHasGone() {
    compare();
    store
        .commit(Edit.observation(List.of(Edit.put(Chassis.newBuilder().setName("hv1").build()))))
        .join();
    writer.retryRefused();
    time.runFor(Duration.ofSeconds(5));
    assertEquals(List.of(), List.copyOf(writer.refusals()));
    assertEquals(1, store.snapshot().rows(Encap.class).size());
  }

  @Test
  void comesToRestIfTheCauseStays() {
    compare();
    writer.retryRefused();
    time.runFor(Duration.ofSeconds(5));
    long tasks = time.tasks();
    time.runFor(Duration.ofMinutes(1));
    assertEquals(tasks, time.tasks());
    assertEquals(1, writer.refusals().size());
  }

  private void compare() {
    boolean missing = store.snapshot().rows(Encap.class).isEmpty();
    writer.write(
        new Observation(List.of(), missing ? List.of(Edit.put(ADDRESS)) : List.of(), List.of()));
  }
}
