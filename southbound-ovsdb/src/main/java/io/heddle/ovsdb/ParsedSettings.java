package io.heddle.ovsdb;

import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.host.JoinRequest;
import java.util.Optional;

/** The last {@link JoinRequest} of a host. Each of its changes needs one, but few change it. */
final class ParsedSettings {
  private record Parsed(OpenVSwitch row, JoinRequest request) {}

  private Optional<Parsed> last = Optional.empty();

  /** Returns the same as {@link JoinRequest#of}. */
  JoinRequest of(OpenVSwitch row) {
    if (last.isEmpty() || !last.get().row().equals(row)) {
      last = Optional.of(new Parsed(row, JoinRequest.of(row)));
    }
    return last.get().request();
  }
}
