package io.heddle.framework.expression;

import io.heddle.framework.expression.Value.Number;
import io.heddle.framework.flow.Bits;
import io.heddle.model.net.AddressText;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses numbers and addresses in the notation of ovn-sb(5), with or without a mask. Like OVN,
 * clears the bits of the value outside the mask.
 */
final class Numbers {
  private enum Kind {
    DECIMAL(0),
    HEXADECIMAL(0),
    MAC(48),
    IPV4(32),
    IPV6(128);

    private final int width;

    Kind(int width) {
      this.width = width;
    }
  }

  private static final int WIDEST = 128;
  private static final Pattern DECIMAL = Pattern.compile("\\d+");
  private static final Pattern HEXADECIMAL = Pattern.compile("0[xX]\\p{XDigit}+");
  private static final Pattern MAC = Pattern.compile("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}");

  private record Plain(Kind kind, Bits bits) {}

  private Numbers() {}

  /**
   * Parses a complete text, such as a member of a set.
   *
   * @throws IllegalArgumentException if it is invalid; the message says why
   */
  static Number parse(String text) {
    int slash = text.indexOf('/');
    return slash < 0
        ? of(text, Optional.empty())
        : of(text.substring(0, slash), Optional.of(text.substring(slash + 1)));
  }

  static Number of(String value, Optional<String> mask) {
    var plain = plain(value);
    if (mask.isEmpty()) {
      return new Number(value, width(plain.kind(), plain.bits()), plain.bits(), Optional.empty());
    }
    var bits = mask(plain, mask.get());
    return new Number(
        value + "/" + mask.get(),
        width(plain.kind(), bits),
        plain.bits().and(bits),
        Optional.of(bits));
  }

  private static Bits mask(Plain value, String text) {
    var mask = plain(text);
    var bits = mask.bits();
    boolean address = value.kind() == Kind.IPV4 || value.kind() == Kind.IPV6;
    int width = value.kind().width;
    if (mask.kind() == value.kind()) {
      return bits;
    }
    if (address && mask.kind() == Kind.DECIMAL && bits.high() == 0 && bits.low() <= width) {
      int length = (int) bits.low();
      return length == 0 ? Bits.ZERO : Bits.ones(length).shiftLeft(width - length);
    }
    if (value.kind() == Kind.DECIMAL && mask.kind() == Kind.HEXADECIMAL && value.bits().isZero()) {
      return bits;
    }
    throw new IllegalArgumentException(
        "this mask does not fit the value; write one such as 10.0.0.0/8");
  }

  private static int width(Kind kind, Bits significant) {
    return Math.max(kind.width, width(significant));
  }

  /** Minimum width of a number, in bits. */
  static int width(Bits bits) {
    return bits.high() != 0
        ? 128 - Long.numberOfLeadingZeros(bits.high())
        : 64 - Long.numberOfLeadingZeros(bits.low());
  }

  private static Plain plain(String text) {
    if (DECIMAL.matcher(text).matches()) {
      return new Plain(Kind.DECIMAL, integer(text, 10));
    }
    if (HEXADECIMAL.matcher(text).matches()) {
      return new Plain(Kind.HEXADECIMAL, integer(text.substring(2), 16));
    }
    if (MAC.matcher(text).matches()) {
      return new Plain(Kind.MAC, Bits.of(HexFormat.ofDelimiter(":").parseHex(text)));
    }
    var address =
        AddressText.address(text.toLowerCase(Locale.ROOT))
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "this is neither a number nor an address; write one of them"));
    var kind = address.isIpv4() ? Kind.IPV4 : Kind.IPV6;
    return new Plain(kind, Bits.of(address.bytes()));
  }

  private static Bits integer(String digits, int radix) {
    var integer = new BigInteger(digits, radix);
    if (integer.bitLength() > WIDEST) {
      throw new IllegalArgumentException(
          "the number has more than " + WIDEST + " bits; write a smaller one");
    }
    return new Bits(integer.shiftRight(64).longValue(), integer.longValue());
  }
}
