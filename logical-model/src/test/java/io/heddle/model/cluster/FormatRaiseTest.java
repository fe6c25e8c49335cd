package io.heddle.model.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.TestRows;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.NbGlobal;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster that had lenient filters has a problem until its operator has checked the networks. */
class FormatRaiseTest {
  private final RowProblems source = new RowProblems();
  private TestRows rows = new TestRows();
  private List<Problem> problems = List.of();

  @ParameterizedTest
  @CsvSource({"5, true, 1", "7, true, 1", "7, false, 0", "8, true, 0", "1, true, 0"})
  void onlyNetworksFromBeforeFormat8WereLenient(int format, boolean networks, int expected) {
    rows = TestRows.ofFormat(format);
    if (format == 1) {
      rows.snapshot = Snapshot.empty();
    }
    if (networks) {
      rows.commit(Edit.put(TestRows.sw("s")));
    }
    raise(FormatVersion.OLDEST);
    raise(FormatVersion.VERSION);
    assertEquals(expected, problems.size(), problems::toString);
    option("True");
    assertEquals(List.of(), problems);
  }

  @Test
  void theOptionCannotMakeFiltersLenient() {
    option("false");
    assertTrue(problems.get(0).message().contains("options:strict_filters=true"));
    option("true");
    assertEquals(List.of(), problems);
  }

  private void raise(int version) {
    rows.commit(FormatRaise.to(version, rows.snapshot));
    assertEquals(version, FormatVersion.of(rows.snapshot));
    follow();
  }

  private void option(String value) {
    var global = NbGlobal.newBuilder().putOptions("strict_filters", value).build();
    rows.commit(Edit.put(new UUID(1, 1), global));
    follow();
  }

  private void follow() {
    problems = source.follow(rows.snapshot, rows.changes).orElse(problems);
  }
}
