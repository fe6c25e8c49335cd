package io.heddle.northbound.rowfile;

import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.FileValue.Scalar;
import io.heddle.northbound.rowfile.FileValue.Sequence;
import io.heddle.northbound.rowfile.FileValue.Style;
import io.heddle.northbound.rowfile.MessageReader.FaultException;
import io.heddle.v1.Resource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads one resource of a file. */
final class ResourceFields {
  /** Fields that take a list, and whose messages have commas instead. */
  private static final Set<String> LISTS =
      Set.of("rule.target", "rule.ports", "rule.from", "rule.to", "guard.ports");

  /** Lists that {@code []} empties. */
  private static final Set<String> EMPTIED =
      Set.of(
          "network.dns",
          "network.routed",
          "group.ports",
          "service.backends",
          "network.sharedwith",
          "port.sharedwith",
          "group.sharedwith",
          "uplink.sharedwith",
          "network.pool",
          "network.peers",
          "port.furtheraddresses",
          "port.virtualips",
          "group.addresses");

  /** Fields that must not be empty, because leaving them out can widen access. */
  private static final Set<String> WIDENING =
      Set.of(
          "rule.target",
          "rule.protocol",
          "rule.ports",
          "rule.from",
          "rule.to",
          "group.ports",
          "group.addresses",
          "floating.port",
          "network.vlan",
          "network.withrouter",
          "guard.protocol",
          "guard.ports",
          "guard.via",
          "service.address");

  /** The same with an owner: pruning would reset them to the untagged network, TCP or IPv4. */
  private static final Set<String> RESET =
      Set.of(
          "uplink.vlan",
          "service.protocol",
          "service.ipv6",
          "floating.ipv6",
          "network.dhcp",
          "port.egresskbps",
          "port.ingresskbps",
          "rule.log");

  private ResourceFields() {}

  /**
   * @param owned whether the file has an owner
   * @param faults gets one line for each field that is wrong
   */
  static Optional<Resource> read(
      Mapping entry, String file, boolean owned, boolean removed, List<String> faults) {
    var source = (file + " line " + entry.line()).strip();
    boolean hasOwner = owned || RowFields.text(entry, "owner").isPresent();
    try {
      return Optional.of(resource(entry, hasOwner, removed).setSource(source).build());
    } catch (FaultException first) {
      var messages = new LinkedHashSet<>(List.of(first.getMessage()));
      var subject = "";
      for (var kind : entry.fields().entrySet()) {
        if (kind.getValue() instanceof Mapping fields) {
          subject = " (" + (KindNames.plain(kind.getKey()) + " " + name(fields)).strip() + ")";
          fields
              .fields()
              .forEach(
                  (name, value) ->
                      fault(only(kind.getKey(), only(name, value)), hasOwner, removed)
                          .ifPresent(messages::add));
        }
      }
      for (var message : messages) {
        faults.add(source + subject + ": " + message);
      }
      return Optional.empty();
    }
  }

  private static Mapping only(String name, FileValue value) {
    return new Mapping(Map.of(name, value), value.line());
  }

  private static Optional<String> fault(Mapping entry, boolean owned, boolean removed) {
    try {
      resource(entry, owned, removed);
      return Optional.empty();
    } catch (FaultException e) {
      return Optional.of(e.getMessage());
    }
  }

  private static Resource.Builder resource(Mapping entry, boolean owned, boolean removed)
      throws FaultException {
    var completed = new Mapping(entry.line());
    for (var part : entry.fields().entrySet()) {
      if (part.getValue() instanceof Mapping fields) {
        completed
            .fields()
            .put(part.getKey(), fields(KindNames.plain(part.getKey()), fields, owned, removed));
      } else {
        refuseEmpty(part.getKey(), part.getValue());
        completed.fields().put(part.getKey(), part.getValue());
      }
    }
    var resource = Resource.newBuilder();
    MessageReader.read(completed, resource, "");
    return resource;
  }

  private static String name(Mapping fields) {
    return Stream.of("name", "target", "port")
        .flatMap(key -> RowFields.text(fields, key).stream())
        .findFirst()
        .orElse("");
  }

  /** A template writes an empty value for an unset variable. That must not widen access. */
  private static Mapping fields(String kind, Mapping given, boolean owned, boolean removed)
      throws FaultException {
    var fields = new Mapping(given.line());
    for (var entry : given.fields().entrySet()) {
      var name = KindNames.plain(entry.getKey());
      var field = kind + "." + name;
      var path = kind + "." + entry.getKey();
      var value = entry.getValue();
      if (LISTS.contains(field) && value instanceof Sequence list) {
        value = joined(path, list);
      } else if (field.equals("network.records") && value instanceof Mapping records) {
        value = records(path, records);
      } else if (field.equals("network.routes") && value instanceof Sequence && isEmpty(value)) {
        value = new Sequence(List.of(new Mapping(value.line())), value.line());
      } else if (EMPTIED.contains(field) && value instanceof Sequence && isEmpty(value)) {
        value = none(value.line());
      } else if (WIDENING.contains(field)
          || (owned && RESET.contains(field))
          // The removal would take the port of any network.
          || (removed && field.equals("port.network"))) {
        refuseEmpty(path, value);
      } else if (field.equals("network.uplink") && isEmpty(value)) {
        // Messages cannot tell an empty text from none. No outside addresses mean no uplink.
        fields.fields().putIfAbsent("outside", none(value.line()));
      }
      if (!field.equals("network.outside") || !isEmpty(value)) {
        fields.fields().put(entry.getKey(), value);
      }
    }
    return fields;
  }

  /** A name may have a list of addresses. In messages, an empty name removes all records. */
  private static Mapping records(String path, Mapping given) throws FaultException {
    var records = new Mapping(given.line());
    for (var entry : given.fields().entrySet()) {
      var place = path + ":" + entry.getKey();
      refuseEmpty(place, entry.getValue());
      records
          .fields()
          .put(
              entry.getKey(),
              entry.getValue() instanceof Sequence list ? joined(place, list) : entry.getValue());
    }
    if (records.fields().isEmpty()) {
      records.fields().put("", new Scalar("", Style.QUOTED, given.line()));
    }
    return records;
  }

  /** In messages, one empty text empties a list. */
  private static Sequence none(int line) {
    return new Sequence(List.of(new Scalar("", Style.QUOTED, line)), line);
  }

  private static boolean isEmpty(FileValue value) {
    return value instanceof Sequence list
        ? list.elements().isEmpty()
        : value instanceof Scalar scalar
            && (scalar.style() == Style.ABSENT
                || scalar.text().isBlank()
                || MessageReader.isNull(scalar));
  }

  private static Scalar joined(String path, Sequence list) throws FaultException {
    refuseEmpty(path, list);
    var texts = new ArrayList<String>();
    for (var element : list.elements()) {
      if (!(element instanceof Scalar scalar)) {
        throw new FaultException(path, "the list must have single values", element.line());
      }
      texts.add(scalar.text());
    }
    return new Scalar(String.join(",", texts), Style.QUOTED, list.line());
  }

  static void refuseEmpty(String path, FileValue value) throws FaultException {
    if (isEmpty(value)) {
      throw new FaultException(
          path, "is empty; give a value, or leave the field out", value.line());
    } else if (value instanceof Sequence list) {
      for (var element : list.elements()) {
        refuseEmpty(path, element);
      }
    }
  }
}
