package io.heddle.model.host;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.NbGlobal;
import java.util.Optional;

/**
 * IPsec for the tunnels between hosts, which {@code NbGlobal.ipsec} requires. Heddle only names the
 * other end in each tunnel's options; ovs-monitor-ipsec on the host does the rest, so no key passes
 * the controller.
 */
public final class Encryption {
  /** The key in {@code Chassis.other_config} that is "true" if the host has its certificate. */
  public static final String CERTIFICATE = "ipsec-certificate";

  private Encryption() {}

  /**
   * A reason why the tunnel packets of a host would stay in clear text.
   *
   * <p>Both texts are parts of sentences for operators.
   */
  public enum Obstacle {
    USERSPACE(
        "its userspace datapath bypasses the kernel's IPsec",
        "use the datapath type system, or set ipsec=false"),
    NO_CERTIFICATE(
        "it has no certificate",
        "set other_config:certificate, private_key and ca_cert of its Open_vSwitch row, and run"
            + " ovs-monitor-ipsec there");

    private final String reason;
    private final String remedy;

    Obstacle(String reason, String remedy) {
      this.reason = reason;
      this.remedy = remedy;
    }

    public String reason() {
      return reason;
    }

    public String remedy() {
      return remedy;
    }
  }

  public static boolean isRequired(Snapshot snapshot) {
    return snapshot.rows(NbGlobal.class).values().stream()
        .anyMatch(row -> row.as(NbGlobal.class).getIpsec());
  }

  /** Returns why a chassis cannot encrypt. A remote chassis is left to its own controller. */
  public static Optional<Obstacle> obstacle(Chassis chassis) {
    if (RemoteChassis.is(chassis)) {
      return Optional.empty();
    }
    if (!chassis.getOtherConfigOrDefault(CERTIFICATE, "").equals("true")) {
      return Optional.of(Obstacle.NO_CERTIFICATE);
    }
    return Optional.of(Obstacle.USERSPACE)
        .filter(o -> chassis.getOtherConfigOrDefault("datapath-type", "").equals("netdev"));
  }
}
