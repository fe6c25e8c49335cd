package io.heddle.northbound.raft.state;

import io.heddle.model.apply.StateDeltas;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speculative execution of this member's own batches before they are in the log. It executes a
 * batch on the newest state and adds the resulting state deltas to the batch. A member that applies
 * the batch to the same revision, as all do unless another batch came first, uses the deltas and
 * need not execute the transactions. At any other revision the deltas are ignored and the
 * transactions are executed.
 *
 * <p>The batch also records refusals. A single controller records digests instead of deltas, which
 * would double its log. See {@link BatchReplay}.
 */
public final class SpeculativeExecution {
  private static final Logger LOG = LoggerFactory.getLogger(SpeculativeExecution.class);

  /** A transaction and its result. */
  public record Step(Transaction transaction, TransactionResult applied) {}

  private record Seen(long number, Snapshot from, List<Step> steps) {}

  private final UUID source;
  private final ExecutionRules rules;
  private final Supplier<Snapshot> newest;
  private final BooleanSupplier worthwhile;
  private volatile Seen lastExecution;

  /** Executes with the {@link ExecutionRules#USUAL} rules. */
  public SpeculativeExecution(UUID source, Supplier<Snapshot> newest, BooleanSupplier worthwhile) {
    this(source, ExecutionRules.USUAL, newest, worthwhile);
  }

  /**
   * @param source identifies this member's batches
   * @param newest the state to which the next batch will most likely be applied
   * @param worthwhile whether there are other members
   */
  public SpeculativeExecution(
      UUID source, ExecutionRules rules, Supplier<Snapshot> newest, BooleanSupplier worthwhile) {
    this.rules = rules;
    this.source = source;
    this.newest = newest;
    this.worthwhile = worthwhile;
  }

  /**
   * The batch with its recorded outcomes, and the state deltas that are worth sending.
   *
   * @param messages the batch's transactions, in order; missing ones are parsed from their bytes
   */
  public Batch execute(Batch batch, List<Optional<Transaction>> messages) {
    var from = newest.get();
    boolean deltas = worthwhile.getAsBoolean();
    if (batch.bytes() > RaftLimits.BATCH_BYTES) {
      return batch;
    }
    try {
      return executeAll(batch, messages, from, deltas);
    } catch (RuntimeException e) {
      LOG.debug("a batch cannot be executed before it is committed", e);
      return batch;
    }
  }

  private Batch executeAll(
      Batch batch, List<Optional<Transaction>> messages, Snapshot from, boolean deltas) {
    var before = from;
    var steps = new ArrayList<Step>();
    var effects = new ArrayList<byte[]>();
    int bytes = 0;
    for (int i = 0; i < messages.size(); i++) {
      var encoded = batch.transactions().get(i);
      var message = messages.get(i);
      var step =
          message.isPresent()
              ? rules.execute(before, message.get())
              : rules.execute(before, encoded);
      byte[] effect;
      if (RecordedOutcome.isRefusal(before, step.applied())) {
        effect = RecordedOutcome.refusal();
      } else if (deltas) {
        int room = Math.min(maxEffectBytes(encoded), RaftLimits.BATCH_BYTES - bytes);
        effect = delta(before, step).filter(delta -> delta.length <= room).orElse(Batch.NO_EFFECT);
      } else {
        effect = RecordedOutcome.digest(step.applied());
      }
      effects.add(effect);
      bytes += effect.length;
      steps.add(step);
      before = step.applied().snapshot();
    }
    lastExecution = new Seen(batch.number(), from, List.copyOf(steps));
    return bytes == 0 ? batch : batch.withEffects(from.revision(), List.copyOf(effects));
  }

  private static Optional<byte[]> delta(Snapshot before, Step step) {
    return StateDeltas.of(before, step.transaction(), step.applied())
        .map(effect -> effect.toByteArray());
  }

  /**
   * Limit for a state delta. It is faster to repeat a small change of a large row than to read it.
   */
  private static int maxEffectBytes(byte[] transaction) {
    return RaftLimits.EFFECT_BYTES + 2 * transaction.length;
  }

  /**
   * The known results of this member's own batch: those of the speculative execution if it started
   * from exactly this state, otherwise none. Transactions without a result must be executed,
   * because callers wait for their outcomes. {@code Optional.empty()} for a batch of another
   * member.
   */
  public Optional<List<Step>> of(Batch batch, Snapshot from) {
    if (!batch.source().equals(source)) {
      return Optional.empty();
    }
    var last = lastExecution;
    if (last == null || last.from != from || last.number != batch.number()) {
      return Optional.of(List.of());
    }
    lastExecution = null;
    return Optional.of(last.steps);
  }
}
