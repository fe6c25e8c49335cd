package io.heddle.model.host;

import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelUse;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.SharedTunnel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The tunnels that hosts need while the network changes its encapsulation, as {@code
 * NbGlobal.options:encapsulation} requires. No packet is lost, because each host keeps a tunnel
 * until all others send to it by another one. {@link TunnelUse} shows how far a host is:
 *
 * <ol>
 *   <li>The host has a port for the protocol: "prepared".
 *   <li>Its switch has the flows that receive from all other hosts: "spare".
 *   <li>Probes have passed between it and the other hosts. It uses the protocol with all hosts that
 *       are as far: "preferred".
 *   <li>All switches have the flows that do so: "settled".
 *   <li>Two settled hosts need no other tunnel between them.
 * </ol>
 *
 * <p>Threads may share an instance, as traces do.
 */
public final class TunnelPlan {
  /** The option of {@link NbGlobal}. */
  public static final String OPTION = "encapsulation";

  /** Whether a host needs a tunnel port of its own settings ({@code ovn-encap-type}). */
  public enum Separate {
    NEEDED,
    /** It keeps the port if it has one, and creates none. */
    KEPT,
    REPLACED
  }

  private static final Function<Snapshot, Boolean> ANY_UNSHARED = TunnelPlan::anyUnshared;
  private static final Function<Snapshot, Boolean> ALL_SETTLED = TunnelPlan::allSettled;

  private final Optional<TunnelProtocol> wanted;
  private final boolean valid;
  private final boolean encrypted;
  private final Snapshot snapshot;

  /** The tunnels of the hosts that were asked for, so that one host does not read those of all. */
  private final Map<UUID, Map<TunnelProtocol, SharedTunnel>> tunnels = new ConcurrentHashMap<>();

  private final Map<UUID, List<TunnelProtocol>> own = new ConcurrentHashMap<>();
  private final Map<String, Optional<TunnelProtocol>> protocols = new ConcurrentHashMap<>();

  private TunnelPlan(Snapshot snapshot) {
    this.encrypted = Encryption.isRequired(snapshot);
    var text = option(snapshot);
    this.wanted = TunnelProtocol.parse(text);
    this.valid = text.isEmpty() || wanted.isPresent();
    this.snapshot = snapshot;
  }

  public static TunnelPlan of(Snapshot snapshot) {
    return new TunnelPlan(snapshot);
  }

  /** Returns the option; empty if it is not set or has no effect. */
  private static String option(Snapshot snapshot) {
    if (Encryption.isRequired(snapshot)) {
      return "";
    }
    return snapshot.rows(NbGlobal.class).values().stream()
        .findFirst()
        .map(row -> row.as(NbGlobal.class).getOptionsOrDefault(OPTION, ""))
        .orElse("");
  }

  /** The protocol that all hosts should use; empty if the settings of each host apply. */
  public Optional<TunnelProtocol> wanted() {
    return wanted;
  }

  /** Whether the option is valid or not set. If it is invalid, all tunnels stay as they are. */
  public boolean valid() {
    return valid;
  }

  /** Whether the network requires {@link Encryption}, which shared tunnels cannot have. */
  public boolean encrypted() {
    return encrypted;
  }

  public Mtu.Headers headers() {
    return new Mtu.Headers(wanted, encrypted);
  }

  public boolean isWanted(TunnelProtocol protocol) {
    return wanted.equals(Optional.of(protocol));
  }

  /**
   * Whether a chassis has joined while the wanted protocol was in use. It then has no other tunnels
   * to lose.
   */
  public boolean isNew(Row chassis) {
    return snapshot.rows(SharedTunnel.class).values().stream()
        .filter(row -> row.version() < chassis.created())
        .map(row -> row.as(SharedTunnel.class))
        .anyMatch(
            tunnel ->
                TunnelUse.of(tunnel.getUse()).isPreferred()
                    && protocol(tunnel).filter(this::isWanted).isPresent());
  }

  /** The shared tunnels of a host. */
  public Map<TunnelProtocol, SharedTunnel> of(UUID chassis) {
    return tunnels.computeIfAbsent(chassis, this::read);
  }

  private Map<TunnelProtocol, SharedTunnel> read(UUID chassis) {
    var found = new HashMap<TunnelProtocol, SharedTunnel>();
    snapshot
        .values(SharedTunnel.class, "chassis", chassis.toString())
        .forEach(tunnel -> protocol(tunnel).ifPresent(protocol -> found.put(protocol, tunnel)));
    return found;
  }

  private Optional<TunnelProtocol> protocol(SharedTunnel tunnel) {
    return protocols.computeIfAbsent(tunnel.getEncapsulation(), TunnelProtocol::parse);
  }

