package io.heddle.openflow.update;

import io.heddle.framework.flow.Action;
import io.heddle.openflow.message.MessageBuffer;
import io.heddle.openflow.message.Requests;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The groups by which a switch selects one of several members. A group must exist before the flows
 * that name it. Its number determines its buckets, so it never changes, and a group that no flow
 * needs any more does no harm. This class does no input or output.
 */
public final class Groups {
  private final Set<Action.Group> installed = new HashSet<>();

  /** Clears the known groups, so that all are sent again. */
  public void forget() {
    installed.clear();
  }

  /** Returns messages that add missing groups. */
  public Optional<byte[]> also(int xid, Set<Action.Group> needed) {
    var out = new MessageBuffer(64);
    needed.stream()
        .filter(installed::add)
        .sorted(Comparator.comparingInt(Action.Group::group))
        .forEach(select -> Requests.group(out, xid, select));
    return out.size() == 0 ? Optional.empty() : Optional.of(out.toArray());
  }
}
