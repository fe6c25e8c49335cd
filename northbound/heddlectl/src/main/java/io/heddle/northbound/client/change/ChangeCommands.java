package io.heddle.northbound.client.change;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.file.BackupFile;
import io.heddle.northbound.client.file.CommandFiles;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.FailedException;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.FileChange;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.view.PlanView;
import io.heddle.northbound.view.ReceiptView;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Receipt;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.RowRef;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnconfirmedCommit;
import io.heddle.v1.api.ListHistoryRequest;
import io.heddle.v1.api.PlanRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The commands that change rows or plan a change.
 *
 * @param server its name in messages
 * @param out prints whole lines at once
 * @param json whether results are printed as JSON
 * @param keepsObserved whether changes must keep the observed connections
 */
public record ChangeCommands(
    HeddleClient client, String server, Consumer<String> out, boolean json, boolean keepsObserved) {
  public ChangeCommands(HeddleClient client, String server, Consumer<String> out, boolean json) {
    this(client, server, out, json, false);
  }

  /** The same commands with or without {@code --keep-observed}. */
  public ChangeCommands keepingObserved(boolean wanted) {
    return new ChangeCommands(client, server, out, json, wanted);
  }

  /** A file or a saved plan may have the option itself. */
  private RowFile kept(RowFile rows) {
    return keepsObserved
        ? new RowFile(rows.labels(), rows.transaction().toBuilder().setKeepObserved(true).build())
        : rows;
  }

  private ResourceChange kept(ResourceChange change) {
    return keepsObserved ? change.toBuilder().setKeepObserved(true).build() : change;
  }

  /**
   * @param within seconds after which the commit is rolled back unless it is confirmed
   */
  public Receipt apply(FileChange file, Optional<Integer> within) {
    return switch (file) {
      case FileChange.Plain(var rows) -> commit(rows, within, ReceiptView::written);
      case FileChange.Declared(var change) -> change(change, within);
      case FileChange.Faulty faulty -> throw mistakes(faulty);
    };
  }

  private Receipt change(ResourceChange change, Optional<Integer> within) {
    var result =
        client
            .resources()
            .change(kept(change).toBuilder().setConfirmWithinSeconds(within.orElse(0)).build());
    print(result.getReceipt(), () -> new ReceiptView(result.getReceipt()).declared(result));
    return result.getReceipt();
  }

  /**
   * @param save the file for a later {@link #apply} of exactly this plan
   * @param withRows whether a plan of resources also lists their rows
   */
  public PlanView plan(FileChange file, Optional<Path> save, boolean withRows) {
    Optional<Consumer<Transaction>> saver =
        save.map(path -> saved -> CommandFiles.write(path, RowJson.file(saved)));
    return shown(
        switch (file) {
          case FileChange.Plain(var rows) -> {
            var request =
                PlanRequest.newBuilder()
                    .setTransaction(kept(rows).transaction())
                    .setSave(save.isPresent())
                    .build();
            var response = labelled(rows, () -> client.northbound().plan(request));
            saver.ifPresent(own -> own.accept(response.getSaved()));
            yield response.getPlan();
          }
          case FileChange.Faulty faulty -> throw mistakes(faulty);
          case FileChange.Declared(var change) -> {
            var plan =
                client
                    .resources()
                    .plan(kept(change).toBuilder().setSavePlan(save.isPresent()).build());
            if (save.isPresent() && !plan.hasSaved()) {
              throw CommandFailure.refused(
                  "this member cannot save the plan; finish the upgrade first");
            }
            saver.ifPresent(own -> own.accept(plan.getSaved()));
            yield plan.toBuilder().clearSaved().build();
          }
        },
        withRows);
  }

  /** Adds the mistakes that only the controller can find, if it answers. */
  private CommandFailure mistakes(FileChange.Faulty file) {
    var all = new ArrayList<>(file.faults());
    try {
      client.resources().plan(file.rest());
    } catch (CommandFailure refusal) {
      if (refusal.lines().getFirst().equals(file.rest().getMistake())) {
        all.addAll(refusal.lines().subList(1, refusal.lines().size()));
      }
    } catch (RuntimeException _) {
      // The file's mistakes matter more than an absent controller.
    }
    return CommandFailure.invalid(all);
  }

  private PlanView shown(ChangePlan plan, boolean withRows) {
    var view = new PlanView(plan, withRows);
    print(plan, () -> view.text());
    return view;
  }

  /**
   * @param commit empty for the latest
   * @param within as for {@link #apply}
   */
  public Receipt rollback(OptionalLong commit, Optional<Integer> within) {
    long revision = commit.orElseGet(this::latest);
    return commit(undoing(revision), within, view -> view.rolledBack(revision));
  }

  public PlanView planRollback(OptionalLong commit) {
    return plan(
        new FileChange.Plain(undoing(commit.orElseGet(this::latest))), Optional.empty(), true);
  }

  /**
   * @param commit 0 for the only one that waits
   */
  public void confirm(long commit) {
    long revision = commit == 0 ? onlyUnconfirmed() : commit;
    var rows = new RowFile(List.of(), Transaction.newBuilder().setConfirm(revision).build());
    commit(rows, Optional.empty(), view -> view.confirmed(revision));
  }

  public Receipt delete(List<RowRef> rows) {
    var transaction = Transaction.newBuilder();
    rows.forEach(row -> transaction.addOperationsBuilder().setDelete(row));
    var labels = Collections.nCopies(rows.size(), "delete");
    return commit(new RowFile(labels, transaction.build()), Optional.empty(), ReceiptView::deleted);
  }

  public void restore(BackupFile backup) {
    out.accept(
        "Restored; revision " + client.cluster().restore(backup.rows().toByteArray()) + ".\n");
  }

  public PlanView planRestore(BackupFile backup) {
    return shown(client.cluster().planRestore(backup.rows().toByteArray()), true);
  }

  private Receipt commit(
      RowFile rows, Optional<Integer> within, Function<ReceiptView, String> sentence) {
    var transaction = kept(rows).transaction().toBuilder();
    within.ifPresent(transaction::setConfirmWithinSeconds);
    var receipt = commit(new RowFile(rows.labels(), transaction.build()));
    print(receipt, () -> sentence.apply(new ReceiptView(receipt)));
    return receipt;
  }

  /** Commits without printing a receipt. */
  Receipt commit(RowFile rows) {
    return labelled(rows, () -> client.northbound().commit(rows.transaction()));
  }

  /** Names the rows of a refusal as their file does. */
  private <T> T labelled(RowFile rows, Supplier<T> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      var failure =
          new FailedException(
              ErrorMessages.exitCode(e), ErrorMessages.lines(e, rows.labels(), server));
      failure.initCause(e);
      throw failure;
    }
  }

  private void print(Message result, Supplier<String> text) {
    out.accept(json ? RowText.json(result) + "\n" : text.get());
  }

  /** The line that shows the progress of a member's first plan. */
  public static String firstPlanProgress(long percent) {
    return "the member builds its model of the network for a first plan: %d %%".formatted(percent);
  }

  private static RowFile undoing(long revision) {
    return new RowFile(List.of(), Transaction.newBuilder().setRollback(revision).build());
  }

  private long latest() {
    var request = ListHistoryRequest.newBuilder().setLimit(1).build();
    return client.northbound().history(request).getCommitsList().stream()
        .findFirst()
        .orElseThrow(() -> CommandFailure.refused("the history has no commit"))
        .getRevision();
  }

  private long onlyUnconfirmed() {
    var revisions =
        client.northbound().list("UnconfirmedCommit", List.of()).stream()
            .map(RowText::row)
            .map(row -> row.as(UnconfirmedCommit.class).getRevision())
            .sorted()
            .toList();
    if (revisions.size() != 1) {
      throw CommandFailure.refused(
          revisions.isEmpty()
              ? "no commit waits for a confirmation"
              : "several commits wait for a confirmation; name one of the revisions " + revisions);
    }
    return revisions.get(0);
  }
}
