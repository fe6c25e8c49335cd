package io.heddle.model.host;

import io.heddle.model.net.TunnelType;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * Chassis that another controller manages: hosts of OVN, or of another zone. Heddle has no
 * connection with them. Its hosts have Geneve tunnels to them, and use OVN's dialect there.
 */
public final class RemoteChassis {
  /** The key in {@code other_config} that makes a chassis remote, as in ovn-sb(5). */
  public static final String KEY = DerivedIndexes.REMOTE;

  /** The key in {@code external_ids} that chooses the dialect for a chassis that is not remote. */
  public static final String DIALECT = DerivedIndexes.DIALECT;

  /** The value of {@link #DIALECT} for OVN's. */
  public static final String OVN = "ovn";

  /** The option of a port with the tunnel key of OVN's port "cr-NAME". */
  public static final String REDIRECT_KEY = "redirect-tnl-key";

  /** The option of a transit router's port with the remote chassis at its other end. */
  public static final String TRANSIT_KEY = "requested-chassis";

  /** The type of switch ports that are on their requested chassis without an interface. */
  public static final String PORT_TYPE = "remote";

  /** The field of such a port with its chassis, if no option requests one. */
  public static final String BINDING = "remote_chassis";

  /** Stands for the OpenFlow ports that a chassis has not reported: the last valid number. */
  public static final int UNKNOWN_OFPORT = 0xfeff;

  /** The largest tunnel key of a port in OVN. */
  public static final int LAST_KEY = 0x7fff;

  private RemoteChassis() {}

  /** Returns whether another controller manages the chassis. */
  public static boolean is(Chassis chassis) {
    return chassis.getOtherConfigOrDefault(KEY, "").equalsIgnoreCase("true");
  }

  public static boolean is(Row chassis) {
    return is(chassis.as(Chassis.class));
  }

  /** The same for a chassis that need not exist. */
  public static boolean is(UUID chassis, RowSource rows) {
    return rows.row(Chassis.class, chassis).filter(RemoteChassis::is).isPresent();
  }

  /**
   * Returns whether other hosts use OVN's dialect with the chassis. If that holds before and after
   * it changes its controller, the flows of other hosts stay the same.
   */
  public static boolean speaksOvn(Chassis chassis) {
    return is(chassis) || chassis.getExternalIdsOrDefault(DIALECT, "").equals(OVN);
  }

  /** The same for a chassis that need not exist. */
  public static boolean speaksOvn(UUID chassis, RowSource rows) {
    return rows.row(Chassis.class, chassis)
        .filter(row -> speaksOvn(row.as(Chassis.class)))
        .isPresent();
  }

  /** Returns whether any chassis {@linkplain #speaksOvn(Chassis) speaks OVN's dialect}. */
  static boolean anySpeaksOvn(AllRows snapshot) {
    return !snapshot.index(Chassis.class, KEY, "true").isEmpty()
        || !snapshot.index(Chassis.class, DIALECT, OVN).isEmpty();
  }

  /** Returns the chassis that Heddle manages, which are all but the remote ones. */
  public static List<Row> others(AllRows snapshot) {
    return snapshot.rows(Chassis.class).values().stream().filter(row -> !is(row)).toList();
  }

  /**
   * Returns whether hosts may have a tunnel to an endpoint. OVN divides the VNI of VXLAN between
   * network and port, so each side would deliver the other's packets into a wrong network.
   */
  public static boolean allows(Encap encap, RowSource rows) {
    return encap.getType().equals(TunnelType.GENEVE.toString())
        || !is(UUID.fromString(encap.getChassis()), rows);
  }

  /** Returns the valid {@link #REDIRECT_KEY} in the options of a port. */
  public static OptionalInt redirectKey(Map<String, String> options) {
    var text = options.getOrDefault(REDIRECT_KEY, "");
    return text.matches("[1-9][0-9]{0,4}") && Integer.parseInt(text) <= LAST_KEY
        ? OptionalInt.of(Integer.parseInt(text))
        : OptionalInt.empty();
  }

  /** Returns the remote chassis with this name, or else with this hostname. */
  public static Optional<UUID> named(String name, RowSource rows) {
    var named = rows.index(Chassis.class, "name", name);
    var all = named.isEmpty() ? rows.index(Chassis.class, "hostname", name) : named;
    return all.stream().sorted().filter(chassis -> is(chassis, rows)).findFirst();
  }

  /**
   * Returns the claim that stands for a port of type {@link #PORT_TYPE}. No row is stored for it.
   *
   * @param requested names or hostnames; as in OVN, the first one counts
   */
  static Optional<Row> claim(String port, List<String> requested, RowSource rows) {
    return requested.stream()
        .limit(1)
        .flatMap(name -> named(name, rows).stream())
        .findFirst()
        .map(
            chassis ->
                new Row(
                    chassis,
                    PortBinding.newBuilder()
                        .setLogicalPort(port)
                        .setChassis(chassis.toString())
                        .setOfport(UNKNOWN_OFPORT)
                        .build(),
                    0,
                    0));
  }
}
