package io.heddle.model.replay;

import com.google.protobuf.Message;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.Chassis;
import io.heddle.v1.Format;
import io.heddle.v1.Precondition;
import io.heddle.v1.Transaction;
import java.util.Optional;

/** The parts of requests that earlier releases refused or ignored. A replay does the same. */
public final class OldRefusals {
  /** No client waits for a replayed entry, so one reason serves for all. */
  private static final Optional<String> REFUSED =
      Optional.of("the format version of this log entry does not allow it");

  private OldRefusals() {}

  /** Returns the transaction without the fields that its release ignored. */
  public static Transaction visible(Transaction transaction, ReplayRules rules) {
    if (!rules.has(OldRule.SMALL_TRANSACTIONS)) {
      return transaction;
    }
    var known = transaction.toBuilder().clearLarge().clearKeepObserved();
    if (rules.has(OldRule.NO_HISTORY)) {
      known.clearOwner().clearConfirmWithinSeconds().clearRollback().clearConfirm();
    }
    return known.build();
  }

  public static Optional<String> of(Precondition precondition, ReplayRules rules) {
    return (precondition.hasConfigurationRevision() && rules.has(OldRule.NO_HISTORY))
            || (precondition.hasRows() && rules.has(OldRule.SINGLE_ROW_PRECONDITIONS))
        ? REFUSED
        : Optional.empty();
  }

  /** Returns the fault of the row's field {@code target}. */
  public static Optional<String> ofTarget(Message row, ReplayRules rules) {
    return rules.has(OldRule.NO_TLS_TARGETS)
            && row instanceof Chassis chassis
            && chassis.getTarget().startsWith("ssl:")
        ? REFUSED
        : Optional.empty();
  }

  /** Returns the fault of a text that begins with a reserved MAC address. */
  public static Optional<String> ofText(Format format, String text, ReplayRules rules) {
    if (!rules.has(OldRule.RESERVED_MACS)
        || (format != Format.MAC_ADDRESS && format != Format.PORT_ADDRESSES)) {
      return Optional.empty();
    }
    return AddressText.mac(text.strip().split(" ", 2)[0])
        .filter(mac -> isReserved(mac.low()))
        .flatMap(mac -> REFUSED);
  }

  /** Returns whether {@link OldRule#RESERVED_MACS} forbids a MAC address (48 bits). */
  public static boolean isReserved(long mac) {
    return (mac & PortAddresses.NEXT_HOPS_MASK) == PortAddresses.NEXT_HOPS;
  }
}
