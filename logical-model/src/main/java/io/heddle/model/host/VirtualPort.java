package io.heddle.model.host;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;

/**
 * Switch ports of type "virtual" (ovn-nb(5)): an address that the VMs of several ports share, its
 * parents. The parent whose VM announced the address last has it.
 */
public final class VirtualPort {
  public static final String TYPE = "virtual";

  /** The option with the address. */
  public static final String ADDRESS = "virtual-ip";

  /** The option with the names of the parents, separated by commas. */
  public static final String PARENTS = "virtual-parents";

  private VirtualPort() {}

  public static boolean is(LogicalSwitchPort port) {
    return port.getType().equals(TYPE);
  }

  /** Returns the address that the VMs share, if the port names one. */
  public static Optional<Address> address(LogicalSwitchPort port) {
    return Optional.of(port.getOptionsOrDefault(ADDRESS, "").strip())
        .filter(text -> !text.isEmpty())
        .flatMap(AddressText::address);
  }

  /** Returns the names of the ports whose VMs share the address. */
  public static List<String> parents(LogicalSwitchPort port) {
    return PortClaims.words(port, PARENTS);
  }

  /** Returns the port whose VM has the address now, if there is one. */
  public static Optional<Row> holder(LogicalSwitchPort port, RowSource rows) {
    var name = port.getVirtualParent();
    return parents(port).contains(name) ? parent(port, name, rows) : Optional.empty();
  }

  /**
   * Returns the port with this name if it can have the address: it is a VM's port in the switch.
   */
  public static Optional<Row> parent(LogicalSwitchPort port, String name, RowSource rows) {
    return rows.streamRows(LogicalSwitchPort.class, "name", name)
        .filter(row -> canHave(port, row.as(LogicalSwitchPort.class)))
        .findFirst();
  }

  private static boolean canHave(LogicalSwitchPort port, LogicalSwitchPort parent) {
    return parent.getType().isEmpty() && parent.getLogicalSwitch().equals(port.getLogicalSwitch());
  }
}
