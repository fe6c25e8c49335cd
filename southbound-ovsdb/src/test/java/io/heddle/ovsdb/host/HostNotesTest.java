package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.TestRows;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HostNotesTest {
  private final FollowedHost site = new FollowedHost();

  private Map<String, String> ids(UUID port) {
    site.settle();
    var host = site.comparison.host();
    return host.interfacesOf(host.ports().get(port).get()).get(0).externalIds();
  }

  private static Operation group(Map<String, String> ids) {
    return Edit.put(PortGroup.newBuilder().setName("g").putAllExternalIds(ids).build());
  }

  @Test
  void onlyTheInterfaceThatHasAPortGetsItsNotesAndThoseOfItsGroups() {
    var port =
        TestRows.port("p", "s").toBuilder()
            .addPortGroups("g")
            .putOptions("iface-id-ver", "2")
            .putAllExternalIds(Map.of("heddle-host:a", "port", "private", "x"));
    site.commit(
        Edit.put(TestRows.sw("s")),
        Edit.put(port.build()),
        group(Map.of("heddle-host:a", "group", "heddle-host:b", "\"1\"")));
    var own = Map.of("iface-id", "p", "iface-id-ver", "2");
    var former = Map.of("iface-id", "p", "iface-id-ver", "1");
    var right = site.plug(site.integration, "right", 1, own);
    var wrong = site.plug(site.integration, "wrong", 2, former);

    var expected = new HashMap<>(own);
    expected.putAll(Map.of("heddle-host:a", "port", "heddle-host:b", "\"1\""));
    assertEquals(expected, ids(right));
    assertEquals(former, ids(wrong));

    site.commit(group(Map.of("heddle-host:c", "3")));
    expected.remove("heddle-host:b");
    expected.put("heddle-host:c", "3");
    assertEquals(expected, ids(right));

    site.commit(Edit.delete(LogicalSwitchPort.class, "p"));
    assertEquals(own, ids(right));
  }
}
