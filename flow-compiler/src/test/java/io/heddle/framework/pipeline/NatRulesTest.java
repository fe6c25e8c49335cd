package io.heddle.framework.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.HashMultiset;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The index finds what a search of all rules finds. */
class NatRulesTest {
  private final Random random = new Random(1);

  /** Few addresses, which differ in their highest and in their lowest bits. */
  private Address address(boolean ipv4) {
    long top = random.nextInt(4);
    long bottom = random.nextInt(4);
    return ipv4
        ? Address.ipv4(top << 30 | bottom)
        : new Address(128, top << 62, top << 63 | bottom);
  }

  private Optional<Address> maybe(boolean ipv4) {
    return random.nextBoolean() ? Optional.of(address(ipv4)) : Optional.empty();
  }

  private NatRule rule() {
    boolean ipv4 = random.nextBoolean();
    var ip = address(ipv4);
    int length = random.nextBoolean() ? random.nextInt(3) : ip.bits() - random.nextInt(3);
    return new NatRule(
        1, true, random.nextBoolean(), ip, length, maybe(ipv4), length, 0, maybe(ipv4), 0);
  }

  private static boolean overlap(NatRule one, NatRule other) {
    int length = Math.min(one.length(), other.length());
    return one.leaving() == other.leaving()
        && one.network().bits() == other.network().bits()
        && one.network().network(length).equals(other.network().network(length))
        && (one.remote().isEmpty()
            || other.remote().isEmpty()
            || one.remote().equals(other.remote()));
  }

  @Test
  void itFollowsRandomChanges() {
    var index = new NatRules();
    var all = new HashSet<NatRule>();
    var history = new ArrayList<NatRule>();
    for (int step = 0; step < 1_000; step++) {
      history.add(rule());
      index.add(history.getLast());
      all.add(history.getLast());
      var gone = history.get(random.nextInt(history.size()));
      index.remove(gone);
      all.remove(gone);

      var asked = rule();
      assertEquals(
          HashMultiset.create(all.stream().filter(rule -> overlap(rule, asked)).toList()),
          HashMultiset.create(index.overlapping(asked)));
      var ip = Optional.of(asked.network());
      assertEquals(
          all.stream().map(NatRule::result).anyMatch(ip::equals), index.hasResult(ip.get()));
      assertEquals(
          all.stream().map(NatRules::external).anyMatch(ip::equals), index.hasExternal(ip.get()));
      assertEquals(all.isEmpty(), index.isEmpty());
    }
  }
}
