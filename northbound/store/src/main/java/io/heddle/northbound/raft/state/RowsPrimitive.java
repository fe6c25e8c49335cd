package io.heddle.northbound.raft.state;

import io.atomix.primitive.PrimitiveBuilder;
import io.atomix.primitive.PrimitiveManagementService;
import io.atomix.primitive.PrimitiveType;
import io.atomix.primitive.PrimitiveTypeRegistry;
import io.atomix.primitive.SyncPrimitive;
import io.atomix.primitive.config.PrimitiveConfig;
import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.primitive.service.BackupInput;
import io.atomix.primitive.service.BackupOutput;
import io.atomix.primitive.service.Commit;
import io.atomix.primitive.service.PrimitiveService;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.primitive.service.ServiceContext;
import io.atomix.primitive.session.Session;
import io.atomix.primitive.session.SessionId;
import io.atomix.utils.serializer.Namespace;
import io.atomix.utils.serializer.Namespaces;
import io.atomix.utils.serializer.Serializer;
import io.atomix.utils.time.WallClockTimestamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * The replica as an Atomix primitive. Its operations take and return bytes, so the library's object
 * serialization never handles Heddle's types. Commits get their outcomes from the replica directly,
 * not through the library.
 */
@SuppressWarnings("rawtypes")
public final class RowsPrimitive
    implements PrimitiveType<PrimitiveBuilder, PrimitiveConfig, SyncPrimitive>,
        PrimitiveTypeRegistry {
  public static final String NAME = "heddle-rows";

  private static final OperationId APPLY = OperationId.command("apply");
  private static final OperationId NEWEST = OperationId.query("newest");
  private static final byte[] NOTHING = new byte[0];

  private static final Namespace NAMESPACE =
      Namespace.builder().register(Namespaces.BASIC).register(ServiceConfig.class).build();

  private final Replica replica;
  private final BooleanSupplier awaited;
  private final AtomicReference<Checkpoint> saved = new AtomicReference<>();

  /**
   * @param awaited whether a local caller waits for entries to be applied
   */
  public RowsPrimitive(Replica replica, BooleanSupplier awaited) {
    this.replica = replica;
    this.awaited = awaited;
  }

  public boolean isAwaited() {
    return awaited.getAsBoolean();
  }

  /** The reason why the replica cannot be trusted, if there is one. */
  public Optional<String> damage() {
    return replica.damage();
  }

  public static PrimitiveOperation apply(byte[] batch) {
    return PrimitiveOperation.operation(APPLY, batch);
  }

  /** A query for the newest revision, 8 bytes. */
  public static PrimitiveOperation newest() {
    return PrimitiveOperation.operation(NEWEST, NOTHING);
  }

  /** The answer to {@link #newest}. Any thread may call this. */
  public byte[] newestAnswer() {
    return ByteBuffer.allocate(Long.BYTES).putLong(replica.newest()).array();
  }

  public static long revision(byte[] answer) {
    return ByteBuffer.wrap(answer).getLong();
  }

  /**
   * Returns the state that belongs at the end of the snapshot that the library has just taken on
   * this thread. Empty if it has not asked for one, as before the first session.
   */
  public Optional<Checkpoint> takeSaved() {
    return Optional.ofNullable(saved.getAndSet(null));
  }

  /** The settings with which a session is opened, encoded. */
  public static byte[] configuration() {
    return NAMESPACE.serialize(new ServiceConfig());
  }

  /** The same as the library's default, which builds a new serializer for each use. */
  @Override
  public Namespace namespace() {
    return NAMESPACE;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Collection<PrimitiveType> getPrimitiveTypes() {
    return List.of(this);
  }

  @Override
  public PrimitiveType getPrimitiveType(String typeName) {
    if (!typeName.equals(NAME)) {
      throw new IllegalArgumentException("the log contains an unknown primitive: " + typeName);
    }
    return this;
  }

  @Override
  public PrimitiveConfig newConfig() {
    throw new UnsupportedOperationException("sessions are opened directly");
  }

  @Override
  public PrimitiveBuilder newBuilder(
      String name, PrimitiveConfig config, PrimitiveManagementService management) {
    throw new UnsupportedOperationException("sessions are opened directly");
  }

  @Override
  public PrimitiveService newService(ServiceConfig config) {
    return new Service(replica, saved);
  }

  private static final class Service implements PrimitiveService {
    private static final Serializer SERIALIZER = Serializer.using(Namespaces.BASIC);

    private final Replica replica;
    private final AtomicReference<Checkpoint> saved;

    Service(Replica replica, AtomicReference<Checkpoint> saved) {
      this.replica = replica;
      this.saved = saved;
    }

    @Override
    public byte[] apply(Commit<byte[]> commit) {
      replica.apply(commit.index(), commit.value());
      return NOTHING;
    }

    /** Writes nothing, because commits wait for this thread; see {@link #takeSaved}. */
    @Override
    public void backup(BackupOutput output) {
      try {
        saved.set(replica.save());
      } catch (RuntimeException e) {
        // The library would treat an exception as a finished snapshot and then delete the log.
        throw new AssertionError("the state could not be saved, so the log is kept", e);
      }
    }

    /**
     * The library logs an exception and continues with no state, so the replica records the damage
     * instead.
     */
    @Override
    public void restore(BackupInput input) {
      try {
        replica.restore(SavedState.read(input));
      } catch (IOException e) {
        replica.damaged(e.getMessage());
      } catch (RuntimeException e) {
        replica.damaged("the snapshot cannot be read: " + e);
      }
    }

    @Override
    public void init(ServiceContext context) {}

    @Override
    public void tick(WallClockTimestamp timestamp) {}

    @Override
    public Serializer serializer() {
      return SERIALIZER;
    }

    @Override
    public void register(Session session) {}

    @Override
    public void expire(SessionId session) {}

    @Override
    public void close(SessionId session) {}
  }
}
