package io.heddle.packets;

import com.google.protobuf.Message;
import io.heddle.framework.packet.WordReader;
import io.heddle.model.host.Mtu;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import io.heddle.v1.SharedTunnel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Converts the commands of a data file to transactions. The scene settles between two of them. */
public final class Edits {
  private static final Pattern UUID_TEXT = Pattern.compile("[-0-9a-f]{36}");

  private final Snapshot snapshot;
  private final Installation installation;

  private Edits(Snapshot snapshot, Installation installation) {
    this.snapshot = snapshot;
    this.installation = installation;
  }

  /** Returns the transactions of a command in a new installation. */
  public static List<List<Operation>> read(Snapshot snapshot, String command) {
    return read(snapshot, Installation.NEW, command);
  }

  /**
   * Returns the transactions of a command.
   *
   * @throws IllegalArgumentException if the command is unknown or cannot be executed
   */
  public static List<List<Operation>> read(
      Snapshot snapshot, Installation installation, String command) {
    var words = new WordReader(command);
    var edits = new Edits(snapshot, installation);
    var verb = words.word("a command");
    var operations =
        switch (verb) {
          case "host" -> edits.host(words);
          case "switch" -> edits.logicalSwitch(words);
          case "port" -> edits.port(words);
          case "bind" -> edits.bind(words);
          case "unbind" -> edits.unbind(words);
          case "move" -> edits.move(words);
          case "enable" -> edits.enable(words, true);
          case "disable" -> edits.enable(words, false);
          case "addresses" -> edits.addresses(words);
          case "row" -> edits.row(words);
          case "set" -> edits.set(words);
          case "add" -> edits.amend(words, AnyRow::addedTo);
          case "remove" -> edits.amend(words, AnyRow::removedFrom);
          case "delete" -> edits.delete(words);
          case "fail", "mend" -> notInRows(words);
          default -> throw new IllegalArgumentException("there is no command " + verb);
        };
    words.end();
    return operations;
  }

  /** Reads "KIND FIELD=VALUE…". */
  public static Message value(String text) {
    var words = new WordReader(text);
    return AnyRow.read(AnyRow.kind(words.word("a kind")), words).value();
  }

  /** Rows do not say what has failed. */
  private static List<List<Operation>> notInRows(WordReader words) {
    while (words.more()) {
      words.word("a word");
    }
    return List.of();
  }

  private List<List<Operation>> host(WordReader words) {
    var name = words.word("a name");
    var types = List.of(words.word("encapsulations").split(","));
    var ip = words.word("an IP address");
    var encap = Encap.newBuilder().setIp(ip);
    if (words.take("mtu")) {
      encap.putOptions(Mtu.OPTION, words.word("an MTU"));
    }
    var lacking = new ArrayList<String>();
    while (words.take("without")) {
      lacking.add(words.word("a capability"));
    }
    if (installation.sharedPorts().test(name)) {
      encap.putOptions(TunnelPorts.OPTION, TunnelPorts.SHARED.toString());
    }
    var operations = new ArrayList<Operation>();
    var chassis = Chassis.newBuilder().setName(name).setDatapathId(datapathId(name));
    for (var capability : DatapathCapability.values()) {
      boolean capable = !lacking.contains(capability.key());
      chassis.putDatapathCapabilities(capability.key(), String.valueOf(capable));
    }
    operations.add(Edit.put(chassis.build()));
    if (!snapshot.named(Schema.rows().kind(Chassis.class), name).isEmpty()) {
      var uuid = row(Chassis.class, name).uuid().toString();
      snapshot
          .index(Encap.class, "chassis", uuid)
          .forEach(old -> operations.add(Edit.delete(Encap.class, old)));
      snapshot
          .index(SharedTunnel.class, "chassis", uuid)
          .forEach(old -> operations.add(Edit.delete(SharedTunnel.class, old)));
    }
    for (var type : types) {
      if (!type.equals("gre") || types.size() == 1) {
        operations.add(Edit.put(encap.setChassis(name).setType(type).build()));
      }
      if (type.equals("gre")) {
        operations.add(
            Edit.put(
                SharedTunnel.newBuilder()
                    .setChassis(name)
                    .setEncapsulation(type)
                    .setUse("spare")
                    .setOwn(true)
                    .build()));
      }
    }
    return List.of(operations);
  }

