package io.heddle.it.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.Northbound;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A match that flows cannot implement is refused by the gRPC API, and is a problem if a client of
 * OVN's database wrote it. Both give the position of the error.
 */
class InvalidMatchIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final Map<String, String> FAULTS =
      Map.of(
          "ip4 && flags.loopback",
          "at 8, `flags.loopback`: this field is internal to OVN and not supported",
          "tcp.dst = 80",
          "at 9, `=`: use == to compare",
          "ip4.src == {10.0.0.1, 10.0.0.2/33}",
          "at 23, `10.0.0.2/33`: this mask does not fit the value",
          "ip && is_resident(\"vm\")",
          "at 7, `is_resident`: there is no such function",
          "eth.type != 0x800",
          "it expands to 65535 matches, but 4096 is the limit; it needs one for each value of eth_type");

  @TempDir Path folder;

  @Test
  void clientsLearnThePosition() throws Exception {
    var ports = Ports.free();
    try (var controller = new LabMember(folder.resolve("data"), ports);
        var northbound = new Northbound(ports.grpc())) {
      northbound.commit(Edit.put(LogicalSwitch.newBuilder().setName("s1").build()));
      var nbctl = new Nbctl(ports.northbound());
      for (var fault : FAULTS.entrySet()) {
        var acl =
            Acl.newBuilder()
                .addSwitches("s1")
                .setDirection("to-lport")
                .setAction("drop")
                .setMatch(fault.getKey())
                .build();
        var refused =
            assertThrows(
                StatusRuntimeException.class,
                () -> northbound.commit(Edit.put(acl)),
                acl::getMatch);
        assertEquals(Status.Code.INVALID_ARGUMENT, refused.getStatus().getCode());
        assertTrue(refused.getMessage().contains(fault.getValue()), refused::getMessage);

        var quoted = "\"" + fault.getKey().replace("\"", "\\\"") + "\"";
        assertEquals(0, nbctl.run("acl-add s1 to-lport 1 " + quoted + " drop").status());
        Northbound.await(
            "the problem with " + fault.getKey(),
            PATIENCE,
            () ->
                northbound.problems().stream()
                    .anyMatch(p -> p.getMessage().startsWith("match: " + fault.getValue())));
      }
      assertEquals(FAULTS.size(), controller.store().snapshot().rows(Acl.class).size());
    }
  }
}
