package io.heddle.model.store;

import io.heddle.model.state.Snapshot;
import java.io.IOException;
import java.nio.file.Path;

/** Reads a store that does not run. Commands find it as a service, because they know no server. */
public interface StoreReader {
  /**
   * Returns the newest rows in the store's folder, and changes no file.
   *
   * @throws IOException if the store runs, is damaged or is incomplete
   */
  Snapshot rows(Path folder) throws IOException;
}
