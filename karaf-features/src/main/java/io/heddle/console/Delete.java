package io.heddle.console;

import io.heddle.model.store.Edit;
import io.heddle.northbound.rowfile.KindNames;
import java.util.List;
import java.util.UUID;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:delete}. */
@Service
@Command(scope = "heddle", name = "delete", description = "Deletes a row and the rows that need it")
public final class Delete extends HeddleCommand {
  @Argument(
      index = 0,
      name = "kind",
      description = "The kind of row, for instance LogicalSwitchPort",
      required = true)
  @Completion(KindCompleter.class)
  private String kind;

  @Argument(index = 1, name = "name", description = "Its name or UUID", required = true)
  @Completion(NameCompleter.class)
  private String name;

  @Override
  void run(Session session) throws Exception {
    var known =
        KindNames.named(kind)
            .orElseThrow(() -> new IllegalArgumentException(KindNames.unknown(kind)));
    var delete =
        isUuid()
            ? Edit.delete(known.type(), UUID.fromString(name))
            : Edit.delete(known.type(), name);
    changes().delete(List.of(delete.getDelete()));
  }

  private boolean isUuid() {
    return name.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  }
}
