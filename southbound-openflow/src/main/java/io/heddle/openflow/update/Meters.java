package io.heddle.openflow.update;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.openflow.message.MessageBuffer;
import io.heddle.openflow.message.Multipart;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The meters of a switch. A meter must exist before the flows that name it: Open vSwitch does not
 * limit a flow whose meter is missing, even if the meter is added later. Flows are sent even if the
 * switch cannot have a meter. This class does no input or output.
 */
public final class Meters {
  /** Size of a meter's configuration before its bands, in bytes (OpenFlow 1.3 section 7.3.5.13). */
  private static final int CONFIG = 8;

  /** The meters that flows name, by ID. */
  static final class Needed {
    private final Map<Integer, Limit> byId = new HashMap<>();

    /** The kinds of packets that meters of rows limit, by ID. */
    private final Map<Integer, Meter> kinds = new HashMap<>();

    void add(Action need) {
      if (need instanceof Action.Police police) {
        add(police.limit());
      } else if (need instanceof Action.Copy copy) {
        add(copy.limit());
      } else if (need instanceof Action.Punt punt) {
        add(punt.limit());
        if (Meter.defined(punt.meterId())) {
          kinds.put(punt.meterId(), punt.reason().meter());
        }
      }
    }

    private void add(Limit limit) {
      byId.put(limit.id(), limit);
    }
  }

  /** Size of a band that drops, in bytes. */
  private static final int BAND = 16;

  /** By ID; without a limit if the meter is unlike any that Heddle writes. */
  private final Map<Integer, Optional<Limit>> installed = new HashMap<>();

  /** See {@link Needed#kinds}. */
  private final Map<Integer, Meter> kinds = new HashMap<>();

  private final Set<Integer> refused = new HashSet<>();
  private boolean possible = true;
  private boolean samples;

  /**
   * Takes the limit from the meter features.
   *
   * @param most maximum number of meters; 0 means that the datapath has none
   */
  public void limit(int most) {
    possible = most != 0;
  }

  /** Whether the datapath supports meters. */
  public boolean possible() {
    return possible;
  }

  /** Whether some of the meters limit samples. */
  public boolean limitSamples() {
    return samples;
  }

  /** Returns the kind of packet-ins that a meter limits; empty if it limits other traffic. */
  public Optional<Meter> kind(int id) {
    return Meter.defined(id) ? Optional.ofNullable(kinds.get(id)) : Meter.of(id);
  }

  /** Marks a meter as refused, so that it is not sent again over this connection. */
  public void refuse(int id) {
    refused.add(id);
    installed.remove(id);
  }

  private boolean wanted(int id) {
    return possible && !refused.contains(id);
  }

  /** Clears the known meters before they are read again. */
  public void forget() {
    installed.clear();
  }

  /** Reads the meters of one multipart reply. */
  public void read(ByteBuffer configs) {
    while (configs.hasRemaining()) {
      int length = Multipart.entry(configs, CONFIG);
      var config = configs.slice(configs.position(), length);
      installed.put(config.getInt(4), limitOf(config));
      configs.position(configs.position() + length);
    }
  }

  private static Optional<Limit> limitOf(ByteBuffer config) {
    int flags = config.getShort(2);
    boolean kilobits = flags == Protocol.METER_KILOBITS_AND_BURST;
    if (config.limit() != CONFIG + BAND
        || config.getShort(CONFIG) != Protocol.METER_BAND_DROP
        || !(kilobits || flags == Protocol.METER_PACKETS_AND_BURST)) {
      return Optional.empty();
    }
    return Optional.of(
        new Limit(
            config.getInt(4),
            kilobits ? Limit.Unit.KILOBITS : Limit.Unit.PACKETS,
            Integer.toUnsignedLong(config.getInt(CONFIG + 4)),
            Integer.toUnsignedLong(config.getInt(CONFIG + 8))));
  }

  /**
   * Whether the flow can stay as it is: its meter exists already, or it needs none, or the switch
   * cannot have it.
   */
  boolean serve(Flow flow) {
    var needed = new Needed();
    flow.forEachNeed(needed::add);
    return serveAll(needed);
  }

  boolean serveAll(Needed needed) {
    return needed.byId.values().stream().noneMatch(this::missing);
  }

  private boolean missing(Limit limit) {
    return wanted(limit.id()) && !installed.containsKey(limit.id());
  }

  /** Returns messages that add or update the needed and the shared meters and delete all others. */
  public Optional<byte[]> exactly(int xid, Needed needed) {
    var all = new HashMap<>(needed.byId);
    Arrays.stream(Punt.values())
        .map(reason -> new Action.Punt(reason).limit())
        .forEach(limit -> all.put(limit.id(), limit));
    all.keySet().removeIf(id -> !wanted(id));
    var out = new MessageBuffer(64);
    for (int id : installed.keySet()) {
      if (!all.containsKey(id)) {
        Requests.deleteMeter(out, xid, id);
      }
    }
    installed.keySet().retainAll(all.keySet());
    samples = false;
    kinds.clear();
    kinds.putAll(needed.kinds);
    all.values().forEach(limit -> install(out, xid, limit));
    return written(out);
  }

  /**
   * Returns messages that delete all meters, and with them the flows that they limit. Otherwise the
   * flows of another controller would get Heddle's limits for the same IDs.
   */
  public Optional<byte[]> none(int xid) {
    var out = new MessageBuffer(64);
    installed.keySet().forEach(id -> Requests.deleteMeter(out, xid, id));
    installed.clear();
    return written(out);
  }

  /** Adds the meter, or changes it if it has another limit. */
  private void install(MessageBuffer out, int xid, Limit limit) {
    samples |= Meter.limitsSamples(limit.id());
    var before = installed.put(limit.id(), Optional.of(limit));
    if (!Optional.of(limit).equals(before)) {
      Requests.meter(out, xid, before == null ? Protocol.METER_ADD : Protocol.METER_MODIFY, limit);
    }
  }

  /** Returns messages that add missing meters and update those whose limits have changed. */
  public Optional<byte[]> also(int xid, Needed needed) {
    kinds.putAll(needed.kinds);
    var out = new MessageBuffer(64);
    needed.byId.values().stream()
        .filter(limit -> wanted(limit.id()))
        .forEach(limit -> install(out, xid, limit));
    return written(out);
  }

  private static Optional<byte[]> written(MessageBuffer out) {
    return out.size() == 0 ? Optional.empty() : Optional.of(out.toArray());
  }
}
