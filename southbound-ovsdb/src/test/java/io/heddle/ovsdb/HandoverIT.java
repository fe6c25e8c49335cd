package io.heddle.ovsdb;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.migration.HostController;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Needs real time: like ovn-controller, the test must delete each guard within a second. */
class HandoverIT extends HandoverTestBase {
  @Test
  void aHostStaysWithOvnWhileOvnControllerRuns() {
    assign(HostController.MOVING);
    eventually(
        "Heddle notices ovn-controller",
        () -> {
          deleteGuard();
          return control.hasProblem("hv1", "ovn-controller still runs");
        });
    assertEquals(HostController.MOVING, controller());
    assertEquals(REMOTE, key("ovn-remote"));
    assertEquals(List.of(), hv1.controllers("br-int"));
    assign(HostController.OVN);
    awaitNoTraces();
  }
}
