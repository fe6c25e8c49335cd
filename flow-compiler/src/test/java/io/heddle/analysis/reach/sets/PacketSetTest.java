package io.heddle.analysis.reach.sets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.reach.sets.PacketSpace.Masked;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PacketSetTest {
  private static final int BITS = 10;
  private static final HeaderField PORT = HeaderField.DESTINATION_PORT;

  private final PacketSpace space = new PacketSpace(4_000_000);

  private record Both(PacketSet set, BitSet bits) {}

  /** The table frees and reuses nodes meanwhile, so that no earlier answer may be kept. */
  @Test
  void setsOverlapIfTheirIntersectionHasAFrame() {
    var own = new PacketSpace(1 << 22);
    var chance = new Random(1);
    Supplier<PacketSet> some =
        () ->
            own.addresses(
                    HeaderField.SOURCE,
                    chance
                        .longs(8, 0, 256)
                        .mapToObj(n -> Address.ipv4(n * 0x9e37_79b9L & 0xffff_ffffL))
                        .toList())
                .and(
                    own.range(
                        HeaderField.DESTINATION_PORT,
                        chance.nextInt(600),
                        500 + chance.nextInt(600)));
    int overlapping = 0;
    for (int i = 1; i <= 3_000; i++) {
      var one = some.get();
      var other = some.get();
      boolean overlaps = one.overlaps(other);
      assertEquals(!one.and(other).isEmpty(), overlaps);
      overlapping += overlaps ? 1 : 0;
      if (i % 1_000 == 0) {
        System.gc();
      }
    }
    assertTrue(overlapping > 100 && overlapping < 2_900, overlapping + " pairs overlap");
  }

  /** Enough nodes are created for JDD to free unused ones several times. */
  @Test
  void operationsAgreeWithBitSetsWhileNodesAreFreed() {
    var random = Rotation.random(1);
    var low = space.range(PORT, 0, (1 << BITS) - 1);
    var sets = new ArrayList<Both>();
    for (int i = 0; i < 40; i++) {
      sets.add(any(random));
    }
    int rounds = Depth.choose(1_500, 12_000);
    for (int round = 0; round < rounds; round++) {
      var one = sets.get(random.nextInt(sets.size()));
      var other = round % 2 == 0 ? any(random) : sets.get(random.nextInt(sets.size()));
      var bits = (BitSet) one.bits().clone();
      int operation = random.nextInt(4);
      List.<Consumer<BitSet>>of(bits::and, bits::or, bits::xor, bits::andNot)
          .get(operation)
          .accept(other.bits());
      var set =
          List.<UnaryOperator<PacketSet>>of(
                  one.set()::and, one.set()::or, one.set()::xor, one.set()::minus)
              .get(operation)
              .apply(other.set());
      sets.set(random.nextInt(sets.size()), new Both(set, bits));
      if (round % (rounds / 3) == 0) {
        System.gc();
      }
    }
    for (var both : sets) {
      assertSame(of(both.bits()), both.set().and(low));
    }
  }

  private Both any(Random random) {
    var bits = new BitSet();
    random.ints(100, 0, 1 << BITS).forEach(bits::set);
    return new Both(of(bits), bits);
  }

  private PacketSet of(BitSet bits) {
    return space.anyOf(
        PORT,
        PORT.width(),
        bits.stream().mapToObj(n -> new Masked(Bits.of(n), Bits.ones(PORT.width()))).toList());
  }

  @Test
  void addressesKeepTheirVersion() {
    var four = Address.ip(new byte[] {10, 0, 0, 7});
    var six = Family.IPV6.address(new Bits(0x0a00_0007L << 32, 1));
    var set = space.subnets(HeaderField.DESTINATION, List.of(new Prefix(four, 24)));
    assertTrue(set.has(HeaderField.DESTINATION, four));
    assertFalse(set.has(HeaderField.DESTINATION, six));
    var packet = new Header(six, six, 6, 4000, 80);
    assertEquals(packet, space.of(packet).first());
    assertTrue(space.of(packet).only(HeaderField.SOURCE).has(HeaderField.SOURCE, six));
    assertFalse(space.of(packet).overlaps(set));
  }

  @Test
  void theLimitsEndAnAnalysis() {
    var small = new PacketSpace(100_000);
    var random = Rotation.random(1);
    Supplier<List<Address>> many =
        () ->
            Stream.generate(
                    () -> Family.IPV6.address(new Bits(random.nextLong(), random.nextLong())))
                .limit(3_000)
                .toList();
    assertTrue(
        assertThrows(
                TooComplexException.class, () -> small.addresses(HeaderField.SOURCE, many.get()))
            .ofMemory());
    space.allow(Duration.ZERO);
    assertFalse(
        assertThrows(
                TooComplexException.class, () -> space.addresses(HeaderField.SOURCE, many.get()))
            .ofMemory());
  }
}
