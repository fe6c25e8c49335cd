package io.heddle.northbound.resource;

import com.google.common.collect.Sets;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.OwnerMarks;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Uuids;
import io.heddle.model.state.Configuration;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.RowRef;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rows of a file that add settings to a row which others write too: that of a resource, or
 * NbGlobal. Each setting is recorded in the row's external_ids with its owner, so that the owner's
 * next file can withdraw it and leaves all others.
 */
final class AddedSettings {
  /** Begins such a key. "FIELD" follows, or "FIELD:KEY" for a map, or "FIELD:UUID" for a list. */
  private static final String PREFIX = "heddle-added:";

  private final Declaration whole;
  private final Mistakes mistakes;
  private final Map<Target, RawRows.Entry> entries = new LinkedHashMap<>();

  private record Target(Kind kind, UUID uuid, String owner) {}

  AddedSettings(Declaration whole, Mistakes mistakes) {
    this.whole = whole;
    this.mistakes = mistakes;
  }

  /** Takes an entry if it is about such a row. */
  boolean takes(RawRows.Entry entry) {
    var row =
        RawRows.value(entry)
            .filter(_ -> entry.put().getUuid().isEmpty())
            .flatMap(value -> shared(value, entry.owner()));
    if (row.isPresent()
        && entries.putIfAbsent(new Target(row.get().kind(), row.get().uuid(), entry.owner()), entry)
            != null) {
      mistakes.add(CommandFailure.invalid("occurs twice").at(entry.label()));
    }
    return row.isPresent();
  }

  private Optional<Row> shared(Message value, String owner) {
    var kind = Schema.rows().kind(value);
    var rows = whole.rows().unrecorded();
    var snapshot = rows.snapshot();
    if (value instanceof NbGlobal) {
      if (!owner.isEmpty() && snapshot.rows(kind).isEmpty()) {
        whole
            .edits()
            .apply(List.of(Edit.put(whole.edits().newUuid(), NbGlobal.getDefaultInstance())));
      }
      return whole.rows().snapshot().rows(kind).values().stream()
          .filter(_ -> !owner.isEmpty())
          .findFirst();
    }
    var name = kind.nameOf(value).orElse("");
    // The row of a port for libvirt has a UUID as its name.
    var uuids =
        name.isEmpty()
            ? Stream.<UUID>empty()
            : Stream.concat(
                snapshot.named(kind, name).stream(),
                value instanceof LogicalSwitchPort
                    ? rows.marked(LogicalSwitchPort.class, Mark.PORT, name).stream()
                        .map(port -> UUID.fromString(port.uuid()))
                    : Stream.empty());
    return uuids
        .flatMap(uuid -> snapshot.row(kind, uuid).stream())
        .filter(row -> OtherClients.belongsToResource(row, rows))
        .findFirst();
  }

  /** Follows the other rows of the change, to which settings may refer. */
  void write() {
    entries.forEach(
        (target, entry) -> {
          try {
            write(target, entry.absent() ? Map.of() : settings(target.kind, entry));
          } catch (CommandFailure failure) {
            whole.edits().discard();
            mistakes.addConsequence(failure, entry.label());
          }
        });
    var pruned = whole.request().prunedOwners();
    // Like its row, the settings of NbGlobal are never pruned. They include the encryption.
    Schema.rows().kinds().stream()
        .filter(kind -> !pruned.isEmpty() && kind.nameColumn().isPresent() && !kind.observed())
        .filter(kind -> kind.type() != NbGlobal.class && ExternalIds.existIn(kind))
        .flatMap(kind -> whole.rows().snapshot().rows(kind).values().stream())
        .flatMap(
            row ->
                pruned.stream()
                    .filter(owner -> recorded(row.value(), owner).findAny().isPresent())
                    .map(owner -> new Target(row.kind(), row.uuid(), owner)))
        .filter(target -> !entries.containsKey(target))
        .toList()
        .forEach(target -> write(target, Map.of()));
  }

  private static Stream<String> recorded(Message row, String owner) {
    return ExternalIds.of(row).entrySet().stream()
        .filter(id -> id.getKey().startsWith(PREFIX) && id.getValue().equals(owner))
        .map(id -> id.getKey().substring(PREFIX.length()));
  }

  /** Also withdraws the owner's other settings. */
  private void write(Target target, Map<String, Object> settings) {
    var found = whole.rows().snapshot().row(target.kind, target.uuid);
    if (found.isEmpty()) {
      return;
    }
    var row = found.get();

    var former = recorded(row.value(), target.owner).collect(Collectors.toSet());
    var changed = row.value().toBuilder();
    for (var setting : Sets.difference(former, settings.keySet())) {
      set(changed, setting, Optional.empty());
      set(changed, "external_ids:" + PREFIX + setting, Optional.empty());
    }
    settings.forEach(
        (setting, value) -> {
          if (!former.contains(setting)) {
            checkFree(row, setting, value, target.owner);
            if (isSetByOthers(row, setting)) {
              // If it were recorded, this owner could withdraw it.
              return;
            }
          }
          set(changed, setting, Optional.of(value));
          set(changed, "external_ids:" + PREFIX + setting, Optional.of(target.owner));
        });
    var next = changed.build();
    if (!target.kind.columns().stream()
        .allMatch(column -> Configuration.same(column, row.value(), next))) {
      whole.edits().amend(row, next);
    }
  }

