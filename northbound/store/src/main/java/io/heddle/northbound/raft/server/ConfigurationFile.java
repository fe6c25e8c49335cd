package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.atomix.protocols.raft.storage.system.MetaStore;
import io.atomix.utils.serializer.Serializer;
import io.heddle.northbound.raft.log.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The newest committed list of members. The library overwrites its file in place, so a crash could
 * leave it unreadable. The format is the library's: the byte 1, a length (4) and the list.
 */
final class ConfigurationFile extends MetaStore {
  private final RaftStorage storage;
  private volatile Optional<Configuration> stored;

  ConfigurationFile(RaftStorage storage) {
    super(storage, Serializer.using(storage.namespace()));
    this.storage = storage;
    this.stored = Optional.ofNullable(super.loadConfiguration());
  }

  /** {@code null}, as the callers expect, if there is none. */
  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Heartbeats must not wait for a flush.
  public Configuration loadConfiguration() {
    return stored.orElse(null);
  }

  /** Stores a list, unless the stored one is as new. */
  @Override
  public synchronized void storeConfiguration(Configuration configuration) {
    if (stored.isPresent() && stored.get().index() >= configuration.index()) {
      return;
    }
    var bytes = storage.namespace().serialize(configuration);
    // The library erases a file that is shorter than the next power of two when it reads it.
    var content = ByteBuffer.allocate(2 * Integer.highestOneBit(1 + Integer.BYTES + bytes.length));
    content.put((byte) 1).putInt(bytes.length).put(bytes);
    try {
      DurableFiles.replace(
          storage.directory().toPath().resolve(storage.prefix() + ".conf"), content.array());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    stored = Optional.of(configuration);
  }
}
