package io.heddle.northbound.migration.follower;

import io.heddle.model.apply.StateMachine;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Migration;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Imports a network into rows in memory, as a migration would do it into the store. */
public final class TrialImport implements Target {
  private Snapshot snapshot = Snapshot.empty();

  private TrialImport() {}

  /**
   * Returns the rows as they would be when all hosts have moved.
   *
   * @throws IOException if Heddle refuses the rows
   */
  public static Snapshot of(OvnNetwork network) throws IOException {
    var trial = new TrialImport();
    var version = ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build();
    trial.require(Edit.observation(Edit.put(version)));
    var migration =
        Migration.newBuilder().setNorthbound("-").setSouthbound("-").setState(Migrations.IMPORTING);
    trial.require(Edit.observation(Edit.put(migration.build())));
    require(new NorthboundImport(network, trial.snapshot).run(trial, migration.getFollower()));
    for (var step : List.of(new RemoteHosts(network), new RemoteBindings(network))) {
      step.hostsChanged(trial.snapshot);
      var round =
          new Round(
              trial.snapshot,
              Migrations.row(trial.snapshot).orElseThrow(),
              network.southbound().schema());
      step.compare(round);
      for (var transaction : round.transactions()) {
        trial.require(transaction);
      }
    }
    for (var host : Migrations.of(trial.snapshot).orElseThrow().getHostsMap().keySet()) {
      if (Migrations.controller(trial.snapshot, host).isPresent()) {
        trial.require(Migrations.assign(trial.snapshot, host, HostController.HEDDLE));
      }
    }
    require(LastEdits.finish(trial));
    for (var transaction : LastEdits.withoutRedirectKeys(trial.snapshot)) {
      trial.require(transaction);
    }
    return trial.snapshot;
  }

  private void require(Transaction transaction) throws IOException {
    require(refusal(transaction));
  }

  private static void require(Optional<String> refusal) throws IOException {
    if (refusal.isPresent()) {
      throw new IOException("Heddle cannot store the rows: " + refusal.get());
    }
  }

  @Override
  public Snapshot snapshot() {
    return snapshot;
  }

  @Override
  public Outcome commit(Transaction transaction) {
    var result = StateMachine.apply(snapshot, transaction);
    snapshot = result.snapshot();
    return result.outcome();
  }
}
