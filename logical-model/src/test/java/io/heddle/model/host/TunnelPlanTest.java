package io.heddle.model.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.host.TunnelPlan.Separate;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import io.heddle.v1.SharedTunnel;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TunnelPlanTest {
  private static final UUID GLOBAL = new UUID(1, 1);
  private static final UUID A = new UUID(2, 1);
  private static final UUID B = new UUID(2, 2);
  private static final TunnelProtocol GENEVE = TunnelProtocol.parse("geneve:4899").orElseThrow();

  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void begin() {
    observe(Edit.put(A, Chassis.newBuilder().setName("a").build()));
    observe(Edit.put(B, Chassis.newBuilder().setName("b").build()));
  }

  private void observe(Operation operation) {
    store.commit(Edit.observation(operation)).join();
  }

  private TunnelPlan plan() {
    return TunnelPlan.of(store.snapshot());
  }

  private void want(String encapsulation) {
    var row = NbGlobal.newBuilder().putOptions(TunnelPlan.OPTION, encapsulation).build();
    store.commit(Edit.transaction(Edit.put(GLOBAL, row))).join();
  }

  private void use(UUID chassis, TunnelProtocol protocol, String use, boolean replaceable) {
    var row =
        SharedTunnel.newBuilder()
            .setChassis(chassis.toString())
            .setEncapsulation(protocol.toString())
            .setUse(use)
            .setReplaceable(replaceable)
            .build();
    observe(Edit.put(new UUID(protocol.ofport(), chassis.getLeastSignificantBits()), row));
  }

  @Test
  void twoHostsKeepTheirTunnelsUntilBothAreSettled() {
    assertEquals(Separate.NEEDED, plan().separate(A, B));
    want("geneve:4899");
    assertEquals(Separate.KEPT, plan().separate(A, B));
    use(A, GENEVE, "settled", false);
    use(B, GENEVE, "preferred", false);
    assertEquals(Separate.KEPT, plan().separate(A, B));
    use(B, GENEVE, "settled", false);
    assertEquals(Separate.REPLACED, plan().separate(A, B));
    use(B, GENEVE, "spare", false);
    assertEquals(Separate.NEEDED, plan().separate(A, B));
    use(B, GENEVE, "failed", false);
    assertEquals(Separate.NEEDED, plan().separate(A, B));
  }

  @Test
  void anInvalidValueChangesNothing() {
    want("ipip");
    assertEquals(Separate.NEEDED, plan().separate(A, B));
    use(A, GENEVE, "settled", true);
    use(B, GENEVE, "settled", true);
    assertEquals(Separate.KEPT, plan().separate(A, B));
    assertTrue(!plan().isReplaced(GENEVE), "it stays in use");
  }

  @Test
  void aProtocolIsReplacedOnceAllHostsCanDoWithoutIt() {
    want("gre");
    use(A, GENEVE, "settled", false);
    use(B, GENEVE, "settled", false);
    use(A, TunnelProtocol.GRE, "settled", false);
    use(B, TunnelProtocol.GRE, "preferred", false);
    assertTrue(!plan().isReplaced(GENEVE), "not all hosts send to b by GRE");
    use(B, TunnelProtocol.GRE, "settled", false);
    assertTrue(plan().isReplaced(GENEVE), "all hosts use GRE");
    assertTrue(!plan().isReplaced(TunnelProtocol.GRE), "it is wanted");
    want("");
    assertTrue(!plan().isReplaced(GENEVE), "the hosts' own tunnels are missing");
    use(A, GENEVE, "settled", true);
    use(B, GENEVE, "settled", true);
    assertTrue(plan().isReplaced(GENEVE), "the hosts have their own tunnels");
  }
}
