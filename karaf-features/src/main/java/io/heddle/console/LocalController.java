package io.heddle.console;

import com.google.protobuf.Timestamp;
import io.heddle.model.apply.Restoration;
import io.heddle.model.change.PastChanges;
import io.heddle.model.cluster.Membership;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.TextCheck;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.northbound.command.ChangeCommands;
import io.heddle.northbound.command.Controller;
import io.heddle.northbound.command.DrainCommands;
import io.heddle.northbound.resource.ResourceCommit;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.view.AccessView;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.AccessReport;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Chassis;
import io.heddle.v1.HistoryEntry;
import io.heddle.v1.Origin;
import io.heddle.v1.Receipt;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnconfirmedCommit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.karaf.shell.api.console.Session;

/** Carries out {@link ChangeCommands} on the console's own member. */
record LocalController(HeddleCommand command, Session session) implements Controller {
  /** Enough to restore a large backup. The store itself ends small transactions earlier. */
  private static final long SECONDS = 600;

  /** The session variable with the name of the logged-in user. */
  private static final String USER = "USER";

  ChangeCommands commands(boolean json) {
    return new ChangeCommands(
        this,
        Terminal.CONSOLE,
        text -> session.getConsole().append(text).flush(),
        json ? Optional.of(result -> RowJson.pretty(RowJson.of(result))) : Optional.empty());
  }

  /** The commands that drain hosts, with their output in the session. */
  DrainCommands drains() {
    var hosts =
        new DrainCommands.Hosts() {
          @Override
          public List<Row> all() {
            return List.copyOf(
                ConsoleChanges.past(command).snapshot().rows(Chassis.class).values());
          }

          @Override
          public Chassis get(UUID uuid) {
            return ConsoleChanges.past(command)
                .snapshot()
                .get(Chassis.class, uuid)
                .orElseThrow(() -> new IllegalArgumentException("the host was deleted"));
          }

          @Override
          public long sleep(Duration time) throws InterruptedException {
            Thread.sleep(time);
            return System.nanoTime();
          }
        };
    Consumer<String> out =
        line -> session.getConsole().append(HeddleCommand.lines(line) + "\n").flush();
    return new DrainCommands(this, hosts, out, Duration.ofMinutes(1));
  }

  @Override
  public ChangePlan plan(RowFile rows, Optional<Consumer<Transaction>> saved) {
    if (rows.transaction().hasOvsdb() || !rows.transaction().getBackup().isEmpty()) {
      throw new IllegalArgumentException("only the operations of a transaction can be planned");
    }
    var planned = ConsoleChanges.plan(command, rows.transaction());
    saved.ifPresent(file -> file.accept(planned.saved()));
    return planned.plan();
  }

  @Override
  public Optional<HistoryEntry> newest() {
    return new PastChanges(command.service(Store.class).snapshot()).list(0, 1).stream().findFirst();
  }

  @Override
  public Stream<Row> unconfirmed() {
    return ConsoleChanges.past(command).snapshot().rows(UnconfirmedCommit.class).values().stream();
  }

  @Override
  public long restore(byte[] backup) throws Exception {
    return commit(new RowFile(List.of(), Restoration.of(backup))).getRevision();
  }

  @Override
  public ChangePlan planRestore(byte[] backup) {
    return ConsoleChanges.plan(command, Restoration.of(backup)).plan();
  }

  /**
   * @return the written rows and their revision
   * @throws IllegalArgumentException if the transaction was refused; the message contains the
   *     reason
   */
  @Override
  public Receipt commit(RowFile rows)
      throws InterruptedException, ExecutionException, TimeoutException {
    var transaction = rows.transaction();
    var withOrigin = transaction.toBuilder().clearChecked().setOrigin(origin()).build();
    var commit = command.service(Store.class).commit(withOrigin);
    Outcome outcome;
    try {
      outcome = commit.get(SECONDS, TimeUnit.SECONDS);
    } finally {
      // After Ctrl-C, a transaction that still waits must not take effect later.
      commit.cancel(false);
    }
    if (outcome instanceof Outcome.Refused refused) {
      throw refusal(refused);
    }
    return warn(((Outcome.Committed) outcome).receipt());
  }

  @Override
  public ResourceResult changeResources(ResourceChange change) {
    var result =
        ResourceCommit.run(
            change,
            () -> ConsoleChanges.past(command).snapshot(),
            UUID::randomUUID,
            this::submit,
            LocalController::refusal);
    warn(result.getReceipt());
    return result;
  }

  @Override
  public ChangePlan planResources(ResourceChange change) {
    var commit =
        ResourceCommit.of(change, ConsoleChanges.past(command).snapshot(), UUID::randomUUID);
    return commit.explained(ConsoleChanges.plan(command, commit.planned()).plan(), change);
  }

  private Outcome submit(Transaction transaction) {
    var faults = TextCheck.faults(transaction);
    if (!faults.isEmpty()) {
      throw refusal(faults);
    }
    return ConsoleChanges.available(
        () ->
            command
                .service(Store.class)
                .commit(transaction.toBuilder().setOrigin(origin()).build())
                .join());
  }

  private Receipt warn(Receipt receipt) {
    receipt
        .getWarningsList()
        .forEach(
            warning -> session.getConsole().println("Warning: " + HeddleCommand.lines(warning)));
    return receipt;
  }

  private static IllegalArgumentException refusal(Outcome.Refused refused) {
    var guards = AccessReport.newBuilder().addAllGuards(refused.guards()).build();
    return refusal(refused.guards().isEmpty() ? refused.violations() : AccessView.lines(guards));
  }

  static IllegalArgumentException refusal(List<?> reasons) {
    return new IllegalArgumentException(
        "Refused; nothing was changed:\n"
            + reasons.stream().map(v -> "  " + v).collect(Collectors.joining("\n")));
  }

  /** The console user, for the audit log. */
  private Origin origin() {
    var now = Instant.now();
    return Origin.newBuilder()
        .setTime(Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()))
        .setProof(Origin.Proof.CONSOLE)
        .setWho(String.valueOf(Optional.ofNullable(session.get(USER)).orElse("")))
        .setDoor("console")
        .setMember(command.service(Membership.class).view().self())
        .build();
  }
}
