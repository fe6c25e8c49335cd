package io.heddle.northbound.resource;

import com.google.common.collect.Sets;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.change.ChangeLimits;
import io.heddle.model.change.ForeignRows;
import io.heddle.model.state.Change;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.Difference;
import io.heddle.v1.FieldDifference;
import io.heddle.v1.NetworkRoute;
import io.heddle.v1.RowDifference;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a change in the terms of its resources. */
final class ResourceDifferences {
  /** Fields that name the resource, or that only replies have. */
  private static final Set<String> HIDDEN =
      Set.of(
          "name",
          "create_router",
          "active_hosts",
          "up",
          "acls",
          "inside",
          "vips",
          "health",
          "ipv6",
          "port.hosts",
          "floating.port");

  /** Values that a new resource has unless the request says otherwise. */
  private static final Set<String> DEFAULTS =
      Set.of("libvirt=false", "port_security=true", "vlan=0", "protocol=all", "action=refuse");

  private final Rows before;
  private final Rows after;
  private final Map<String, RowDifference> found = new LinkedHashMap<>();

  private ResourceDifferences(Declaration declaration) {
    this.before = new Rows(declaration.base().snapshot()).unrecorded();
    this.after = new Rows(declaration.rows().snapshot()).unrecorded();
  }

  /** All resources that differ, followed by the request's own rows without their fields. */
  static List<RowDifference> of(Declaration declaration) {
    var differences = new ResourceDifferences(declaration);
    declaration.resources().entrySet().stream()
        .sorted(Comparator.comparing(one -> one.getValue().kind().phase()))
        .forEach(
            one ->
                differences.add(
                    one.getValue(), one.getKey().changed(), one.getKey().rights().follows()));
    declaration.dependents().forEach(resource -> differences.add(resource, false, true));
    return Stream.concat(
            differences.found.values().stream(),
            declaration.edits().rawChanges().map(ResourceDifferences::raw))
        .toList();
  }

  /** Counts all, and lists them up to the limit of a plan. */
  static Difference listed(List<RowDifference> all) {
    var counts =
        all.stream()
            .collect(
                Collectors.groupingBy(RowDifference::getType, Collectors.summingInt(any -> 1)));
    var difference =
        Difference.newBuilder()
            .setAdded(counts.getOrDefault(RowDifference.Type.ADDED, 0))
            .setChanged(counts.getOrDefault(RowDifference.Type.CHANGED, 0))
            .setDeleted(counts.getOrDefault(RowDifference.Type.DELETED, 0));
    long room = ChangeLimits.LISTED_BYTES / 2;
    for (var one : all) {
      room -= one.getSerializedSize();
      if (room < 0) {
        break;
      }
      difference.addRows(one);
    }
    return difference.build();
  }

  static RowDifference withoutValues(RowDifference one) {
    var brief = one.toBuilder();
    brief.getFieldsBuilderList().forEach(field -> field.clearAdded().clearRemoved());
    return (one.getType() == RowDifference.Type.CHANGED ? brief : brief.clearFields()).build();
  }

  private static RowDifference raw(Change change) {
    var row = change.after().or(change::before).orElseThrow();
    return RowDifference.newBuilder()
        .setType(type(change.before().isPresent(), change.after().isPresent()))
        .setKind(row.kind().name())
        .setUuid(row.uuid().toString())
        .setName(ForeignRows.called(row).substring(row.kind().name().length()).strip())
        .build();
  }

  private static RowDifference.Type type(boolean existed, boolean exists) {
    return !existed
        ? RowDifference.Type.ADDED
        : exists ? RowDifference.Type.CHANGED : RowDifference.Type.DELETED;
  }

  private <R extends Message> void add(
      Resources.Typed<R> resource, boolean wroteRows, boolean dependent) {
    boolean existed = resource.exists(before);
    boolean exists = resource.exists(after);
    if (found.containsKey(resource.subject()) || !(existed || exists)) {
      return;
    }
    var name = resource.kind().name(resource.wanted());
    var old = existed ? values(resource, before) : Map.<String, List<String>>of();
    var now = exists ? values(resource, after) : old;
    var difference =
        RowDifference.newBuilder()
            .setType(type(existed, exists))
            .setKind(resource.field())
            .setName(name)
            .setDependent(dependent);
    for (var field : Sets.union(now.keySet(), old.keySet())) {
      var removed = old.getOrDefault(field, List.of());
      var added = now.getOrDefault(field, List.of());
      boolean usual =
          !existed
              && (DEFAULTS.contains(field + "=" + added.getFirst())
                  || (field.equals("iface_id") && added.contains(name))
                  || field.equals("owner"));
      if (!removed.equals(added) && !usual) {
        difference.addFields(field(field, removed, added));
      }
    }
    if (existed != exists || wroteRows || difference.getFieldsCount() > 0) {
      found.put(resource.subject(), difference.build());
    }
  }

  /** Leaves out the values that stay, unless only their order changes. */
  private static FieldDifference field(String name, List<String> before, List<String> after) {
    var old = new LinkedHashSet<>(before);
    var now = new LinkedHashSet<>(after);
    boolean reordered = old.equals(now);
    return FieldDifference.newBuilder()
        .setName(name)
        .addAllRemoved(reordered ? old : Sets.difference(old, now))
        .addAllAdded(reordered ? now : Sets.difference(now, old))
        .build();
  }

  private static <R extends Message> Map<String, List<String>> values(
      Resources.Typed<R> resource, Rows rows) {
    var values = new LinkedHashMap<String, List<String>>();
    try {
      resource
          .kind()
          .find(resource.wanted(), rows)
          .ifPresent(
              present ->
                  present
                      .getAllFields()
                      .forEach(
                          (field, value) -> {
                            if (!HIDDEN.contains(field.getName())
                                && !HIDDEN.contains(resource.field() + "." + field.getName())) {
                              values.put(
                                  field.getName(),
                                  (value instanceof List<?> list ? list.stream() : Stream.of(value))
                                      .map(ResourceDifferences::text)
                                      .toList());
                            }
                          }));
    } catch (CommandFailure lostRows) {
      values.clear();
    }
    Fields.given(resource.owner(rows)).ifPresent(owner -> values.put("owner", List.of(owner)));
    return values;
  }

  private static String text(Object value) {
    return switch (value) {
      case MapEntry<?, ?> entry -> entry.getKey() + "=" + entry.getValue();
      case NetworkRoute route -> route.getTo() + " via " + route.getVia();
      case Integer number -> Integer.toUnsignedString(number);
      default -> value.toString();
    };
  }
}
