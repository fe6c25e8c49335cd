package io.heddle.model.schema;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.v1.Allocation;
import io.heddle.v1.ColumnOptions;
import io.heddle.v1.Format;
import io.heddle.v1.MissingValue;
import io.heddle.v1.OnDelete;
import io.heddle.v1.SchemaProto;
import io.heddle.v1.Widening;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One field of a {@link Kind} with its options, which are cached because they are needed for each
 * row.
 */
public final class Column {
  /** Default limit for the length of texts, in characters. */
  public static final int DEFAULT_MAX_LENGTH = 255;

  private final FieldDescriptor field;
  private final FieldReader reader;
  private final FieldWriter writer;
  private final ColumnOptions options;
  private final boolean repeated;
  private final boolean presence;
  private final boolean map;

  /** Whether the field holds the clients' own data. Hosts write the southbound tables. */
  private final boolean ofClients;

  private final Optional<String> references;
  private final Optional<String> owner;
  private final Optional<String> ovnKey;
  private final Optional<String> exclusiveTo;
  private final Optional<Allocation> allocated;

  private Column(
      FieldDescriptor field, FieldReader reader, FieldWriter writer, ColumnOptions options) {
    this.field = field;
    this.reader = reader;
    this.writer = writer;
    this.options = options;
    this.repeated = field.isRepeated();
    this.presence = field.hasPresence();
    this.map = field.isMapField();
    this.ofClients =
        field.getName().equals("external_ids")
            && !field
                .getContainingType()
                .getOptions()
                .getExtension(SchemaProto.kind)
                .getSouthbound();
    this.references = nonEmpty(options.getReferences());
    this.owner = nonEmpty(options.getOwner());
    this.ovnKey = nonEmpty(options.getOvnKey());
    this.exclusiveTo = nonEmpty(options.getExclusiveTo());
    this.allocated =
        options.hasAllocated() ? Optional.of(options.getAllocated()) : Optional.empty();
  }

  static Column of(FieldDescriptor field, Class<? extends Message> type) {
    var options = field.getOptions().getExtension(SchemaProto.column);
    return new Column(field, FieldReader.of(field, type), FieldWriter.of(field, type), options);
  }

  private static Optional<String> nonEmpty(String option) {
    return option.isEmpty() ? Optional.empty() : Optional.of(option);
  }

  public FieldDescriptor field() {
    return field;
  }

  public ColumnOptions options() {
    return options;
  }

  public String name() {
    return field.getName();
  }

  public boolean isName() {
    return options.getName();
  }

  public boolean required() {
    return options.getRequired();
  }

  public boolean observed() {
    return options.getObserved();
  }

  /** Returns whether only the state machine writes the field. */
  public boolean allotted() {
    return options.getAllotted();
  }

  /** Returns whether the field of a new row is explicitly false if its writer did not set it. */
  boolean startsFalse() {
    return options.getStartsFalse();
  }

  public Optional<String> references() {
    return references;
  }

  /** Returns whether the field refers to rows of that kind. */
  public boolean refersTo(Kind kind) {
    return options.getReferences().equals(kind.name());
  }

  /** Returns whether the field has several values; this includes maps. */
  public boolean isRepeated() {
    return repeated;
  }

  /**
   * Returns the column of OVN_Northbound that holds the same relation in the opposite direction, in
   * the row that this field refers to.
   */
  public Optional<String> owner() {
    return owner;
  }

  /**
   * Returns the COLUMN:KEY under which OVSDB clients see the field, if OVN has no column for it.
   */
  public Optional<String> ovnKey() {
    return ovnKey;
  }

  /** Returns the name of the field's column in OVN_Northbound. */
  public String ovnName() {
    return options.getOvnColumn().isEmpty() ? name() : options.getOvnColumn();
  }

  /** Returns whether the field exists under these rules. */
  public boolean isKnown(ReplayRules rules) {
    return rules.knows(field);
  }

  private Optional<Widening> unknown(ReplayRules rules) {
    var later = rules.later(field);
    return later.isEmpty() ? Optional.empty() : Optional.of(later.get(0));
  }

  /** Returns the values of {@link #oneOf} that these rules allow. */
  public List<String> oneOf(ReplayRules rules) {
    if (unknown(rules).isEmpty()) {
      return oneOf();
    }
    var values = new ArrayList<>(oneOf());
    rules.later(field).forEach(later -> values.removeAll(later.getOneOfList()));
    return List.copyOf(values);
  }

  /** Returns the largest value that these rules allow. */
  public long atMost(ReplayRules rules) {
    long most = Integer.toUnsignedLong(unknown(rules).map(Widening::getAtMost).orElse(0));
    return most > 0 ? most : atMost();
  }

  /** Returns the maximum length in characters that these rules allow. */
  public int maxLength(ReplayRules rules) {
    if (ofClients && rules.has(OldRule.SMALL_FIELDS)) {
      return DEFAULT_MAX_LENGTH;
    }
    int most = unknown(rules).map(Widening::getMaxLength).orElse(0);
    return most > 0 ? most : maxLength();
  }

  /** Returns the minimum number of elements in the OVN schema of these rules. */
  public int ovnMin(ReplayRules rules) {
    return unknown(rules).map(Widening::getOvnMin).orElse(options.getOvnMin());
  }

  public boolean isMap() {
    return map;
  }

