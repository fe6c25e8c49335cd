package io.heddle.kubernetes.cluster;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import io.heddle.kubernetes.object.AddressClaim;
import io.heddle.kubernetes.object.AddressWish;
import io.heddle.kubernetes.object.NetworkSelection;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.store.Patch;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The IPAMClaims, and the pods that name them. */
public final class Claims {
  private final DesiredRows rows;
  private final Table<String, ObjectId, AddressClaim> claims = HashBasedTable.create();
  private final SetMultimap<ObjectId, ObjectId> pods = HashMultimap.create();
  private final SetMultimap<ObjectId, ObjectId> named = HashMultimap.create();
  private final Set<ObjectId> outdated = new HashSet<>();

  public Claims(DesiredRows rows) {
    this.rows = rows;
  }

  public void set(ObjectId id, Optional<AddressClaim> claim) {
    var part = Part.of(id.toString());
    claims.remove(id.namespace(), id);
    if (claim.isPresent()) {
      claims.put(id.namespace(), id, claim.get());
      ClusterRows.record(part);
    }
    rows.replace(part);
    outdated.add(id);
  }

  public Optional<AddressClaim> get(ObjectId id) {
    return Optional.ofNullable(claims.get(id.namespace(), id));
  }

  public Set<ObjectId> pods(ObjectId claim) {
    return pods.get(claim);
  }

  public void podChanged(ObjectId id, Optional<Pod> pod) {
    for (var claim : named.removeAll(id)) {
      pods.remove(claim, id);
      outdated.add(claim);
    }
    if (pod.filter(one -> !one.annotations().isEmpty()).isPresent()) {
      Stream.concat(
              Stream.of(pod.get().wish(id.namespace())),
              pod.get().furtherInterfaces(id.namespace()).stream().map(NetworkSelection::wish))
          .forEach(wish -> wish.claim().ifPresent(claim -> named.put(id, claim)));
      named.get(id).forEach(claim -> pods.put(claim, id));
      outdated.addAll(named.get(id));
    }
  }

  public Set<ObjectId> of(ObjectId pod) {
    return named.get(pod);
  }

  public void networksChanged(String namespace) {
    outdated.addAll(claims.row(namespace).keySet());
  }

  public void switchesChanged() {
    outdated.addAll(claims.columnKeySet());
  }

  /** Returns the claims that have changed or have other pods or networks, and forgets them. */
  public Set<ObjectId> takeOutdated() {
    var taken = new HashSet<>(outdated);
    outdated.clear();
    return taken;
  }

  /** Has addresses written into the claim of a wish, unless it has some. */
  public void fill(AddressWish wish, List<String> addresses, Part part) {
    wish.claim()
        .flatMap(this::get)
        .filter(claim -> claim.addresses().isEmpty() && !addresses.isEmpty())
        .map(claim -> new Part.Subject(wish.claim().orElseThrow(), claim.uid()))
        .ifPresent(
            claim ->
                part.patches().add(Patch.status(claim, "its addresses", Map.of("ips", addresses))));
  }
}
