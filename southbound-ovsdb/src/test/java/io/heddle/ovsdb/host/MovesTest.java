package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.host.Moves;
import io.heddle.model.host.PortClaims;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The binding of an interface on hv1 shows whether its port has come from hv2. */
class MovesTest {
  private final FollowedHost followed = new FollowedHost();

  @BeforeEach
  void bindElsewhere() {
    followed.commit(
        Edit.put(Chassis.newBuilder().setName("hv2").build()),
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()),
        Edit.put(port("vm").build()));
    bindAtHv2("vm");
  }

  @Test
  void aSecondInterfaceHasMovedAndStaysSo() {
    assertTrue(plugged("vm"));
    unbindAtHv2();
    followed.clock.addAndGet(2 * Moves.GAP.toNanos());
    followed.comparison.forget();
    followed.settle();
    assertTrue(moved());
  }

  @Test
  void theOldInterfaceMayBeGoneBeforeTheNewOneAppears() {
    unbindAtHv2();
    followed.clock.addAndGet(Moves.GAP.toNanos());
    assertTrue(plugged("vm"));
  }

  @Test
  void aSecondInterfaceGetsThePortWhenTheFirstIsGone() {
    plugged("vm");
    assertEquals("vm", holder("vm"));
    unbindAtHv2();
    assertEquals("tap", holder("vm"));
  }

  @Test
  void aSecondInterfaceOnTheSameHostWaitsToo() {
    followed.commit(Edit.put(port("other").build()));
    plugged("other");
    followed.plug(followed.integration, "second", 8, Map.of("iface-id", "other"));
    followed.settle();
    assertEquals("tap", holder("other"));
  }

  private String holder(String name) {
    var port = followed.snapshot().byName(LogicalSwitchPort.class, name).orElseThrow();
    return PortClaims.of(port, followed.snapshot())
        .holder()
        .orElseThrow()
        .as(PortBinding.class)
        .getInterface();
  }

  @Test
  void aLateInterfaceHasNotMoved() {
    unbindAtHv2();
    followed.clock.addAndGet(Moves.GAP.toNanos() + 1);
    assertFalse(plugged("vm"));
  }

  @Test
  void aNewPortWithTheOldNameHasNotMoved() {
    unbindAtHv2();
    followed.commit(Edit.delete(LogicalSwitchPort.class, "vm"));
    followed.commit(Edit.put(port("vm").build()));
    assertFalse(plugged("vm"));
  }

  @Test
  void theSourceOfAMigrationHasNotMoved() {
    followed.commit(Edit.put(port("other").build()));
    assertFalse(plugged("other"));
    bindAtHv2("other");
    followed.settle();
    assertFalse(moved());
  }

  @Test
  void aPortOnAllHostsHasNotMoved() {
    followed.commit(Edit.put(port("local").setType("localport").build()));
    bindAtHv2("local");
    assertFalse(plugged("local"));
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  private void bindAtHv2(String port) {
    followed.commit(
        Edit.put(
            PortBinding.newBuilder()
                .setChassis("hv2")
                .setLogicalPort(port)
                .setInterface(port)
                .setOfport(1 + followed.snapshot().rows(PortBinding.class).size())
                .build()));
  }

  private void unbindAtHv2() {
    UUID hv2 = Observation.chassis(followed.snapshot(), "hv2").orElseThrow().uuid();
    var binding = Bindings.stored(hv2, "vm", followed.snapshot()).orElseThrow();
    followed.commit(Edit.delete(PortBinding.class, binding.uuid()));
  }

  /** Adds an interface on hv1, and returns whether its binding shows a move. */
  private boolean plugged(String port) {
    followed.plug(followed.integration, "tap", 7, Map.of("iface-id", port));
    followed.settle();
    return moved();
  }

  private boolean moved() {
    return Bindings.stored(followed.chassis().uuid(), "tap", followed.snapshot())
        .orElseThrow()
        .as(PortBinding.class)
        .getMoved();
  }
}
