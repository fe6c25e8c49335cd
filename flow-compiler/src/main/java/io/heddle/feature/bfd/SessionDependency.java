package io.heddle.feature.bfd;

import io.heddle.framework.flow.IpAddress;
import java.util.UUID;

/** A fact on which the owner of a session depends. */
sealed interface SessionDependency {
  /** The switches that a switch is linked with, and the chassis with its physical network. */
  record Segment(UUID logicalSwitch) implements SessionDependency {}

  /** The ports of a switch that have an address, and their chassis. */
  record Address(UUID logicalSwitch, IpAddress ip) implements SessionDependency {}

  /** The ports of a switch that accept frames for unknown addresses, and their chassis. */
  record Unknown(UUID logicalSwitch) implements SessionDependency {}

  /** The name of a chassis. */
  record Host(UUID chassis) implements SessionDependency {}
}
