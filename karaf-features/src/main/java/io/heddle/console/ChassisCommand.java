package io.heddle.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.model.host.Mtu;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.ChassisView;
import io.heddle.northbound.view.SortedRows;
import io.heddle.northbound.view.Terminal;
import io.heddle.openflow.OpenflowSessions;
import io.heddle.openflow.SwitchState;
import io.heddle.ovsdb.OvsdbHost;
import io.heddle.ovsdb.OvsdbHosts;
import io.heddle.v1.Chassis;
import io.heddle.v1.HostActivity;
import java.util.ArrayList;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:chassis}. */
@Service
@Command(
    scope = "heddle",
    name = "chassis",
    description = "Hosts: their connections, the revision they run, their flows and tunnels")
public final class ChassisCommand extends QueryCommand {
  @Override
  Answer answer() {
    var snapshot = service(Store.class).snapshot();
    var hosts = new ArrayList<ChassisView.Host>();
    var described = new JsonArray();
    for (var row : SortedRows.of(snapshot, Chassis.class)) {
      var mtu = Mtu.carried(snapshot, row.uuid());
      var ovsdb = service(OvsdbHosts.class).connected(row.name());
      var openflow = openflow(row.uuid());
      var installed = service(Progress.class).installed(row.uuid());
      var state = HostActivity.newBuilder().setMtu(mtu.orElse(0));
      ovsdb.ifPresent(host -> state.setOvsdb(host.peer()).setTunnels(host.tunnels()));
      openflow
          .filter(SwitchState::connected)
          .ifPresent(s -> state.setOpenflow(s.remote()).setFlows(s.flows()));
      var host =
          new ChassisView.Host(row, ChassisView.encaps(row, snapshot), state.build(), installed);
      hosts.add(host);

      var object = host.json();
      mtu.ifPresent(size -> object.addProperty("mtu", size));
      ovsdb.ifPresent(connected -> object.add("ovsdb", describe(connected)));
      openflow.ifPresent(session -> object.add("openflow", describe(session)));
      installed.ifPresent(revision -> object.addProperty("installed_revision", revision));
      described.add(object);
    }
    var answer = new JsonObject();
    answer.addProperty("revision", snapshot.revision());
    answer.add("chassis", described);
    return new Answer(
        () -> new ChassisView(snapshot.revision(), hosts).text(Terminal.CONSOLE), () -> answer);
  }

  private Optional<SwitchState> openflow(UUID chassis) {
    return service(OpenflowSessions.class).switches().stream()
        .filter(s -> s.chassis().equals(Optional.of(chassis)))
        .findFirst();
  }

  private static JsonObject describe(OvsdbHost host) {
    var described = new JsonObject();
    described.addProperty("peer", host.peer());
    described.addProperty("since", host.since().toString());
    described.addProperty("tunnels", host.tunnels());
    described.addProperty("open_vswitch", host.openVSwitch());
    return described;
  }

  private static JsonObject describe(SwitchState state) {
    var described = new JsonObject();
    described.addProperty("connected", state.connected());
    described.addProperty("peer", state.remote());
    described.addProperty("role", state.role().name());
    described.addProperty("flows", state.flows());
    described.addProperty("flow_changes", state.changes());
    var punts = state.punts();
    var reasons = new JsonObject();
    new TreeMap<>(punts.taken()).forEach((reason, n) -> reasons.addProperty(reason.name(), n));
    described.add("packets_handed_over", reasons);
    described.addProperty("packets_dropped", punts.dropped());
    described.addProperty("packets_strange", punts.strange());
    described.addProperty("packets_lost", punts.lost());
    state.lastResync().ifPresent(when -> described.addProperty("compared", when.toString()));
    state.lastError().ifPresent(error -> described.addProperty("last_error", error));
    return described;
  }
}
