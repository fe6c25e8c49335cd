package io.heddle.it.events;

import io.heddle.framework.topology.Presence;
import io.heddle.it.events.Event.Change;
import io.heddle.it.events.Event.Damage;
import io.heddle.it.events.Event.Equip;
import io.heddle.it.events.Event.Loss;
import io.heddle.it.events.Event.Repair;
import io.heddle.it.platform.Cloud;
import io.heddle.it.platform.NbctlSteps;
import io.heddle.it.platform.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * A random cloud, and what happens to it: the platform's changes, and between them two hosts that
 * fail and return.
 *
 * @param equipment that of the provider network before the cloud is built
 * @param events begins with the change that builds it
 */
record Story(Cloud cloud, Equipment equipment, List<Event> events) {
  /** The oldest host. It has no guests, and is no gateway. */
  static final String IDLE_HOST = "hv0";

  /** Platforms with standby gateways are more frequent. */
  private static final List<Platform> PLATFORMS =
      List.of(
          Platform.NEUTRON,
          Platform.NEUTRON,
          Platform.NEUTRON,
          Platform.NEUTRON,
          Platform.INCUS,
          Platform.INCUS,
          Platform.CLOUDSTACK,
          Platform.OVN_KUBERNETES);

  private static final int FAILURES = 2;

  static Story of(long seed) {
    var random = new Random(new Random(seed).nextLong());
    var platform = any(PLATFORMS, random);
    var equipment = equipment(platform, random);
    boolean idleIsOff = random.nextInt(3) > 0;
    // Only other hosts can tell which gateway of a pair is cut off.
    boolean pair =
        idleIsOff
            && (platform == Platform.NEUTRON || platform == Platform.INCUS)
            && random.nextBoolean();
    var cloud =
        cloud(
            platform,
            random,
            built ->
                (!pair || built.sharingHosts() == 2)
                    && (equipment != Equipment.PROXY_ARP
                        || (built.routers() >= Presence.KNOWN_ROUTERS
                            && built.translatesBesideGateways())));
    var rows = NbctlSteps.of(cloud);
    var events = new ArrayList<Event>();
    for (int i = 0; i < rows.size(); i++) {
      events.add(new Change(cloud.steps().get(i), rows.get(i)));
    }
    var situation = Situation.built(cloud);
    int next = 1;
    boolean later =
        equipment != Equipment.PLAIN && equipment != Equipment.PROXY_ARP && random.nextInt(3) == 0;
    if (later) {
      events.add(next++, new Equip(equipment));
    }
    if (idleIsOff) {
      events.add(next++, new Loss(IDLE_HOST, Damage.POWER));
    }
    for (int i = 0; i < FAILURES; i++) {
      var loss =
          pair && i == 0
              ? new Loss(any(situation.gatewaysWithStandby(), random), Damage.TUNNELS)
              : loss(situation, equipment, random);
      next += random.nextInt(events.size() - next + 1) / 2;
      events.add(next++, loss);
      // The platform may change its rows meanwhile.
      next += next < events.size() && random.nextInt(3) == 0 ? 1 : 0;
      events.add(next++, new Repair(loss.host(), loss.damage()));
    }
    return new Story(cloud, later ? Equipment.PLAIN : equipment, List.copyOf(events));
  }

  private static Cloud cloud(Platform platform, Random random, Predicate<Situation> wanted) {
    return random
        .longs(0, Integer.MAX_VALUE)
        .mapToObj(number -> Cloud.of(number * Platform.values().length + platform.ordinal()))
        .filter(cloud -> wanted.test(Situation.built(cloud)))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Agents for routed networks exist for Neutron. Its clouds then have about 32 routers, and a host
   * with floating IPs that is no gateway.
   */
  private static Equipment equipment(Platform platform, Random random) {
    var choices = new ArrayList<>(List.of(Equipment.values()));
    if (platform == Platform.NEUTRON) {
      choices.addAll(List.of(Equipment.PROXY_ARP, Equipment.PROXY_ARP));
    } else {
      choices.remove(Equipment.PROXY_ARP);
    }
    choices.add(Equipment.PLAIN);
    return any(choices, random);
  }

  /** Mostly that of a gateway with a standby. No agent notices a dead uplink. */
  private static Loss loss(Situation situation, Equipment equipment, Random random) {
    var replaceable = situation.gatewaysWithStandby();
    var hosts = replaceable.isEmpty() || random.nextInt(3) == 0 ? Cloud.HOSTS : replaceable;
    var damages = new ArrayList<>(List.of(Damage.POWER, Damage.TUNNELS, Damage.TUNNELS));
    if (equipment != Equipment.PROXY_ARP) {
      damages.add(Damage.UPLINK);
    }
    return new Loss(any(hosts, random), any(damages, random));
  }

  private static <T> T any(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public String toString() {
    return "%s with %s: %s".formatted(cloud.platform(), equipment, events);
  }
}