  private static boolean isSetByOthers(Row row, String setting) {
    if (row.value() instanceof NbGlobal
        || ExternalIds.of(row.value()).containsKey(PREFIX + setting)) {
      return false;
    }
    var parts = setting.split(":", 2);
    return row.kind().column(parts[0]).elements(row.value()).stream()
        .anyMatch(
            one -> parts[1].equals(one instanceof MapEntry<?, ?> entry ? entry.getKey() : one));
  }

  private void checkFree(Row row, String setting, Object value, String owner) {
    var subject = Configuration.describe(row);
    whole.checkOwner(subject, OwnerMarks.of(row), owner);
    whole.checkOwner(
        setting + " of " + subject,
        ExternalIds.of(row.value()).getOrDefault(PREFIX + setting, ""),
        owner);
    var parts = setting.split(":", 2);
    var column = row.kind().column(parts[0]);
    // The resource would write its own value again, or lose it when the setting is withdrawn.
    boolean taken =
        !(row.value() instanceof NbGlobal)
            && !ExternalIds.of(row.value()).containsKey(PREFIX + setting)
            && column.elements(row.value()).stream()
                .anyMatch(
                    one ->
                        one instanceof MapEntry<?, ?> entry
                            && entry.getKey().equals(parts[1])
                            && !entry.getValue().equals(value));
    if (taken || setting.startsWith("external_ids:heddle-")) {
      throw CommandFailure.refused(
          Reason.EXISTS, "the resource or another client sets " + setting + " of this row");
    }
  }

  /** The values of a row in a file, by the names under which they are recorded. */
  private Map<String, Object> settings(Kind kind, RawRows.Entry entry) {
    var value = RawRows.value(entry).orElseThrow();
    var given = entry.put().getUpdateMask().getPathsList();
    boolean global = value instanceof NbGlobal;
    var settings = new LinkedHashMap<String, Object>();
    for (var column : kind.columns()) {
      if ((column.isDefault(value) && !given.contains(column.name()))
          || (column.isName() && !global)
          || Edits.isDerived(kind, column)) {
        continue;
      }
      if (column.isMap()) {
        for (var one : column.elements(value)) {
          var pair = (MapEntry<?, ?>) one;
          settings.put(column.name() + ":" + pair.getKey(), pair.getValue());
        }
      } else if (column.isRepeated() && column.references().isPresent() && !column.isOwner()) {
        column.texts(value).stream()
            .map(name -> uuid(column, name))
            .forEach(uuid -> settings.put(column.name() + ":" + uuid, uuid));
      } else if (global) {
        settings.put(column.name(), column.value(value));
      } else {
        throw ofResource(", but not " + column.name());
      }
    }
    if (settings.isEmpty() && !global) {
      throw ofResource("");
    }
    return settings;
  }

  private static CommandFailure ofResource(String refused) {
    return CommandFailure.refused(
        Reason.EXISTS,
        "a resource has this row, so a file can only add options and references to it"
            + refused
            + "; change that resource, or choose another name");
  }

  private String uuid(Column column, String reference) {
    var kind = Schema.rows().kind(column.references().orElseThrow()).orElseThrow();
    var ref = RowRef.newBuilder();
    Uuids.parse(reference)
        .ifPresentOrElse(_ -> ref.setUuid(reference), () -> ref.setName(reference));
    return whole
        .rows()
        .snapshot()
        .find(kind, ref.build())
        .orElseThrow(
            () ->
                CommandFailure.refused(
                    Reason.NOT_FOUND,
                    "%s: there is no %s %s".formatted(column.name(), kind.name(), reference)))
        .uuid()
        .toString();
  }

  /** Writes or removes one value. */
  private static void set(Message.Builder row, String setting, Optional<Object> value) {
    var parts = setting.split(":", 2);
    var field = row.getDescriptorForType().findFieldByName(parts[0]);
    if (field == null || field.isRepeated() != (parts.length == 2)) {
      // Another client has written this key of external_ids.
      return;
    } else if (!field.isRepeated()) {
      value.ifPresentOrElse(own -> row.setField(field, own), () -> row.clearField(field));
      return;
    }
    var elements = new ArrayList<Object>((List<?>) row.getField(field));
    elements.removeIf(
        one ->
            parts[1].equals(
                field.isMapField()
                    ? ((Message) one).getField(field.getMessageType().findFieldByName("key"))
                    : one));
    value.ifPresent(
        own ->
            elements.add(
                field.isMapField()
                    ? row.newBuilderForField(field)
                        .setField(field.getMessageType().findFieldByName("key"), parts[1])
                        .setField(field.getMessageType().findFieldByName("value"), own)
                        .build()
                    : own));
    row.setField(field, elements);
  }
}
