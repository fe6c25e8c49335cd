package io.heddle.northbound.client.enrolment;

import io.heddle.model.state.Snapshot;
import io.heddle.model.store.StoreReader;
import io.heddle.northbound.recovery.StoreSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceLoader;

/** The rows in the folder of a store that does not run. */
record SavedStore(Path folder) {
  /** See {@link StoreReader#rows}. */
  Snapshot read() throws IOException {
    var seed = new StoreSeed(folder);
    if (seed.exists()) {
      return seed.read();
    }
    if (Files.notExists(folder.resolve("raft"))) {
      throw new StoreReader.LostException("there is no store in " + folder);
    }
    return reader().rows(folder);
  }

  boolean hasDiverged() {
    return reader().hasDiverged(folder);
  }

  private static StoreReader reader() {
    return ServiceLoader.load(StoreReader.class).findFirst().orElseThrow();
  }
}
