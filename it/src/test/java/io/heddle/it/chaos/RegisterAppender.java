package io.heddle.it.chaos;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.it.chaos.OperationHistory.Append;
import io.heddle.it.chaos.OperationHistory.Done;
import io.heddle.it.chaos.OperationHistory.Outcome;
import io.heddle.it.chaos.OperationHistory.Read;
import io.heddle.it.chaos.OperationHistory.Refused;
import io.heddle.it.chaos.OperationHistory.Unknown;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Precondition;
import io.heddle.v1.RowRef;
import io.heddle.v1.RowVersion;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.NorthboundGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A client that appends values to registers and reads them, at changing members. A register is the
 * row of a switch. An append is a commit on the condition that the row is unchanged since it was
 * read; it also changes the addresses of a port, so that flows change too.
 */
final class RegisterAppender implements Runnable {
  /** Registers in use at a time. */
  private static final int REGISTERS = 4;

  /**
   * Values per register, after which clients move on to new registers: all values are stored in one
   * text of at most 255 characters.
   */
  private static final int VALUES = 40;

  private static final int TRIES = 4;
  private static final long DEADLINE_SECONDS = 8;

  /** Fills one text to its maximum length, together with the suffix written after it. */
  private static final String BALLAST = "ballast ".repeat(30);

  /** State shared by all clients. */
  static final class Shared {
    final OperationHistory history = new OperationHistory();
    final List<String> members;
    final Function<String, ManagedChannel> connect;
    final Duration longestPause;
    final int ballast;
    private final AtomicInteger values = new AtomicInteger();
    private final AtomicInteger generation = new AtomicInteger(1);
    private volatile boolean over;

    /**
     * @param connect opens a new channel to a member
     * @param longestPause between two operations of a client
     * @param ballast additional bytes written by each append
     */
    Shared(
        List<String> members,
        Function<String, ManagedChannel> connect,
        Duration longestPause,
        int ballast) {
      this.members = List.copyOf(members);
      this.connect = connect;
      this.longestPause = longestPause;
      this.ballast = ballast;
    }

    void end() {
      over = true;
    }
  }

  private record Row(String uuid, long version, List<Integer> values) {
    static final Row NONE = new Row("", 0, List.of());
  }

  private record Seen(long revision, SortedMap<String, Row> rows) {}

  private final Shared shared;
  private final SplittableRandom random;
  private final List<String> members;
  private final Map<String, ManagedChannel> channels = new HashMap<>();

  /**
   * @param members those that this client uses
   */
  RegisterAppender(Shared shared, List<String> members, long seed) {
    this.shared = shared;
    this.random = new SplittableRandom(seed);
    this.members = List.copyOf(members);
  }

