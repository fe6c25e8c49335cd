package io.heddle.northbound.raft.settings;

/**
 * The sizes at which the store changes its behaviour, in bytes. Tests lower them, so that rare
 * moments become common.
 *
 * @param entry see {@link RaftLimits#ENTRY_BYTES}
 * @param batch see {@link RaftLimits#BATCH_BYTES}
 * @param part see {@link RaftLimits#PART_BYTES}
 * @param checkpoint see {@link RaftLimits#CHECKPOINT_LOG_BYTES}
 */
public record LogSizes(int entry, int batch, int part, int checkpoint) {
  public static final LogSizes USUAL =
      new LogSizes(
          RaftLimits.ENTRY_BYTES,
          RaftLimits.BATCH_BYTES,
          RaftLimits.PART_BYTES,
          RaftLimits.CHECKPOINT_LOG_BYTES);
}
