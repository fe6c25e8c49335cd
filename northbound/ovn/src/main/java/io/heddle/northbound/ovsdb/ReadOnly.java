package io.heddle.northbound.ovsdb;

import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OvsdbError;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.ovsdb.database.Database;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Refuses the writing operations of clients without write permission, as ovsdb-server does. */
final class ReadOnly {
  private ReadOnly() {}

  /** Returns the operations with the forbidden ones replaced by operations that fail. */
  static List<Operation> of(
      EndpointClient endpointClient, Database database, List<Operation> operations) {
    if (endpointClient.hasRole(Role.WRITE)) {
      return operations;
    }
    boolean agent = endpointClient.hasRole(Role.AGENT);
    var permitted = new ArrayList<Operation>();
    boolean refused = false;
    for (var operation : operations) {
      var name = name(operation).filter(n -> !agent || !database.isOfAgents(operation));
      refused |= name.isPresent();
      permitted.add(name.<Operation>map(ReadOnly::refused).orElse(operation));
    }
    if (refused) {
      endpointClient.refuse("transact", Role.WRITE);
    }
    return permitted;
  }

  private static Operation.Faulty refused(String name) {
    return Operation.Faulty.of(
        OvsdbError.of(
            OvsdbError.NOT_ALLOWED,
            name + " operation not allowed when database server is in read only mode"));
  }

  /** The operation's name if it needs write permission. */
  private static Optional<String> name(Operation operation) {
    if (operation instanceof Operation.Insert) {
      return Optional.of("insert");
    } else if (operation instanceof Operation.Update) {
      return Optional.of("update");
    } else if (operation instanceof Operation.Mutate) {
      return Optional.of("mutate");
    } else if (operation instanceof Operation.Delete) {
      return Optional.of("delete");
    } else if (operation instanceof Operation.Commit) {
      return Optional.of("commit");
    }
    return Optional.empty();
  }
}
