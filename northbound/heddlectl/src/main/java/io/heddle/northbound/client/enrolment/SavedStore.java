package io.heddle.northbound.client.enrolment;

import io.heddle.model.state.Snapshot;
import io.heddle.model.store.StoreReader;
import io.heddle.northbound.recovery.StoreSeed;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** The rows in the folder of a store that does not run. */
record SavedStore(Path folder) {
  static final String SALVAGE = "take the newest readable rows of a damaged store";

  /** See {@link StoreReader#rows}. */
  Snapshot read() throws IOException {
    var seed = new StoreSeed(folder);
    return seed.exists() ? seed.read() : checkedReader().rows(folder);
  }

  /** See {@link StoreReader#salvage}. */
  StoreReader.Salvaged salvage() throws IOException {
    return new StoreSeed(folder).exists()
        ? new StoreReader.Salvaged(read(), List.of())
        : checkedReader().salvage(folder);
  }

  /** Salvages a damaged store only on request, and then prints what may be missing. */
  Snapshot read(boolean salvage, PrintWriter out) throws IOException {
    if (salvage) {
      var found = salvage();
      found.report().forEach(out::println);
      return found.rows();
    }
    try {
      return read();
    } catch (StoreReader.LostException e) {
      throw new StoreReader.LostException(
          e.getMessage()
              + readable().map(rows -> "; --salvage takes revision " + rows.revision()).orElse(""),
          e);
    }
  }

  /** The rows that {@link #salvage} would find. */
  Optional<Snapshot> readable() {
    try {
      return Optional.of(salvage().rows());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private StoreReader checkedReader() throws IOException {
    if (Files.notExists(folder.resolve("raft"))) {
      throw new StoreReader.LostException("there is no store in " + folder);
    }
    return reader();
  }

  boolean hasDiverged() {
    return reader().hasDiverged(folder);
  }

  private static StoreReader reader() {
    return ServiceLoader.load(StoreReader.class).findFirst().orElseThrow();
  }
}
