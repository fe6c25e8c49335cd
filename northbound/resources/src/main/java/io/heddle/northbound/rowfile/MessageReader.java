package io.heddle.northbound.rowfile;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.FileValue.Scalar;
import io.heddle.northbound.rowfile.FileValue.Sequence;
import io.heddle.northbound.rowfile.FileValue.Style;
import io.heddle.v1.Format;
import io.heddle.v1.SchemaProto;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads protobuf messages from values in protobuf's JSON form. The type of the field determines the
 * meaning of a value: {@code 1.10} is valid in a text field, but not in an integer field.
 */
final class MessageReader {
  private static final Set<Format> WITH_MACS = Set.of(Format.MAC_ADDRESS, Format.PORT_ADDRESSES);

  /** Formats of texts that may contain names, and so any character. */
  private static final Set<Format> FREE = Set.of(Format.TEXT, Format.MATCH);

  /** Options with a MAC address; with DHCPv6, server_id is one. */
  private static final Set<String> MAC_OPTIONS =
      Set.of("server_mac", "server_id", "svc_monitor_mac");

  /** Maximum length of an invalid value in a message. */
  private static final int SHOWN = 60;

  private MessageReader() {}

  /** A value that is invalid for its field. */
  static final class FaultException extends Exception {
    private static final long serialVersionUID = 1;

    FaultException(String field, String fault, int line) {
      super((field.isEmpty() ? "" : field + ": ") + fault + " (line " + line + ")");
    }
  }

  /**
   * @param path the position of the message within another one: "" or "operations[3].put."
   */
  static void read(Mapping from, Message.Builder into, String path) throws FaultException {
    var seen = new HashSet<FieldDescriptor>();
    for (var entry : from.fields().entrySet()) {
      var type = into.getDescriptorForType();
      var field =
          field(type, entry.getKey())
              .orElseThrow(() -> unknown(type, path + entry.getKey(), entry.getValue().line()));
      var name = path + field.getName();
      if (!seen.add(field)) {
        throw new FaultException(name, "is given twice", entry.getValue().line());
      }
      var oneof = field.getRealContainingOneof();
      if (oneof != null && into.hasOneof(oneof)) {
        var other = into.getOneofFieldDescriptor(oneof).getName();
        throw new FaultException(name, "cannot be combined with " + other, entry.getValue().line());
      }
      set(field, entry.getValue(), into, name);
    }
  }

  /** Accepts "logical_switch", "logicalSwitch" and "logical-switch" alike. */
  private static Optional<FieldDescriptor> field(Descriptor type, String name) {
    var exact = type.findFieldByName(name);
    return exact != null
        ? Optional.of(exact)
        : type.getFields().stream()
            .filter(field -> KindNames.plain(field.getName()).equals(KindNames.plain(name)))
            .findFirst();
  }

  private static FaultException unknown(Descriptor type, String name, int line) {
    var names = type.getFields().stream().map(FieldDescriptor::getName).toList();
    var similar = SimilarNames.hint(name.substring(name.lastIndexOf('.') + 1), names);
    return new FaultException(
        name,
        "there is no such field"
            + (similar.isEmpty() ? "; the fields are " + String.join(", ", names) : similar),
        line);
  }

  private static void set(FieldDescriptor field, FileValue value, Message.Builder into, String name)
      throws FaultException {
    if (isNothing(field, value)) {
      return;
    }
    bound(field, value, name);
    if (field.isMapField()) {
      entries(field, value, into, name);
    } else if (field.isRepeated()) {
      int i = 0;
      for (var element : elements(value, name)) {
        into.addRepeatedField(field, one(field, element, into, name + "[" + i++ + "]"));
      }
    } else {
      into.setField(field, one(field, value, into, name));
    }
  }

