package io.heddle.model.allocation;

import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Assigns VLAN tags, by which a parent port distinguishes its child ports, as a part of settling a
 * draft (ovn-nb(5), tag_request). A port gets the tag that it requests. If it requests 0 and has a
 * parent, it keeps its tag if no other child has it, or else gets the lowest free one. The tag ends
 * with its request. A tag that was written without a request stays.
 */
public final class TagAllocation {
  /** Largest value of the 12-bit VLAN identifier. */
  static final int LAST = 4095;

  private final PendingTransaction draft;

  private final Set<UUID> asking = new LinkedHashSet<>();
  private final Map<String, BitSet> taken = new HashMap<>();

  public TagAllocation(PendingTransaction draft) {
    this.draft = draft;
  }

  public void settle() {
    for (var place : draft.places()) {
      if (place.kind().equals(UsedAddresses.PORTS)) {
        draft.row(place).ifPresent(row -> read(place, row.as(LogicalSwitchPort.class)));
      }
    }
    var left = new ArrayList<UUID>();
    for (var uuid : asking) {
      if (!keep(uuid)) {
        left.add(uuid);
      }
    }
    left.forEach(this::give);
  }

  private void read(RowIdentity place, LogicalSwitchPort port) {
    if (asks(port)) {
      if (!port.hasTag() || !sameTag(place, port)) {
        asking.add(place.uuid());
      }
    } else if (port.hasTagRequest() && isTag(port.getTagRequest())) {
      write(place.uuid(), port.toBuilder().setTag(port.getTagRequest()).build());
    } else if (!draft.rules().has(OldRule.LASTING_TAGS) && isLeftOver(place, port)) {
      write(place.uuid(), port.toBuilder().clearTag().build());
    }
  }

  /** Whether a port without a request still has the tag that it got by one. */
  private boolean isLeftOver(RowIdentity place, LogicalSwitchPort port) {
    return draft
        .old(place)
        .map(row -> row.as(LogicalSwitchPort.class))
        .filter(old -> asks(old) || isTag(old.getTagRequest()))
        .filter(old -> !draft.restores(place))
        .filter(old -> port.hasTag() && old.hasTag() && old.getTag() == port.getTag())
        .isPresent();
  }

  /** Returns whether Heddle chooses the port's tag. */
  public static boolean asks(LogicalSwitchPort port) {
    return port.hasTagRequest() && port.getTagRequest() == 0 && !port.getParentName().isEmpty();
  }

  private static boolean isTag(int number) {
    return number > 0 && number <= LAST;
  }

  private boolean sameTag(RowIdentity place, LogicalSwitchPort port) {
    return old(place.uuid(), port)
        .filter(old -> asks(old) && old.hasTag() && old.getTag() == port.getTag())
        .isPresent();
  }

  /** Returns the port before the draft if it had the same parent. */
  private Optional<LogicalSwitchPort> old(UUID uuid, LogicalSwitchPort port) {
    return draft
        .old(new RowIdentity(UsedAddresses.PORTS, uuid))
        .map(row -> row.as(LogicalSwitchPort.class))
        .filter(old -> old.getParentName().equals(port.getParentName()));
  }

  /**
   * Keeps the port's tag if it is free. An invalid tag is kept as well, so that the check of the
   * row rejects it.
   */
  private boolean keep(UUID uuid) {
    var port = port(uuid);
    var tag = Optional.of(port).filter(LogicalSwitchPort::hasTag).or(() -> old(uuid, port));
    int kept = tag.map(LogicalSwitchPort::getTag).orElse(0);
    if (!isTag(kept)) {
      return port.hasTag();
    }
    if (taken(port.getParentName()).get(kept)) {
      return false;
    }
    set(uuid, port, kept);
    return true;
  }

  private void give(UUID uuid) {
    var port = port(uuid);
    int free = taken(port.getParentName()).nextClearBit(1);
    if (free <= LAST) {
      set(uuid, port, free);
    } else {
      write(uuid, port.toBuilder().clearTag().build());
      var row = draft.row(UsedAddresses.PORTS, uuid).orElseThrow();
      draft.fault(row, "tag_request", "all tags of " + port.getParentName() + " are taken");
    }
  }

  private void set(UUID uuid, LogicalSwitchPort port, int tag) {
    taken(port.getParentName()).set(tag);
    write(uuid, port.toBuilder().setTag(tag).build());
  }

  /** Returns the tags of the parent's other children, except those still to be assigned. */
  private BitSet taken(String parent) {
    return taken.computeIfAbsent(
        parent,
        name -> {
          var tags = new BitSet(LAST + 1);
          draft.index(new IndexKey(UsedAddresses.PORTS, "parent_name", name)).stream()
              .filter(uuid -> !asking.contains(uuid))
              .map(uuid -> port(uuid).getTag())
              .filter(TagAllocation::isTag)
              .forEach(tags::set);
          return tags;
        });
  }

  private LogicalSwitchPort port(UUID uuid) {
    return draft.row(UsedAddresses.PORTS, uuid).orElseThrow().as(LogicalSwitchPort.class);
  }

  private void write(UUID uuid, LogicalSwitchPort port) {
    draft.write(UsedAddresses.PORTS, uuid, port);
  }
}
