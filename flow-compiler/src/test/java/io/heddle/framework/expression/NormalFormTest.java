package io.heddle.framework.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Prerequisites;
import io.heddle.framework.packet.Packet;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.model.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For every packet, the matches agree with the expression. */
class NormalFormTest {
  private static final int EXPRESSIONS = Depth.choose(100, 500);
  private static final int PACKETS = 40;

  private static final List<String> ADDRESSES =
      List.of(
          "ip4.src == $set1",
          "ip4.dst == {$set1, 10.0.0.2}",
          "ip4.src != $set1",
          "ip6.dst == $set6",
          "ip6.src == $all",
          "ip4.src == $all",
          "ip4.dst == $mixed",
          "eth.src == $macs",
          "(ip4.src == $set1 || ip6.src == $set6)");

  @ParameterizedTest
  @Seeds(2)
  void matchesMeanTheSamePackets(long seed) throws BadExpression {
    var text = new RandomText(new Random(seed));
    int refused = 0;
    int hits = 0;
    for (int i = 0; i < EXPRESSIONS; i++) {
      var written = text.expression(3);
      var expression = Expression.parse(written);
      assertEquals(expression, Expression.parse(expression.toString()), written);
      List<Match> matches;
      try {
        matches = expression.matches(new TestNames());
      } catch (BadExpression e) {
        assertTrue(e.getMessage().contains("the limit"), e.getMessage());
        refused++;
        continue;
      }
      assertTrue(matches.size() <= Normalizer.MATCHES);
      matches.forEach(m -> checkPrerequisites(written, m));
      for (int j = 0; j < PACKETS; j++) {
        var sample =
            new Evaluator(
                Packet.parse(text.packet()), text.random().nextInt(4), text.random().nextInt(4));
        boolean meant = sample.holds(expression);
        boolean matched = matches.stream().anyMatch(m -> matches(m, sample));
        assertEquals(meant, matched, () -> written + "\n" + sample + "\n" + matches);
        hits += meant ? 1 : 0;
      }
    }
    int all = EXPRESSIONS * PACKETS;
    assertTrue(refused < EXPRESSIONS / 2, refused + " were refused");
    assertTrue(hits > all / 10 && hits < all * 9 / 10, hits + " of " + all);
  }

  /** Products mean the same packets, whether they contain the members of address sets or not. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void productsMeanTheSamePackets(boolean open) throws BadExpression {
    var names = new TestNames(open);
    var text = new RandomText(Rotation.random(6));
    int sets = 0;
    for (int i = 0; i < EXPRESSIONS; i++) {
      var written =
          "(%s) %s (%s && %s)"
              .formatted(
                  text.expression(1),
                  text.one(List.of("&&", "||")),
                  text.one(ADDRESSES),
                  text.one(ADDRESSES));
      var expression = Expression.parse(written);
      List<Product> products;
      try {
        products = expression.products(names);
      } catch (BadExpression e) {
        assertTrue(e.getMessage().contains("the limit"), e.getMessage());
        continue;
      }
      sets += (int) products.stream().filter(p -> p.toString().contains("Members")).count();
      var matches = products.stream().map(product -> matches(product, names)).toList();
      for (int j = 0; j < PACKETS; j++) {
        var sample = new Evaluator(Packet.parse(text.packet()), 1, 2);
        boolean matched =
            matches.stream()
                .anyMatch(
                    product ->
                        product.stream()
                            .allMatch(any -> any.stream().anyMatch(m -> matches(m, sample))));
        assertEquals(sample.holds(expression), matched, () -> written + "\n" + sample);
      }
    }
    assertEquals(open, sets > EXPRESSIONS / 4, sets + " products refer to sets");
  }

  /** The matches of a product: packets have to satisfy one of each list. */
  private static List<List<Match>> matches(Product product, TestNames names) {
    var all = new HashSet<Match>();
    var matches = new ArrayList<List<Match>>(List.of(List.of(product.common())));
    for (var clause : product.clauses()) {
      var any =
          clause instanceof Product.Members members
              ? names.addressSet(members.set()).orElseThrow().stream()
                  .flatMap(member -> member.values(members.field().width()).stream())
                  .map(one -> members.base().and(members.field(), one.value(), one.mask()))
                  .toList()
              : ((Product.Listed) clause).matches();
      assertTrue(new HashSet<>(any).stream().allMatch(all::add), () -> "twice: " + product);
      matches.add(any);
    }
    return matches;
  }

  /** All packets have registers, but not all headers. */
  private static boolean matches(Match match, Evaluator sample) {
    return match.matches(
        field ->
            field.compareTo(Field.ETH_DST) < 0
                ? Optional.of(sample.get(field))
                : sample.packet().get(field));
  }

  /** Open vSwitch refuses flows that lack the prerequisites of a field. */
  private static void checkPrerequisites(String written, Match match) {
    match
        .fields()
        .forEach(
            (field, masked) -> {
              assertTrue(Prerequisites.met(field, match), () -> written + ": " + match);
              assertTrue(field.maskable() || masked.mask().equals(field.all()), match::toString);
            });
  }

  /** Any text is parsed or refused with a one-line message. */
  @Test
  void parsesOrRefusesAnyText() {
    var text = new RandomText(Rotation.random(4));
    var scraps =
        List.of("(", ")", "!", "&&", "||", "{", "}", "..", "\"", "/", "$", "@", "\\", "é", "0x");
    for (int i = 0; i < Depth.choose(1_000, 5_000); i++) {
      var mangled = new StringBuilder(text.expression(2));
      for (int j = text.random().nextInt(4); j >= 0; j--) {
        int at = text.random().nextInt(mangled.length());
        int to = Math.min(mangled.length(), at + text.random().nextInt(4));
        mangled.replace(at, to, text.one(scraps));
      }
      try {
        Expression.parse(mangled.toString()).matches(new TestNames());
      } catch (BadExpression e) {
        assertEquals(1, e.getMessage().lines().count());
      }
    }
  }

  @Test
  void rangesTakeTheFewestPrefixes() throws BadExpression {
    var random = Rotation.random(5);
    for (int i = 0; i < 300; i++) {
      int from = random.nextInt(1 << 16);
      int to = from + random.nextInt((1 << 16) - from);
      var matches =
          Expression.parse("ip4 && " + from + " <= tcp.dst <= " + to).matches(new TestNames());
      assertEquals(prefixes(from, to), matches.size(), from + ".." + to);
    }
  }

  /** The number of prefixes that the greedy algorithm needs, which is optimal. */
  private static int prefixes(int from, int to) {
    int count = 0;
    for (long next = from; next <= to; count++) {
      long size = next == 0 ? 1 << 16 : Long.lowestOneBit(next);
      while (next + size - 1 > to) {
        size /= 2;
      }
      next += size;
    }
    return count;
  }

  @Test
  void excludingAPortTakesOneMaskPerBit() throws BadExpression {
    var matches = Expression.parse("inport != \"lrp1\"").matches(new TestNames());
    assertEquals(Field.INPORT.width(), matches.size());
    assertTrue(matches.stream().noneMatch(m -> m.equals(Match.of(Field.INPORT, 1))));
    assertEquals(
        Bits.of(1L << 31), matches.get(matches.size() - 1).fields().get(Field.INPORT).value());
  }
}
