package io.heddle.ovsdb.host;

import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.host.Mtu;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TransportZones;
import io.heddle.model.net.TunnelType;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.JoinRequest.Encapsulation;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.Operation;
import io.heddle.v1.Precondition;
import io.heddle.v1.RowRef;
import io.heddle.v1.RowVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The difference between a host's state and its rows in the store, as a pure function. Correct rows
 * are not written again: a binding keeps its age, which decides between several claims to a port.
 *
 * @param preconditions conditions under which the operations are valid
 * @param operations missing changes; once they are applied, none remain
 * @param faults facts that the store cannot hold, worded for operators
 */
public record Observation(
    List<Precondition> preconditions, List<Operation> operations, List<String> faults) {
  /** Limit on port bindings per host. */
  public static final int BINDINGS_PER_HOST = 10_000;

  /** Limit on operations per transaction; the rest follows in the next one. */
  static final int OPERATIONS_PER_TRANSACTION = 2_000;

  /** Computes the whole difference for the host with this chassis name. */
  static Observation of(String name, JoinRequest request, HostState host, Snapshot snapshot) {
    return new HostComparison(host).observe(name, request, snapshot);
  }

  /** Returns both differences, as far as one transaction may contain them. */
  public Observation and(Observation more) {
    return new Observation(
        preconditions,
        Stream.concat(operations.stream(), more.operations.stream())
            .limit(OPERATIONS_PER_TRANSACTION)
            .toList(),
        Stream.concat(faults.stream(), more.faults.stream()).toList());
  }

  /** Computes the difference without that of the host's {@link Bindings}. */
  static Observation ofInfrastructure(
      String name, JoinRequest request, HostState host, Snapshot snapshot) {
    var bridge = request.bridge().flatMap(host::bridge);
    var datapathId = bridge.flatMap(HostRows.Bridge::datapathId);
    var row = chassis(snapshot, name);
    if (row.isEmpty()) {
      return new Observation(
          List.of(absent(name)),
          List.of(
              Edit.put(
                  observed(request, datapathId)
                      .setName(name)
                      .setHostname(
                          namesake(request.hostname(), snapshot).isEmpty()
                              ? request.hostname()
                              : "")
                      .build())),
          List.of());
    }
    var comparison = new Comparison(row.get(), snapshot);
    comparison.chassis(observed(request, datapathId).build(), datapathId.isPresent());
    comparison.otherConfig(
        OtherConfig.of(request, host), GatewayWatch.links(row.get(), request, host, snapshot));
    if (datapathId.isPresent()) {
      comparison.capabilities(DatapathCapabilities.of(bridge.orElseThrow(), host));
    }
    request.encap().ifPresent(encap -> comparison.encaps(encap, request, host));

    bridge.ifPresent(integration -> comparison.ports(request, host, integration));
    return new Observation(
        List.of(), List.copyOf(comparison.operations), List.copyOf(comparison.faults));
  }

  public static Optional<Row> chassis(Snapshot snapshot, String name) {
    return snapshot.rowByName(Chassis.class, name);
  }

  /**
   * The chassis that has a hostname. Ports are pinned by hostname, so no second host may take it.
   * Other zones have their own names.
   */
  private static Optional<Chassis> namesake(String hostname, Snapshot snapshot) {
    return hostname.isEmpty()
        ? Optional.empty()
        : snapshot
            .values(Chassis.class, "hostname", hostname)
            .filter(other -> !RemoteChassis.is(other))
            .findFirst();
  }

  /** Prevents overwriting a chassis that another client creates at the same time. */
  private static Precondition absent(String name) {
    return Precondition.newBuilder()
        .setRow(
            RowVersion.newBuilder().setRow(RowRef.newBuilder().setKind("Chassis").setName(name)))
        .build();
  }

  private static Chassis.Builder observed(JoinRequest request, Optional<String> datapathId) {
    return Chassis.newBuilder()
        .setHostname(request.hostname())
        .setDatapathId(datapathId.map(String::toLowerCase).orElse(""));
  }

  private static final class Comparison {
    private final Row chassis;
    private final Snapshot snapshot;
    private final List<Operation> operations = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    Comparison(Row chassis, Snapshot snapshot) {
      this.chassis = chassis;
      this.snapshot = snapshot;
    }

    /** Keeps the stored datapath ID while the bridge is missing, which may be only for a moment. */
    void chassis(Chassis observed, boolean datapathKnown) {
      var stored = chassis.as(Chassis.class);
      // Without the key, ovn-controller has asked the host for its name.
      boolean ofOvn = observed.getHostname().isEmpty() && KeptRows.exist(chassis, snapshot);
      var namesake =
          observed.getHostname().equals(stored.getHostname())
              ? Optional.<Chassis>empty()
              : namesake(observed.getHostname(), snapshot);
      namesake.ifPresent(
          other ->
              faults.add(
                  "its hostname %s is ignored, because chassis %s has it; correct external_ids:hostname, or remove that chassis if its host is gone"
                      .formatted(
                          HostText.quote(other.getHostname()), HostText.quote(other.getName()))));
      var next =
          stored.toBuilder()
              .setHostname(
                  ofOvn || namesake.isPresent() ? stored.getHostname() : observed.getHostname())
              .setDatapathId(datapathKnown ? observed.getDatapathId() : stored.getDatapathId())
              .build();
      if (!next.equals(stored)) {
        operations.add(Edit.update(chassis.uuid(), next, "hostname", "datapath_id"));
      }
      if (datapathKnown) {
        snapshot.index(Chassis.class, "datapath_id", observed.getDatapathId()).stream()
            .filter(other -> !other.equals(chassis.uuid()))
            .flatMap(other -> snapshot.get(Chassis.class, other).stream())
            .map(
                other ->
                    "its integration bridge has the same datapath id "
                        + observed.getDatapathId()
                        + " as that of chassis "
                        + HostText.quote(other.getName())
                        + "; set other_config:datapath-id of one of them")
            .forEach(faults::add);
      }
    }

    void otherConfig(OtherConfig observed, List<GatewayLink> links) {
      faults.addAll(observed.faults());
      var entries = new TreeMap<>(observed.entries());
      if (FormatVersion.of(snapshot) < FormatVersion.VERSION) {
        // Members of the last release delete the key, so hosts of one zone would seem apart.
        entries.remove(TransportZones.KEY);
      }
      links.forEach(link -> entries.put(link.name(), link.text()));
      if (!chassis.as(Chassis.class).getOtherConfigMap().equals(entries)) {
        var next = Chassis.newBuilder().putAllOtherConfig(entries).build();
        operations.add(Edit.update(chassis.uuid(), next, "other_config"));
      }
    }

    void capabilities(Map<String, String> observed) {
      if (!chassis.as(Chassis.class).getDatapathCapabilitiesMap().equals(observed)) {
        var next = Chassis.newBuilder().putAllDatapathCapabilities(observed).build();
        operations.add(Edit.update(chassis.uuid(), next, "datapath_capabilities"));
      }
    }

    /** Compares the rows about ports of the integration bridge that belong to no VM. */
    void ports(JoinRequest request, HostState host, HostRows.Bridge bridge) {
      operations.addAll(SharedPorts.observe(chassis, request, host, bridge, snapshot));
      operations.addAll(LostGateways.edits(chassis, host, bridge, snapshot));
      operations.addAll(KeptRows.updates(chassis, host, bridge, snapshot));
      var mirrors = MirrorInterfaces.of(chassis, host, bridge, snapshot);
      operations.addAll(mirrors.operations());
      faults.addAll(mirrors.faults());
    }

    /**
     * Keeps the last valid address if the new one belongs to another chassis, just as if it were
     * invalid.
     */
    void encaps(Encapsulation encapsulation, JoinRequest request, HostState host) {
      var invalidOptions = request.invalidOptions();
      var holder = holder(encapsulation.ip());
      if (holder.isPresent()) {
        faults.add(
            "its address "
                + encapsulation.ip()
                + " is that of chassis "
                + HostText.quote(holder.get().getName())
                + "; correct ovn-encap-ip of one of them, unless that chassis is gone: then this"
                + " host replaces it soon, but with TLS you may have to delete it");
        return;
      }
      var stored = new TreeMap<String, Row>();
      snapshot
          .streamRows(Encap.class, "chassis", chassis.uuid().toString())
          .forEach(row -> stored.put(row.as(Encap.class).getType(), row));
      var options =
          stored.values().stream().findFirst().map(row -> row.as(Encap.class).getOptionsMap());
      var underlay =
          encapsulation.mtu().isPresent() || invalidOptions.contains(Mtu.OPTION)
              ? Map.<String, String>of()
              : UnderlayInterface.options(host, options.orElse(Map.of()));
      var ports = TunnelOptions.ports(chassis.uuid(), request, host, snapshot);
      // GRE has a SharedTunnel row; without other types this row has the address.
      var separate = encapsulation.types().stream().filter(Comparison::isSeparate).toList();
      for (var type : separate.isEmpty() ? encapsulation.types() : separate) {
        var last = Optional.ofNullable(stored.remove(type));
        var observed =
            encap(type, encapsulation).toBuilder()
                .putAllOptions(underlay)
                .putAllOptions(ports)
                .build();
        var valid = last.map(row -> keep(invalidOptions, row, observed)).orElse(observed);
        encap(
            last,
            Mtu.isProbed(valid)
                ? valid.toBuilder()
                    .putAllOptions(UnderlayInterface.probed(chassis.uuid(), snapshot))
                    .build()
                : valid);
      }
      stored.values().forEach(row -> operations.add(Edit.delete(Encap.class, row.uuid())));
    }

    private static boolean isSeparate(String type) {
      return TunnelType.SEPARATE.contains(TunnelType.required(type));
    }

    private Optional<Chassis> holder(String ip) {
      var own = chassis.uuid().toString();
      return snapshot
          .values(Encap.class, "ip", ip)
          .filter(encap -> !encap.getChassis().equals(own))
          .flatMap(e -> snapshot.get(Chassis.class, UUID.fromString(e.getChassis())).stream())
          .findFirst();
    }

    private Encap encap(String type, Encapsulation encapsulation) {
      var encap =
          Encap.newBuilder()
              .setChassis(chassis.uuid().toString())
              .setType(type)
              .setIp(encapsulation.ip())
              .putOptions(JoinRequest.CSUM, String.valueOf(encapsulation.csum()));
      encapsulation.tos().ifPresent(tos -> encap.putOptions(JoinRequest.TOS, tos));
      encapsulation.mtu().ifPresent(mtu -> encap.putOptions(Mtu.OPTION, String.valueOf(mtu)));
      return encap.build();
    }

    /** An option whose new value is invalid keeps its last value, if that is valid. */
    private static Encap keep(Set<String> options, Row stored, Encap observed) {
      if (options.isEmpty()) {
        return observed;
      }
      var last = stored.as(Encap.class).getOptionsMap();
      var kept = observed.toBuilder();
      for (var option : options) {
        var value = last.get(option);
        if (value != null && !(option.equals(JoinRequest.TOS) && !TypeOfService.isValid(value))) {
          kept.putOptions(option, value);
        }
      }
      return kept.build();
    }

    private void encap(Optional<Row> stored, Encap observed) {
      if (stored.isEmpty()) {
        operations.add(Edit.put(observed));
      } else if (!stored.get().value().equals(observed)) {
        operations.add(Edit.put(stored.get().uuid(), observed));
      }
    }
  }
}
