package io.heddle.framework.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class MatchShapesTest {
  private static final List<String> TERMS =
      List.of(
          "ip4.src == $%s",
          "ip6.dst != {$%s, fd00::/8 $%s}",
          "!(outport == @%s)",
          "@%s == inport",
          "(ip4.dst==$%s||ip6.dst==$%s)",
          "inport == \"@%s\"",
          "tcp /* $%s */",
          "udp // @%s\n",
          "tcp.dst < $%s",
          "inport == $%s",
          "80 <= tcp.dst <= 90");

  private static final List<String> NAMES =
      List.of("a", "Z_9", "pg_1_ip4", ".x.y", "_", "web", "db", "1a", "", "my-set", "é", "a$b");

  @Test
  void aMatchMeansWhatTheParserAloneReads() throws Exception {
    var random = new Random(1);
    int valid = 0;
    for (int i = 0; i < 3000; i++) {
      var text = term(random) + (random.nextBoolean() ? " && " : " || ") + term(random);
      var expected = outcome(() -> ExpressionReader.read(text));
      assertEquals(expected, outcome(() -> MatchShapes.parse(text)), text);
      valid += expected instanceof Expression ? 1 : 0;
    }
    assertTrue(valid > 500 && valid < 2500, valid + " valid matches");
  }

  private static String term(Random random) {
    return pick(TERMS, random).formatted(pick(NAMES, random), pick(NAMES, random));
  }

  private static String pick(List<String> from, Random random) {
    return from.get(random.nextInt(from.size()));
  }

  private static Object outcome(Callable<Expression> parser) throws Exception {
    try {
      return parser.call();
    } catch (BadExpression e) {
      return e.getMessage();
    }
  }
}
