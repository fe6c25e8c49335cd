package io.heddle.feature.dhcp;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** How the value of a DHCP option is written in a row, and how it is sent (RFC 2132). */
enum OptionType {
  /** One or more IPv4 addresses: {@code 10.0.0.1} or <code>{10.0.0.1, 10.0.0.2}</code>. */
  IPV4 {
    @Override
    byte[] encode(String text) {
      return addresses(text, true);
    }
  },
  IPV6 {
    @Override
    byte[] encode(String text) {
      return addresses(text, false);
    }
  },
  BOOL {
    @Override
    byte[] encode(String text) {
      return switch (unquoted(text)) {
        case "1", "true" -> new byte[] {1};
        case "0", "false" -> new byte[] {0};
        default -> throw new IllegalArgumentException("is neither 0 nor 1");
      };
    }
  },
  UINT8 {
    @Override
    byte[] encode(String text) {
      return new byte[] {(byte) number(text, 0, 0xff)};
    }
  },
  /** The MTU of an interface (RFC 2132 section 5.1). */
  MTU {
    @Override
    byte[] encode(String text) {
      return ByteBuffer.allocate(2).putShort((short) number(text, 68, 0xffff)).array();
    }
  },
  UINT32 {
    @Override
    byte[] encode(String text) {
      return ByteBuffer.allocate(4).putInt((int) number(text, 0, 0xffff_ffffL)).array();
    }
  },
  /** Text, with or without quotes. */
  TEXT {
    @Override
    byte[] encode(String text) {
      var bytes = unquoted(text).getBytes(StandardCharsets.UTF_8);
      if (bytes.length == 0) {
        throw new IllegalArgumentException("is empty");
      }
      return bytes;
    }
  },
  /** Domain names, separated by commas (RFC 1035 section 3.1). */
  DOMAINS {
    @Override
    byte[] encode(String text) {
      var out = new ByteArrayOutputStream();
      words(unquoted(text)).forEach(name -> out.writeBytes(domain(name)));
      return out.toByteArray();
    }
  },
  /**
   * Destinations and their routers (RFC 3442): <code>{203.0.113.0/25,10.0.0.2, 0.0.0.0/0,10.0.0.1}
   * </code>.
   */
  ROUTES {
    @Override
    byte[] encode(String text) {
      var words = words(text);
      if (words.size() % 2 != 0) {
        throw new IllegalArgumentException("is not a list of networks and their routers");
      }
      var out = new ByteArrayOutputStream();
      for (int i = 0; i < words.size(); i += 2) {
        var network = words.get(i);
        var prefix =
            Prefix.parse(network)
                .filter(p -> p.address().isIpv4())
                .orElseThrow(() -> new IllegalArgumentException("contains " + network));
        out.write(prefix.length());
        // Only the bytes that the prefix covers.
        out.write(prefix.network().bytes(), 0, (prefix.length() + 7) / Byte.SIZE);
        out.writeBytes(address(words.get(i + 1), true));
      }
      return out.toByteArray();
    }
  };

  private static final int LONGEST_LABEL = 63;

  private static final Pattern ESCAPED = Pattern.compile("\\\\([\"\\\\/])");

  /**
   * Returns the option's data.
   *
   * @throws IllegalArgumentException if the text is not valid; the message follows the option's
   *     name
   */
  abstract byte[] encode(String text);

  /**
   * Removes quotes, and the escapes that JSON requires between them, as in {@code
   * "boot\\x64\\wdsnbp.com"}. Other backslashes remain.
   */
  static String unquoted(String text) {
    var stripped = text.strip();
    boolean quoted = stripped.length() >= 2 && stripped.startsWith("\"") && stripped.endsWith("\"");
    return quoted
        ? ESCAPED.matcher(stripped.substring(1, stripped.length() - 1)).replaceAll("$1")
        : stripped;
  }

  /** The elements of a set, or a single one without braces. */
  private static List<String> words(String text) {
    var stripped = unquoted(text);
    boolean set = stripped.startsWith("{") && stripped.endsWith("}");
    var inner = set ? stripped.substring(1, stripped.length() - 1) : stripped;
    var words = new ArrayList<String>();
    for (var word : inner.split("[,\\s]+", -1)) {
      if (!word.isBlank()) {
        words.add(unquoted(word));
      }
    }
    if (words.isEmpty()) {
      throw new IllegalArgumentException("is empty");
    }
    return words;
  }

  private static byte[] addresses(String text, boolean ipv4) {
    var out = new ByteArrayOutputStream();
    words(text).forEach(word -> out.writeBytes(address(word, ipv4)));
    return out.toByteArray();
  }

  static byte[] address(String word, boolean ipv4) {
    return AddressText.address(word)
        .filter(ip -> ip.isIpv4() == ipv4)
        .map(Address::bytes)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "contains \"" + word + "\", which is no IPv" + (ipv4 ? 4 : 6) + " address"));
  }

  /** The number of a MAC address. */
  static long mac(String text) {
    return AddressText.mac(unquoted(text))
        .orElseThrow(() -> new IllegalArgumentException("is no MAC address"))
        .low();
  }

  private static long number(String text, long least, long most) {
    var word = unquoted(text);
    long number = -1;
    if (word.matches("\\d{1,10}")) {
      number = Long.parseLong(word);
    } else if (word.matches("0[xX]\\p{XDigit}{1,8}")) {
      number = Long.parseLong(word.substring(2), 16);
    }
    if (number < least || number > most) {
      throw new IllegalArgumentException("is not a number from " + least + " to " + most);
    }
    return number;
  }

  static byte[] domain(String name) {
    var out = new ByteArrayOutputStream();
    for (var label : name.replaceAll("\\.$", "").split("\\.", -1)) {
      var bytes = label.getBytes(StandardCharsets.US_ASCII);
      boolean ascii = label.chars().allMatch(character -> character < 0x80);
      if (!ascii || bytes.length == 0 || bytes.length > LONGEST_LABEL) {
        throw new IllegalArgumentException("contains \"" + name + "\", which is no domain name");
      }
      out.write(bytes.length);
      out.writeBytes(bytes);
    }
    out.write(0);
    return out.toByteArray();
  }
}
