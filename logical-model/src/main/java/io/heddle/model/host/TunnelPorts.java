package io.heddle.model.host;

import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Encap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The ports that a host has for the Geneve and VXLAN tunnels of its own settings. The packets are
 * the same, so hosts of both kinds work together, and no host depends on the choice of another.
 */
public enum TunnelPorts {
  /** One port of each type for each other host, as with OVN. */
  PER_HOST("per-host"),
  /** One port of each type for all other hosts, except those that speak OVN's dialect. */
  SHARED("shared");

  /** The option of {@link Encap} rows. It is missing for {@link #PER_HOST}. */
  public static final String OPTION = DerivedIndexes.TUNNEL_PORTS;

  private final String text;

  TunnelPorts(String text) {
    this.text = text;
  }

  public static Optional<TunnelPorts> parse(String text) {
    return Arrays.stream(values()).filter(ports -> ports.text.equals(text)).findFirst();
  }

  public static TunnelPorts of(Encap encap) {
    return SHARED.text.equals(encap.getOptionsOrDefault(OPTION, "")) ? SHARED : PER_HOST;
  }

  /**
   * Returns the protocols of a host's own settings for which it has chosen a shared port. The
   * choice has no effect with {@link Encryption}, or if the host speaks OVN's dialect.
   */
  public static List<TunnelProtocol> shared(UUID chassis, RowSource rows) {
    var types = new ArrayList<TunnelType>(1);
    for (var uuid : rows.index(Encap.class, "chassis", chassis.toString())) {
      rows.get(Encap.class, uuid)
          .filter(encap -> of(encap) == SHARED)
          .map(encap -> TunnelType.required(encap.getType()))
          .filter(TunnelType.SEPARATE::contains)
          .ifPresent(types::add);
    }
    return types.isEmpty() ? List.of() : types.stream().sorted().map(TunnelProtocol::of).toList();
  }

  @Override
  public String toString() {
    return text;
  }
}
