package io.heddle.northbound.bgp;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Community;
import io.heddle.model.net.PrefixFilter;
import io.heddle.northbound.bgp.wire.Capabilities;
import io.heddle.v1.BgpPeer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A {@code BgpPeer} row with its defaults.
 *
 * @param transport what a session cannot change
 */
public record PeerProfile(
    String name,
    boolean enabled,
    Transport transport,
    Duration connectRetry,
    Export export,
    PrefixFilter learnFilter,
    int maxRoutes) {
  private static final int PORT = 179;
  private static final int HOLD_TIME = 90;
  private static final int CONNECT_RETRY = 5;
  private static final int RESTART_TIME = 120;
  private static final int STALE_TIME = 86_400;
  private static final int LOCAL_PREFERENCE = 100;

  /** Times are in seconds. */
  public record Transport(
      Address address,
      int port,
      List<Address> localAddresses,
      String password,
      int ttlSecurityHops,
      long localAs,
      long peerAs,
      String vrf,
      Set<AddressFamily> families,
      int holdTime,
      int restartTime,
      int staleTime) {
    /**
     * Whether a session that began with other settings can go on. Timers and further local
     * addresses then apply to the next one.
     */
    boolean continues(Transport before) {
      return address.equals(before.address)
          && port == before.port
          && localAddresses.isEmpty() == before.localAddresses.isEmpty()
          && localAddresses.containsAll(before.localAddresses)
          && password.equals(before.password)
          && ttlSecurityHops == before.ttlSecurityHops
          && localAs == before.localAs
          && peerAs == before.peerAs
          && vrf.equals(before.vrf)
          && families.equals(before.families);
    }

    boolean internal() {
      return localAs == peerAs;
    }

    /**
     * @param restarted whether the member has had no session with the peer since it started
     */
    Capabilities capabilities(boolean restarted) {
      // Hosts forward without the speaker, so the routes always work during a restart.
      var longLived = staleTime > 0 ? families : Set.<AddressFamily>of();
      var restart =
          new Capabilities.Restart(
              restarted,
              restartTime,
              families,
              families,
              Maps.toMap(longLived, family -> staleTime),
              longLived);
      // Other families tell the routes of several hosts apart by themselves.
      var unicast =
          Set.copyOf(Sets.intersection(families, Set.of(AddressFamily.IPV4, AddressFamily.IPV6)));
      return new Capabilities(
          families,
          true,
          true,
          unicast,
          unicast,
          families.contains(AddressFamily.IPV4),
          Optional.of(restart).filter(asked -> restartTime > 0));
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
      return address + " port " + port;
    }
  }

  /** What is done to routes for the peer. */
  record Export(PrefixFilter filter, List<Community> communities, long localPreference) {}

  /** Whether both accept the same routes of a peer. */
  boolean learnsLike(PeerProfile other) {
    return learnFilter.equals(other.learnFilter) && maxRoutes == other.maxRoutes;
  }

  static PeerProfile of(BgpPeer row) {
    var names = row.getFamiliesCount() == 0 ? List.of("ipv4", "ipv6") : row.getFamiliesList();
    var transport =
        new Transport(
            AddressText.address(row.getAddress()).orElseThrow(),
            row.getPort() == 0 ? PORT : row.getPort(),
            row.getLocalAddressesList().stream()
                .flatMap(text -> AddressText.address(text).stream())
                .toList(),
            row.getPassword(),
            row.getTtlSecurityHops(),
            Integer.toUnsignedLong(row.getLocalAs()),
            Integer.toUnsignedLong(row.getPeerAs() == 0 ? row.getLocalAs() : row.getPeerAs()),
            row.getVrf(),
            Arrays.stream(AddressFamily.values())
                .filter(family -> names.contains(family.text()))
                .collect(Collectors.toUnmodifiableSet()),
            row.hasHoldTime() ? row.getHoldTime() : HOLD_TIME,
            row.hasRestartTime() ? row.getRestartTime() : RESTART_TIME,
            row.hasStaleTime() ? row.getStaleTime() : STALE_TIME);
    return new PeerProfile(
        row.getName(),
        !row.hasEnabled() || row.getEnabled(),
        transport,
        Duration.ofSeconds(row.hasConnectRetry() ? row.getConnectRetry() : CONNECT_RETRY),
        new Export(
            PrefixFilter.of(row.getAnnounceFilterList()),
            Community.all(row.getCommunitiesList()),
            row.hasLocalPreference()
                ? Integer.toUnsignedLong(row.getLocalPreference())
                : LOCAL_PREFERENCE),
        PrefixFilter.of(row.getLearnFilterList()),
        row.hasMaxRoutes() ? row.getMaxRoutes() : BgpLimits.PEER_ROUTES);
  }
}
