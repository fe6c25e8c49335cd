package io.heddle.openflow.update;

import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.LongHashMap;
import io.heddle.openflow.message.Multipart;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * The flows that a switch reports: the cookie, table and priority of each, and the conntrack zones
 * that they use. Flows in learned tables are listed apart, once per cookie. Other parts of a reply
 * are skipped by their length (OpenFlow 1.3 section 7.3.5.2).
 */
public final class FlowDump {
  /**
   * Limits the memory that a faulty switch can take; far above the number of flows of a real one.
   */
  static final int MOST_FLOWS = 8_000_000;

  /** Size of a flow's statistics before its match, in bytes. */
  private static final int FLOW_STATS = 48;

  private static final int PRIORITY_AT = 12;
  private static final int COOKIE_AT = 24;

  private long[] cookies = new long[256];
  private int[] places = new int[256];
  private int size;
  private final ZoneUses zones = new ZoneUses();
  private final Set<Learned> learned = new HashSet<>();

  /** The flows of a learned table that have the cookie of one flow, which has learned them. */
  record Learned(int table, long cookie) {}

  /**
   * Maps each cookie to its position plus one. A cookie that occurs twice gets -1: deleting the
   * foreign flow by cookie deletes ours too, so both are deleted and ours is added again.
   */
  LongHashMap index() {
    var index = new LongHashMap(size);
    for (int i = 0; i < size; i++) {
      index.put(cookies[i], index.get(cookies[i]) == 0 ? i + 1 : -1);
    }
    return index;
  }

  Set<Learned> learned() {
    return learned;
  }

  /** Conntrack zones that the flows use. */
  ZoneUses zones() {
    return zones;
  }

  /** Whether there are flows, and none names the owner of a zone, as Heddle's do. */
  public boolean areForeign() {
    return size > 0 && zones.isEmpty();
  }

  public int size() {
    return size;
  }

  long cookie(int flow) {
    return cookies[flow];
  }

  int table(int flow) {
    return places[flow] >>> 16;
  }

  /** Whether the reported flow has the table and priority of the given flow. */
  boolean agrees(int found, Flow flow) {
    return places[found] == place(flow.table().number(), flow.priority());
  }

  /** Packs a table and a priority into one number. */
  private static int place(int table, int priority) {
    return table << 16 | priority;
  }

  /** Reads the flows of one multipart reply. */
  public void read(ByteBuffer flows) {
    while (flows.hasRemaining()) {
      int length = Multipart.entry(flows, FLOW_STATS);
      read(flows, flows.position(), length);
      flows.position(flows.position() + length);
    }
  }

  private void read(ByteBuffer flows, int at, int length) {
    int table = flows.get(at + 2) & 0xff;
    if (size + learned.size() >= MOST_FLOWS) {
      throw new IllegalArgumentException("the switch has more than " + MOST_FLOWS + " flows");
    }
    zones.read(flows, at + FLOW_STATS, at + length);
    if (Table.of(table).filter(Table::learned).isPresent()) {
      learned.add(new Learned(table, flows.getLong(at + COOKIE_AT)));
      return;
    }
    add(flows.getLong(at + COOKIE_AT), place(table, flows.getShort(at + PRIORITY_AT) & 0xffff));
  }

  private void add(long cookie, int place) {
    if (size == cookies.length) {
      cookies = Arrays.copyOf(cookies, 2 * size);
      places = Arrays.copyOf(places, 2 * size);
    }
    cookies[size] = cookie;
    places[size++] = place;
  }
}
