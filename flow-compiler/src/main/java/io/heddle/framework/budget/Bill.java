package io.heddle.framework.budget;

import com.google.protobuf.Message;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.plan.AddressSource;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * An estimate of the flows that a row needs, made without creating them.
 *
 * @param cover for a rule that drops in many places: what it has in common with the rules that need
 *     no flows besides its own when all of them are beyond the budget
 */
public record Bill(RowIdentity row, List<Charge> charges, Optional<Cover> cover) {
  /** A row may need so many flows without a bill. Such rows cost no more than their number. */
  static final int FREE = 128;

  /** The flows that the members of large sets count as. They take time, but little memory. */
  static final int MEMBERS_PER_FLOW = 4;

  /** The members of a set each count as a flow, up to the number of its buckets. */
  private static final int BUCKETS = 64;

  /**
   * Flows that the network has once, however many bills have an equal charge.
   *
   * @param subject tells these flows from others of the same size
   * @param copies how often each large set has flows. Their sizes are left out, so that a new
   *     member changes no bill
   */
  public record Charge(Object subject, long flows, Map<AddressSource, Long> copies) {
    /** Rounded up to four binary digits, so that a network has few different prices. */
    long price(Reads network) {
      long all = flows;
      for (var set : copies.entrySet()) {
        int size = network.ask(new SizeOf(set.getKey()));
        all += set.getValue() * (Math.min(size, BUCKETS) + size / MEMBERS_PER_FLOW);
      }
      return rounded(all);
    }
  }

  /** Of the rules with the same packets, that with the highest priority drops them for all. */
  public record Cover(Object packets, int priority) {}

  /** Rounded, so that few new members change a price. */
  private record SizeOf(AddressSource set) implements Query<Integer> {
    @Override
    public Integer answer(Reads network) {
      return (int) rounded(set.size(network));
    }
  }

  /** Empty if the row needs few flows. */
  public static Optional<Bill> of(Class<? extends Message> type, UUID row, long flows) {
    return of(type, row, List.of(new Charge(row, flows, Map.of())));
  }

  /** Empty if the row needs few flows. */
  public static Optional<Bill> of(Class<? extends Message> type, UUID row, List<Charge> charges) {
    var costly =
        charges.stream().filter(one -> one.flows() > FREE || !one.copies().isEmpty()).toList();
    return costly.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Bill(new RowIdentity(Schema.rows().kind(type), row), costly, Optional.empty()));
  }

  public Bill with(Cover common) {
    return new Bill(row, charges, Optional.of(common));
  }

  private static long rounded(long number) {
    long step = Math.max(1, Long.highestOneBit(number) >> 3);
    return Math.ceilDiv(number, step) * step;
  }
}
