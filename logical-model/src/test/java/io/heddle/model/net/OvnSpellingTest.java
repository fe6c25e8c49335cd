package io.heddle.model.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.Format;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Notations that OVN accepts and Heddle's own API refuses. */
class OvnSpellingTest {
  private static final String MAC = "0a:00:00:00:00:01";

  private static Optional<OvnSpelling> read(Format format, String text) {
    assertTrue(Formats.fault(format, text).isPresent(), text + " needs no other reading");
    var spelling = OvnSpelling.of(format, text);
    spelling.ifPresent(s -> assertEquals(Optional.empty(), Formats.fault(format, s.text())));
    return spelling;
  }

  @ParameterizedTest
  @CsvSource({
    "MAC 10.0.0.2/24,MAC 10.0.0.2,true",
    "MAC 10.0.0.2/255.255.255.0 fd00::2/64,MAC 10.0.0.2 fd00::2,true",
    "MAC fd00::2/ffff:ffff::,MAC fd00::2,true",
    "'MAC\t10.0.0.2\t10.0.0.3 ',MAC 10.0.0.2 10.0.0.3,true",
    "'MAC\tdynamic',MAC dynamic,true",
    "MAC 010.000.000.002,MAC 10.0.0.2,true",
    "'dynamic\t10.0.0.2',dynamic 10.0.0.2,true",
    "dynamic10.0.0.2,dynamic 10.0.0.2,true",
    "'MAC 10.0.0.2,10.0.0.3',MAC 10.0.0.2,false",
    "'MAC,10.0.0.2',MAC,false",
    "MAC;10.0.0.2,MAC,false",
    "MAC 10.0.0.2; fd00::2,MAC 10.0.0.2,false",
    "MAC 10.0.0.2/33,MAC,false",
    "MAC 10.0.0.2/255.0.255.0,MAC,false",
    "MAC 10.0.0.2/,MAC 10.0.0.2,false",
    "MAC 10.0.0.300 10.0.0.3,MAC,false",
    "MAC 10.0.0.2 dynamic,MAC 10.0.0.2,false",
    "MAC fe80::1%eth0,MAC fe80::1,false",
    "MAC nonsense,MAC,false"
  })
  void addressesOfPorts(String text, String reading, boolean complete) {
    assertEquals(
        Optional.of(new OvnSpelling(reading.replace("MAC", MAC), complete)),
        read(Format.PORT_ADDRESSES, text.replace("MAC", MAC)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.0.0.2",
        "Unknown",
        "DYNAMIC",
        "unknown 10.0.0.2",
        "dynamic 10.0.0.2/24",
        "dynamic 10.0.0.2,10.0.0.3",
        "dynamic nonsense",
        "0a-00-00-00-00-01 10.0.0.2",
        "01:00:5e:00:00:01 10.0.0.2/24"
      })
  void invalidAddressesOfPorts(String text) {
    assertEquals(Optional.empty(), read(Format.PORT_ADDRESSES, text));
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1,10.0.0.1/32",
    "10.0.0.1/255.255.255.0,10.0.0.1/24",
    "fd00::1,fd00::1/128",
    "fd00::1/ffff:ffff:ffff:ffff::,fd00::1/64",
    "' 10.0.0.1/24',10.0.0.1/24"
  })
  void networksOfRouterPorts(String text, String reading) {
    assertEquals(Optional.of(new OvnSpelling(reading, true)), read(Format.IP_INTERFACE, text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1/24 ", "10.0.0.1/33", "10.0.0.1,10.0.0.2", "dead", "10.0.0"})
  void invalidNetworksOfRouterPorts(String text) {
    assertEquals(Optional.empty(), read(Format.IP_INTERFACE, text));
  }
}
