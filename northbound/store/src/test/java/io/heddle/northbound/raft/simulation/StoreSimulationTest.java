package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Throwables;
import io.heddle.model.Seeds;
import io.heddle.model.Thorough;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real store under seeded faults. {@code make simulate STORE=1} runs further seeds. */
@ExtendWith(InSimulation.class)
@Order(1)
class StoreSimulationTest {
  /** A fault that so many seeds miss is not found reliably. */
  private static final int SEARCH = 1_000;

  @ParameterizedTest
  @Seeds(value = 20, quick = 5)
  void noFaultBreaksRaftOrLinearizability(long seed) {
    new RandomFaults(seed, Optional.empty()).run();
  }

  @ParameterizedTest
  @Seeds(value = 8, quick = 2, kept = 265374543)
  void allKindsOfCommitsGiveAllMembersTheSameRows(long seed) {
    new RandomFaults(seed, Optional.empty()).runMixed();
  }

  @Test
  void aSeedRepeatsItsRun() {
    assertEquals(
        new RandomFaults(3, Optional.empty()).run().time.fingerprint(),
        new RandomFaults(3, Optional.empty()).run().time.fingerprint());
  }

  /** The first seed only shortens the search; the test prints a better one. */
  @ParameterizedTest
  @CsvSource({
    "LAST_ENTRY_BEFORE_AN_EMPTY_FILE, Votes, 46",
    "REPEATED_FIRST_REQUEST, cannot remove the committed entry, 66",
    "MEMBERS_OUTLAST_A_RESTART, Members, 21",
    "REPLACED_MEMBERS_END, Members, 10",
    "MEMBERS_OF_A_FORMER_LEADER, Members, 10",
    "COMMIT_AFTER_A_HEARTBEAT, Commitment, 1778"
  })
  void anUndoneRepairIsFound(Repair repair, String rule, long first) {
    search(repair, rule, first, RandomFaults::run);
  }

  @Test
  @Thorough
  void anUndoneRepairOfRecoveriesIsFound() {
    search(Repair.REVISION_JUMP, "Clients remember", 3, RandomFaults::runMixed);
  }

  private static void search(Repair repair, String rule, long first, Consumer<RandomFaults> run) {
    long seed =
        LongStream.range(first, first + SEARCH)
            .filter(
                one -> breaks(rule, () -> run.accept(new RandomFaults(one, Optional.of(repair)))))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no seed breaks the rule " + rule));
    System.out.println("Seed " + seed + " needs " + repair);
    run.accept(new RandomFaults(seed, Optional.empty()));
  }

  private static boolean breaks(String rule, Runnable run) {
    try {
      run.run();
      return false;
    } catch (AssertionError | CompletionException e) {
      return String.valueOf(Throwables.getRootCause(e).getMessage())
          .matches("(?s)(m\\d reports an error: .*)?" + rule + ".*");
    }
  }
}
