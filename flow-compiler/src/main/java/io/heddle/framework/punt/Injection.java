package io.heddle.framework.punt;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import java.util.Map;

/**
 * A packet that enters a switch's pipeline at a given stage.
 *
 * @param registers the initial values; all other registers are 0
 * @param stage the first stage
 */
public record Injection(Packet packet, Map<Field, Bits> registers, Stage stage) {
  public Injection {
    registers = Map.copyOf(registers);
  }

  /** The first table of the stage. */
  public Table table() {
    return Table.first(stage);
  }
}
