package io.heddle.northbound.ovsdb.comparison;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.heddle.model.Rotation;
import io.heddle.northbound.ovsdb.SchemaFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs {@link Comparison} with several schemas. */
class ComparisonTest {
  private static final int TRANSACTIONS = 1000;
  private static final long SEED =
      Long.getLong(
          "heddle.random.seed", Rotation.share("ComparisonTest", List.of(1L, 2L), 2).get(0));

  @Test
  void ovnNorthboundBehavesLikeOvsdbServer() throws Exception {
    compare(Comparison.schemas().get(0));
  }

  @Test
  void schemaWithAllTypesBehavesLikeOvsdbServer() throws Exception {
    compare(Comparison.schemas().get(1));
  }

  @Test
  void olderFormatVersionBehavesLikeOvsdbServerWithOvn2303() throws Exception {
    var installed = Comparison.schemas().get(2);
    assumeTrue(SchemaFile.read(installed).version().equals("7.0.0"), "applies only to OVN 23.03");
    compare(installed);
  }

  private static void compare(Path schema) throws Exception {
    var tally = Comparison.run(schema, SEED, TRANSACTIONS);
    assertTrue(tally.committed() > TRANSACTIONS / 5, "few transactions held: " + tally);
    assertTrue(tally.refused() > TRANSACTIONS / 10, "few transactions were refused: " + tally);
  }
}