  /** Applies the store's limit here too, so that far larger lists are not even sent. */
  private static void bound(FieldDescriptor field, FileValue value, String name)
      throws FaultException {
    int size =
        value instanceof Sequence sequence
            ? sequence.elements().size()
            : value instanceof Mapping mapping ? mapping.fields().size() : 0;
    int limit =
        Schema.rows()
            .kind(field.getContainingType().getName())
            .map(kind -> kind.column(field.getName()).maxElements())
            .orElse(Integer.MAX_VALUE);
    if (size > limit) {
      throw new FaultException(name, size + " elements, more than " + limit, value.line());
    }
  }

  /** Whether the value leaves the field unset. In a name field, {@code null} is text. */
  private static boolean isNothing(FieldDescriptor field, FileValue value) {
    if (!(value instanceof Scalar scalar)) {
      return false;
    }
    boolean named = field.getOptions().getExtension(SchemaProto.column).getName();
    return scalar.style() == Style.ABSENT || (isNull(scalar) && !named);
  }

  static boolean isNull(Scalar scalar) {
    return scalar.style() == Style.PLAIN
        && (scalar.text().equals("~") || scalar.text().equalsIgnoreCase("null"));
  }

  private static List<FileValue> elements(FileValue value, String name) throws FaultException {
    if (value instanceof Sequence sequence) {
      return sequence.elements();
    }
    throw new FaultException(name, "must be a list: [" + show(value) + "]", value.line());
  }

  private static void entries(
      FieldDescriptor field, FileValue value, Message.Builder into, String name)
      throws FaultException {
    if (!(value instanceof Mapping mapping)) {
      throw new FaultException(name, "must have keys and values: {key: value}", value.line());
    }
    var type = field.getMessageType();
    for (var entry : mapping.fields().entrySet()) {
      var built = into.newBuilderForField(field);
      var key = new Scalar(entry.getKey(), Style.QUOTED, entry.getValue().line());
      var place = name + ":" + entry.getKey();
      var typed = field.getName().equals("options") ? option(entry) : entry.getValue();
      built.setField(type.findFieldByNumber(1), one(type.findFieldByNumber(1), key, built, place));
      built.setField(
          type.findFieldByNumber(2), one(type.findFieldByNumber(2), typed, built, place));
      into.addRepeatedField(field, built.build());
    }
  }

  /** The value of an option, with colons in a MAC address such as that of a DHCP server. */
  private static FileValue option(Map.Entry<String, FileValue> option) {
    return option.getValue() instanceof Scalar scalar && MAC_OPTIONS.contains(option.getKey())
        ? new Scalar(UserNotation.macs(scalar.text()), scalar.style(), scalar.line())
        : option.getValue();
  }

  private static Object one(
      FieldDescriptor field, FileValue value, Message.Builder parent, String name)
      throws FaultException {
    if (field.getJavaType() == JavaType.MESSAGE) {
      return message(value, parent.newBuilderForField(field), name);
    }
    if (!(value instanceof Scalar scalar)) {
      throw new FaultException(
          name, "must be a single value, not " + show(value) + remedy(value), value.line());
    }
    return switch (field.getJavaType()) {
      case STRING -> text(field, scalar, name);
      case BOOLEAN ->
          UserNotation.truth(scalar.text())
              .orElseThrow(() -> wrong(name, scalar, "is neither true nor false"));
      case INT, LONG -> number(field, scalar, name);
      case FLOAT, DOUBLE, ENUM, BYTE_STRING -> rare(field, scalar, name);
      case MESSAGE -> throw new IllegalStateException(name);
    };
  }

  /** In YAML, "fd00::" without quotation marks is an object whose only value is missing. */
  private static String remedy(FileValue value) {
    return value instanceof Mapping mapping
            && mapping.fields().size() == 1
            && mapping.fields().values().stream()
                .allMatch(v -> v instanceof Scalar s && s.style() == Style.ABSENT)
        ? "; put a text that ends with a colon in quotation marks"
        : "";
  }

