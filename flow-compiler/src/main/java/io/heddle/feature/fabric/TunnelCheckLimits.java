package io.heddle.feature.fabric;

import io.heddle.framework.packet.Packet;
import java.time.Duration;

/** Limits and intervals of the tunnel check. */
final class TunnelCheckLimits {
  /** Interval between two probes of a chassis, unless {@link #PROBES} is reached. */
  static final Duration TICK = Duration.ofSeconds(2);

  /** Chassis that probe their next tunnel at a time; further chassis take turns. */
  static final int PROBES = 50;

  /** The same for probes of full size, which are less urgent. */
  static final int LONG_PROBES = 10;

  /** Maximum size in bytes of a probe; the controller reads no longer frame. */
  static final int LENGTH = Packet.LONGEST;

  /** Consecutive unanswered probes after which a tunnel counts as broken. */
  static final int LOST = 4;

  /**
   * Tunnels with unanswered probes that are tracked; further losses are noticed in a later round.
   */
  static final int SUSPECTS = 1_000;

  /** The same for the tunnels of one chassis; they are enough to report the chassis. */
  static final int OF_ONE_CHASSIS = 8;

  /** Number of broken tunnels of one chassis from which on they are reported as one problem. */
  static final int TOGETHER = 3;

  /** Peers that probe a host without a connection in each round, until one of them hears it. */
  static final int ABSENT_PEERS = 3;

  /** Interval between two rounds of {@link TrialProbes}. */
  static final Duration TRIAL_TICK = Duration.ofMillis(50);

  /** Tunnels of one trial that are probed in a round; the switch's meter passes their answers. */
  static final int TRIAL_TUNNELS = 4;

  /** Trials that take part in a round; further ones take turns. */
  static final int TRIALS = 50;

  /** Silence after which a tunnel of a trial counts as broken. */
  static final Duration TRIAL_SILENCE = Duration.ofSeconds(5);

  /**
   * Lost probes after which a chassis that blocked the new tunnel counts as switched off. They take
   * ten minutes, so that a restart of the host does not let the change go on.
   */
  static final int TRIAL_LOST = 300;

  /** How long the first port of a chassis waits for the first probes to return. */
  static final Duration FIRST_PROBES = Duration.ofSeconds(2);

  /** Interval between two rounds of {@link MtuProbes}. */
  static final Duration MTU_TICK = Duration.ofMillis(100);

  /** Such intervals without an answer after which a peer is left out. */
  static final int MTU_SILENT_TICKS = 30;

  /** Chassis whose MTU is measured at a time. */
  static final int MTU_CHASSIS = 4;

  /** Peers that one measurement probes; the switch's meter passes their answers. */
  static final int MTU_PEERS = 6;

  /** Paths of a tunnel that must carry a size, and how many of them a round probes. */
  static final int MTU_PATHS = 16;

  static final int MTU_PATHS_AT_ONCE = 6;

  /** Age at which a measurement is checked, for one chassis in each {@link #TICK}. */
  static final Duration MTU_AGE = Duration.ofSeconds(30);

  /** Time until a second measurement can confirm one that would lower the MTU of a chassis. */
  static final Duration MTU_DOUBT = Duration.ofSeconds(2);

  /** The same if only some paths are narrow, so that a narrow peer lowers its own MTU first. */
  static final Duration MTU_PEER_DOUBT = Duration.ofSeconds(10);

  /**
   * Bytes by which a probed MTU must exceed the usual one. Less may be only the reserve for a
   * longer header than the probes have had.
   */
  static final int LEAST_GAIN = 32;

  private TunnelCheckLimits() {}
}