  /** The protocols of a host's own settings that have a shared port; see {@link TunnelPorts}. */
  public List<TunnelProtocol> own(UUID chassis) {
    return own.computeIfAbsent(
        chassis,
        c ->
            encrypted || RemoteChassis.speaksOvn(c, snapshot)
                ? List.of()
                : TunnelPorts.shared(c, snapshot));
  }

  /** Returns whether a host needs the ports for these protocols. */
  public Separate needsOwn(UUID chassis) {
    if (wanted.isEmpty()) {
      return valid || !isPreferred(chassis) ? Separate.NEEDED : Separate.KEPT;
    }
    if (snapshot.derived(ALL_SETTLED)) {
      return Separate.REPLACED;
    }
    return snapshot.derived(ANY_UNSHARED) ? Separate.NEEDED : Separate.KEPT;
  }

  private static boolean allSettled(Snapshot snapshot) {
    var plan = of(snapshot);
    return snapshot.rows(Encap.class).values().stream()
        .map(row -> UUID.fromString(row.as(Encap.class).getChassis()))
        .filter(chassis -> !RemoteChassis.speaksOvn(chassis, snapshot))
        .map(host -> plan.use(host, plan.wanted.orElseThrow()))
        .allMatch(Optional.of(TunnelUse.SETTLED)::equals);
  }

  /** Returns whether a host needs ports that lead only to the other host. */
  public Separate separate(UUID one, UUID other) {
    if (RemoteChassis.speaksOvn(one, snapshot) || RemoteChassis.speaksOvn(other, snapshot)) {
      return Separate.NEEDED;
    }
    if (!own(one).isEmpty()) {
      return Separate.REPLACED;
    }
    if (wanted.isEmpty()) {
      // An invalid option changes nothing, but new hosts need a tunnel.
      return valid || !isPreferred(one) || !isPreferred(other) ? Separate.NEEDED : Separate.KEPT;
    }
    var uses = List.of(use(one, wanted.get()), use(other, wanted.get()));
    if (uses.stream().allMatch(Optional.of(TunnelUse.SETTLED)::equals)) {
      return Separate.REPLACED;
    }
    // A port stays spare for as long as its probes are lost.
    boolean unproven = uses.contains(Optional.of(TunnelUse.SPARE)) && !preferTheSame(one, other);
    return uses.contains(Optional.of(TunnelUse.FAILED)) || unproven
        ? Separate.NEEDED
        : Separate.KEPT;
  }

  /**
   * Whether {@link #separate} is {@code REPLACED} for a host and all others, by its own settings.
   */
  public boolean sharesAllPorts(UUID chassis) {
    return !own(chassis).isEmpty() && !RemoteChassis.anySpeaksOvn(snapshot);
  }

  /** Whether {@link #separate} may be {@code NEEDED} for a host and any other. */
  public boolean mayNeedSeparate(UUID chassis) {
    return (own(chassis).isEmpty() && (wanted.isEmpty() || snapshot.derived(ANY_UNSHARED)))
        || RemoteChassis.anySpeaksOvn(snapshot);
  }

  /** Whether any shared tunnel has failed, or has not passed its probes. */
  private static boolean anyUnshared(Snapshot snapshot) {
    var unusable = Set.of(TunnelUse.FAILED.toString(), TunnelUse.SPARE.toString());
    return snapshot.rows(SharedTunnel.class).values().stream()
        .anyMatch(row -> unusable.contains(row.as(SharedTunnel.class).getUse()));
  }

  private boolean preferTheSame(UUID one, UUID other) {
    return of(one).keySet().stream()
        .anyMatch(
            protocol ->
                use(one, protocol).filter(TunnelUse::isPreferred).isPresent()
                    && use(other, protocol).filter(TunnelUse::isPreferred).isPresent());
  }

  private boolean isPreferred(UUID chassis) {
    return of(chassis).values().stream().anyMatch(t -> TunnelUse.of(t.getUse()).isPreferred());
  }

  private Optional<TunnelUse> use(UUID chassis, TunnelProtocol protocol) {
    return Optional.ofNullable(of(chassis).get(protocol)).map(t -> TunnelUse.of(t.getUse()));
  }

  /**
   * Returns whether all hosts that prefer a protocol can do without it. Then it stops being
   * preferred.
   */
  public boolean isReplaced(TunnelProtocol protocol) {
    return valid
        && !isWanted(protocol)
        && snapshot.rows(Chassis.class).keySet().stream()
            .filter(host -> use(host, protocol).filter(TunnelUse::isPreferred).isPresent())
            .allMatch(
                host ->
                    wanted.isPresent()
                        ? use(host, wanted.get()).equals(Optional.of(TunnelUse.SETTLED))
                        : of(host).get(protocol).getReplaceable());
  }
}