  /** An arbitrary datapath ID that belongs to this host only and is not 0. */
  private static String datapathId(String name) {
    return "%016x".formatted(0x1_0000_0000L | (name.hashCode() & 0xffff_ffffL));
  }

  private List<List<Operation>> logicalSwitch(WordReader words) {
    var row = LogicalSwitch.newBuilder().setName(words.word("a name"));
    while (words.more()) {
      var entry = words.word("other_config").split("=", 2);
      row.putOtherConfig(entry[0], entry[1]);
    }
    return List.of(List.of(Edit.put(row.build())));
  }

  private List<List<Operation>> port(WordReader words) {
    var name = words.word("a name");
    words.expect("on");
    var port =
        LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch(words.word("a switch"));
    var operations = new ArrayList<Operation>();
    if (words.take("at")) {
      operations.add(claim(name, words.word("a host"), name));
    }
    if (words.take("disabled")) {
      port.setEnabled(false);
    }
    if (words.take("addresses")) {
      port.addAllAddresses(addressList(words));
    }
    operations.add(Edit.put(port.build()));
    return List.of(operations);
  }

  private List<List<Operation>> bind(WordReader words) {
    var port = words.word("a port");
    words.expect("at");
    var host = words.word("a host");
    var name = words.take("as") ? words.word("an interface") : port;
    return List.of(List.of(claim(port, host, name)));
  }

  private List<List<Operation>> unbind(WordReader words) {
    var name = words.word("an interface");
    var host = words.take("at") ? words.word("a host") : "";
    return List.of(List.of(Edit.delete(PortBinding.class, claimOf(name, host).uuid())));
  }

  private List<List<Operation>> move(WordReader words) {
    var name = words.word("an interface");
    words.expect("to");
    var host = words.word("a host");
    var claim = claimOf(name, "");
    var gone = Edit.delete(PortBinding.class, claim.uuid());
    var come = claim(claim.as(PortBinding.class).getLogicalPort(), host, name);
    return List.of(List.of(gone), List.of(come));
  }

  private List<List<Operation>> enable(WordReader words, boolean enabled) {
    var uuid = row(LogicalSwitchPort.class, words.word("a port")).uuid();
    var change = LogicalSwitchPort.newBuilder().setEnabled(enabled).build();
    return List.of(List.of(Edit.update(uuid, change, "enabled")));
  }

  private List<List<Operation>> addresses(WordReader words) {
    var uuid = row(LogicalSwitchPort.class, words.word("a port")).uuid();
    var change = LogicalSwitchPort.newBuilder().addAllAddresses(addressList(words)).build();
    return List.of(List.of(Edit.update(uuid, change, "addresses")));
  }

  private List<List<Operation>> row(WordReader words) {
    return List.of(List.of(Edit.put(read(AnyRow.kind(words.word("a kind")), words).value())));
  }

  private List<List<Operation>> set(WordReader words) {
    var kind = AnyRow.kind(words.word("a kind"));
    var name = words.word("a name");
    var row =
        kind.nameColumn().isPresent() ? row(kind.type(), name) : like(kind, new WordReader(name));
    var uuid = row.uuid();
    var change = read(kind, words);
    var fields = change.fields().toArray(String[]::new);
    return List.of(List.of(Edit.update(uuid, change.value(), fields)));
  }

  private List<List<Operation>> amend(WordReader words, BiFunction<AnyRow, Message, Message> how) {
    var kind = AnyRow.kind(words.word("a kind"));
    var names = words.word("names").split(",", -1);
    var change = read(kind, words);
    var fields = change.fields().toArray(String[]::new);
    var operations = new ArrayList<Operation>();
    for (var name : names) {
      var row =
          UUID_TEXT.matcher(name).matches()
              ? snapshot.row(kind, UUID.fromString(name)).orElseThrow()
              : row(kind.type(), name);
      operations.add(Edit.update(row.uuid(), how.apply(change, row.value()), fields));
    }
    return List.of(operations);
  }

