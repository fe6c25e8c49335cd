package io.heddle.northbound.raft.transport;

import io.atomix.cluster.AtomixCluster;
import io.atomix.cluster.ClusterConfig;
import io.atomix.cluster.MemberConfig;
import io.atomix.cluster.MemberId;
import io.atomix.cluster.Node;
import io.atomix.cluster.NodeConfig;
import io.atomix.cluster.discovery.BootstrapDiscoveryConfig;
import io.atomix.cluster.protocol.HeartbeatMembershipProtocolConfig;
import io.atomix.utils.Version;
import io.atomix.utils.net.Address;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Creates the transport between the members. */
public final class Transport {
  private static final Version VERSION = Version.from("1.0.0");
  private static final int UNUSED_PORT = 1;

  /** A connection without replies for this many election timeouts is considered broken. */
  private static final int SILENCE = 3;

  private Transport() {}

  /**
   * The transport, not started yet.
   *
   * @throws StoreOpenException if this member cannot listen on its address
   */
  public static AtomixCluster of(StoreSettings settings) {
    return settings
        .listen()
        .map(listen -> overNetwork(settings, available(listen)))
        .orElseGet(() -> alone(settings));
  }

  private static AtomixCluster alone(StoreSettings settings) {
    var address = Address.from("127.0.0.1", UNUSED_PORT);
    return new Ours(config(settings, address, List.of()), new LocalTransport(address));
  }

  /**
   * A cluster without the library's datagrams and broadcasts: messages use only the given
   * transport.
   */
  private static final class Ours extends AtomixCluster {
    Ours(ClusterConfig config, MemberTransport transport) {
      super(
          config,
          VERSION,
          transport,
          new LocalTransport.Silence(),
          new LocalTransport.NoBroadcast());
    }
  }

  private static AtomixCluster overNetwork(StoreSettings settings, InetSocketAddress listen) {
    var advertised = settings.address().filter(a -> a.getPort() != 0).orElse(listen);
    var nodes =
        settings.peers().entrySet().stream()
            .map(
                peer ->
                    Node.builder()
                        .withId(peer.getKey())
                        .withAddress(address(peer.getValue()))
                        .build())
            .toList();
    var config = config(settings, address(advertised), nodes);
    var members = new HashSet<>(settings.peers().keySet());
    members.add(settings.member());
    var silence = settings.electionTimeout().multipliedBy(SILENCE);
    return new Ours(
        config,
        new NetworkTransport(address(advertised), listen, settings.tls(), members, silence));
  }

  private static ClusterConfig config(StoreSettings settings, Address own, List<Node> peers) {
    var member = new MemberConfig();
    member.setId(MemberId.from(settings.member()));
    member.setAddress(own);
    var nodes = peers.stream().map(Transport::config).toList();
    return new ClusterConfig()
        .setClusterId(StoreSettings.GROUP)
        .setNodeConfig(member)
        .setDiscoveryConfig(new BootstrapDiscoveryConfig().setNodes(nodes))
        .setProtocolConfig(
            new HeartbeatMembershipProtocolConfig()
                .setHeartbeatInterval(settings.heartbeat().multipliedBy(2)));
  }

  private static NodeConfig config(Node node) {
    return new NodeConfig()
        .setId(node.id())
        .setHost(node.address().host())
        .setPort(node.address().port());
  }

  public static Address address(InetSocketAddress address) {
    return Address.from(address.getHostString(), address.getPort());
  }

  /**
   * Tries the address first, because the library hangs if it cannot listen. Also replaces port 0 by
   * a free port.
   */
  private static InetSocketAddress available(InetSocketAddress wanted) {
    long end = System.nanoTime() + NetworkTransport.LEFT_SOCKETS.toNanos();
    while (true) {
      try (var socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(wanted);
        return new InetSocketAddress(wanted.getAddress(), socket.getLocalPort());
      } catch (IOException e) {
        if (System.nanoTime() > end) {
          throw unavailable(wanted, e);
        }
        LockSupport.parkNanos(NetworkTransport.RETRY.toNanos());
      }
    }
  }

  private static StoreOpenException unavailable(InetSocketAddress wanted, IOException e) {
    return new StoreOpenException(
        Reason.ADDRESS,
        "The store cannot listen on "
            + wanted.getHostString()
            + ":"
            + wanted.getPort()
            + ": "
            + e.getMessage()
            + ". Is another Heddle running, or is it another machine's address?",
        e);
  }
}
