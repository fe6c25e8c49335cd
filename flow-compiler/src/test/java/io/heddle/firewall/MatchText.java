package io.heddle.firewall;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the text of a match and evaluates it for one frame on the way. It shares no code with the
 * compiler and knows only the symbols that {@link RandomRules} writes.
 */
final class MatchText {
  private static final Pattern TOKEN =
      Pattern.compile("&&|\\|\\||[=!<>]=|[!<>(){},]|\\[[\\d.]+]|\"[^\"]*\"|[$@]?[\\w.:/]+");

  /**
   * What a match can name besides a frame's fields.
   *
   * @param outport empty if the switch has not chosen one yet
   * @param groups ports by the group's name
   * @param sets addresses by the set's name
   */
  record Surroundings(
      String inport,
      String outport,
      Map<String, Set<String>> groups,
      Map<String, List<String>> sets) {}

  private final List<String> tokens = new ArrayList<>();
  private final Map<String, String> fields;
  private final Surroundings around;
  private final boolean drops;
  private int next;

  /** What comparisons of the fields that a reply does not show yield; empty for other frames. */
  private Optional<Boolean> unseen = Optional.empty();

  private MatchText(String text, Map<String, String> fields, Surroundings around, boolean drops) {
    TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
    if (!String.join("", tokens).equals(text.replace(" ", ""))) {
      throw new IllegalArgumentException("cannot read " + text);
    }
    this.fields = fields;
    this.around = around;
    this.drops = drops;
  }

  /** Whether a match asks for something that a reply does not show about its request. */
  static boolean isOneSided(String text) {
    return Stream.of("ip.ttl", "ip.dscp", "tcp.flags").anyMatch(text::contains);
  }

  static boolean holds(
      String text, Map<String, String> fields, Surroundings around, boolean drops) {
    return holds(text, fields, around, drops, Optional.empty());
  }

  /**
   * @param unseen for a reversed reply, whether comparisons of one-sided fields count for the match
   */
  static boolean holds(
      String text,
      Map<String, String> fields,
      Surroundings around,
      boolean drops,
      Optional<Boolean> unseen) {
    var reader = new MatchText(text, fields, around, drops);
    reader.unseen = unseen;
    var truth = reader.any();
    if (reader.next != reader.tokens.size()) {
      throw new IllegalArgumentException("unexpected " + reader.token() + " in " + text);
    }
    return truth == Truth.TRUE;
  }

  private String token() {
    return next < tokens.size() ? tokens.get(next) : "";
  }

  private String take() {
    return tokens.get(next++);
  }

  private boolean take(String token) {
    boolean same = token().equals(token);
    next += same ? 1 : 0;
    return same;
  }

  private Truth any() {
    var truth = all();
    while (take("||")) {
      truth = truth.or(all());
    }
    return truth;
  }

  private Truth all() {
    var truth = one();
    while (take("&&")) {
      truth = truth.and(one());
    }
    return truth;
  }

  private Truth one() {
    if (take("!")) {
      unseen = unseen.map(value -> !value);
      var operand = one();
      unseen = unseen.map(value -> !value);
      return operand.not();
    }
    if (take("(")) {
      var inside = any();
      take();
      return inside;
    }
    var word = take();
    if (Character.isDigit(word.charAt(0)) && token().matches("<=?")) {
      return between(word);
    }
    if (word.equals("inport") || word.equals("outport")) {
      return port(word.equals("inport") ? around.inport() : around.outport());
    }
    if (!token().matches("[=!<>]=|[<>]|\\[.*")) {
      return Truth.of(predicate(word));
    }
    var truth = field(word);
    return isOneSided(word) && truth != Truth.UNKNOWN ? unseen.map(Truth::of).orElse(truth) : truth;
  }

  /** A range of numbers, such as {@code 1 < tcp.dst <= 9}. */
  private Truth between(String low) {
    var lower = take();
    var value = value(take());
    var upper = take();
    return compare(number(low), lower, value).and(compare(value, upper, number(take())));
  }

  private Truth field(String name) {
    var value = value(name);
    var relation = take();
    if (!token().equals("{") && !token().startsWith("$")) {
      var constant = take();
      return constant.contains("/")
          ? equal(value, List.of(constant), relation)
          : compare(value, relation, number(constant));
    }
    var constants = constants();
    // OVN replaces a comparison with an empty set by a constant.
    return drops && constants.isEmpty()
        ? Truth.of(relation.equals("!="))
        : equal(value, constants, relation);
  }

