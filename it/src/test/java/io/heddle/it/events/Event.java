package io.heddle.it.events;

import io.heddle.it.platform.Cloud;
import java.util.List;

/** Something that happens to a cloud, under both controllers alike. */
sealed interface Event {
  /** What a host has lost. */
  enum Damage {
    POWER,
    TUNNELS,
    UPLINK
  }

  /**
   * The platform builds or changes its network.
   *
   * @param nbctl the rows of the step, as arguments of ovn-nbctl
   */
  record Change(Cloud.Step step, List<String> nbctl) implements Event {
    @Override
    public String toString() {
      return step.title();
    }
  }

  /** The provider network gets this equipment, and forgets its addresses. */
  record Equip(Equipment equipment) implements Event {}

  record Loss(String host, Damage damage) implements Event {}

  record Repair(String host, Damage damage) implements Event {}
}
