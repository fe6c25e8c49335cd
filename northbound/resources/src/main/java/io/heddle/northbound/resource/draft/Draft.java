package io.heddle.northbound.resource.draft;

import com.google.common.collect.ArrayListMultimap;
import com.google.protobuf.Message;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.OwnerMarks;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The part of a change that belongs to one resource. */
public final class Draft {
  private final WholeChange whole;
  private final String label;
  private final Rights rights;
  private boolean changed;

  /**
   * What a change may do to a resource.
   *
   * @param owner marks the written rows; empty to leave the marks
   * @param former the owner before the change
   * @param exact whether fields that are left out get their defaults
   * @param rebuilds whether fixed fields can change
   * @param follows whether the request does not name the resource, but one that it depends on
   * @param frozen the refusal if the rows must stay as they are
   */
  public record Rights(
      String owner,
      String former,
      boolean exact,
      boolean rebuilds,
      boolean follows,
      Optional<CommandFailure> frozen) {}

  /**
   * @param label begins error messages, unless it is empty
   */
  public Draft(WholeChange whole, String label, Rights rights) {
    this.whole = whole;
    this.label = label;
    this.rights = rights;
  }

  public String label() {
    return label;
  }

  public Rights rights() {
    return rights;
  }

  public WholeChange whole() {
    return whole;
  }

  /** The rows with all earlier steps of the change. */
  public Rows rows() {
    return whole.rows();
  }

  /** The rows before the change. */
  public Rows base() {
    return whole.base();
  }

  /** Whether the resource has written a row. */
  public boolean changed() {
    return changed;
  }

  /** Like {@link #saveShared}, for a row that gets the owner's mark. */
  public String save(Stored<?> old, Message.Builder wanted) {
    return write(old, OwnerMarks.mark(wanted.build(), rights.owner));
  }

  /** Creates a row with an unused name, or updates it if it differs. Returns its UUID. */
  public String saveShared(Stored<?> old, Message.Builder wanted) {
    return write(old, wanted.build());
  }

  private String write(Stored<?> old, Message row) {
    if (old.exists() && old.row().equals(row)) {
      return old.uuid();
    }
    var kind = Schema.rows().kind(row);
    kind.nameOf(row)
        .filter(name -> !kind.nameOf(old.row()).equals(Optional.of(name)))
        .ifPresent(name -> rows().checkUnused(kind.type(), name));
    touch();
    return whole.put(old, row);
  }

  public void delete(Stored<?> old) {
    touch();
    whole.delete(old);
  }

  /** Deletes the row of another resource, such as a rule of a deleted port. */
  public void deleteOther(String subject, Stored<?> old) {
    whole.checkOwner(subject, old.owner(), rights.owner);
    delete(old);
  }

  private void touch() {
    if (rights.frozen.isPresent()) {
      throw rights.frozen.get();
    }
    changed = true;
  }

  /**
   * Whether a row records a setting under this key, so that a later change can tell it from drift.
   * Older rows get the key only with an owner, because their files must plan no changes.
   */
  public boolean records(Stored<?> old, String key) {
    return !old.exists() || !rights.owner.isEmpty() || ExternalIds.of(old.row()).containsKey(key);
  }

  /** Refuses to change a fixed field, unless the change may rebuild the resource. */
  public void keep(String subject, String field, Object present, Object wanted) {
    if (!rights.rebuilds && !present.equals(wanted)) {
      throw CommandFailure.refused(
          "%s exists with %s %s, which cannot change; remove it first, or change it in the file of its owner"
              .formatted(subject, field, present));
    }
  }

  /** Continues in a later phase. */
  public void later(Phase phase, Runnable step) {
    whole.schedule(phase, this, step);
  }

  /** Writes a resource that depends on this one again, unless the request names it anyway. */
  public void follow(Message dependent) {
    whole.follow(this, dependent);
  }

  /** Adds a line to the plan, and to the output after the commit. */
  public void note(String line) {
    whole.note(line);
  }

  /** Refuses a feature that members of the last release would misread. */
  public void requireUpgrade() {
    if (!Implied.areWritten(rows())) {
      throw CommandFailure.refused(
          "it has a field that members of the last release do not know; finish the upgrade first");
    }
  }

  /**
   * Makes some rows without an owner equal to the wanted ones.
   *
   * @param key equal for a stored row and the wanted row that replaces it
   */
  public <T extends Message> void replaceShared(
      List<Stored<T>> stored, Collection<T> wanted, Function<T, ?> key) {
    var byKey = ArrayListMultimap.<Object, Stored<T>>create();
    stored.forEach(old -> byKey.put(key.apply(old.row()), old));
    for (var row : wanted) {
      var same = byKey.get(key.apply(row));
      Stored<?> old =
          same.isEmpty() ? new Stored<>("", row.getDefaultInstanceForType()) : same.removeFirst();
      // A file with the export of all rows gives these an owner too.
      write(old, OwnerMarks.mark(row, old.owner()));
    }
    byKey.values().forEach(this::delete);
  }
}