  private static String text(FieldDescriptor field, Scalar scalar, String name)
      throws FaultException {
    if (scalar.style() == Style.ABSENT && scalar.text().equals("null")) {
      throw new FaultException(name, "cannot be null", scalar.line());
    }
    var format = field.getOptions().getExtension(SchemaProto.column).getFormat();
    boolean macs = WITH_MACS.contains(format) || field.getName().equals("port_security");
    if (macs || !FREE.contains(format)) {
      var odd = OddSpaces.fault(scalar.text());
      if (odd.isPresent()) {
        throw new FaultException(name, odd.get(), scalar.line());
      }
    }
    if (macs) {
      return UserNotation.macs(scalar.text());
    }
    return FREE.contains(format) ? scalar.text() : scalar.text().strip();
  }

  private static Object number(FieldDescriptor field, Scalar scalar, String name)
      throws FaultException {
    var number =
        UserNotation.number(scalar.text())
            .orElseThrow(() -> wrong(name, scalar, "is not a whole number"));
    int bits = field.getJavaType() == JavaType.INT ? 32 : 64;
    boolean unsigned =
        switch (field.getType()) {
          case UINT32, FIXED32, UINT64, FIXED64 -> true;
          default -> false;
        };
    var end = BigInteger.ONE.shiftLeft(unsigned ? bits : bits - 1);
    var least = unsigned ? BigInteger.ZERO : end.negate();
    if (number.compareTo(least) < 0 || number.compareTo(end) >= 0) {
      throw wrong(name, scalar, "is not between " + least + " and " + end.subtract(BigInteger.ONE));
    }
    return bits == 32 ? (Object) number.intValue() : (Object) number.longValue();
  }

  /** Reads types that only occur in whole transactions. */
  private static Object rare(FieldDescriptor field, Scalar scalar, String name)
      throws FaultException {
    try {
      return switch (field.getJavaType()) {
        case FLOAT -> Float.valueOf(scalar.text());
        case DOUBLE -> Double.valueOf(scalar.text());
        case BYTE_STRING ->
            ByteString.copyFrom(
                Base64.getDecoder().decode(scalar.text().replace('-', '+').replace('_', '/')));
        default ->
            Optional.ofNullable(
                    field.getEnumType().findValueByName(scalar.text().toUpperCase(Locale.ROOT)))
                .orElseThrow(() -> wrong(name, scalar, "is not a known value"));
      };
    } catch (IllegalArgumentException e) {
      throw wrong(
          name, scalar, "is not a valid " + field.getJavaType().name().toLowerCase(Locale.ROOT));
    }
  }

  private static Message message(FileValue value, Message.Builder into, String name)
      throws FaultException {
    if (into instanceof FieldMask.Builder mask && value instanceof Scalar scalar) {
      for (var path : scalar.text().split(",", 0)) {
        mask.addPaths(path.strip().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT));
      }
      return mask.build();
    }
    if (!(value instanceof Mapping mapping)) {
      throw new FaultException(name, "must be an object, not " + show(value), value.line());
    }
    if (into instanceof Any.Builder) {
      return row(mapping, name);
    }
    read(mapping, into, name + ".");
    return into.build();
  }

  private static Any row(Mapping from, String name) throws FaultException {
    var kind =
        RowFields.kind(from)
            .orElseThrow(() -> new FaultException(name, RowFields.unknownKind(from), from.line()));
    var row = kind.prototype().newBuilderForType();
    read(RowFields.without(from, RowFields.KIND), row, name + ".");
    return Any.pack(row.build());
  }

  private static FaultException wrong(String name, Scalar scalar, String fault) {
    return new FaultException(name, show(scalar) + " " + fault, scalar.line());
  }

  private static String show(FileValue value) {
    if (value instanceof Scalar scalar) {
      var text = scalar.text();
      return "\"" + (text.length() > SHOWN ? text.substring(0, SHOWN) + "…" : text) + "\"";
    }
    return value instanceof Sequence ? "a list" : "an object";
  }
}
