package io.heddle.model.schema;

import com.google.protobuf.Message;
import io.heddle.model.net.Formats;
import io.heddle.model.net.OvnSpelling;
import io.heddle.model.replay.OldRefusals;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.v1.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the fields of a row, independent of other rows. */
public final class FieldRules {
  private static final int LONG_LIST = 256;

  private FieldRules() {}

  /** Returns the faults in the row's fields. Older rules allow fewer values. */
  public static List<InvalidValue> faults(Kind kind, Message row, ReplayRules rules) {
    return faults(kind, row, rules, row.getDefaultInstanceForType());
  }

  /**
   * The same for an edited row.
   *
   * @param faultless an earlier version without faults. What its long lists have is not checked
   */
  public static List<InvalidValue> faults(
      Kind kind, Message row, ReplayRules rules, Message faultless) {
    var faults = new ArrayList<InvalidValue>();
    var unknown = row.getUnknownFields().asMap().keySet();
    if (!unknown.isEmpty()) {
      faults.add(new InvalidValue(Optional.empty(), -1, "has unknown fields: " + unknown));
    }
    for (var column : kind.columns()) {
      check(column, row, faultless, rules, faults);
    }
    if (!rules.has(OldRule.DROPPED_RESTRICTIONS)) {
      faults.replaceAll(fault -> RestrictingValues.treated(kind, row, fault));
    }
    return faults;
  }

  private static void check(
      Column column, Message row, Message faultless, ReplayRules rules, List<InvalidValue> faults) {
    if (column.isRepeated()) {
      if (!column.isDefault(row)) {
        var elements = column.elements(row);
        var known =
            elements.size() < LONG_LIST || column.isMap()
                ? new CommonEnds(0, 0)
                : CommonEnds.of(column.elements(faultless), elements);
        checkElements(column, elements, known, rules, faults);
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
    checkElement(column, value, rules).ifPresent(why -> faults.add(InvalidValue.of(column, why)));
  }

  private static void checkElements(
      Column column,
      List<?> elements,
      CommonEnds known,
      ReplayRules rules,
      List<InvalidValue> faults) {
    int most = column.maxElements(rules);
    if (elements.size() > most) {
      faults.add(InvalidValue.of(column, elements.size() + " elements, more than " + most));
    }
    for (int i = known.first(); i < elements.size() - known.last(); i++) {
      var fault = checkListed(column, elements.get(i), rules);
      if (fault.isPresent()) {
        faults.add(
            asOvn(column, i, elements.get(i), rules)
                .orElse(new InvalidValue(Optional.of(column), i, fault.get())));
      }
    }
  }

  /** Returns the fault of an invalid element if OVN can parse at least a part of it. */
  private static Optional<InvalidValue> asOvn(
      Column column, int index, Object element, ReplayRules rules) {
    return rules.has(OldRule.NARROW_SPELLING)
            || !(element instanceof String text)
            || tooLong(column, text, rules).isPresent()
        ? Optional.empty()
        : OvnSpelling.of(column.format(), text)
            .filter(
                spelling -> OldRefusals.ofText(column.format(), spelling.text(), rules).isEmpty())
            .map(spelling -> InvalidValue.of(column, index, text, spelling));
  }

  /** Rejects empty elements. An empty singular field, in contrast, counts as absent. */
  private static Optional<String> checkListed(Column column, Object element, ReplayRules rules) {
    boolean formless = column.format() == Format.TEXT || column.format() == Format.PORT_ADDRESSES;
    return element.equals("") && !formless
        ? Optional.of("an element may not be empty")
        : checkElement(column, element, rules);
  }

  private static Optional<String> checkElement(Column column, Object value, ReplayRules rules) {
    if (value instanceof Message entry && column.isMap()) {
      var fields = entry.getDescriptorForType().getFields();
      var key = String.valueOf(entry.getField(fields.get(0)));
      var mapped = entry.getField(fields.get(1));
      return noneOf(column, key, rules)
          .or(() -> tooLong(column, key, rules))
          .or(
              () ->
                  mapped instanceof String text
                      ? tooLong(column, text, rules)
                      : number(column, mapped, rules));
    }
    if (!(value instanceof String text)) {
      return number(column, value, rules);
    }
    var fault = noneOf(column, text, rules);
    if (fault.isEmpty()) {
      fault = tooLong(column, text, rules);
    }
    if (fault.isEmpty()) {
      fault = OldRefusals.ofText(column.format(), text, rules);
    }
    return fault.isEmpty() ? Formats.fault(column.format(), text) : fault;
  }

  private static Optional<String> noneOf(Column column, String text, ReplayRules rules) {
    var known = column.oneOf(rules);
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

  private static Optional<String> number(Column column, Object value, ReplayRules rules) {
    if (value instanceof Integer number) {
      return outOfRange(column, Integer.toUnsignedLong(number), rules);
    }
    return value instanceof Long number ? outOfRange(column, number, rules) : Optional.empty();
  }

  private static Optional<String> outOfRange(Column column, long number, ReplayRules rules) {
    long most = column.atMost(rules);
    if (number > most) {
      return Optional.of(number + " is more than " + most);
    }
    return number < column.atLeast()
        ? Optional.of(number + " is less than " + column.atLeast())
        : Optional.empty();
  }

  private static Optional<String> tooLong(Column column, String text, ReplayRules rules) {
    int most = column.maxLength(rules);
    return text.length() > most
        ? Optional.of(text.length() + " characters, more than " + most)
        : Optional.empty();
  }

  private static String shorten(String text) {
    return text.length() > 40 ? text.substring(0, 40) + "…" : text;
  }
}
