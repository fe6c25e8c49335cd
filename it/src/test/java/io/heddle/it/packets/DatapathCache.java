package io.heddle.it.packets;

import io.heddle.framework.packet.Packet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;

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
    if (uncached() > before && !disturbed && !packetOuts.get()) {
      var datapath = control.call("dpctl/show") + control.call("dpctl/dump-flows");
      faults.add("an upcall left no flow: " + packet + "\n" + datapath);
    }
    for (var line : DatapathFlow.dump(control, DATAPATH)) {
      if (watched.add(line.substring(0, line.indexOf(',')))) {
        var flow = DatapathFlow.read(line, control);
        if (flow.slow() && LOOKED_UP.matcher(flow.actions().text()).find()) {
          faults.add("ovs-vswitchd loses the result of conntrack: " + flow);
        }
        watcher.accept(flow);
      }
    }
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
