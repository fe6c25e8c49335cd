package io.heddle.framework.punt;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Register;
import io.heddle.framework.packet.Packet;
import java.util.Map;

/**
 * A packet-in: a packet with the registers that the switch sent along.
 *
 * @param registers the fields that are no headers, without those that were 0
 */
public record PuntedPacket(Action.Punt why, Packet packet, Map<Field, Bits> registers) {
  public PuntedPacket {
    registers = Map.copyOf(registers);
  }

  public Bits register(Field field) {
    return registers.getOrDefault(field, Bits.ZERO);
  }

  /** The value of {@link Register#ROUTE_TABLE}, without the flags in the same field. */
  public Bits routeTable() {
    return register(Field.ROUTE_TABLE).and(Register.ROUTE_TABLE.bits());
  }

  /** Whether this is the copy of a flooded frame for the port that sent it, which gets none. */
  public boolean returned() {
    var port = register(Field.INPORT);
    return !port.isZero() && port.equals(register(Field.OUTPORT));
  }
}
