package io.heddle.framework.flow;

import io.heddle.model.net.Address;
import java.util.Optional;
import java.util.function.Function;

/**
 * Addresses and ports that NAT gives to a connection.
 *
 * @param kind which end of the connection is translated
 * @param addresses range of addresses of one IP version; empty to keep the address
 * @param ports range of ports; empty for any port
 */
public record Translation(
    Kind kind, Optional<Range<Address>> addresses, Optional<Range<Integer>> ports) {
  /** The end of a connection that is translated. */
  public enum Kind {
    /** Applies the existing translation of a connection, but creates no new one. */
    EXISTING,
    SOURCE,
    DESTINATION
  }

  /** A range that includes both ends. */
  public record Range<T>(T first, T last) {
    private String text(Function<T, String> one) {
      return first.equals(last) ? one.apply(first) : one.apply(first) + "-" + one.apply(last);
    }
  }

  /** Translates packets of connections that have a translation. */
  public static final Translation EXISTING =
      new Translation(Kind.EXISTING, Optional.empty(), Optional.empty());

  /**
   * Keeps both addresses. The source port changes only if the replies could not be told from those
   * of another connection.
   */
  public static final Translation DISTINCT =
      new Translation(Kind.SOURCE, Optional.empty(), Optional.empty());

  public Translation {
    boolean needless = kind == Kind.EXISTING && (addresses.isPresent() || ports.isPresent());
    boolean mixed = addresses.filter(r -> Family.of(r.first()) != Family.of(r.last())).isPresent();
    if (needless || mixed || (ports.isPresent() && addresses.isEmpty())) {
      throw new IllegalArgumentException("invalid translation: " + kind + addresses + ports);
    }
  }

  /** Translates the source to one address and any port. */
  public static Translation source(Address address) {
    return new Translation(
        Kind.SOURCE, Optional.of(new Range<>(address, address)), Optional.empty());
  }

  /** Translates the destination to one address; the port stays. */
  public static Translation destination(Address address) {
    return new Translation(
        Kind.DESTINATION, Optional.of(new Range<>(address, address)), Optional.empty());
  }

  /** Translates the destination to one address and port. */
  public static Translation destination(Address address, int port) {
    return new Translation(
        Kind.DESTINATION,
        Optional.of(new Range<>(address, address)),
        Optional.of(new Range<>(port, port)));
  }

  @Override
  public String toString() {
    return switch (kind) {
      case EXISTING -> "nat";
      case SOURCE -> "nat(src" + range() + ")";
      case DESTINATION -> "nat(dst" + range() + ")";
    };
  }

  private String range() {
    return addresses.map(a -> "=" + a.text(Address::toString)).orElse("")
        + ports.map(p -> ":" + p.text(Object::toString)).orElse("");
  }
}
