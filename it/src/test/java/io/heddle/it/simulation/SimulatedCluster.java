package io.heddle.it.simulation;

import com.google.common.collect.Maps;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.VirtualScheduler;
import io.heddle.runtime.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Real members on one thread in virtual time, with hosts and BGP peers. Only the log, the sockets,
 * the hosts and the peers are simulated.
 */
final class SimulatedCluster {
  /** The longest time between the starts of two bundles on an idle machine. */
  static final Duration QUICK_START = Duration.ofMillis(300);

  private static final int PEERS = 2;

  private final VirtualTime time;
  private final Story story;
  private final Wires wires;
  private List<SimulatedMember> members;
  private final List<SimulatedMember> machines;
  private Optional<SimulatedKubernetes> kubernetes = Optional.empty();
  private boolean hidesStopped;
  private final SimulatedLog log;
  private final List<SimulatedHost> hosts;
  private final Map<String, SimulatedHost> hostsByAddress;
  private final List<SimulatedPeer> peers;
  private final SharedFlows flows = new SharedFlows();
  private final Map<SimulatedHost, Optional<SimulatedMember>> owners = new HashMap<>();

  /** Creates the machines. Members and hosts do not run before {@link #start}. */
  SimulatedCluster(long seed, int size, int hostCount) {
    this.time = new VirtualTime(seed);
    this.story = new Story(time);
    this.wires = new Wires(time);
    this.members =
        IntStream.rangeClosed(1, size).mapToObj(n -> new SimulatedMember(n, this)).toList();
    this.machines = new ArrayList<>(members);
    this.log = new SimulatedLog(members.stream().map(SimulatedMember::name).toList(), story);
    log.observe(entry -> owners.clear());
    this.hosts =
        IntStream.rangeClosed(1, hostCount).mapToObj(n -> new SimulatedHost(n, this)).toList();
    this.hostsByAddress = Maps.uniqueIndex(hosts, SimulatedHost::address);
    this.peers = IntStream.rangeClosed(1, PEERS).mapToObj(n -> new SimulatedPeer(n, this)).toList();
  }

  /** Starts all members and hosts that do not run. */
  void start() {
    members.forEach(member -> member.start(QUICK_START));
    hosts.forEach(SimulatedHost::start);
  }

  /** Adds a member with an empty disk. */
  void join() {
    var member = new SimulatedMember(machines.size() + 1, this);
    machines.add(member);
    members = Stream.concat(members.stream(), Stream.of(member)).toList();
    log.members().add(member.name());
    member.start(QUICK_START);
  }

  /** Stops a member, and removes it. */
  void remove(SimulatedMember member) {
    member.stop();
    members = members.stream().filter(other -> other != member).toList();
    log.members().remove(member.name());
  }

  /** Destroys all members, and starts them as a new cluster with the rows of a backup. */
  void recover(Snapshot backup) {
    story.fault("all members are lost, and recovered from revision " + backup.revision());
    members.forEach(SimulatedMember::kill);
    log.recover(backup, time.process());
    owners.clear();
    members.forEach(SimulatedMember::receiveSnapshot);
    start();
  }

  /** Takes the members that are down from the list by which the format version is raised. */
  void hideStoppedMembers() {
    hidesStopped = true;
  }

  /** The format version that a member has reported; empty if it is hidden. */
  Optional<Integer> formatVersion(String name) {
    return machines.stream()
        .filter(
            member -> member.name().equals(name) && (!hidesStopped || member.life().isPresent()))
        .findFirst()
        .map(SimulatedMember::formatVersion);
  }

  Instant now() {
    return VirtualScheduler.START.plus(time.elapsed());
  }

  /** The present and the former members. */
  List<SimulatedMember> machines() {
    return machines;
  }

  /** Lets members follow an API server from their next start on. */
  void addKubernetes() {
    kubernetes = Optional.of(new SimulatedKubernetes());
  }

  Optional<SimulatedKubernetes> kubernetes() {
    return kubernetes;
  }

  VirtualTime time() {
    return time;
  }

  Story story() {
    return story;
  }

  Wires wires() {
    return wires;
  }

  SharedFlows flows() {
    return flows;
  }

  SimulatedLog log() {
    return log;
  }

  List<SimulatedMember> members() {
    return members;
  }

  List<SimulatedHost> hosts() {
    return hosts;
  }

  List<SimulatedPeer> peers() {
    return peers;
  }

  SimulatedHost hostAt(String address) {
    return Objects.requireNonNull(hostsByAddress.get(address));
  }

  SimulatedPeer peerAt(String address) {
    return peers.stream().filter(peer -> peer.address().equals(address)).findFirst().orElseThrow();
  }

  /** Whether a member accepts connections of another one, even if its process is paused. */
  boolean accepts(String member, String from) {
    return machine(member).life().isPresent()
        && wires.cutFor(machine(member).address(), machine(from).address()).isZero();
  }

  private SimulatedMember machine(String name) {
    return machines.stream().filter(one -> one.name().equals(name)).findAny().orElseThrow();
  }

  /** The member that owns a host in the newest revision. */
  Optional<SimulatedMember> owner(SimulatedHost host) {
    return owners.computeIfAbsent(host, this::findOwner);
  }

  private Optional<SimulatedMember> findOwner(SimulatedHost host) {
    var name = Ownership.of(log.newest(), "", false).owner(host.name());
    return machines.stream().filter(member -> name.equals(Optional.of(member.name()))).findFirst();
  }
}
