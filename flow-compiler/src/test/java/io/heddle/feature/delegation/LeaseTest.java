package io.heddle.feature.delegation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.dhcp.Message6;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaseTest {
  private static final String GRANTED = Server.TIMES + Server.PREFIX;

  private final Lease lease = new Lease(0x0e00_0000_0001L, 7, Optional.empty(), 0);

  private Message6 at(long seconds, int type) {
    var message = lease.tick(seconds * 1000).orElseThrow();
    assertEquals(type, message.type());
    return message;
  }

  private void bind(String association) {
    lease.heard(Server.answer(at(0, Message6.SOLICIT), association), 0);
    lease.heard(Server.answer(at(0, Message6.REQUEST), association), 0);
  }

  @Test
  void renewsThenRebindsThenBeginsAgain() {
    bind(GRANTED);
    assertEquals(Optional.of("2001:db8:77::/64"), lease.grant().map(Grant::text));
    assertEquals(Optional.empty(), lease.tick(899_000));
    var renew = at(900, Message6.RENEW);
    assertEquals("000300010e0000000001", Server.option(Message6.CLIENT_ID, renew));
    assertEquals(Server.ID, Server.option(Message6.SERVER_ID, renew));
    lease.heard(Server.answer(renew, GRANTED), 900_000);
    assertEquals(Optional.empty(), lease.tick(1_799_000));
    at(1_800, Message6.RENEW);
    assertEquals("", Server.option(Message6.SERVER_ID, at(2_400, Message6.REBIND)));
    at(4_899, Message6.REBIND);
    at(4_900, Message6.SOLICIT);
    assertEquals(Optional.empty(), lease.grant());
    assertFalse(lease.isOverdue(4_901_000));
    assertTrue(lease.isOverdue(4_930_000));
  }

  @Test
  void repeatsItsMessagesWithGrowingPauses() {
    var times = LongStream.range(0, 30).filter(second -> lease.tick(second * 1000).isPresent());
    assertEquals(List.of(0L, 1L, 3L, 7L, 15L, 23L), times.boxed().toList());
  }

  @Test
  void choosesTimesThatTheServerLeavesOpen() {
    bind("0".repeat(16) + Server.PREFIX);
    assertEquals(Optional.empty(), lease.tick(1_499_000));
    at(1_500, Message6.RENEW);
    at(2_400, Message6.REBIND);
  }

  @Test
  void getsAnotherPrefixFromAServerThatHasForgottenIt() {
    bind(GRANTED);
    lease.heard(Server.answer(at(900, Message6.RENEW), Server.TIMES + Server.NO_BINDING), 900_000);
    var other = GRANTED.replace("0077", "0078");
    lease.heard(Server.answer(at(901, Message6.SOLICIT), other), 901_000);
    lease.heard(Server.answer(at(901, Message6.REQUEST), other), 901_000);
    assertEquals(Optional.of("2001:db8:78::/64"), lease.grant().map(Grant::text));
  }

  @Test
  void ignoresOffersThatAreMalformedOrForOthers() {
    var solicit = at(0, Message6.SOLICIT);
    for (int length = 0; length < GRANTED.length(); length += 2) {
      lease.heard(Server.answer(solicit, GRANTED.substring(0, length)), 0);
    }
    lease.heard(Server.answer(solicit, GRANTED.replace("0fa040", "0fa081")), 0);
    lease.heard(Server.answer(solicit, GRANTED.replace("0fa0", "0001")), 0);
    var neighbour = new Lease(0x0e00_0000_0002L, 7, Optional.empty(), 0);
    lease.heard(Server.answer(neighbour.tick(0).orElseThrow(), GRANTED), 0);
    at(1, Message6.SOLICIT);
  }
}