  @Override
  public void run() {
    try {
      while (!shared.over) {
        step();
        TimeUnit.MILLISECONDS.sleep(random.nextLong(shared.longestPause.toMillis()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      channels.values().forEach(ManagedChannel::shutdownNow);
    }
  }

  private String anyMember() {
    return members.get(random.nextInt(members.size()));
  }

  private void step() {
    int generation = shared.generation.get();
    boolean stale = random.nextInt(5) == 0;
    var seen = read(generation, stale);
    if (seen.isEmpty()) {
      return;
    }
    if (seen.get().rows().values().stream().anyMatch(row -> row.values().size() >= VALUES)) {
      shared.generation.compareAndSet(generation, generation + 1);
    } else if (random.nextInt(4) > 0) {
      append(generation, seen.get());
    }
  }

  private Optional<Seen> read(int generation, boolean stale) {
    var member = anyMember();
    var request =
        ListRequest.newBuilder()
            .setKind("LogicalSwitch")
            .addFilters(
                Filter.newBuilder().setField("external_ids:generation").setValue("" + generation))
            .setStaleOk(stale)
            .build();
    long start = System.nanoTime();
    try {
      var response = api(member).list(request);
      long end = System.nanoTime();
      var rows = new TreeMap<String, Row>();
      for (int i = 0; i < REGISTERS; i++) {
        rows.put(register(generation, i), Row.NONE);
      }
      for (var message : response.getRowsList()) {
        var row = message.getRow().unpack(LogicalSwitch.class);
        rows.put(row.getName(), new Row(message.getUuid(), message.getVersion(), values(row)));
      }
      var lists = new TreeMap<String, List<Integer>>();
      rows.forEach((register, row) -> lists.put(register, row.values()));
      shared.history.add(new Read(member, lists, response.getRevision(), stale, start, end));
      return Optional.of(new Seen(response.getRevision(), rows));
    } catch (StatusRuntimeException e) {
      unanswered(member, e);
      return Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static String register(int generation, int number) {
    return "g" + generation + "r" + number;
  }

  static List<Integer> values(LogicalSwitch row) {
    return Arrays.stream(row.getExternalIdsOrDefault("values", "").split(","))
        .filter(value -> !value.isEmpty())
        .map(Integer::valueOf)
        .toList();
  }

  private void append(int generation, Seen seen) {
    int value = shared.values.incrementAndGet();
    var registers = new ArrayList<String>();
    int first = random.nextInt(REGISTERS);
    registers.add(register(generation, first));
    if (random.nextInt(4) == 0) {
      registers.add(register(generation, (first + 1) % REGISTERS));
    }
    var transaction = transaction(generation, value, registers, seen);
    long start = System.nanoTime();
    var outcome = commit(transaction);
    shared.history.add(new Append(registers, value, start, System.nanoTime(), outcome));
  }

  private Transaction transaction(int generation, int value, List<String> registers, Seen seen) {
    var transaction = Transaction.newBuilder().setRequestId("value-" + value);
    for (var register : registers) {
      var row = seen.rows().get(register);
      var values = new ArrayList<>(row.values());
      values.add(value);
      var ref = RowRef.newBuilder().setKind("LogicalSwitch").setName(register);
      transaction.addPreconditions(
          Precondition.newBuilder()
              .setRow(RowVersion.newBuilder().setRow(ref).setVersion(row.version())));
      transaction.addOperations(
          Edit.put(
              LogicalSwitch.newBuilder()
                  .setName(register)
                  .putExternalIds("generation", "" + generation)
                  .putExternalIds(
                      "values",
                      values.stream().map(String::valueOf).collect(Collectors.joining(",")))
                  .build()));
    }
    if (shared.ballast > 0) {
      transaction.addOperations(Edit.put(ballast(value)));
    }
    return transaction.addOperations(Edit.put(port(value % Registers.PORTS, value))).build();
  }

  private LogicalRouter ballast(int value) {
    var row = LogicalRouter.newBuilder().setName("ballast");
    for (int i = 0; i < shared.ballast / BALLAST.length(); i++) {
      row.putExternalIds("ballast" + i, BALLAST + value);
    }
    return row.build();
  }

  /** A port whose addresses depend on the value. */
  static LogicalSwitchPort port(int number, int value) {
    return LogicalSwitchPort.newBuilder()
        .setName("p" + number)
        .setLogicalSwitch("net")
        .addAddresses(
            "02:00:00:00:%02x:%02x 10.0.%d.%d"
                .formatted(number, value % 250, number, 1 + value % 250))
        .build();
  }

  /**
   * Commits at any member. If the outcome is unknown, it mostly retries with the same request, as
   * the API recommends.
   */
  private Outcome commit(Transaction transaction) {
    int tries = random.nextInt(3) == 0 ? 1 : TRIES;
    for (int i = 0; i < tries; i++) {
      var member = anyMember();
      try {
        return new Done(api(member).commit(transaction).getRevision());
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() == Code.ABORTED) {
          // The condition can never hold again, so a copy still in flight will fail too.
          return new Refused();
        }
        unanswered(member, e);
      }
    }
    return new Unknown();
  }

  private NorthboundGrpc.NorthboundBlockingStub api(String member) {
    var channel = channels.computeIfAbsent(member, shared.connect);
    return NorthboundGrpc.newBlockingStub(channel)
        .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Closes the channel, so that the next call opens a new connection: the library would back off
   * for longer and longer.
   */
  private void unanswered(String member, StatusRuntimeException e) {
    switch (e.getStatus().getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, RESOURCE_EXHAUSTED ->
          channels.remove(member).shutdownNow();
      default -> throw e;
    }
  }
}
