package io.heddle.northbound.rowfile;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads numbers, booleans and MAC addresses in the forms that users write. */
final class UserNotation {
  /** "17", "+17", "1_000", "1.0", "1e3", "0x1F", "0o17", "0b11". */
  private static final Pattern NUMBER =
      Pattern.compile(
          "(?<sign>[-+]?)(?:0x(?<hex>[0-9a-f_]+)|0o(?<octal>[0-7_]+)|0b(?<binary>[01_]+)"
              + "|(?<decimal>[0-9][0-9_]*(?:\\.[0-9_]*)?(?:e[-+]?[0-9]{1,2})?))");

  /** Ambiguous numbers: the dot separates thousands in some countries and decimals in others. */
  private static final Pattern THOUSANDS = Pattern.compile("[-+]?[0-9]{1,3}(\\.[0-9]{3})+");

  /** Longer texts cannot be a number that fits into a field. */
  private static final int LONGEST_NUMBER = 100;

  /**
   * Six groups of two digits, three of four, or two of six, as operating systems and vendors of
   * switches print them. Word processors turn hyphens into other dashes.
   */
  private static final Pattern MAC =
      Pattern.compile(
          "(?i)[0-9a-f]{2}([-.\u2010\u2011\u2013])[0-9a-f]{2}(?:\\1[0-9a-f]{2}){4}"
              + "|[0-9a-f]{4}([-.:])[0-9a-f]{4}\\2[0-9a-f]{4}"
              + "|[0-9a-f]{6}[-.:]?[0-9a-f]{6}");

  private UserNotation() {}

  /** The integer that the text unambiguously represents. */
  static Optional<BigInteger> number(String typed) {
    var text = typed.strip().toLowerCase(Locale.ROOT);
    if (text.length() > LONGEST_NUMBER || THOUSANDS.matcher(text).matches()) {
      return Optional.empty();
    }
    var number = NUMBER.matcher(text);
    if (!number.matches()) {
      return Optional.empty();
    }
    try {
      var size =
          number.group("hex") != null
              ? digits(number.group("hex"), 16)
              : number.group("octal") != null
                  ? digits(number.group("octal"), 8)
                  : number.group("binary") != null
                      ? digits(number.group("binary"), 2)
                      : new BigDecimal(number.group("decimal").replace("_", ""))
                          .toBigIntegerExact();
      return Optional.of(number.group("sign").equals("-") ? size.negate() : size);
    } catch (ArithmeticException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static BigInteger digits(String digits, int radix) {
    return new BigInteger(digits.replace("_", ""), radix);
  }

  static Optional<Boolean> truth(String typed) {
    return switch (typed.strip().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on" -> Optional.of(true);
      case "false", "no", "off" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /**
   * Converts each MAC address in the text to Open vSwitch's form, "0a:00:00:00:00:01", and white
   * space to single spaces.
   */
  static String macs(String text) {
    return Arrays.stream(text.strip().replaceAll("\\s+", " ").split("(?<=[ ,])|(?=[ ,])"))
        .map(word -> MAC.matcher(word).matches() ? colons(word) : word)
        .collect(Collectors.joining());
  }

  private static String colons(String mac) {
    return mac.replaceAll("[^0-9a-fA-F]", "").replaceAll("..(?!$)", "$0:");
  }
}
