package io.heddle.northbound.migration.follower;

import io.heddle.model.host.VirtualPort;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Map;

/** Keeps the VM that has the address of a virtual port the same on both sides. */
final class VirtualParents extends PortStep {
  private static final String PARENT = "virtual_parent";

  private final TwoWay<String> parents;

  VirtualParents(OvnNetwork network, TwoWay<String> parents) {
    super(network);
    this.parents = parents;
  }

  @Override
  void compare(Round round, String name) {
    var binding = network.binding(name).filter(row -> row.text("type").equals(VirtualPort.TYPE));
    var port = binding.flatMap(row -> round.find(LogicalSwitchPort.class, "name", name));
    var ovn = binding.map(row -> row.text(PARENT)).orElse("");
    var heddle = port.map(row -> row.as(LogicalSwitchPort.class).getVirtualParent()).orElse("");
    boolean heddleIsRight = parents.isHeddleRight(name, ovn, heddle);
    if (port.isEmpty() || ovn.equals(heddle)) {
      return;
    }
    // OVN's hosts name only their own VMs, so any other parent is one that Heddle wrote earlier.
    if (heddleIsRight
        || (!heddle.isEmpty() && round.holder(ovn).filter(round::isOfHeddle).isPresent())) {
      round.update(binding.orElseThrow(), Map.of(PARENT, Values.optional(heddle)), PARENT);
    } else {
      var next = LogicalSwitchPort.newBuilder();
      round.edit(
          Edit.update(
              port.get().uuid(),
              (ovn.isEmpty() ? next : next.setVirtualParent(ovn)).build(),
              PARENT));
    }
  }
}
