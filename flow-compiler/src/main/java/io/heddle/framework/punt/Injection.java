package io.heddle.framework.punt;

import static com.google.common.base.Preconditions.checkArgument;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A packet that enters a switch's pipeline at a given stage.
 *
 * @param registers the initial values; all other registers are 0
 * @param stage the first stage
 */
public record Injection(Packet packet, Map<Field, Bits> registers, Stage stage) {
  private static final List<Flag> SHARED = Stream.of(Flag.values()).filter(Flag::isShared).toList();

  public Injection {
    registers = Map.copyOf(registers);
    for (var flag : SHARED) {
      checkArgument(
          !registers.getOrDefault(flag.field(), Bits.ZERO).overlaps(flag.bit()),
          "no check follows the shared bit of %s in a packet of the controller",
          flag);
    }
  }

  /** The first table of the stage. */
  public Table table() {
    return Table.first(stage);
  }
}
