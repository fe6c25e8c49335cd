package io.heddle.compiler;

import io.heddle.model.MemoryStore;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import io.heddle.v1.SharedTunnel;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EncapsulationChangeTest {
  private static final UUID GLOBAL = new UUID(1, 1);
  private static final UUID A = new UUID(2, 1);
  private static final UUID B = new UUID(2, 2);
  private static final UUID OF_A = new UUID(3, 1);
  private static final UUID OF_B = new UUID(3, 2);
  private static final Duration LONG = EncapsulationChange.GRACE.multipliedBy(5);

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();
  private CompletableFuture<Void> probes = CompletableFuture.completedFuture(null);
  private final EncapsulationChange change =
      new EncapsulationChange(
          store, progress, s -> Ownership.sole("m1", 1), trial -> probes.copy(), time.process());

  @BeforeEach
  void begin() {
    progress.divided(1, Set.of(), Set.of(A, B), Set.of());
    observe(Edit.put(A, Chassis.newBuilder().setName("a").build()));
    observe(Edit.put(B, Chassis.newBuilder().setName("b").build()));
  }

  @AfterEach
  void close() {
    change.close();
  }

  private void observe(Operation operation) {
    store.commit(Edit.observation(operation)).join();
  }

  private void want(String encapsulation) {
    var row = NbGlobal.newBuilder().putOptions(TunnelPlan.OPTION, encapsulation).build();
    store.commit(Edit.transaction(Edit.put(GLOBAL, row))).join();
  }

  private void port(UUID row, UUID chassis, boolean own) {
    observe(
        Edit.put(
            row,
            SharedTunnel.newBuilder()
                .setChassis(chassis.toString())
                .setEncapsulation("gre")
                .setUse("prepared")
                .setOwn(own)
                .build()));
  }

  private String use(UUID row) {
    return store.snapshot().get(SharedTunnel.class, row).orElseThrow().getUse();
  }

  private void installed(UUID... all) {
    long revision = store.snapshot().revision();
    progress.compiled(revision);
    for (var chassis : all) {
      progress.installed(chassis, revision);
    }
  }

  private void staysAt(String use, UUID row) {
    time.stays("no switch has confirmed more", LONG, () -> use(row).equals(use));
  }

  @Test
  void othersSendToAHostOnceItReceivesAndItIsSettledOnceTheyAllDo() {
    want("gre");
    port(OF_A, A, false);
    staysAt("prepared", OF_A);
    installed(A);
    time.becomes("preferred", () -> use(OF_A));
    installed(A);
    staysAt("preferred", OF_A);
    installed(A, B);
    time.becomes("settled", () -> use(OF_A));
  }

  @Test
  void aPortOfTheHostsOwnSettingsIsSpare() {
    port(OF_A, A, true);
    port(OF_B, B, false);
    installed(A, B);
    time.becomes("spare", () -> use(OF_A));
    staysAt("prepared", OF_B);
    want("gre");
    installed(A, B);
    time.becomes("preferred", () -> use(OF_A));
  }

  @Test
  void withoutTheOptionAllHostsFirstNeedTheirOwnTunnels() {
    want("gre");
    port(OF_A, A, false);
    port(OF_B, B, false);
    installed(A, B);
    time.becomes("preferred", () -> use(OF_A));
    time.becomes("preferred", () -> use(OF_B));
    installed(A, B);
    time.becomes("settled", () -> use(OF_A));
    time.becomes("settled", () -> use(OF_B));
    probes = new CompletableFuture<>();
    want("");
    var replaceable = SharedTunnel.newBuilder().setReplaceable(true).build();
    observe(Edit.update(OF_A, replaceable, "replaceable"));
    staysAt("settled", OF_A);
    observe(Edit.update(OF_B, replaceable, "replaceable"));
    staysAt("settled", OF_A);
    probes.complete(null);
    time.becomes("spare", () -> use(OF_A));
    time.becomes("spare", () -> use(OF_B));
    staysAt("spare", OF_A);
    installed(A, B);
    time.becomes("prepared", () -> use(OF_A));
  }

  @Test
  void onlyAHostThatJoinsLaterNeedsNoProbes() {
    probes = new CompletableFuture<>();
    want("gre");
    port(OF_A, A, false);
    installed(A);
    time.becomes("spare", () -> use(OF_A));
    staysAt("spare", OF_A);
    probes.complete(null);
    time.becomes("preferred", () -> use(OF_A));

    probes = new CompletableFuture<>();
    var late = new UUID(2, 3);
    var ofLate = new UUID(3, 3);
    observe(Edit.put(late, Chassis.newBuilder().setName("late").build()));
    port(ofLate, late, false);
    port(OF_B, B, false);
    installed(late, B);
    time.becomes("preferred", () -> use(ofLate));
    time.becomes("spare", () -> use(OF_B));
  }
}
