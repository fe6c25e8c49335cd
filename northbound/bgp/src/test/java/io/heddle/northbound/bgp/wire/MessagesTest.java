package io.heddle.northbound.bgp.wire;

import static io.heddle.northbound.bgp.wire.Hex.USUAL;
import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Community;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.bgp.wire.Message.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The wire format, and what RFC 7606 says about each kind of damage. */
class MessagesTest {
  private static final Set<AddressFamily> BOTH = Set.of(AddressFamily.IPV4, AddressFamily.IPV6);
  private static final Encoding INTERNAL = new Encoding(BOTH, Set.of(), true, false, true);
  private static final Encoding OLD_EXTERNAL = new Encoding(BOTH, Set.of(), false, false, false);
  private static final String ROUTE = "18 cb0071";

  private static Message read(String hex, Encoding encoding) throws MalformedException {
    return Messages.read(ByteBuffer.wrap(Hex.bytes(hex)), encoding);
  }

  private static Entry entry(String network, int pathId) {
    return new Entry(new Nlri.Unicast(Prefix.parseNetwork(network).orElseThrow()), pathId);
  }

  private static Attributes via(String address) {
    return Attributes.via(AddressText.address(address).orElseThrow());
  }

  @ParameterizedTest
  @CsvSource({
    "ORIGIN of 3, 40 01 01 03  40 02 00  40 03 04 c63364fe",
    "ORIGIN marked as optional, c0 01 01 00  40 02 00  40 03 04 c63364fe",
    "no NEXT_HOP, 40 01 01 00  40 02 00",
    "no AS_PATH, 40 01 01 00  40 03 04 c63364fe",
    "a long NEXT_HOP, 40 01 01 00  40 02 00  40 03 05 c63364fe00",
    "a segment without numbers, 40 01 01 00  40 02 02 02 00  40 03 04 c63364fe",
    "a segment that overruns, 40 01 01 00  40 02 06 02 02 0000fde9  40 03 04 c63364fe",
    "AS 0, 40 01 01 00  40 02 06 02 01 00000000  40 03 04 c63364fe",
    "a short MULTI_EXIT_DISC, " + USUAL + " 80 04 02 0001",
    "a short LOCAL_PREF, " + USUAL + " 40 05 02 0001",
    "empty COMMUNITIES, " + USUAL + " c0 08 00",
    "odd EXTENDED_COMMUNITIES, " + USUAL + " c0 10 04 00000000",
    "odd LARGE_COMMUNITY, " + USUAL + " c0 20 04 00000000",
    "odd CLUSTER_LIST, " + USUAL + " 80 0a 01 00",
    "an attribute that overruns the list, " + USUAL + " c0 08 08 0000"
  })
  void aDamagedAttributeWithdrawsTheRoutes(String what, String attributes)
      throws MalformedException {
    var update = (Message.Update) read(update("", attributes, ROUTE), INTERNAL);
    assertEquals(List.of(entry("203.0.113.0/24", 0)), update.withdrawn(), what);
    assertEquals(List.of(), update.reached(), what);
    assertTrue(update.fault().isPresent(), what);
  }

  @ParameterizedTest
  @CsvSource({
    "ATOMIC_AGGREGATE with a value, 40 06 01 00",
    "a short AGGREGATOR, c0 07 01 00",
    "a second NEXT_HOP, 40 03 04 01010101",
    "an unknown optional attribute with a long length, d0 63 0002 abcd"
  })
  void otherAttributesAreDiscarded(String what, String attribute) throws MalformedException {
    var update = (Message.Update) read(update("", USUAL + attribute, ROUTE), INTERNAL);
    assertEquals(via("198.51.100.254"), update.reached().get(0).path().attributes(), what);
  }

  @ParameterizedTest
  @CsvSource({
    "3/10, 2, 0000 0000 21 0a00000000",
    "3/10, 2, 0002 180a 0000",
    "3/1, 2, 0009 0000",
    "3/1, 2, 0000 000c 80 0f 03 000201 80 0f 03 000201",
    "3/9, 2, 0000 000c 80 0e 09 000201 04 01010101 00",
    "3/2, 2, 0000 0003 40 63 00",
    "1/2, 4, 00",
    "1/2, 2, 00",
    "1/3, 9, 00",
    "2/1, 1, 03 fde9 005a c00002fe 00",
    "2/6, 1, 04 fde9 0002 c00002fe 00",
    "2/3, 1, 04 fde9 005a 00000000 00",
    "2/0, 1, 04 fde9 005a c00002fe 04 02 02 41 04"
  })
  void routesThatCannotBeFoundEndTheSession(String codes, int type, String body) {
    var notification =
        assertThrows(MalformedException.class, () -> read(Hex.message(type, body), INTERNAL))
            .notification();
    assertEquals(codes, notification.code() + "/" + notification.subcode());
  }

  @Test
  void oldSpeakersGetFourByteNumbersInAnAttributeOfTheirOwn() throws MalformedException {
    var path = Path.external(via("198.51.100.1"), 4_200_000_001L);
    var expected =
        update(
            "",
            "40 01 01 00  40 02 04 02 01 5ba0  40 03 04 c6336401  c0 11 06 02 01 fa56ea01",
            ROUTE);
    var written =
        new UpdateWriter(OLD_EXTERNAL)
            .announce(AddressFamily.IPV4, path, List.of(entry("203.0.113.0/24", 0)));
    assertEquals(List.of(expected), written.stream().map(HexFormat.of()::formatHex).toList());
    assertEquals(path, ((Message.Update) read(expected, OLD_EXTERNAL)).reached().get(0).path());
  }

  @Test
  void ofTwoIpv6NextHopsTheGlobalOneCounts() throws MalformedException {
    var hops = "20010db8" + "00".repeat(11) + "01" + "fe80" + "00".repeat(13) + "01";
    var update =
        (Message.Update)
            read(
                update(
                    "",
                    "80 0e 2a 0002 01 20 " + hops + " 00 20 20010db9  40 01 01 00  40 02 00",
                    ""),
                INTERNAL);
    assertEquals(via("2001:db8::1"), update.reached().get(0).path().attributes());
    assertEquals(List.of(entry("2001:db9::/32", 0)), update.reached().get(0).entries());
  }

  @Test
  void manyRoutesAreSplitIntoFullMessages() throws MalformedException {
    var encoding = new Encoding(BOTH, BOTH, true, true, true);
    var entries =
        IntStream.range(0, 1000).mapToObj(i -> entry("2001:db8::%x/128".formatted(i), i)).toList();
    var communities =
        IntStream.range(0, 128)
            .mapToObj(i -> Community.parse("4200000000:1:" + i).orElseThrow())
            .toList();
    var path = Path.internal(via("2001:db8::1").withCommunities(communities), 100);
    var found = new ArrayList<Entry>();
    var messages = new UpdateWriter(encoding).announce(AddressFamily.IPV6, path, entries);
    for (var message : messages) {
      var reach =
          ((Message.Update) Messages.read(ByteBuffer.wrap(message), encoding)).reached().get(0);
      assertEquals(path, reach.path());
      found.addAll(reach.entries());
    }
    assertEquals(entries, found);
    assertTrue(messages.get(0).length > 4096 - 21 - 4);
  }
}