  /** Reads a row, which may refer to a row without a name by {@code FIELD=VALUE}. */
  private AnyRow read(Kind kind, WordReader words) {
    var row = AnyRow.read(kind, words);
    var value = row.value().toBuilder();
    for (var name : row.fields()) {
      var column = kind.column(name);
      if (column.references().isPresent()) {
        var kindReferred = AnyRow.kind(column.references().get());
        var field = column.field();
        if (field.isRepeated()) {
          for (int i = 0; i < value.getRepeatedFieldCount(field); i++) {
            value.setRepeatedField(
                field, i, reference(kindReferred, value.getRepeatedField(field, i)));
          }
        } else {
          value.setField(field, reference(kindReferred, value.getField(field)));
        }
      }
    }
    return new AnyRow(value.build(), row.fields());
  }

  private String reference(Kind kind, Object text) {
    return text.toString().contains("=")
        ? like(kind, new WordReader(text.toString())).uuid().toString()
        : text.toString();
  }

  private List<List<Operation>> delete(WordReader words) {
    var word = words.word("a kind");
    var kind =
        switch (word) {
          case "port" -> Schema.rows().kind(LogicalSwitchPort.class);
          case "switch" -> Schema.rows().kind(LogicalSwitch.class);
          case "host" -> Schema.rows().kind(Chassis.class);
          default -> AnyRow.kind(word);
        };
    if (kind.nameColumn().isPresent()) {
      return List.of(List.of(Edit.delete(kind.type(), words.word("a name"))));
    }
    return List.of(List.of(Edit.delete(kind.type(), like(kind, words).uuid())));
  }

  /** The only row with these values. */
  private Row like(Kind kind, WordReader words) {
    var like = AnyRow.read(kind, words);
    var found =
        snapshot.rows(kind).values().stream().filter(row -> like.agrees(row.value())).toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(found.size() + " rows are like that");
    }
    return found.get(0);
  }

  private Operation claim(String port, String host, String name) {
    var chassis = row(Chassis.class, host).uuid().toString();
    return Edit.put(
        PortBinding.newBuilder()
            .setLogicalPort(port)
            .setChassis(chassis)
            .setInterface(name)
            .setOfport(freePort(chassis))
            .setMoved(isElsewhere(port, chassis))
            .build());
  }

  /** Whether the port of a VM is on another host, which a host's owner reports as a move. */
  private boolean isElsewhere(String port, String chassis) {
    return snapshot
            .byName(LogicalSwitchPort.class, port)
            .filter(row -> row.getType().isEmpty())
            .isPresent()
        && snapshot
            .values(PortBinding.class, "logical_port", port)
            .anyMatch(claim -> !claim.getChassis().equals(chassis));
  }

  private int freePort(String chassis) {
    Set<Integer> taken =
        claims()
            .map(row -> row.as(PortBinding.class))
            .filter(claim -> claim.getChassis().equals(chassis))
            .map(PortBinding::getOfport)
            .collect(Collectors.toSet());
    return IntStream.iterate(1, n -> n + 1)
        .filter(n -> !taken.contains(n))
        .findFirst()
        .orElseThrow();
  }

  private Row claimOf(String name, String host) {
    var found =
        claims()
            .filter(row -> row.as(PortBinding.class).getInterface().equals(name))
            .filter(
                row ->
                    host.isEmpty()
                        || row.as(PortBinding.class)
                            .getChassis()
                            .equals(row(Chassis.class, host).uuid().toString()))
            .toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(found.size() + " hosts have an interface " + name);
    }
    return found.get(0);
  }

  private Stream<Row> claims() {
    return snapshot.rows(PortBinding.class).values().stream();
  }

  private Row row(Class<? extends Message> type, String name) {
    var kind = Schema.rows().kind(type);
    if (kind.nameColumn().isEmpty()) {
      return like(kind, new WordReader(name));
    }
    return snapshot.named(kind, name).stream()
        .findFirst()
        .flatMap(uuid -> snapshot.row(kind, uuid))
        .orElseThrow(() -> new IllegalArgumentException("there is no " + kind + " " + name));
  }

  private static List<String> addressList(WordReader words) {
    var addresses = new ArrayList<String>();
    while (words.more()) {
      addresses.add(longMac(words.word("addresses")));
    }
    return addresses;
  }

  static String longMac(String text) {
    return text.replaceFirst("^(\\p{XDigit}{2}):(\\p{XDigit}{2})(?!:)", "$1:00:00:00:00:$2");
  }
}
