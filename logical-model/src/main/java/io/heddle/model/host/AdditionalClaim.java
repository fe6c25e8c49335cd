package io.heddle.model.host;

import io.heddle.model.host.PortClaims.Requested;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.PortBinding;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * An interface of a port with several requested chassis, on another one than the chassis of its
 * {@link PortClaims#holder}. It sends and receives the port's frames as well (ovn-nb(5)). Without
 * requested chassis, it is an interface that is {@link PortClaims#waiting}.
 *
 * @param waiting whether no row shows yet that its VM has announced itself there, as
 *     options:activation-strategy demands. Its host blocks it until the announcement
 * @param barred whether the port is a container that may not be there
 */
public record AdditionalClaim(PortBinding claim, boolean waiting, boolean barred) {
  /**
   * Returns those of a port that has a holder, at most one for each chassis. A container has those
   * of its VM. The parameters are those of {@link PortClaims#of(String, String, Requested,
   * RowSource)}.
   */
  public static List<AdditionalClaim> of(
      String port, String carrier, Requested requested, RowSource rows) {
    var vm =
        carrier.equals(port)
            ? requested
            : PortClaims.requestedFor(carrier, rows).orElse(Requested.ANYWHERE);
    if (vm.chassis().size() == 1) {
      return List.of();
    }
    var chassis = new HashSet<String>();
    var claims = PortClaims.of(carrier, carrier, vm, rows);
    var served =
        vm.chassis().isEmpty()
            ? Stream.concat(claims.holder().stream(), claims.waiting(vm).stream())
            : claims.accepted().stream();
    return served
        .filter(claim -> claim.as(PortBinding.class).getOfport() != 0)
        .filter(claim -> chassis.add(claim.as(PortBinding.class).getChassis()))
        .skip(1)
        .map(
            claim ->
                new AdditionalClaim(
                    claim.as(PortBinding.class),
                    !isActive(claim, vm, rows),
                    !allows(requested, claim, rows)))
        .toList();
  }

  private static boolean isActive(Row claim, Requested vm, RowSource rows) {
    return !vm.chassis().isEmpty()
        && (vm.announcements().isEmpty()
            || claim.as(PortBinding.class).getArrival() != 0
            || PortClaims.isOf(vm.chassis().get(0), claim, rows));
  }

  private static boolean allows(Requested requested, Row claim, RowSource rows) {
    return requested.chassis().isEmpty()
        || requested.chassis().stream().anyMatch(name -> PortClaims.isOf(name, claim, rows));
  }
}
