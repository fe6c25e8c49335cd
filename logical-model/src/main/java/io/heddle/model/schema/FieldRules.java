package io.heddle.model.schema;

import com.google.protobuf.Message;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Formats;
import io.heddle.model.net.OvnSpelling;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the fields of a row, independent of other rows. */
public final class FieldRules {
  private FieldRules() {}

  /**
   * Returns the faults in the row's fields.
   *
   * @param formatVersion the format version of the cluster: older ones allow fewer values
   */
  public static List<InvalidValue> faults(Kind kind, Message row, int formatVersion) {
    var faults = new ArrayList<InvalidValue>();
    var unknown = row.getUnknownFields().asMap().keySet();
    if (!unknown.isEmpty()) {
      faults.add(new InvalidValue(Optional.empty(), -1, "has unknown fields: " + unknown));
    }
    for (var column : kind.columns()) {
      check(column, row, formatVersion, faults);
    }
    if (formatVersion >= FormatVersion.RESTRICTING_VALUES) {
      faults.replaceAll(fault -> RestrictingValues.treated(kind, row, fault));
    }
    return faults;
  }

  private static void check(
      Column column, Message row, int formatVersion, List<InvalidValue> faults) {
    if (column.isRepeated()) {
      if (!column.isDefault(row)) {
        checkElements(column, column.elements(row), formatVersion, faults);
      }
      return;
    }
    if (column.hasPresence() && column.isDefault(row)) {
      return;
    }
    var value = column.value(row);
    if (column.required() && value.equals("")) {
      faults.add(InvalidValue.of(column, "must be set"));
      return;
    }
    if (Secrets.isSecret(column) && value.equals(Secrets.HIDDEN)) {
      faults.add(
          InvalidValue.of(column, Secrets.HIDDEN + " is only a placeholder; write the real value"));
      return;
    }
    checkElement(column, value, formatVersion)
        .ifPresent(why -> faults.add(InvalidValue.of(column, why)));
  }

  private static void checkElements(
      Column column, List<?> elements, int formatVersion, List<InvalidValue> faults) {
    int most = column.maxElements(formatVersion);
    if (elements.size() > most) {
      faults.add(InvalidValue.of(column, elements.size() + " elements, more than " + most));
    }
    for (int i = 0; i < elements.size(); i++) {
      var fault = checkListed(column, elements.get(i), formatVersion);
      if (fault.isPresent()) {
        faults.add(
            asOvn(column, i, elements.get(i), formatVersion)
                .orElse(new InvalidValue(Optional.of(column), i, fault.get())));
      }
    }
  }

  /** Returns the fault of an invalid element if OVN can parse at least a part of it. */
  private static Optional<InvalidValue> asOvn(
      Column column, int index, Object element, int formatVersion) {
    return formatVersion < FormatVersion.OVN_SPELLING
            || !(element instanceof String text)
            || tooLong(column, text, formatVersion).isPresent()
        ? Optional.empty()
        : OvnSpelling.of(column.format(), text)
            .filter(spelling -> newerMac(column, spelling.text(), formatVersion).isEmpty())
            .map(spelling -> InvalidValue.of(column, index, text, spelling));
  }

  /** Rejects empty elements. An empty singular field, in contrast, counts as absent. */
  private static Optional<String> checkListed(Column column, Object element, int formatVersion) {
    boolean formless = column.format() == Format.TEXT || column.format() == Format.PORT_ADDRESSES;
    return element.equals("") && !formless
        ? Optional.of("an element may not be empty")
        : checkElement(column, element, formatVersion);
  }

  private static Optional<String> checkElement(Column column, Object value, int formatVersion) {
    if (value instanceof Message entry && column.isMap()) {
      var fields = entry.getDescriptorForType().getFields();
      var key = String.valueOf(entry.getField(fields.get(0)));
      var mapped = entry.getField(fields.get(1));
      return noneOf(column, key, formatVersion)
          .or(() -> tooLong(column, key, formatVersion))
          .or(
              () ->
                  mapped instanceof String text
                      ? tooLong(column, text, formatVersion)
                      : number(column, mapped, formatVersion));
    }
    if (!(value instanceof String text)) {
      return number(column, value, formatVersion);
    }
    var fault = noneOf(column, text, formatVersion);
    if (fault.isEmpty()) {
      fault = tooLong(column, text, formatVersion);
    }
    if (fault.isEmpty()) {
      fault = newerMac(column, text, formatVersion);
    }
    return fault.isEmpty() ? Formats.fault(column.format(), text) : fault;
  }

  /** Returns the fault of a text that begins with a MAC address that older members refuse. */
  private static Optional<String> newerMac(Column column, String text, int formatVersion) {
    if (formatVersion >= FormatVersion.ALL_MACS
        || (column.format() != Format.MAC_ADDRESS && column.format() != Format.PORT_ADDRESSES)) {
      return Optional.empty();
    }
    var word = text.strip().split(" ", 2)[0];
    return AddressText.mac(word)
        .filter(mac -> PortAddresses.standsForNextHop(mac.low()))
        .map(mac -> "a MAC address that begins with 0a:fe or 0a:ff " + NewerParts.CAUSE);
  }

  private static Optional<String> noneOf(Column column, String text, int formatVersion) {
    var known = column.oneOf(formatVersion);
    if (known.isEmpty() || known.contains(text)) {
      return Optional.empty();
    }
    var value = "\"" + shorten(text) + "\" ";
    return Optional.of(
        column.oneOf().contains(text)
            ? value + NewerParts.CAUSE
            : value
                + "is not one of "
                + listed(known)
                + column.missing(text).map(why -> ": " + why).orElse(""));
  }

  private static String listed(List<String> known) {
    var named = known.stream().filter(value -> !value.isEmpty()).toList();
    return named.size() == known.size()
        ? known.toString()
        : "the supported values (" + String.join(", ", named) + " or empty)";
  }

  private static Optional<String> number(Column column, Object value, int formatVersion) {
    if (value instanceof Integer number) {
      return outOfRange(column, Integer.toUnsignedLong(number), formatVersion);
    }
    return value instanceof Long number
        ? outOfRange(column, number, formatVersion)
        : Optional.empty();
  }

  private static Optional<String> outOfRange(Column column, long number, int formatVersion) {
    long most = column.atMost(formatVersion);
    if (number > most) {
      return Optional.of(number + " is more than " + most);
    }
    return number < column.atLeast()
        ? Optional.of(number + " is less than " + column.atLeast())
        : Optional.empty();
  }

  private static Optional<String> tooLong(Column column, String text, int formatVersion) {
    int most = column.maxLength(formatVersion);
    return text.length() > most
        ? Optional.of(text.length() + " characters, more than " + most)
        : Optional.empty();
  }

  private static String shorten(String text) {
    return text.length() > 40 ? text.substring(0, 40) + "…" : text;
  }
}
