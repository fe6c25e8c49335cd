package io.heddle.northbound.raft.cluster;

import io.atomix.cluster.ClusterMembershipEvent;
import io.atomix.cluster.ClusterMembershipEventListener;
import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.Member;
import io.atomix.cluster.MemberConfig;
import io.atomix.cluster.MemberId;
import io.atomix.utils.net.Address;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * The list of members for Raft, which follows the {@link FailureDetector}. When Raft hears that its
 * leader is gone, it starts an election without waiting for the election timeout.
 *
 * <p>The library's own list drops a member after one late reply on a busy machine, or after a jump
 * of the clock. Raft would then start an election, and could not send to that member meanwhile.
 */
public final class MembershipEvents implements ClusterMembershipService {
  private final Member self;
  private final Function<String, Optional<Address>> addresses;
  private final List<ClusterMembershipEventListener> listeners = new CopyOnWriteArrayList<>();

  MembershipEvents(String name, Address address, Function<String, Optional<Address>> addresses) {
    this.self = new Member(config(MemberId.from(name), address));
    this.addresses = addresses;
  }

  /** Notifies the listeners that a member is gone. */
  public void memberRemoved(String member) {
    var removed = new Member(config(MemberId.from(member), self.address()));
    var event = new ClusterMembershipEvent(ClusterMembershipEvent.Type.MEMBER_REMOVED, removed);
    listeners.forEach(listener -> listener.event(event));
  }

  private static MemberConfig config(MemberId member, Address address) {
    return new MemberConfig().setId(member).setAddress(address);
  }

  @Override
  public Member getLocalMember() {
    return self;
  }

  /** Only broadcasts would need the others, and Raft sends none. */
  @Override
  public Set<Member> getMembers() {
    return Set.of(self);
  }

  @Override
  public Member getMember(MemberId member) {
    return addresses
        .apply(member.id())
        .map(address -> new Member(config(member, address)))
        .orElse(member.equals(self.id()) ? self : null);
  }

  @Override
  public void addListener(ClusterMembershipEventListener listener) {
    listeners.add(listener);
  }

  @Override
  public void removeListener(ClusterMembershipEventListener listener) {
    listeners.remove(listener);
  }
}
