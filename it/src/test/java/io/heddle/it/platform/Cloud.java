package io.heddle.it.platform;

import java.util.List;
import java.util.Map;

/**
 * A random network with the rows that one platform writes, the changes that the platform makes to
 * it, and the connections that must work after each change.
 *
 * <p>It needs the {@link #HOSTS}, all connected to the physical network {@link #NETWORK}. The
 * machine {@link #OUTSIDE} is the router of that network. The first step builds the rows.
 *
 * @param uplinks the names of its localnet ports, other than {@link #SHARED_UPLINK}
 * @param routes the next hops that the outside needs, by prefix
 */
public record Cloud(
    Platform platform,
    List<Guest> guests,
    List<String> uplinks,
    Map<String, String> routes,
    List<Step> steps) {
  public static final List<String> HOSTS = List.of("hv1", "hv2", "hv3");

  /** The name of the physical network, and of the switch that tenants share in it. */
  public static final String NETWORK = "pub0";

  public static final String SHARED_UPLINK = "ln-" + NETWORK;

  /** The subnet of the physical network. A cloud uses the numbers 140 to 159, a crowd 1 to 40. */
  public static final Net PROVIDER = new Net("198.51.100.", "2001:db8:100::");

  public static final String OUTSIDE = "x0";

  /** The number of {@link #OUTSIDE} in {@link #PROVIDER}. */
  public static final int UPSTREAM = 254;

  /** The addresses that {@link #OUTSIDE} has behind its router. */
  public static final List<String> FAR = List.of("198.18.0.9", "2001:db8:fa0::9");

  /** The port on which all machines listen, by TCP and UDP. */
  public static final int SERVED = 8080;

  /** The port of the backends of load balancers. */
  public static final int BACKEND = 8081;

  /** An IPv4 network of 256 addresses and an IPv6 network, by the beginnings of their addresses. */
  public record Net(String ipv4, String ipv6) {
    public String ip(boolean six, int number) {
      return (six ? ipv6 : ipv4) + number;
    }

    public String prefix(boolean six) {
      return six ? ipv6 + "/64" : ipv4 + "0/24";
    }

    public String withLength(boolean six, int number) {
      return ip(six, number) + (six ? "/64" : "/24");
    }
  }

  /**
   * A VM or container, named as its port. Its router has the number 1.
   *
   * @param host where it starts
   */
  public record Guest(String name, String mac, Net net, int number, String host) {
    public String ip(boolean six) {
      return net.ip(six, number);
    }
  }

  /**
   * A connection.
   *
   * @param seenSource the client's address as the server sees it
   * @param seenDestination the server's own address, where it gets the packets at {@code seenPort}
   * @param allowed otherwise no packet may arrive
   */
  public record Path(
      boolean udp,
      String client,
      String source,
      String destination,
      int port,
      String server,
      String seenSource,
      String seenDestination,
      int seenPort,
      boolean allowed) {}

  /**
   * A change.
   *
   * @param rows commands of packet files, only for northbound rows; see {@link NbctlSteps}
   * @param moves the new hosts of guests, which move after the rows have changed
   * @param takeovers by address, the guest that takes it from any other and announces it
   * @param paths new connections
   * @param surviving the TCP paths of the previous step whose open connections must continue, even
   *     if the server sends first. OVN keeps them only in steps without moves
   */
  public record Step(
      String title,
      List<String> rows,
      Map<String, String> moves,
      Map<String, String> takeovers,
      List<Path> paths,
      List<Path> surviving) {}

  /** Draws a cloud with all its rows. Four consecutive seeds have the four platforms. */
  public static Cloud of(long seed) {
    var sketch = new Sketch(seed, 0, /* alone= */ true);
    sketch.externalSwitch(NETWORK, SHARED_UPLINK);
    return sketch.draw();
  }

  /**
   * Draws a cloud beside other tenants, who have created the switch {@link #NETWORK}.
   *
   * @param vlan the tag of its localnet port, or 0
   */
  public static Cloud beside(long seed, int vlan) {
    return new Sketch(seed, vlan, /* alone= */ false).draw();
  }
}
