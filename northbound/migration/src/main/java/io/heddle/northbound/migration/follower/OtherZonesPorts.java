package io.heddle.northbound.migration.follower;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitchPort;

/** Copies the chassis to which ovn-ic has bound the ports of other zones. */
final class OtherZonesPorts extends PortStep {
  OtherZonesPorts(OvnNetwork network) {
    super(network);
  }

  @Override
  void compare(Round round, String name) {
    var binding =
        network.binding(name).filter(row -> row.text("type").equals(RemoteChassis.PORT_TYPE));
    if (binding.isEmpty()) {
      return;
    }
    var bound = LogicalSwitchPort.newBuilder();
    binding
        .get()
        .reference("chassis")
        .flatMap(network::chassisName)
        .ifPresent(bound::setRemoteChassis);
    round
        .find(LogicalSwitchPort.class, "name", name)
        .filter(
            row ->
                !row.as(LogicalSwitchPort.class)
                    .getRemoteChassis()
                    .equals(bound.getRemoteChassis()))
        .ifPresent(
            row -> round.edit(Edit.update(row.uuid(), bound.build(), RemoteChassis.BINDING)));
  }
}