  /** The constants of a set, with address sets in place of their names. */
  private List<String> constants() {
    var all = new ArrayList<String>();
    boolean braces = take("{");
    do {
      var constant = take();
      if (constant.startsWith("$")) {
        all.addAll(around.sets().get(constant.substring(1)));
      } else {
        all.add(constant);
      }
    } while (take(","));
    if (braces) {
      take();
    }
    return all;
  }

  private Truth port(String port) {
    boolean equal = take().equals("==");
    boolean found =
        constants().stream()
            .anyMatch(
                one ->
                    one.startsWith("@")
                        ? around.groups().get(one.substring(1)).contains(port)
                        : one.equals('"' + port + '"'));
    return Truth.of(found == equal);
  }

  /** The value of a field or some of its bits; negative if the frame has no such field. */
  private BigInteger value(String name) {
    int low = 0;
    int high = 127;
    if (token().startsWith("[")) {
      var bits = take().replaceAll("[\\[\\]]", "").split("\\.\\.", 2);
      low = Integer.parseInt(bits[0]);
      high = Integer.parseInt(bits[bits.length - 1]);
    }
    var text = fields.get(name);
    if (text == null) {
      return BigInteger.ONE.negate();
    }
    return number(text).shiftRight(low).and(ones(high - low + 1));
  }

  private static Truth compare(BigInteger left, String relation, BigInteger right) {
    if (left.signum() < 0 || right.signum() < 0) {
      return Truth.UNKNOWN;
    }
    int order = left.compareTo(right);
    return Truth.of(
        switch (relation) {
          case "==" -> order == 0;
          case "!=" -> order != 0;
          case "<" -> order < 0;
          case "<=" -> order <= 0;
          case ">" -> order > 0;
          default -> order >= 0;
        });
  }

  private static Truth equal(BigInteger value, List<String> constants, String relation) {
    if (value.signum() < 0) {
      return Truth.UNKNOWN;
    }
    boolean found = constants.stream().anyMatch(constant -> contains(constant, value));
    return Truth.of(found == relation.equals("=="));
  }

  private static boolean contains(String constant, BigInteger value) {
    var parts = constant.split("/", 2);
    var mask = ones(128);
    if (parts.length > 1 && parts[1].contains(".")) {
      mask = number(parts[1]);
    } else if (parts.length > 1) {
      int width = parts[0].contains(":") ? 128 : 32;
      int length = Integer.parseInt(parts[1]);
      mask = ones(length).shiftLeft(width - length);
    }
    return value.and(mask).equals(number(parts[0]).and(mask));
  }

  private static BigInteger ones(int count) {
    return BigInteger.ONE.shiftLeft(count).subtract(BigInteger.ONE);
  }

  private static BigInteger number(String text) {
    if (text.matches("(\\p{XDigit}{2}:){5}\\p{XDigit}{2}")) {
      return new BigInteger(text.replace(":", ""), 16);
    }
    if (text.contains(":") || text.contains(".")) {
      try {
        return new BigInteger(1, InetAddress.getByName(text).getAddress());
      } catch (UnknownHostException e) {
        throw new IllegalArgumentException(text, e);
      }
    }
    return BigInteger.valueOf(Long.decode(text));
  }

  private boolean predicate(String name) {
    return switch (name) {
      case "1" -> true;
      case "ip4", "ip6" -> fields.containsKey(name + ".src");
      case "ip" -> fields.containsKey("ip.proto");
      case "arp" -> fields.containsKey("arp.op");
      case "tcp", "udp", "sctp" -> fields.containsKey(name + ".dst");
      case "icmp4", "icmp6" -> fields.containsKey(name + ".type");
      case "icmp" -> fields.containsKey("icmp4.type") || fields.containsKey("icmp6.type");
      case "eth.bcast" -> fields.get("eth.dst").equals(Frame.BROADCAST);
      case "eth.mcast" -> number(fields.get("eth.dst")).testBit(40);
      default -> throw new IllegalArgumentException("what is " + name + "?");
    };
  }
}
