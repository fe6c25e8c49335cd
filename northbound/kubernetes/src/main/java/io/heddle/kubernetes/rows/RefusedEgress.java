package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Keeps pods from leaving with their node's address while a guard refuses the rows of their
 * EgressAddress. The guard would also refuse a row that drops their packets, so the nodes do that.
 * A node would learn of a new pod only as it starts, so such a pod gets no port.
 */
final class RefusedEgress {
  private static final ObjectId ALL = new ObjectId(ObjectKind.EGRESS_ADDRESS, "", "");

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final Selections selections;
  private final EgressRows egress;
  private final SharedEntries notes;
  private final List<String> owners = new ArrayList<>();

  RefusedEgress(
      DesiredRows rows,
      NodeRows nodes,
      Selections selections,
      EgressRows egress,
      SharedEntries notes) {
    this.rows = rows;
    this.nodes = nodes;
    this.selections = selections;
    this.egress = egress;
    this.notes = notes;
  }

  void follow(List<Fault> refusals, Snapshot snapshot) {
    owners.forEach(rows::remove);
    owners.clear();
    var entries = new ArrayList<SharedEntries.Entry>();
    closed(refusals).forEach((share, why) -> entries.add(close(share, why, snapshot)));
    if (!entries.isEmpty()) {
      entries.add(
          Notes.nodeAddresses(
              sorted(nodes.all().stream().flatMap(node -> node.addresses().stream()))));
    }
    notes.replace(ALL, entries);
  }

  RowWriter.Hold hold(List<Fault> refusals, Inventory inventory) {
    var byGroup = new HashMap<String, String>();
    closed(refusals)
        .forEach(
            (share, why) ->
                byGroup.put(
                    egress.group(share).orElseThrow().reference(),
                    "it waits for its %s, because %s".formatted(share.id().origin(), why)));
    return (id, port) ->
        inventory
            .pod(id)
            .filter(pod -> pod.addresses().isEmpty())
            .flatMap(
                pod ->
                    port.getPortGroupsList().stream()
                        .filter(byGroup::containsKey)
                        .findFirst()
                        .map(byGroup::get));
  }

  /** Returns the shares that lack a row, each with the reason. */
  private Map<EgressRows.Share, String> closed(List<Fault> refusals) {
    var closed = new LinkedHashMap<EgressRows.Share, String>();
    for (var share : refusals.isEmpty() ? List.<EgressRows.Share>of() : egress.shares().toList()) {
      refusals.stream()
          .filter(
              refusal ->
                  egress.group(share).filter(pods -> needs(share, pods, refusal)).isPresent())
          .map(Fault::message)
          .min(Comparator.naturalOrder())
          .ifPresent(why -> closed.put(share, why));
    }
    return closed;
  }

  private boolean needs(EgressRows.Share share, Selections.Group pods, Fault refusal) {
    return List.of(share.id().toString(), EgressChain.OWNER, pods.owner()).contains(refusal.owner())
        || refusal
            .subject()
            .filter(pod -> selections.groupsOf(pod.id()).contains(pods.reference()))
            .isPresent();
  }

  private SharedEntries.Entry close(EgressRows.Share share, String why, Snapshot snapshot) {
    var part = Part.about(share.id().origin(), share.egress().uid(), "pods of " + share.id());
    part.faults().add("nodes drop their packets for the outside, because " + why);
    rows.replace(part);
    owners.add(part.owner());
    var sources =
        selections
            .pods(share.pods().orElseThrow())
            .flatMap(pod -> snapshot.byName(LogicalSwitchPort.class, Names.podPort(pod)).stream())
            .flatMap(port -> PortAddresses.listed(port).stream())
            .filter(
                ip ->
                    share.addresses().size() != 1 || share.addresses().get(0).bits() == ip.bits());
    return Notes.closed(share.id(), sorted(sources), share.egress().destinations());
  }

  private static List<String> sorted(Stream<Address> addresses) {
    return addresses.map(ip -> Prefix.host(ip).toString()).sorted().toList();
  }
}
