package io.heddle.packets;

import io.heddle.model.net.Address;
import io.heddle.model.net.ChassisMacs;
import io.heddle.packets.Script.Entry;
import io.heddle.runtime.Threshold;
import io.heddle.v1.Chassis;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Plays a file as if its network were large. */
final class LoweredThresholdsReplay extends Replay {
  /** The result of two rules with the same priority is undefined (ovn-nb(5)). */
  private static final String UNDEFINED =
      "ambiguous: .*conflicts=\\[table=\\S+ \\S+ priority=\\S+ \\S*conj_id=.*";

  private LoweredThresholdsReplay(Script script) {
    super(script, Installation.NEW);
  }

  static List<String> faults(Script script) {
    Threshold.lower(EnumSet.allOf(Threshold.class));
    try {
      return new LoweredThresholdsReplay(script).play();
    } finally {
      Threshold.lower(Set.of());
    }
  }

  @Override
  boolean compares(Entry question) {
    return question.sends();
  }

  @Override
  void ask(Entry question) {
    var expected = question.expected().stream().map(this::inLargeBlock).toList();
    var command = inLargeBlock(question.command());
    try {
      super.ask(new Entry(question.number(), question.line(), command, expected));
    } catch (AssertionError fault) {
      if (!(fault.getCause() instanceof IllegalArgumentException cause
          && cause.getMessage().matches(UNDEFINED))) {
        throw fault;
      }
    }
  }

  /** Hosts now take the MAC address for the second router of a VLAN from their other block. */
  private String inLargeBlock(String line) {
    var text = line;
    for (var macs : scene.snapshot().values(Chassis.class).map(ChassisMacs::of).toList()) {
      var second =
          macs.blocks().stream().map(block -> Address.mac(block.first() + 1).toString()).toList();
      text = text.replace(second.get(0), second.get(1));
    }
    return text;
  }
}
