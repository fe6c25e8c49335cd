package io.heddle.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.progress.Progress;
import io.heddle.runtime.VirtualTime;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which commits wake the thread that reports to {@link Progress}. */
class PendingHostsTest {
  private static final UUID HOST = new UUID(1, 1);

  private final Progress progress = new Progress();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final PendingHosts pending =
      new PendingHosts(progress, tasks::add, new VirtualTime(1).process());

  @BeforeEach
  void connect() {
    progress.divided(1, Set.of(), Set.of(HOST), Set.of());
    pending.unknown(1, List.of());
    runTasks();
    install(1);
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void install(long revision) {
    progress.compiled(revision);
    progress.installed(HOST, revision);
  }

  @Test
  void commitsThatConcernNoHostNeedNoTask() {
    var installed = progress.whenInstalled(3);
    pending.committed(2, List.of());
    pending.committed(3, List.of());
    assertEquals(0, tasks.size());
    assertFalse(installed.isDone());
    install(3);
    assertTrue(installed.isDone());
  }

  @Test
  void aRevisionThatIsInstalledAlreadyEndsItsWaitsInATask() {
    var installed = progress.whenInstalled(2);
    install(2);
    pending.committed(2, List.of());
    assertFalse(installed.isDone());
    runTasks();
    assertTrue(installed.isDone());
  }

  @Test
  void aLaterCommitDoesNotOvertakeOneThatConcernsAHost() {
    var installed = progress.whenInstalled(2);
    pending.committed(2, List.of(HOST));
    pending.committed(3, List.of());
    install(3);
    assertFalse(installed.isDone());
    runTasks();
    assertFalse(installed.isDone());
    pending.agrees(HOST, 3, 0);
    runTasks();
    assertTrue(installed.isDone());
  }
}
