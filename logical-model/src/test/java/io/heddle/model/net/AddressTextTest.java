package io.heddle.model.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import inet.ipaddr.MACAddressString;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.v1.Format;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Common notations have a parser of their own, which must agree with the library's. */
class AddressTextTest {
  private static final int ROUNDS = Depth.choose(20_000, 200_000);

  private final Random random = new Random(Rotation.seed("AddressTextTest"));

  @Test
  void parsesIpAddressesLikeTheLibrary() {
    int right = 0;
    for (int i = 0; i < ROUNDS; i++) {
      var text = damaged(number() + "." + number() + "." + number() + "." + number());
      var read = AddressText.address(text);
      assertEquals(AddressText.byLibrary(text), read, text);
      right += read.isPresent() ? 1 : 0;
    }
    assertEquals(0.5, (double) right / ROUNDS, 0.3);
  }

  /** A number that is mostly from 0 to 255. */
  private String number() {
    return Integer.toString(random.nextInt(random.nextInt(20) == 0 ? 1_000 : 256));
  }

  private String damaged(String text) {
    if (random.nextInt(3) > 0) {
      return text;
    }
    int at = random.nextInt(text.length());
    var instead = random.nextBoolean() ? "0" : "";
    return text.substring(0, at) + instead + text.substring(at + random.nextInt(2));
  }

  @Test
  void parsesMacAddressesLikeTheLibrary() {
    for (int i = 0; i < ROUNDS / 10; i++) {
      var text =
          random
              .ints(6, 0, 256)
              .mapToObj(one -> "%02x".formatted(one))
              .collect(Collectors.joining(":"));
      long bits = new MACAddressString(text).getAddress().longValue();
      assertEquals(Optional.of(Address.mac(bits)), AddressText.mac(text), text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:0:0:0:0:1", "0A:00:00:00:00:01", "0a:0:00:00:00:01"})
  void otherMacAddresses(String text) {
    assertEquals(Optional.of(Address.mac(0x0a00_0000_0001L)), AddressText.mac(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0ccccccccccccccccc:0:0:0:0:1",
        "1.2.0b_____________________.4",
        "1.2.3._b/111111111111111111111111"
      })
  void refusesOverlongParts(String text) {
    assertEquals(Optional.empty(), AddressText.mac(text));
    assertEquals(Optional.empty(), AddressText.address(text));
    assertTrue(Formats.fault(Format.OVSDB_TARGET, "tcp:" + text + ":80").isPresent());
  }
}
