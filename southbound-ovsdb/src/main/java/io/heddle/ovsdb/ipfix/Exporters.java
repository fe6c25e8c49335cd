package io.heddle.ovsdb.ipfix;

import io.heddle.model.observation.Observations;
import java.net.SocketAddress;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The hosts that may send samples. IPFIX has no authentication and source addresses can be forged,
 * so each host gets a random token, which it repeats in each record. Any thread may use this class.
 */
final class Exporters {
  private static final int TOKEN_BYTES = 16;

  private static final class Exporter {
    final UUID chassis;
    Optional<SocketAddress> from = Optional.empty();

    /** The sequence number of the next message. */
    int expected;

    Exporter(UUID chassis) {
      this.chassis = chassis;
    }
  }

  private final SecureRandom random = new SecureRandom();
  private final Observations observations;
  private final Map<UUID, String> tokens = new HashMap<>();
  private final Map<String, Exporter> byToken = new HashMap<>();
  private final Map<SocketAddress, Exporter> byAddress = new HashMap<>();

  Exporters(Observations observations) {
    this.observations = observations;
  }

  synchronized String token(UUID chassis) {
    return tokens.computeIfAbsent(
        chassis,
        uuid -> {
          var bytes = new byte[TOKEN_BYTES];
          random.nextBytes(bytes);
          var token = HexFormat.of().formatHex(bytes);
          byToken.put(token, new Exporter(chassis));
          return token;
        });
  }

  /** Withdraws the token of a deleted chassis. */
  synchronized void remove(UUID chassis) {
    Optional.ofNullable(tokens.remove(chassis))
        .map(byToken::remove)
        .flatMap(exporter -> exporter.from)
        .ifPresent(byAddress::remove);
  }

  /** Returns the chassis that sent a record, and counts the records that are missing before it. */
  synchronized Optional<UUID> sender(String token, SocketAddress from, int sequence) {
    var exporter = byToken.get(token);
    if (exporter == null) {
      return Optional.empty();
    }
    int missing = sequence - exporter.expected;
    if (!exporter.from.equals(Optional.of(from))) {
      // A new socket belongs to a new exporter, or to one that sent elsewhere meanwhile.
      exporter.from.ifPresent(byAddress::remove);
      exporter.from = Optional.of(from);
      byAddress.put(from, exporter);
    } else if (missing > 0) {
      observations.lost(missing);
    }
    exporter.expected = sequence + 1;
    return Optional.of(exporter.chassis);
  }

  /** Takes the sequence number of an exporter's statistics, which have no token. */
  synchronized void statistics(SocketAddress from, int sequence) {
    var exporter = byAddress.get(from);
    if (exporter != null && exporter.expected == sequence) {
      exporter.expected++;
    }
  }
}
