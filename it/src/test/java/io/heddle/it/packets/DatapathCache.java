package io.heddle.it.packets;

import com.google.common.collect.Sets;
import io.heddle.framework.packet.Packet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The cached flows of a kernel datapath. Steady traffic stays in the kernel if each upcall leaves a
 * flow there, and if that flow does not send its packets to ovs-vswitchd again.
 */
final class DatapathCache {
  private static final String DATAPATH = "system@ovs-system";
  private static final Pattern COUNTERS =
      Pattern.compile("missed:(\\d+) lost:\\d+\\s+flows: (\\d+)");

  /** Open vSwitch makes all replies to ARP, neighbour discovery and pings in ovs-vswitchd. */
  private static final Pattern ANSWERED = Pattern.compile("[,(](arp|nd|icmp|icmpv6)\\(");

  /** A look-up for the next pass. Those in the zones 0 and 40959 only begin that pass. */
  private static final Pattern LOOKED_UP =
      Pattern.compile("ct\\([^()]*zone=(?!40959\\))(?:[^()]|\\([^()]*\\))*\\),recirc\\(");

  private final Unixctl control;
  private final List<String> faults = new ArrayList<>();
  private final AtomicBoolean packetOuts = new AtomicBoolean();

  /** The IDs of the cached flows that the watcher has got. */
  private final Set<String> watched = new HashSet<>();

  /** The IDs of the flows after the last packet. */
  private Set<String> cached = Set.of();

  private Consumer<DatapathFlow> watcher = flow -> {};
  private boolean used;

  DatapathCache(Unixctl control) {
    this.control = control;
  }

  /** Checks the upcalls that happen while a packet is processed. */
  void during(Packet packet, Runnable processing) {
    used = true;
    boolean disturbed = packetOuts.getAndSet(false);
    long before = uncached();
    processing.run();
    long flowless = uncached() - before;
    var lines = DatapathFlow.dump(control, DATAPATH);
    var ids = lines.stream().map(DatapathCache::id).collect(Collectors.toSet());
    // After a learn action, the revalidator removes the outdated flows of earlier packets.
    if (flowless > Sets.difference(cached, ids).size() && !disturbed && !packetOuts.get()) {
      var datapath = control.call("dpctl/show") + control.call("dpctl/dump-flows");
      faults.add("an upcall left no flow: " + packet + "\n" + datapath);
    }
    cached = ids;
    for (var line : lines) {
      if (watched.add(id(line))) {
        var flow = DatapathFlow.read(line, control);
        if (flow.slow() && LOOKED_UP.matcher(flow.actions().text()).find()) {
          faults.add("ovs-vswitchd loses the result of conntrack: " + flow);
        }
        watcher.accept(flow);
      }
    }
  }

  private static String id(String flow) {
    return flow.substring(0, flow.indexOf(','));
  }

  /** Reports each new flow from now on. */
  void watch(Consumer<DatapathFlow> watcher) {
    this.watcher = watcher;
  }

  /** Open vSwitch caches no flows for the controller's packets, so their upcalls are no fault. */
  void expectPacketOuts() {
    packetOuts.set(true);
  }

  /** Checks the flows, and then removes them. */
  void purge() {
    if (used) {
      control
          .call("dpctl/dump-flows")
          .lines()
          .filter(flow -> flow.contains("slow_path(") && !ANSWERED.matcher(flow).find())
          .forEach(flow -> faults.add("each packet passes ovs-vswitchd: " + flow));
      control.call("revalidator/purge");
      watched.clear();
      cached = Set.of();
      used = false;
    }
  }

  /** Returns the faults since the last call. */
  List<String> faults() {
    var found = List.copyOf(faults);
    faults.clear();
    return found;
  }

  /** The upcalls so far, less the flows in the cache. */
  private long uncached() {
    var counters = COUNTERS.matcher(control.call("dpctl/show"));
    if (!counters.find()) {
      throw new IllegalStateException("the datapath does not count its look-ups");
    }
    return Long.parseLong(counters.group(1)) - Long.parseLong(counters.group(2));
  }
}
