package io.heddle.packets;

import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The configurations in which {@link PacketsTest} plays the packet files. A thorough run has the
 * usual files of a variant and a rotating sample of the others, and a quick run only a smaller
 * sample. A complete run has all files. {@code -Dpackets.variants=new,observed} selects variants.
 */
public enum Variant {
  /** A new {@link Installation}. The files have its results, and OVN confirms them. */
  NEW(1, 1, ""),

  /** All hosts have a tunnel port for each other host. */
  PER_HOST_PORTS(288, 32, Variant.TUNNELS),

  /** Only some hosts have a shared tunnel port. */
  MIXED_PORTS(288, 32, Variant.TUNNELS),

  /** Small networks take the code paths of large ones. */
  LOWERED_THRESHOLDS(72, 4, ""),

  /** Observation samples all connections and drops. */
  OBSERVED(144, 32, "observation,drop-samples,evpn.,explanations-causes,ovn-dialect"),

  /** All tunnels use OVN's dialect. */
  OVN_DIALECT(288, 32, "nat.,gateway-routers."),

  /** Hosts have kept the tunnel ports and conntrack zones of OVN. */
  KEPT_NUMBERS(
      288,
      32,
      "nat.,nat-errors,nat-floating.,nat-floating-services,nat-forced,nat-gateway-replies,"
          + "nat-gateway-routers,balancer-outside.,balancer-routers.,balancer-routers-options,"
          + "mirrors.,gateway-failover,ovn-dialect,ipsec");

  private static final String TUNNELS =
      "encapsulation,evpn.,gateway-failover.,ipsec,mirrors.,mixed,mtu.,ovn-dialect.";

  private final int quick;
  private final int thorough;
  private final String usual;

  /**
   * @param quick the sample has one of so many files
   * @param thorough the same for a thorough run
   * @param usual prefixes of file names, separated by commas
   */
  Variant(int quick, int thorough, String usual) {
    this.quick = quick;
    this.thorough = thorough;
    this.usual = usual;
  }

  /** Returns whether {@code -Dpackets.variants} is missing or names this variant. */
  public boolean isSelected() {
    var names = System.getProperty("packets.variants", name()).toUpperCase(Locale.ROOT);
    return Arrays.stream(names.split(",", -1)).map(Variant::valueOf).toList().contains(this);
  }

  /** Returns whether the results of a file hold in this variant. */
  boolean fits(Path file) {
    return switch (this) {
      case OVN_DIALECT -> OvnDialectReplay.fits(file);
      case KEPT_NUMBERS -> KeptNumbersReplay.fits(file);
      default -> true;
    };
  }

  /** Returns the files for the current {@link Depth}. */
  List<Path> sample(List<Path> files) {
    var sample = Rotation.share("PacketsTest " + this, files, Depth.choose(quick, thorough));
    boolean withUsual = !Depth.isQuick() && !usual.isEmpty();
    return files.stream()
        .filter(file -> sample.contains(file) || (withUsual && Script.isNamed(file, usual)))
        .toList();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
