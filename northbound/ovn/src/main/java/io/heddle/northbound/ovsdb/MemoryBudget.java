package io.heddle.northbound.ovsdb;

import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.OvsdbError;
import java.util.concurrent.atomic.AtomicLong;

/** A limit on what all clients together may hold. */
final class MemoryBudget {
  private final String name;
  private final long limit;
  private final AtomicLong taken = new AtomicLong();

  /**
   * @param name the limit's name, for error messages
   */
  MemoryBudget(String name, long limit) {
    this.name = name;
    this.limit = limit;
  }

  /** The amount that clients hold now. */
  long taken() {
    return taken.get();
  }

  OperationResult.Failed exhausted() {
    return new OperationResult.Failed(OvsdbError.of(OvsdbError.RESOURCES_EXHAUSTED, toString()));
  }

  @Override
  public String toString() {
    return "the limit " + name + " of " + limit;
  }

  /** One client's share of the budget. Only that client's thread uses it. */
  final class Share {
    private long mine;

    /** Returns false and takes nothing if the amount exceeds what is left of the budget. */
    boolean take(long amount) {
      if (amount > 0 && taken.addAndGet(amount) > limit) {
        taken.addAndGet(-amount);
        return false;
      }
      mine += amount;
      return true;
    }

    void give(long amount) {
      mine -= amount;
      taken.addAndGet(-amount);
    }

    void giveAll() {
      give(mine);
    }
  }
}
