package io.heddle.console;

import com.google.protobuf.Message;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.CountersView;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:counters}. */
@Service
@Command(
    scope = "heddle",
    name = "counters",
    description = "Shows how many packets each access rule decided about, on all hosts")
public final class CountersCommand extends QueryCommand {
  private static final long SECONDS = 30;

  @Option(name = "--switch", description = "Only rules of this switch")
  @Completion(SwitchCompleter.class)
  private String ofSwitch = "";

  @Option(name = "--port-group", description = "Only rules of this port group")
  private String ofGroup = "";

  @Option(name = "--rule", description = "Only rules with this name or UUID")
  private String rule = "";

  @Override
  Answer answer() throws Exception {
    var snapshot = service(Store.class).snapshot();
    var rows =
        snapshot.rows(Acl.class).values().stream().filter(row -> matches(row, snapshot)).toList();
    var uuids = rows.stream().map(Row::uuid).collect(Collectors.toUnmodifiableSet());
    var report = service(CounterReader.class).read(uuids).get(SECONDS, TimeUnit.SECONDS);
    var rules =
        rows.stream()
            .map(row -> CountersView.Rule.of(row, report.of(row.uuid()), snapshot))
            .toList();
    var view =
        new CountersView(snapshot.revision(), rules, report.silent(RemoteChassis.others(snapshot)));
    return new Answer(() -> view.text(Terminal.CONSOLE), view::json);
  }

  private boolean matches(Row row, Snapshot snapshot) {
    var acl = row.as(Acl.class);
    return (rule.isEmpty() || rule.equals(acl.getName()) || rule.equals(row.uuid().toString()))
        && owned(acl.getSwitchesList(), ofSwitch, LogicalSwitch.class, snapshot)
        && owned(acl.getPortGroupsList(), ofGroup, PortGroup.class, snapshot);
  }

  private static boolean owned(
      List<String> owners, String name, Class<? extends Message> type, Snapshot snapshot) {
    return name.isEmpty()
        || owners.stream()
            .flatMap(uuid -> snapshot.row(type, UUID.fromString(uuid)).stream())
            .anyMatch(owner -> owner.name().equals(name));
  }
}
