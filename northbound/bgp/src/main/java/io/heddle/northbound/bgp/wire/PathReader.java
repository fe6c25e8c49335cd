package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.Attributes;
import io.heddle.model.net.Address;
import io.heddle.model.net.Community;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Collects the attributes of one update. A malformed one is a {@link #fault}, for which the routes
 * count as withdrawn, or it is discarded, as RFC 7606 section 7 says.
 */
final class PathReader {
  private static final int AS_SET = 1;
  private static final int AS_SEQUENCE = 2;
  private static final int CONFEDERATION_SET = 4;

  private final Encoding encoding;
  private final List<Community> communities = new ArrayList<>();
  private final List<Long> extended = new ArrayList<>();
  private Optional<String> fault = Optional.empty();
  private OptionalInt origin = OptionalInt.empty();
  private Optional<AsPath> asPath = Optional.empty();
  private List<Long> longPath = List.of();
  private Optional<Address> nextHop = Optional.empty();
  private long metric;
  private OptionalLong preference = OptionalLong.empty();
  private OptionalInt originator = OptionalInt.empty();
  private Optional<Attributes.PmsiTunnel> tunnel = Optional.empty();

  private record AsPath(List<Long> numbers, int length) {}

  PathReader(Encoding encoding) {
    this.encoding = encoding;
  }

  void read(AttributeType type, int flags, ByteBuffer value) {
    if (!isDiscarded(type) && (!type.allows(flags) || !read(type, value))) {
      fail("the attribute " + type + " is malformed");
    }
    if (type == AttributeType.AS4_PATH && !encoding.fourByteAs()) {
      longPath = asPath(value, Integer.BYTES).map(AsPath::numbers).orElse(List.of());
    }
  }

  void fail(String why) {
    fault = fault.or(() -> Optional.of(why));
  }

  Optional<String> fault() {
    return fault;
  }

  /** That of routes outside MP_REACH_NLRI. */
  Optional<Address> nextHop() {
    return nextHop;
  }

  /** Empty if there is a fault. */
  Optional<Path> path(Optional<Address> via) {
    if (origin.isEmpty() || asPath.isEmpty() || via.isEmpty()) {
      fail("a mandatory attribute is missing");
    }
    if (fault.isPresent()) {
      return Optional.empty();
    }
    var numbers = new ArrayList<>(asPath.get().numbers());
    if (longPath.size() <= numbers.size()) {
      // RFC 6793 section 4.2.3
      numbers.subList(numbers.size() - longPath.size(), numbers.size()).clear();
      numbers.addAll(longPath);
    }
    var attributes = new Attributes(via.get(), metric, communities, extended, tunnel);
    return Optional.of(
        new Path(
            attributes, origin.getAsInt(), numbers, asPath.get().length(), preference, originator));
  }

  /** Whether a malformed attribute of this type leaves the routes valid. */
  private boolean isDiscarded(AttributeType type) {
    return switch (type) {
      case ATOMIC_AGGREGATE, AS4_PATH -> true;
      case LOCAL_PREF, ORIGINATOR_ID, CLUSTER_LIST -> !encoding.internal();
      default -> false;
    };
  }

  /** Returns whether the value is valid. */
  private boolean read(AttributeType type, ByteBuffer in) {
    if (!hasLength(type, in.remaining())) {
      return false;
    }
    switch (type) {
      case ORIGIN -> {
        origin = OptionalInt.of(Bytes.u8(in));
        return origin.getAsInt() <= 2;
      }
      case AS_PATH -> {
        asPath = asPath(in, encoding.fourByteAs() ? Integer.BYTES : Short.BYTES);
        return asPath.isPresent();
      }
      case NEXT_HOP -> nextHop = Optional.of(Bytes.ip(in, Integer.BYTES));
      case MULTI_EXIT_DISC -> metric = Bytes.u32(in);
      case LOCAL_PREF -> preference = OptionalLong.of(Bytes.u32(in));
      case ORIGINATOR_ID -> originator = OptionalInt.of(in.getInt());
      case COMMUNITIES -> each(in, () -> communities.add(Community.of(in.getInt())));
      case EXTENDED_COMMUNITIES -> each(in, () -> extended.add(in.getLong()));
      case LARGE_COMMUNITY ->
          each(
              in,
              () ->
                  communities.add(
                      new Community(List.of(Bytes.u32(in), Bytes.u32(in), Bytes.u32(in)))));
      case PMSI_TUNNEL -> tunnel = tunnel(in);
      default -> {}
    }
    return true;
  }

  private static boolean hasLength(AttributeType type, int length) {
    return switch (type) {
      case ORIGIN -> length == 1;
      case NEXT_HOP, MULTI_EXIT_DISC, LOCAL_PREF, ORIGINATOR_ID -> length == 4;
      case COMMUNITIES, CLUSTER_LIST -> length > 0 && length % 4 == 0;
      case EXTENDED_COMMUNITIES -> length > 0 && length % 8 == 0;
      case LARGE_COMMUNITY -> length > 0 && length % 12 == 0;
      case PMSI_TUNNEL -> length >= 5;
      default -> true;
    };
  }

  private static void each(ByteBuffer in, Runnable element) {
    while (in.hasRemaining()) {
      element.run();
    }
  }

  /** Empty for a tunnel that is not identified by one address. */
  private static Optional<Attributes.PmsiTunnel> tunnel(ByteBuffer in) {
    int type = Bytes.u16(in) & 0xff;
    int label = Bytes.u24(in);
    return in.remaining() == 4 || in.remaining() == 16
        ? Optional.of(new Attributes.PmsiTunnel(type, label, Bytes.ip(in, in.remaining())))
        : Optional.empty();
  }

  /** Empty if it is malformed, or contains AS 0 (RFC 7607). */
  private static Optional<AsPath> asPath(ByteBuffer in, int width) {
    var numbers = new ArrayList<Long>();
    int length = 0;
    while (in.remaining() >= 2) {
      int type = Bytes.u8(in);
      int count = Bytes.u8(in);
      if (type < AS_SET
          || type > CONFEDERATION_SET
          || count == 0
          || count * width > in.remaining()) {
        return Optional.empty();
      }
      for (int i = 0; i < count; i++) {
        numbers.add(width == Integer.BYTES ? Bytes.u32(in) : Bytes.u16(in));
      }
      // Segments of a confederation do not count (RFC 5065 section 5.3).
      length += type == AS_SEQUENCE ? count : type == AS_SET ? 1 : 0;
    }
    return in.hasRemaining() || numbers.contains(0L)
        ? Optional.empty()
        : Optional.of(new AsPath(numbers, length));
  }
}
