package io.heddle.northbound.client.doctor;

import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.DhcpOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** How long VMs keep their IPv4 addresses while no member answers. */
final class Leases {
  private Leases() {}

  /** Empty if the member has no rows to show, which other checks report. */
  static Optional<List<DhcpOptions>> read(HeddleClient client) {
    try {
      return Optional.of(
          client.northbound().listStale("DhcpOptions").stream()
              .map(row -> RowText.row(row).as(DhcpOptions.class))
              .toList());
    } catch (StatusRuntimeException unavailable) {
      return Optional.empty();
    }
  }

  static Result check(Optional<List<DhcpOptions>> rows) {
    return new Result(rows.map(Leases::shortest).orElse("not examined"), List.of());
  }

  private static String shortest(List<DhcpOptions> rows) {
    return rows.stream()
        .filter(row -> seconds(row, "lease_time").isPresent())
        .min(Comparator.comparingLong(Leases::reserve))
        .map(
            row ->
                "survive %d min without a controller; those of %s end first"
                    .formatted(reserve(row) / 60, row.getCidr()))
        .orElse("none are given out");
  }

  /** A client renews at T1, by default after half of its lease (RFC 2131 section 4.4.5). */
  private static long reserve(DhcpOptions row) {
    long lease = seconds(row, "lease_time").orElseThrow();
    return lease - seconds(row, "T1").filter(time -> time < lease).orElse(lease / 2);
  }

  private static Optional<Long> seconds(DhcpOptions row, String option) {
    return Optional.of(row.getOptionsOrDefault(option, "").strip())
        .filter(text -> text.matches("[1-9]\\d{0,9}|0[xX]\\p{XDigit}{1,8}"))
        .map(Long::decode);
  }
}
