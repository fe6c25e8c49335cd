package io.heddle.console;

import com.google.protobuf.Timestamp;
import io.heddle.model.change.ConfirmationTime;
import io.heddle.model.cluster.Membership;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.NewerParts;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.AccessView;
import io.heddle.v1.AccessReport;
import io.heddle.v1.Origin;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.karaf.shell.api.console.Session;

/** Commits transactions of console commands. */
final class ConsoleCommits {
  /** Enough to restore a large backup. The store itself ends small transactions earlier. */
  private static final long SECONDS = 600;

  /** The session variable with the name of the logged-in user. */
  private static final String USER = "USER";

  private ConsoleCommits() {}

  /**
   * @return the written rows and their revision
   * @throws IllegalArgumentException if the transaction was refused; the message contains the
   *     reason
   */
  static Receipt commit(HeddleCommand command, Session session, Transaction transaction)
      throws InterruptedException, ExecutionException, TimeoutException {
    var newer =
        NewerParts.of(transaction, FormatVersion.of(command.service(Store.class).snapshot()));
    if (!newer.isEmpty()) {
      throw refusal(newer);
    }
    var withOrigin =
        transaction.toBuilder().clearChecked().setOrigin(origin(command, session)).build();
    var commit = command.service(Store.class).commit(withOrigin);
    Outcome outcome;
    try {
      outcome = commit.get(SECONDS, TimeUnit.SECONDS);
    } finally {
      // After Ctrl-C, a transaction that still waits must not take effect later.
      commit.cancel(false);
    }
    if (outcome instanceof Outcome.Refused refused) {
      var guards = AccessReport.newBuilder().addAllGuards(refused.guards()).build();
      throw refusal(refused.guards().isEmpty() ? refused.violations() : AccessView.lines(guards));
    }
    var receipt = ((Outcome.Committed) outcome).receipt();
    receipt
        .getWarningsList()
        .forEach(
            warning -> session.getConsole().println("Warning: " + HeddleCommand.lines(warning)));
    return receipt;
  }

  static IllegalArgumentException refusal(List<?> reasons) {
    return new IllegalArgumentException(
        "Refused; nothing was changed:\n"
            + reasons.stream().map(v -> "  " + v).collect(Collectors.joining("\n")));
  }

  /**
   * Makes the commit wait for a confirmation.
   *
   * @param time such as "2m"; empty if it needs none
   */
  static Transaction confirmWithin(Transaction transaction, String time) {
    return time.isEmpty()
        ? transaction
        : transaction.toBuilder().setConfirmWithinSeconds(ConfirmationTime.seconds(time)).build();
  }

  /** The console user, for the audit log. */
  private static Origin origin(HeddleCommand command, Session session) {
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
