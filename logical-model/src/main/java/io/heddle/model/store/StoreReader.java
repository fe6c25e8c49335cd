package io.heddle.model.store;

import io.heddle.model.state.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Reads a store that does not run. Commands find it as a service, because they know no server. */
public interface StoreReader {
  /**
   * Returns the newest rows in the store's folder, and changes no file.
   *
   * @throws LostException if the store is damaged or incomplete
   * @throws IOException if it may be sound, but runs or cannot be read now
   */
  Snapshot rows(Path folder) throws IOException;

  /**
   * Like {@link #rows}, but takes the newest readable state of a damaged or incomplete store.
   *
   * @throws LostException if no state with networks is readable
   */
  Salvaged salvage(Path folder) throws IOException;

  /**
   * @param report sentences about the damage and what may be missing; none for a sound store
   */
  record Salvaged(Snapshot rows, List<String> report) {}

  /** Whether the store has stopped because its history differs from that of the majority. */
  boolean hasDiverged(Path folder);

  /** The rows are not in this folder, so a backup may take their place. */
  final class LostException extends IOException {
    public LostException(String message) {
      super(message);
    }

    public LostException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