  /** Returns whether an unset field differs from one that is zero or empty. */
  public boolean hasPresence() {
    return presence;
  }

  /**
   * Returns whether the row belongs to the rows that this column refers to: it is deleted with the
   * last of them.
   */
  public boolean isOwner() {
    return owner.isPresent() && onDelete() == OnDelete.CASCADE;
  }

  public boolean withoutEffect() {
    return options.getWithoutEffect();
  }

  /** Returns whether some values, or some keys of a map, have no effect. */
  public boolean perhapsWithoutEffect() {
    return withoutEffect() || (map && options.getKeysCount() + options.getMissingCount() > 0);
  }

  /** Returns whether an invalid value in this column makes the whole row invalid. */
  public boolean decisive() {
    return required() || options.getDecisive();
  }

  public OnDelete onDelete() {
    return options.getOnDelete();
  }

  public Format format() {
    return options.getFormat();
  }

  public Optional<Allocation> allocated() {
    return allocated;
  }

  public List<String> oneOf() {
    return options.getOneOfList();
  }

  /**
   * Returns the reason why Heddle ignores a value, or a key of a map, that OVN supports: "Heddle
   * does not …".
   */
  public Optional<String> missing(String value) {
    return unsupported(value).map(missing -> "Heddle " + missing.getReason());
  }

  /** Returns whether an entry of a map asks for something that Heddle does not do. */
  public boolean lacksEffect(String key, String value) {
    return !options.getKeysList().contains(key)
        && unsupported(key)
            .filter(
                missing ->
                    missing.getNeedless()
                        || (!value.isEmpty() && value.equalsIgnoreCase(missing.getHarmless())))
            .isEmpty();
  }

  private Optional<MissingValue> unsupported(String value) {
    return options.getMissingList().stream()
        .filter(missing -> missing.getValueList().stream().anyMatch(known -> fits(known, value)))
        .findFirst();
  }

  private static boolean fits(String known, String value) {
    return known.endsWith("*")
        ? value.startsWith(known.substring(0, known.length() - 1))
        : value.equals(known);
  }

  /** Returns another field that must be equal in all rows that have the same value in this one. */
  public Optional<String> exclusiveTo() {
    return exclusiveTo;
  }

  public int maxLength() {
    if (options.getMaxLength() != 0) {
      return options.getMaxLength();
    }
    return ofClients ? ModelLimits.EXTERNAL_ID_LENGTH : DEFAULT_MAX_LENGTH;
  }

  public int maxElements() {
    return maxElements(ReplayRules.NONE);
  }

  /** Returns the maximum number of elements that these rules allow. */
  public int maxElements(ReplayRules rules) {
    if (options.getMaxElements() != 0) {
      return options.getMaxElements();
    }
    return (ofClients || references.isPresent()) && !rules.has(OldRule.SMALL_FIELDS)
        ? ModelLimits.REFERENCES_PER_FIELD
        : ModelLimits.ELEMENTS_PER_FIELD;
  }

  /** Returns the largest allowed value; numbers of 32 bits are unsigned. */
  public long atMost() {
    if (options.getAtMost() != 0) {
      return Integer.toUnsignedLong(options.getAtMost());
    }
    return number().getJavaType() == JavaType.LONG ? Long.MAX_VALUE : 0xffff_ffffL;
  }

  /** Returns the smallest allowed value of a number. */
  public long atLeast() {
    if (options.hasAtLeast()) {
      return options.getAtLeast();
    }
    return number().getJavaType() == JavaType.LONG ? Long.MIN_VALUE : 0;
  }

  /** Returns the field itself or, for a map, the field of its values. */
  private FieldDescriptor number() {
    return map ? field.getMessageType().findFieldByName("value") : field;
  }

  /**
   * Returns the field's value, a list if it is repeated, like {@link MessageOrBuilder#getField}.
   */
  public Object value(MessageOrBuilder row) {
    return reader.value(row);
  }

  /** Sets the field's value, a list if it is repeated, like {@link Message.Builder#setField}. */
  public void write(Message.Builder row, Object value) {
    writer.write(row, value);
  }

  /** Returns the elements of a repeated field. */
  public List<?> elements(MessageOrBuilder row) {
    return reader.elements(row);
  }

  /** Returns the number of elements of a repeated field. */
  public int size(MessageOrBuilder row) {
    return reader.size(row);
  }

  /** Returns the value of a singular field as text. */
  public String text(MessageOrBuilder row) {
    return String.valueOf(reader.value(row));
  }

  /**
   * Returns the values as texts: all elements of a repeated field; none if a singular field is
   * empty.
   */
  public List<String> texts(MessageOrBuilder row) {
    if (repeated) {
      var elements = reader.elements(row);
      var texts = new ArrayList<String>(elements.size());
      elements.forEach(element -> texts.add(String.valueOf(element)));
      return texts;
    }
    var text = text(row);
    return text.isEmpty() ? List.of() : List.of(text);
  }

  /**
   * Returns whether the field is equal in both rows; an absent value equals only an absent value.
   */
  public boolean same(Message one, Message other) {
    boolean set = reader.isSet(one);
    return set == reader.isSet(other) && (!set || reader.value(one).equals(reader.value(other)));
  }

  /** Returns whether the field is absent or has its default value. */
  public boolean isDefault(MessageOrBuilder row) {
    return !reader.isSet(row);
  }
}
