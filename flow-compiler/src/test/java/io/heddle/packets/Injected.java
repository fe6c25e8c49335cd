package io.heddle.packets;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;

/** A packet that the controller sends into a host's pipeline: the command {@code inject}. */
public record Injected(String host, Injection injection) {
  static Injected parse(String command) {
    int packetAt = Script.packetAt(command);
    var words = List.of(command.substring(0, packetAt).strip().split(" +", -1));
    var registers = new HashMap<Field, Bits>();
    for (var register : words.subList(4, words.size())) {
      var parts = register.split("[=:]", 3);
      long high = parts.length > 2 ? Long.parseUnsignedLong(parts[1], 16) : 0;
      long low = Long.parseUnsignedLong(parts[parts.length - 1], 16);
      registers.put(Field.valueOf(parts[0]), new Bits(high, low));
    }
    var packet = Packet.parse(command.substring(packetAt));
    return new Injected(
        words.get(2), new Injection(packet, registers, Stage.valueOf(words.get(3))));
  }

  public String command() {
    var registers =
        injection.registers().entrySet().stream()
            .map(register -> register.getKey().name() + "=" + hex(register.getValue()) + " ")
            .sorted()
            .collect(Collectors.joining());
    return "inject at %s %s %s%s"
        .formatted(host, injection.stage().name(), registers, injection.packet());
  }

  private static String hex(Bits value) {
    return (value.high() == 0 ? "" : Long.toHexString(value.high()) + ":")
        + Long.toHexString(value.low());
  }
}
