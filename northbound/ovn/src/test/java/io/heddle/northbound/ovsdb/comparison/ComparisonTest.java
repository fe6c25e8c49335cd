package io.heddle.northbound.ovsdb.comparison;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.heddle.model.Depth;
import io.heddle.model.Seeds;
import io.heddle.northbound.ovsdb.SchemaFile;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;

/** Runs {@link Comparison} with several schemas. */
class ComparisonTest {
  private static final int TRANSACTIONS = Depth.choose(300, 1_000);

  @ParameterizedTest
  @Seeds(1)
  void ovnNorthboundBehavesLikeOvsdbServer(long seed) throws Exception {
    compare(Comparison.schemas().get(0), seed);
  }

  @ParameterizedTest
  @Seeds(1)
  void schemaWithAllTypesBehavesLikeOvsdbServer(long seed) throws Exception {
    compare(Comparison.schemas().get(1), seed);
  }

  @ParameterizedTest
  @Seeds(1)
  void olderFormatVersionBehavesLikeOvsdbServerWithOvn2303(long seed) throws Exception {
    var installed = Comparison.schemas().get(2);
    assumeTrue(SchemaFile.read(installed).version().equals("7.0.0"), "applies only to OVN 23.03");
    compare(installed, seed);
  }

  private static void compare(Path schema, long seed) throws Exception {
    var tally = Comparison.run(schema, seed, TRANSACTIONS);
    assertTrue(tally.committed() > TRANSACTIONS / 5, "few transactions held: " + tally);
    assertTrue(tally.refused() > TRANSACTIONS / 10, "few transactions were refused: " + tally);
  }
}
