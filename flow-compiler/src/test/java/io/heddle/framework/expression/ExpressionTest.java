package io.heddle.framework.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.model.Depth;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class ExpressionTest {
  private static final Path TABLE =
      SourceTree.path("flow-compiler/src/test/resources/expressions/normal-forms.txt");

  private static String fault(String text) {
    return assertThrows(
            BadExpression.class, () -> Expression.parse(text).matches(new TestNames()), text)
        .getMessage();
  }

  private static List<String> answer(String text) {
    try {
      var matches = Expression.parse(text).matches(new TestNames());
      return matches.isEmpty()
          ? List.of("nothing")
          : matches.stream().map(m -> m.fields().isEmpty() ? "all" : m.toString()).toList();
    } catch (BadExpression e) {
      return List.of("refused: " + e.getMessage());
    }
  }

  /**
   * All cases of a data file. {@code -Dexpressions.rewrite=true} writes the current results to it.
   */
  @TestFactory
  Stream<DynamicTest> means() throws IOException {
    if (Boolean.getBoolean("expressions.rewrite")) {
      var questions = Files.readAllLines(TABLE).stream().filter(l -> !l.startsWith("  "));
      Files.write(TABLE, questions.flatMap(ExpressionTest::full).toList());
    }
    var lines = Files.readAllLines(TABLE);
    return IntStream.range(0, lines.size())
        .filter(i -> asks(lines.get(i)))
        .mapToObj(
            i ->
                DynamicTest.dynamicTest(
                    lines.get(i),
                    () -> assertEquals(expected(lines, i + 1), answer(lines.get(i)))));
  }

  private static boolean asks(String line) {
    return !line.isBlank() && !line.startsWith("#") && !line.startsWith("  ");
  }

  private static Stream<String> full(String line) {
    return asks(line)
        ? Stream.concat(Stream.of(line), answer(line).stream().map(a -> "  " + a))
        : Stream.of(line);
  }

  private static List<String> expected(List<String> lines, int from) {
    return lines.subList(from, lines.size()).stream()
        .takeWhile(l -> l.startsWith("  "))
        .map(String::strip)
        .toList();
  }

  @Test
  void formattedExpressionsParseToThemselves() throws IOException, BadExpression {
    for (var line : Files.readAllLines(TABLE)) {
      if (asks(line) && !answer(line).get(0).startsWith("refused: ")) {
        var expression = Expression.parse(line);
        assertEquals(expression, Expression.parse(expression.toString()), line);
      }
    }
  }

  /** OVN's ovn-trace accepts each of these expressions. */
  @Test
  void acceptsMatchesOfOvnClients() {
    for (var text :
        List.of(
            "outport == @pg_1 && ip4 && ip4.src == $pg_1_ip4 && udp && udp.dst >= 1 && udp.dst <="
                + " 9",
            "inport == @neutron_pg_drop && ip",
            "ip4 && ip4.dst == {255.255.255.255, 10.0.0.0/24} && udp && udp.src == 68 && udp.dst =="
                + " 67",
            "(ip4.src == $a1 || ip6.src == $a2) && outport == @a3 && tcp && tcp.dst == {80, 443,}",
            "ct.est && !ct.rel && !ct.new && !ct.inv && ct_mark.blocked == 0 && ct_label == 0",
            "inport == \"caf\u00e9 \\u00e9\\n\\/\"",
            "pkt.mark == 7 || rarp.spa == 10.0.0.1",
            "^conditions || ip4.dst == ^vip")) {
      assertEquals(Optional.empty(), Expression.fault(text), text);
    }
  }

  /** Names of rows that do not exist do not matter. */
  @Test
  void findsMatchesThatTakeTooManyFlows() {
    var why =
        "it expands to 65535 matches, but 4096 is the limit; it needs one for each value of eth_type, so add the types that you mean: ip && (…)";
    for (var text :
        List.of(
            "eth.type != 0x800",
            "inport == @gone && eth.type != 0x800 && eth.src == $gone",
            "inport == \"gone\" && is_chassis_resident(\"gone\") && eth.type != 0x800")) {
      assertEquals(Optional.of(why), Expression.fault(text), text);
    }
    for (var text :
        List.of(
            "ip4.src != $a && ip4.dst != $b && ip6.src != $a && tcp.dst != 80",
            "ip4.src != $a && ip4.dst != $b && tcp.dst != 80 && inport != @c",
            "ip.proto != {6, 17} && (ip4.src == $a || ip6.src == $a || ip4.dst[0..7] == $b)")) {
      assertEquals(Optional.empty(), Expression.fault(text), text);
    }
  }

  @Test
  void textIsQuotedAsInJson() throws BadExpression {
    assertEquals(
        Expression.parse("inport == \"a/\u00e9\""), Expression.parse("inport == \"a\\/\\u00e9\""));
    var odd = Expression.parse("inport == \"\\b\\f\\n\\r\\t\\\"\\\\\"");
    assertEquals(odd, Expression.parse(odd.toString()));
  }

  /** Word processors and web pages replace quotation marks and spaces. */
  @Test
  void charactersThatOnlyLookRightAreNamed() {
    assertEquals("at 11, `“`: put names in \"", fault("inport == “p1”"));
    assertEquals("at 11, `'`: put names in \"", fault("inport == 'p1'"));
    assertEquals(
        "at 4, `\u00a0`: replace the special space (U+00A0) with a space",
        fault("ip4\u00a0&& tcp"));
    assertEquals(
        "at 1, `\ufeff`: delete the invisible character U+FEFF", fault("\ufeffip4 && tcp"));
  }

  @Test
  void messagesNameTheLimits() {
    assertEquals(
        "1048577 characters exceed the limit of 1048576; split the rule",
        fault(" ".repeat(Expression.LENGTH) + "1"));
    int deep = Expression.NESTING;
    for (var open : List.of("(", "!(")) {
      assertEquals(
          "at "
              + (open.length() * (deep + 1))
              + ", `(`: more than 100 nested parentheses; remove some",
          fault(open.repeat(deep + 1) + "1" + ")".repeat(deep + 1)));
      assertEquals(List.of("all"), answer(open.repeat(deep) + "1" + ")".repeat(deep)));
    }
  }

  /**
   * Each would exceed the available memory or time if its matches were created before they are
   * counted.
   */
  @Test
  void largeExpressionsAreRefusedInTime() {
    var differ = "((%1$s && !%2$s) || (!%1$s && %2$s))";
    assertTimeoutPreemptively(
        Duration.ofMinutes(2),
        () -> {
          var fields = List.of("ip6.src", "ip6.dst", "tcp.src", "tcp.dst", "eth.src", "eth.dst");
          assertEquals(
              "it expands to 9663676416 matches, but 4096 is the limit; split the rule",
              fault(all(fields.stream().map(f -> f + " != 1"))));
          assertEquals(
              "it expands to more than 4096 matches, the limit; split the rule",
              fault(all(bits(40).map(i -> "(ip6.src[%1$d] || ip6.dst[%1$d])".formatted(i)))));
          assertEquals(
              "its sets of values are too complex; split the rule",
              fault(
                  all(
                      bits(64)
                          .map(
                              i ->
                                  differ.formatted(
                                      "ip6.src[" + i + "]", "ip6.src[" + (i + 64) + "]")))));
        });
  }

  private static Stream<Integer> bits(int count) {
    return IntStream.range(0, count).boxed();
  }

  private static String all(Stream<String> parts) {
    return parts.collect(Collectors.joining(" && "));
  }

  @Test
  void longTextsTakeOneMatchPerAddress() throws BadExpression {
    int count = Depth.choose(10_000, 65_000);
    // Odd ones, so that no two of them are one prefix.
    var addresses =
        bits(count)
            .map(i -> Bits.of((i * 0x9e37_79b1L & 0xffff_ffffL) | 1))
            .map(bits -> Family.IPV4.address(bits).toString())
            .collect(Collectors.joining(","));
    var products = Expression.parse("ip4.src == {" + addresses + "}").products(new TestNames());
    assertEquals(1, products.size());
    var listed = (Product.Listed) products.get(0).clauses().get(1);
    assertEquals(count, listed.matches().size());
  }

  @Test
  void acceptsThousandsOfAddresses() throws BadExpression {
    var members =
        bits(4096)
            .map(i -> "fd00:%x:%x::1".formatted(i, i * 40503 & 0xffff))
            .map(Member::parse)
            .toList();
    var names =
        new Names() {
          @Override
          public OptionalInt port(String name) {
            return OptionalInt.empty();
          }

          @Override
          public Optional<List<Member>> addressSet(String name) {
            return Optional.of(members);
          }

          @Override
          public Optional<List<String>> portGroup(String name) {
            return Optional.empty();
          }
        };
    assertEquals(4096, Expression.parse("ip6.src == $all").matches(names).size());
  }
}
