package io.heddle.framework.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;

/** Any text in a match is refused or becomes a bounded number of matches. */
class ExpressionFuzzTest {
  @FuzzTest(maxDuration = "60s")
  void match(byte[] bytes) throws BadExpression {
    var text = new String(bytes, StandardCharsets.UTF_8);
    Expression expression;
    try {
      expression = Expression.parse(text);
    } catch (BadExpression refused) {
      return;
    }
    // The expression's text form has the same meaning.
    assertEquals(expression, Expression.parse(expression.toString()));
    try {
      assertTrue(expression.matches(new TestNames()).size() <= Normalizer.MATCHES);
    } catch (BadExpression refused) {
      assertTrue(!refused.getMessage().isEmpty());
    }
  }
}
