package io.heddle.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.flow.Punt;
import io.heddle.model.MemoryStore;
import io.heddle.model.store.Edit;
import io.heddle.openflow.PortPackets.Source;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import org.junit.jupiter.api.Test;

class PortNamesTest {
  private final MemoryStore store = new MemoryStore();

  @Test
  void findsPortsByTheirNumbers() {
    store
        .commit(
            Edit.transaction(
                Edit.put(LogicalSwitch.newBuilder().setName("s").build()),
                Edit.put(
                    LogicalSwitchPort.newBuilder().setName("vm").setLogicalSwitch("s").build()),
                Edit.put(LogicalRouter.newBuilder().setName("r").build()),
                Edit.put(
                    LogicalRouterPort.newBuilder()
                        .setName("r-s")
                        .setLogicalRouter("r")
                        .setMac("0a:00:00:00:00:01")
                        .build())))
        .join();
    var rows = store.snapshot();
    var names = new PortNames(rows);
    var inSwitch = rows.rows(LogicalSwitch.class).values().iterator().next();
    var inRouter = rows.rows(LogicalRouter.class).values().iterator().next();
    var vm = rows.rows(LogicalSwitchPort.class).values().iterator().next();
    var link = rows.rows(LogicalRouterPort.class).values().iterator().next();
    int s = inSwitch.as(LogicalSwitch.class).getTunnelKey();
    int r = inRouter.as(LogicalRouter.class).getTunnelKey();
    assertEquals("vm", names.of(source(s, vm.as(LogicalSwitchPort.class).getTunnelKey())));
    assertEquals("r-s", names.of(source(r, link.as(LogicalRouterPort.class).getTunnelKey())));
    assertEquals("s", names.of(source(s, 0)));
    assertEquals("(the host)", names.of(source(0, 0)));
    assertEquals("deleted (99 in s)", names.of(source(s, 99)));
    assertEquals("deleted (1 in 999)", names.of(source(999, 1)));
  }

  private static Source source(long datapath, long port) {
    return new Source(datapath, port, Punt.DNS);
  }
}
