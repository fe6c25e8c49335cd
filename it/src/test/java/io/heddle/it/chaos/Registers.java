package io.heddle.it.chaos;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ManagedChannel;
import io.heddle.it.chaos.OperationHistory.Append;
import io.heddle.it.chaos.OperationHistory.Done;
import io.heddle.it.lab.Host;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.NorthboundGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Clients that append to registers: one at each member, and one at changing members. Their history
 * must be linearizable.
 */
public final class Registers implements AutoCloseable {
  /** The number of logical ports whose addresses the clients change, named p0, p1, ... */
  static final int PORTS = 4;

  private static final long PATIENCE_SECONDS = 60;

  private final RegisterAppender.Shared shared;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  /**
   * Starts the clients, which need the {@link #rows}.
   *
   * @param connect opens a new channel to a member
   * @param longestPause between two operations of a client
   */
  public Registers(
      List<String> members,
      Function<String, ManagedChannel> connect,
      Duration longestPause,
      long seed) {
    shared = new RegisterAppender.Shared(members, connect, longestPause, 0);
    var random = new SplittableRandom(seed);
    clients.add(threads.submit(new RegisterAppender(shared, members, random.nextLong())));
    for (var member : members) {
      clients.add(threads.submit(new RegisterAppender(shared, List.of(member), random.nextLong())));
    }
  }

  /** The switch and the ports that the clients change. */
  public static List<Operation> rows() {
    var operations = new ArrayList<Operation>();
    operations.add(Edit.put(LogicalSwitch.newBuilder().setName("net").build()));
    for (int i = 0; i < PORTS; i++) {
      operations.add(Edit.put(RegisterAppender.port(i, i)));
    }
    return operations;
  }

  /** Binds half of the ports on each host, so that each append changes their flows. */
  public static void bind(Host first, Host second) {
    for (int i = 0; i < PORTS; i++) {
      var command =
          "--timeout=60 wait-until Bridge br-int -- add-port br-int if%d"
              + " -- set Interface if%<d type=internal external_ids:iface-id=p%<d";
      (i < PORTS / 2 ? first : second).vsctl(command.formatted(i).split(" ", -1));
    }
  }

  /** The times of all acknowledgements so far, in order, as from {@link System#nanoTime}. */
  public List<Long> acknowledgements() {
    return shared.history.appends().stream()
        .filter(append -> append.outcome() instanceof Done)
        .map(Append::end)
        .sorted()
        .toList();
  }

  /** Ends the clients, and waits for their last answers. */
  public void stop() throws InterruptedException {
    shared.end();
    for (var client : clients) {
      try {
        client.get();
      } catch (ExecutionException e) {
        failures.add("a client got an unexpected answer: " + e.getCause());
      }
    }
  }

  /** After {@link #stop}: what contradicts the answers that the clients got, at any member. */
  public List<String> faults() throws InvalidProtocolBufferException {
    var faults = new ArrayList<>(failures);
    var finals = values(shared.members.get(0));
    faults.addAll(Linearizability.faults(shared.history, finals));
    for (var member : shared.members) {
      if (!values(member).equals(finals)) {
        faults.add(member + " has other values than " + shared.members.get(0));
      }
    }
    if (shared.history.acknowledged() == 0) {
      faults.add("no append was acknowledged");
    }
    return faults;
  }

  @Override
  public String toString() {
    return shared.history.toString();
  }

  @Override
  public void close() {
    shared.end();
    threads.shutdownNow();
  }

  private Map<String, List<Integer>> values(String member) throws InvalidProtocolBufferException {
    var channel = shared.connect.apply(member);
    try {
      var api =
          NorthboundGrpc.newBlockingStub(channel)
              .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
      var values = new TreeMap<String, List<Integer>>();
      var request = ListRequest.newBuilder().setKind("LogicalSwitch");
      do {
        var page = api.list(request.build());
        for (var message : page.getRowsList()) {
          var row = message.getRow().unpack(LogicalSwitch.class);
          if (row.containsExternalIds("generation")) {
            values.put(row.getName(), RegisterAppender.values(row));
          }
        }
        request.setPageToken(page.getNextPageToken());
      } while (!request.getPageToken().isEmpty());
      return values;
    } finally {
      channel.shutdownNow();
    }
  }
}
