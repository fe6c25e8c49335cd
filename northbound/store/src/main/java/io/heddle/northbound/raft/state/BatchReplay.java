package io.heddle.northbound.raft.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.apply.StateDeltas;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.raft.state.SpeculativeExecution.Step;
import io.heddle.v1.Effect;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the transactions of another process's batch the outcomes that it has recorded. A refused
 * transaction stays refused and a state delta is applied, both without an execution, so a later
 * release cannot change them. A digest only shows such a change.
 */
final class BatchReplay {
  private static final Logger LOG = LoggerFactory.getLogger(BatchReplay.class);

  private final Batch batch;
  private final ExecutionRules rules;

  /** Whether the state is still the one for which the outcomes were recorded. */
  private boolean asRecorded;

  BatchReplay(Batch batch, Snapshot from, ExecutionRules rules) {
    this.batch = batch;
    this.rules = rules;
    this.asRecorded = batch.revision() == from.revision() && !batch.effects().isEmpty();
  }

  /**
   * Call it for each transaction, in order.
   *
   * @throws IllegalStateException if the recorded outcome cannot be reached
   */
  Step step(int place, Snapshot before) {
    var recorded = asRecorded ? batch.effects().get(place) : Batch.NO_EFFECT;
    if (RecordedOutcome.isRefusal(recorded)) {
      return ExecutionRules.refused(before, "its member has refused it");
    }
    var step =
        delta(recorded, before)
            .orElseGet(() -> rules.execute(before, batch.transactions().get(place)));
    if (isRepeated(step, before)) {
      asRecorded = false;
    } else if (RecordedOutcome.isDigest(recorded)) {
      compare(recorded, step, FormatVersion.of(before));
    }
    return step;
  }

  /** The first attempt may have come after the recording, if it has made no revision. */
  private boolean isRepeated(Step step, Snapshot before) {
    return before.receipts.of(step.transaction().getRequestId()).isPresent()
        && !before.rules().has(OldRule.UNNOTICED_REPEATS);
  }

  private static Optional<Step> delta(byte[] recorded, Snapshot before) {
    if (!RecordedOutcome.isDelta(recorded)) {
      return Optional.empty();
    }
    try {
      var effect = Effect.parseFrom(recorded);
      return StateDeltas.apply(before, effect).map(applied -> new Step(effect.getAsked(), applied));
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      throw new IllegalStateException("cannot apply the state delta of a transaction", e);
    }
  }

  /** Without an older release to go back to, a stop would leave no way to the later entries. */
  private void compare(byte[] recorded, Step step, int formatVersion) {
    if (Arrays.equals(recorded, RecordedOutcome.digest(step.applied()))) {
      return;
    }
    if (formatVersion < rules.formatVersion()) {
      throw new IllegalStateException(
          "this release would give it another outcome than the release with format version "
              + formatVersion
              + ". Start that release, stop it normally, and then upgrade again");
    }
    asRecorded = false;
    LOG.error(
        "The commit after revision {} has another outcome than it had at first", batch.revision());
  }
}
