package io.heddle.northbound.client.change;

import io.heddle.model.gateway.DrainStage;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.FailedException;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.Chassis;
import io.heddle.v1.RowRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Asks the leader to drain a host or to give its roles back, and waits for the verdict. The leader
 * continues if the command is interrupted.
 *
 * @param out prints a line
 * @param timeout the longest wait for hosts and BGP peers in each stage
 */
public record DrainCommands(ChangeCommands changes, Consumer<String> out, Duration timeout) {
  private static final Duration POLL = Duration.ofMillis(200);

  /**
   * Returns when the host can be switched off.
   *
   * @param name that of its chassis, or its hostname
   * @param force skips the check of the gateways that take over
   */
  public void drain(String name, boolean force) throws InterruptedException {
    var host = find(name);
    var verdict = request(host, name, true, force);
    if (DrainStage.of(verdict) == DrainStage.BLOCKED) {
      // Otherwise the drain would begin by itself when the obstacles end.
      commit(host, Chassis.getDefaultInstance(), "drain");
    }
    if (DrainStage.of(verdict) != DrainStage.DRAINED) {
      throw CommandFailure.refused(verdict.getDrainObstaclesList());
    }
    out.accept(name + " can be switched off.");
  }

  /** Returns when the host has its roles again. */
  public void undrain(String name) throws InterruptedException {
    request(find(name), name, false, false);
    out.accept(name + " is in service.");
  }

  private Chassis request(Row host, String name, boolean drain, boolean force)
      throws InterruptedException {
    var wanted =
        Chassis.newBuilder()
            .setDrain(drain)
            .setForceDrain(force)
            .setDrainRequest(host.as(Chassis.class).getDrainRequest() % Integer.MAX_VALUE + 1);
    long revision = commit(host, wanted.build(), "drain", "force_drain", "drain_request");
    var seen =
        await(
            host.uuid(),
            drain,
            row -> !drain || DrainStage.of(row).compareTo(DrainStage.BLOCKED) > 0);
    if (!drain || DrainStage.of(seen) != DrainStage.BLOCKED) {
      out.accept(
          "revision %d: %s is %s".formatted(revision, name, drain ? "draining" : "returning"));
    }
    return hasVerdict(seen) ? seen : await(host.uuid(), drain, row -> false);
  }

  /** Returns the first row that has a verdict or passes the test. */
  private Chassis await(UUID host, boolean drain, Predicate<Chassis> test)
      throws InterruptedException {
    var stage = DrainStage.IN_SERVICE;
    long now = System.nanoTime();
    long entered = now;
    while (true) {
      var ref = RowRef.newBuilder().setKind("Chassis").setUuid(host.toString()).build();
      var row = RowText.row(changes.client().northbound().get(ref)).as(Chassis.class);
      if (row.getDrain() != drain) {
        throw CommandFailure.refused("another client has changed the drain of " + row.getName());
      } else if (hasVerdict(row) || test.test(row)) {
        return row;
      } else if (DrainStage.of(row) != stage) {
        stage = DrainStage.of(row);
        entered = now;
      } else if (now - entered > timeout.plus(stage.pause()).toNanos()) {
        var lines = new ArrayList<>(row.getDrainObstaclesList());
        lines.add(
            "the %s of %s continues; repeat the command to wait for it"
                .formatted(drain ? "drain" : "return", row.getName()));
        throw new FailedException(ErrorMessages.TIMED_OUT, lines);
      }
      Thread.sleep(POLL);
      now = System.nanoTime();
    }
  }

  private static boolean hasVerdict(Chassis row) {
    return row.getDrainAnswered() == row.getDrainRequest()
        && (row.getDrain() ? DrainStage.of(row).isVerdict() : !row.hasDrainStage());
  }

  private long commit(Row host, Chassis values, String... fields) {
    var transaction = Edit.transaction(Edit.update(host.uuid(), values, fields));
    return changes.commit(new RowFile(List.of("host " + host.name()), transaction)).getRevision();
  }

  private Row find(String name) {
    var all = ListedRows.list(changes.client(), Chassis.class);
    var named = all.stream().filter(row -> row.name().equals(name)).toList();
    var found =
        named.isEmpty() && !name.isEmpty()
            ? all.stream()
                .filter(row -> row.as(Chassis.class).getHostname().equalsIgnoreCase(name))
                .toList()
            : named;
    if (found.size() != 1) {
      var fault = found.isEmpty() ? "there is no host " : "several hosts have the hostname ";
      throw new FailedException(
          found.isEmpty() ? ErrorMessages.NOT_FOUND : ErrorMessages.REFUSED,
          List.of(fault + name + "; \"heddlectl chassis\" lists their names"));
    }
    return found.get(0);
  }
}
