package io.heddle.feature.dhcp;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.Replies;
import io.heddle.framework.topology.PortVlans;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Answers DHCP clients. Messages that are for another server, or from a client without an address,
 * continue in their switch, as if Heddle had not seen them.
 */
final class DhcpReplies implements Replies {
  private static final String HOST_NAME = "hostname";

  private final Store store;

  DhcpReplies(Store store) {
    this.store = store;
  }

  @Override
  public List<Injection> replies(PuntedPacket packet) {
    var datapath = packet.register(Field.DATAPATH);
    var inport = packet.register(Field.INPORT);
    var machine = packet.register(Field.OUTPORT);
    var snapshot = store.snapshot();
    var port =
        SwitchPorts.withKeys(
                datapath.low(), (machine.isZero() ? inport : machine).low(), snapshot.valid())
            .map(row -> row.as(LogicalSwitchPort.class))
            .filter(row -> row.hasDhcpv4Options() || row.hasDhcpv6Options());
    var question = Datagram.of(packet.packet());
    var tag = packet.packet().get(Field.VLAN_TCI).orElse(Bits.ZERO);
    if (question.isEmpty() || !PortVlans.isOwn(tag, port)) {
      return List.of(passed(packet));
    }
    if (question.get().from().length != 4) {
      return List.of(
          port.flatMap(own -> answer6(question.get(), own, snapshot))
              .map(reply -> back(reply, tag, datapath, inport))
              .orElseGet(() -> passed(packet)));
    }
    if (port.filter(LogicalSwitchPort::hasDhcpv4Options).isEmpty()) {
      return List.of(
          relay(datapath, snapshot)
              .flatMap(relay -> relay.forward(question.get()))
              .orElseGet(() -> passed(packet)));
    }
    var answer = answer4(question.get(), port.get(), snapshot);
    return answer.handled()
        ? answer.reply().map(reply -> back(reply, tag, datapath, inport)).stream().toList()
        : List.of(passed(packet));
  }

  private Optional<Relay> relay(Bits datapath, Snapshot snapshot) {
    return SwitchPorts.logicalSwitch(datapath.low(), snapshot)
        .flatMap(uuid -> snapshot.get(LogicalSwitch.class, uuid))
        .flatMap(row -> Relay.of(row, snapshot));
  }

  private static Answers4.Answer answer4(
      Datagram question, LogicalSwitchPort port, Snapshot snapshot) {
    var settings =
        options(port.getDhcpv4Options(), snapshot).flatMap(r -> Settings4.of(r).settings());
    var address = settings.flatMap(s -> ClientAddresses.of(port, question.fromMac(), s.network()));
    var hostName =
        Optional.ofNullable(port.getOptionsMap().get(HOST_NAME))
            .map(OptionType::unquoted)
            .filter(name -> !name.isBlank());
    return address
        .map(ip -> Answers4.to(question, settings.get(), ip, hostName))
        .orElse(Answers4.Answer.NOT_OURS);
  }

  private static Optional<Datagram> answer6(
      Datagram question, LogicalSwitchPort port, Snapshot snapshot) {
    return options(port.getDhcpv6Options(), snapshot)
        .flatMap(row -> Settings6.of(row).settings())
        .flatMap(settings -> answer6(question, port, settings));
  }

  private static Optional<Datagram> answer6(
      Datagram question, LogicalSwitchPort port, Settings6 settings) {
    var address = ClientAddresses.of(port, question.fromMac(), settings.network());
    return settings.stateless() || address.isPresent()
        ? Answers6.to(question, settings, address)
        : Optional.empty();
  }

  private static Optional<DhcpOptions> options(String reference, Snapshot snapshot) {
    return reference.isEmpty()
        ? Optional.empty()
        : snapshot.get(DhcpOptions.class, UUID.fromString(reference));
  }

  /**
   * Sends the reply back by the port that the client's message came by. Access rules do not apply
   * to it.
   */
  private static Injection back(Datagram reply, Bits tag, Bits datapath, Bits port) {
    var registers =
        Map.of(Field.DATAPATH, datapath, Field.OUTPORT, port, Field.FLAGS, Flag.EXEMPT.bit());
    return new Injection(reply.packet().with(Field.VLAN_TCI, tag), registers, Stage.AFTER_LOOKUP);
  }

  /** The client itself does not get its message, because a switch returns nothing by its port. */
  private static Injection passed(PuntedPacket packet) {
    var registers =
        Map.of(
            Field.DATAPATH, packet.register(Field.DATAPATH),
            Field.INPORT, packet.register(Field.INPORT),
            Field.IN_PORT_REGISTER, packet.register(Field.IN_PORT));
    return new Injection(packet.packet(), registers, Stage.LOOKUP);
  }
}
