package io.heddle.it.follower;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.client.Heddlectl;
import io.heddle.northbound.grpc.CommitHistory;
import io.heddle.northbound.grpc.GrpcServer;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.northbound.migration.follower.OvnFollower;
import io.heddle.northbound.ovsdb.OvsdbServer;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.writer.ConfigurationNumbers;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** The parts of a controller that a migration needs, without a compiler or hosts. */
final class FollowingController implements AutoCloseable {
  record Answer(int status, String output) {}

  final RaftStore store;
  final Problems problems = new Problems();
  final Progress progress = new Progress();
  final String northbound;
  final String southbound;
  private final GrpcServer api;
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  /** The caller closes the store. */
  FollowingController(RaftStore store) throws CannotListenException {
    this.store = store;
    progress.divided(1, Set.of(), Set.of(), Set.of());

    var history = part(new CommitHistory(store, CommitHistory.DEFAULT_CAPACITY));
    this.api =
        part(
            new GrpcServer(
                store, progress, problems, history, List::of, GrpcSettings.DEFAULT.withPort(0)));
    this.northbound = serve(OvnDatabase.NORTHBOUND);
    this.southbound = serve(OvnDatabase.SOUTHBOUND);
    part(
        new ConfigurationNumbers(
            store, store.membership(), progress, new Problems(), Scheduler.system()));
    part(new OvnFollower(store, store.membership(), problems));
  }

  private <T extends AutoCloseable> T part(T part) {
    parts.push(part);
    return part;
  }

  private String serve(OvnDatabase database) throws CannotListenException {
    var settings = new OvsdbServerSettings("127.0.0.1", 0);
    return "tcp:127.0.0.1:"
        + part(OvsdbServer.of(database, store, store.membership(), settings)).address().getPort();
  }

  /** Runs heddlectl without a controller. */
  static Answer alone(String... arguments) {
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    return new Answer(Heddlectl.run(writer, writer, arguments), output.toString());
  }

  Answer heddlectl(String... arguments) {
    var server = Stream.of("--server", "127.0.0.1:" + api.port());
    return alone(Stream.concat(Stream.of(arguments), server).toArray(String[]::new));
  }

  String succeed(String... arguments) {
    var answer = heddlectl(arguments);
    assertEquals(0, answer.status(), answer.output());
    return answer.output();
  }

  void assertRefuses(String reason, String... arguments) {
    var answer = heddlectl(arguments);
    assertEquals(1, answer.status(), answer.output());
    assertTrue(answer.output().contains(reason), answer.output());
  }

  void start(RunningOvn ovn) {
    succeed("migrate", "start", ovn.northbound(), ovn.southbound());
  }

  void assign(String host, HostController controller) {
    eventually(
        "the host is assigned",
        () ->
            store.commit(Migrations.assign(store.snapshot(), host, controller)).join()
                instanceof Outcome.Committed);
  }

  /** Commits what the owner of a host would. */
  void observe(Operation... edits) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.observation(edits)).join());
  }

  Optional<Row> row(Class<? extends Message> type, String index, String value) {
    var snapshot = store.snapshot();
    return snapshot.index(type, index, value).stream()
        .findFirst()
        .flatMap(uuid -> snapshot.row(type, uuid));
  }

  UUID uuid(Class<? extends Message> type, String name) {
    eventually(name + " exists", () -> row(type, "name", name).isPresent());
    return row(type, "name", name).orElseThrow().uuid();
  }

  /** Returns the names of the chassis that claim a port, sorted. */
  List<String> claims(String port) {
    var snapshot = store.snapshot();
    return snapshot.index(PortBinding.class, "logical_port", port).stream()
        .map(
            uuid ->
                UUID.fromString(snapshot.get(PortBinding.class, uuid).orElseThrow().getChassis()))
        .map(uuid -> snapshot.row(Chassis.class, uuid).orElseThrow().name())
        .sorted()
        .toList();
  }

  @Override
  public void close() throws Exception {
    while (!parts.isEmpty()) {
      parts.pop().close();
    }
  }
}
