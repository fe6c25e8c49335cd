package io.heddle.kubernetes.cluster;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.object.Fields;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.model.host.HostNotes;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Queue;
import java.util.stream.Collectors;

/**
 * Reports the end of pods with an EgressAddress to the nodes that may hold one. They delete the
 * pods' NAT entries, or the next pod with such an address would get what a server still sends. A
 * list of running pods would make each start cost as much as all of them.
 */
public final class EndedSources {
  /** The number of ended addresses that the note has. */
  static final int REMEMBERED = 500;

  private static final String KEY = HostNotes.PREFIX + "ended";
  private static final ObjectId OWNER = NodeRows.id("").variant("ended");

  private final SharedEntries notes;

  /** Each as "ADDRESS PORT", with the beginning of the port's UUID. The latest is last. */
  private final Queue<String> ended = EvictingQueue.create(REMEMBERED);

  private SetMultimap<String, String> candidates = ImmutableSetMultimap.of();
  private boolean outdated;

  public EndedSources(SharedEntries notes) {
    this.notes = notes;
  }

  /** Takes the nodes that may hold the EgressAddresses of each port group. */
  public void setCandidates(SetMultimap<String, String> ofGroups, Snapshot snapshot) {
    if (candidates.isEmpty()) {
      ended.clear();
      ofGroups.values().stream()
          .flatMap(node -> snapshot.byName(LogicalSwitchPort.class, Names.nodePort(node)).stream())
          .filter(port -> port.containsExternalIds(KEY))
          .limit(1)
          .forEach(port -> ended.addAll(Fields.parse(port.getExternalIdsOrThrow(KEY)).texts()));
    }
    outdated |= !ofGroups.equals(candidates);
    candidates = ImmutableSetMultimap.copyOf(ofGroups);
  }

  /** All members see the same deletions in the same order, and so agree on the note. */
  public void changed(Change change) {
    if (!candidates.isEmpty()
        && change.after().isEmpty()
        && change.before().orElseThrow().value() instanceof LogicalSwitchPort port
        && port.getPortGroupsList().stream().anyMatch(candidates::containsKey)) {
      var owner = Long.toHexString(change.uuid().getMostSignificantBits() >>> Integer.SIZE);
      PortAddresses.listed(port).forEach(ip -> ended.add(ip + " " + owner));
      outdated = true;
    }
  }

  public void settle() {
    if (outdated) {
      var text = ended.stream().collect(Collectors.joining("\",\"", "[\"", "\"]"));
      notes.replace(
          OWNER,
          candidates.values().stream()
              .filter(node -> !ended.isEmpty())
              .map(node -> new SharedEntries.Entry(Scope.node(node), KEY, text))
              .toList());
    }
    outdated = false;
  }
}
