package io.heddle.northbound.authority;

import io.heddle.tls.Enrolled;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The files that a join leaves on a host, for hosts that cannot reach a member's HTTP endpoint. */
public final class JoinedHost {
  private JoinedHost() {}

  public static Map<String, String> files(ClusterFolder cluster, String name) throws Exception {
    var pair = CertificateAuthority.pair();
    var until = Instant.now().plus(EnrolmentLimits.CERTIFICATE);
    return Map.of(
        "ca.pem",
        CertificateAuthority.pem("CERTIFICATE", cluster.authority().encoded()),
        "certificate.pem",
        cluster.authority().enrol(Enrolled.Type.HOST, name, List.of(), pair.getPublic(), until),
        "key.pem",
        CertificateAuthority.pem("PRIVATE KEY", pair.getPrivate().getEncoded()),
        "cluster",
        "type host\nname " + name + "\n",
        "heddle-join",
        HostScript.text());
  }
}
