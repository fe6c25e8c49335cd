package io.heddle.model.schema;

import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.v1.KindOptions;
import io.heddle.v1.SchemaProto;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One kind of row, as described by the options of its message. Kinds with the same name are equal.
 */
public final class Kind {
  private final Message prototype;
  private final Descriptor descriptor;
  private final String name;
  private final List<Column> columns;
  private final Map<String, Column> byName = new HashMap<>();
  private final List<Column> references;
  private final List<Column> allocated;
  private final List<Column> requestable;
  private final List<Column> withBooleans;
  private final List<Column> allotted;
  private final List<Column> unwritten;
  private final List<Column> startingFalse;
  private final List<Column> exclusive;
  private final List<Column> secrets;
  private final Map<String, Index> indexes = new LinkedHashMap<>();
  private final List<Index> everyIndex;
  private final List<List<Column>> unique;
  private final List<Index> uniqueIndexes;
  private final Optional<Column> nameColumn;
  private final KindOptions options;
  private final List<Column> owners;

  Kind(Message prototype) {
    this.prototype = prototype;
    this.descriptor = prototype.getDescriptorForType();
    this.name = descriptor.getName();
    this.columns = descriptor.getFields().stream().map(field -> Column.of(field, type())).toList();
    columns.forEach(column -> byName.put(column.name(), column));
    this.references = columns.stream().filter(c -> c.references().isPresent()).toList();
    this.allocated = columns.stream().filter(c -> c.allocated().isPresent()).toList();
    this.requestable =
        allocated.stream()
            .filter(c -> !c.allocated().orElseThrow().getRequested().isEmpty())
            .toList();
    this.withBooleans = columns.stream().filter(c -> c.options().getBooleansCount() > 0).toList();
    this.allotted = columns.stream().filter(Column::allotted).toList();
    this.unwritten = columns.stream().filter(c -> c.observed() || c.allotted()).toList();
    this.startingFalse = columns.stream().filter(Column::startsFalse).toList();
    this.exclusive = columns.stream().filter(c -> c.exclusiveTo().isPresent()).toList();
    this.secrets = columns.stream().filter(Secrets::isSecret).toList();
    this.options = descriptor.getOptions().getExtension(SchemaProto.kind);
    this.owners = columns.stream().filter(Column::isOwner).toList();
    this.nameColumn = columns.stream().filter(Column::isName).findFirst();
    this.unique =
        options().getUniqueList().stream()
            .map(group -> Arrays.stream(group.split(",")).map(this::column).toList())
            .toList();
    columns.stream().filter(Kind::indexed).forEach(c -> index(c.name(), List.of(c)));
    unique.forEach(group -> index(groupName(group), group));
    DerivedIndexes.of(this).forEach(index -> indexes.put(index.name(), index));
    this.everyIndex = List.copyOf(indexes.values());
    this.uniqueIndexes = unique.stream().map(group -> indexes.get(groupName(group))).toList();
  }

  private void index(String index, List<Column> group) {
    indexes.putIfAbsent(index, new Index(this, index, group));
  }

  private static boolean indexed(Column column) {
    return column.options().getIndexed()
        || column.isName()
        || column.references().isPresent()
        || column.exclusiveTo().isPresent();
  }

  private static String groupName(List<Column> group) {
    return String.join(",", group.stream().map(Column::name).toList());
  }

  /** Returns the message's short name, for instance "LogicalSwitchPort". */
  public String name() {
    return name;
  }

  public Descriptor descriptor() {
    return descriptor;
  }

  public Message prototype() {
    return prototype;
  }

  public Class<? extends Message> type() {
    return prototype.getClass();
  }

  public KindOptions options() {
    return options;
  }

  /** Returns whether only Heddle itself writes rows of this kind. */
  public boolean observed() {
    return options().getObserved();
  }

  /** Returns whether rows of this kind exist under these rules. */
  public boolean isKnown(ReplayRules rules) {
    return rules.knows(descriptor);
  }

  /**
   * Returns the columns that refer to owners; a row of a kind with such columns needs at least one.
   */
  public List<Column> owners() {
    return owners;
  }

  public List<Column> columns() {
    return columns;
  }

  public Column column(String name) {
    var column = byName.get(name);
    if (column == null) {
      throw new IllegalArgumentException(this + " has no field " + name);
    }
    return column;
  }

  /** Returns the columns that refer to other rows. */
  public List<Column> references() {
    return references;
  }

  /** Returns the columns that {@link Secrets} hides. */
  public List<Column> secrets() {
    return secrets;
  }

  /** Returns the columns that hold allocated numbers. */
  public List<Column> allocated() {
    return allocated;
  }

  /** Returns the allocated columns for which a row may request a number in a map. */
  public List<Column> requestable() {
    return requestable;
  }

  /** Returns the maps with keys whose values are true or false. */
  public List<Column> withBooleans() {
    return withBooleans;
  }

  /** Returns the columns that only the state machine writes. */
  public List<Column> allotted() {
    return allotted;
  }

  /**
   * Returns the columns that clients cannot write: observed ones and those of the state machine.
   */
  public List<Column> unwritten() {
    return unwritten;
  }

  /** Returns the columns of a new row that are explicitly false unless its writer sets them. */
  public List<Column> startingFalse(ReplayRules rules) {
    return rules.has(OldRule.ABSENT_FALSE) ? List.of() : startingFalse;
  }

  /** Returns the builder of a new row with its initial values. */
  public Message.Builder begin(ReplayRules rules) {
    var row = prototype.newBuilderForType();
    startingFalse(rules).forEach(column -> column.write(row, false));
    return row;
  }

  /** Returns the columns with an {@link Column#exclusiveTo} field. */
  public List<Column> exclusive() {
    return exclusive;
  }

  public Optional<Column> nameColumn() {
    return nameColumn;
  }

  /** Returns the row's name, if the kind has names and the row has one. */
  public Optional<String> nameOf(Message row) {
    return nameColumn.map(c -> c.text(row)).filter(n -> !n.isEmpty());
  }

  /** Returns the groups of columns whose combined values are unique. */
  public List<List<Column>> unique() {
    return unique;
  }

  /**
   * Returns the index names for {@link AllRows#index}: column names, several joined by commas, and
   * those of {@link DerivedIndexes}.
   */
  public Set<String> indexes() {
    return Collections.unmodifiableSet(indexes.keySet());
  }

  /** Returns all indexes. */
  public List<Index> everyIndex() {
    return everyIndex;
  }

  /** Returns the indexes over the column groups of {@link #unique}. */
  public List<Index> uniqueIndexes() {
    return uniqueIndexes;
  }

  public Index index(String index) {
    return indexes.get(index);
  }

  /**
   * Returns the keys of a row in one of its indexes: one for each element of a repeated column,
   * none if a reference is empty or an optional column is absent.
   */
  public Set<IndexKey> indexKeys(String index, Message row) {
    return indexes.get(index).keys(row);
  }

  /** Returns a builder with the contents of a row. */
  public Message.Builder edit(Message row) {
    return row.toBuilder();
  }

  public Message parse(Any any) throws InvalidProtocolBufferException {
    return prototype.getParserForType().parseFrom(any.getValue());
  }

  @Override
  public boolean equals(Object other) {
    return other == this || (other instanceof Kind kind && kind.name.equals(name));
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
