package io.heddle.web;

import io.heddle.model.analysis.ExternalMarks;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

/** The ports of switches. */
final class PortData {
  private PortData() {}

  static Page.Port of(Row row, Snapshot snapshot) {
    var port = row.as(LogicalSwitchPort.class);
    return Page.Port.newBuilder()
        .setRow(RowNames.of(row))
        .setType(port.getType())
        .setState(state(port))
        .addAllAddresses(
            PortAddresses.known(port)
                .flatMap(known -> known.ips().stream())
                .limit(WebLimits.VALUES)
                .map(Address::toString)
                .toList())
        .addAllHosts(
            snapshot
                .values(PortBinding.class, "logical_port", port.getName())
                .flatMap(
                    at -> snapshot.row(Chassis.class, UUID.fromString(at.getChassis())).stream())
                .sorted(Comparator.comparing(Row::name))
                .limit(WebLimits.VALUES)
                .map(RowNames::of)
                .toList())
        .setNamespace(namespace(port))
        .build();
  }

  /**
   * Parameters: "switch" with a UUID or "namespace"; "q" for a part of the name or addresses, and
   * "offset".
   */
  static Page.Ports page(Snapshot snapshot, Request request) {
    var namespace = request.text("namespace");
    var text = request.text("q").strip().toLowerCase(Locale.ROOT);
    var rows =
        namespace.isEmpty()
            ? snapshot.streamRows(LogicalSwitchPort.class, "logical_switch", request.text("switch"))
            : snapshot.rows(LogicalSwitchPort.class).values().stream()
                .filter(row -> namespace(row.as(LogicalSwitchPort.class)).equals(namespace));
    var found =
        rows.filter(row -> text.isEmpty() || words(row).contains(text))
            .sorted(
                Comparator.<Row, Boolean>comparing(
                        row -> RowNames.isPod(row.as(LogicalSwitchPort.class)))
                    .thenComparing(row -> row.as(LogicalSwitchPort.class).getName()))
            .toList();
    return Page.Ports.newBuilder()
        .setTotal(found.size())
        .addAllPorts(
            found.stream()
                .skip(request.number("offset"))
                .limit(WebLimits.PAGE)
                .map(row -> of(row, snapshot))
                .toList())
        .build();
  }

  /**
   * A pod's network and VM, and the addresses that nodes hold for it, as further fields of its
   * page.
   */
  static List<Page.Field> podFields(Row row, Snapshot snapshot) {
    var port = row.as(LogicalSwitchPort.class);
    if (!RowNames.isPod(port)) {
      return List.of();
    }
    return Stream.of(
            field("Tenant network", mark(port, KubernetesMarks.NETWORK)),
            field("VM", mark(port, KubernetesMarks.VM)),
            field("Egress address", ExternalMarks.egress(port, snapshot)),
            field("Load balancers", ExternalMarks.services(port, snapshot)))
        .filter(field -> field.getTotal() > 0)
        .toList();
  }

  static String namespace(LogicalSwitchPort port) {
    return RowNames.isPod(port) ? port.getName().substring(0, port.getName().indexOf('/')) : "";
  }

  static String state(LogicalSwitchPort port) {
    return port.hasEnabled() && !port.getEnabled() ? "disabled" : port.getUp() ? "up" : "down";
  }

  private static List<String> mark(LogicalSwitchPort port, String key) {
    return Stream.ofNullable(port.getExternalIdsMap().get(key)).toList();
  }

  private static Page.Field field(String name, List<String> texts) {
    var shown = texts.stream().limit(WebLimits.VALUES).toList();
    return Page.Field.newBuilder().setName(name).setTotal(texts.size()).addAllTexts(shown).build();
  }

  private static String words(Row row) {
    var port = row.as(LogicalSwitchPort.class);
    return String.join(
            " ", port.getName(), "" + port.getAddressesList(), port.getDynamicAddresses())
        .toLowerCase(Locale.ROOT);
  }
}
