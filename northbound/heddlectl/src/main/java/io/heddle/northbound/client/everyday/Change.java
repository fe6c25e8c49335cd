package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.FileChange;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceChange.Action;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A command that changes the resources on its command line. */
abstract class Change extends Committing {
  Action action() {
    return Action.UPDATE;
  }

  /** Adds the resources. */
  abstract void describe(ResourceChange.Builder change, ResourceClient present);

  /** A command names one resource on purpose, whatever its owner. */
  @Override
  final FileChange change(ResourceClient present, boolean force) {
    var change = ResourceChange.newBuilder().setAction(action()).setTakeOver(true).setForce(force);
    describe(change, present);
    return new FileChange.Declared(change.build());
  }

  /** The API takes an empty text for a field that is left out. */
  static String given(Optional<String> argument) {
    if (argument.equals(Optional.of(""))) {
      throw CommandFailure.invalid("an argument is empty");
    }
    return argument.orElse("");
  }

  abstract static class Adding extends Change {
    @Option(names = "--may-exist", description = "also succeed if it exists as asked")
    private boolean mayExist;

    @Option(names = "--update", description = "if it exists, change it to the given values")
    private boolean update;

    @Override
    Action action() {
      return update ? Action.CREATE_OR_UPDATE : mayExist ? Action.CREATE_IF_MISSING : Action.CREATE;
    }
  }

  abstract static class Removing extends Change {
    @Option(names = "--if-exists", description = "also succeed if there is none")
    private boolean ifExists;

    @Override
    Action action() {
      return ifExists ? Action.DELETE_IF_PRESENT : Action.DELETE;
    }
  }
}
