package io.heddle.feature.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogWriterTest {
  private static final String IPV4 = "eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 ";
  private static final String MACS = "dl_src=0a:00:00:00:00:01,dl_dst=0a:00:00:00:00:02,";

  private final MemoryStore store = new MemoryStore();
  private final List<String> lines = new ArrayList<>();
  private LogWriter writer;

  @BeforeEach
  void fill() {
    commit(Edit.put(LogicalSwitch.newBuilder().setName("s1").build()));
    writer = new LogWriter(store, lines::add);
  }

  @AfterEach
  void close() {
    writer.close();
  }

  private void commit(Operation... operations) {
    var outcome = store.commit(Edit.observation(operations)).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }

  private static Acl.Builder rule() {
    return Acl.newBuilder()
        .addSwitches("s1")
        .setDirection("to-lport")
        .setAction("drop")
        .setMatch("ip")
        .setLog(true);
  }

  private UUID uuid() {
    return store.snapshot().rows(Acl.class).keySet().iterator().next();
  }

  private List<String> written(String packet) {
    return written(packet, Bits.ZERO);
  }

  private List<String> written(String packet, Bits flags) {
    lines.clear();
    int key =
        store.snapshot().rows(Acl.class).values().stream()
            .findFirst()
            .map(row -> row.as(Acl.class).getAclKey())
            .orElse(1);
    var limit = new Action.Punt(Punt.LOGGED_ENTERING).limit();
    var why = new Action.Punt(Punt.LOGGED_ENTERING, limit, key);
    var place = Map.of(Field.DATAPATH, Bits.of(1), Field.FLAGS, flags);
    writer.punted(new UUID(0, 1), new PuntedPacket(why, Packet.parse(packet), place), back -> {});
    return List.copyOf(lines);
  }

  @Test
  void namesTheRuleAndThePacket() {
    commit(Edit.put(rule().setName("no ssh").setSeverity("alert").build()));
    assertEquals(
        List.of(
            "name=\"no ssh\", verdict=drop, severity=alert, switch=\"s1\", direction=to-lport: tcp,"
                + MACS
                + "nw_src=10.0.0.1,nw_dst=10.0.0.2,nw_ttl=64,tp_src=4000,tp_dst=22,tcp_flags=syn"),
        written(IPV4 + "tcp 4000 > 22"));
  }

  @Test
  void leavesOutRepliesThatAreJudgedAsRequests() {
    commit(Edit.put(rule().build()));
    assertEquals(List.of(), written(IPV4 + "tcp 4000 > 22", Flag.REVERSED.bit()));
  }

  @Test
  void namesARuleWithoutANameByItsUuid() {
    commit(Edit.put(rule().setAction("allow-related").build()));
    var line = written(IPV4 + "icmp echo").get(0);
    var start = "name=\"" + uuid() + "\", verdict=allow, severity=info, switch=\"s1\", ";
    assertEquals(start, line.substring(0, start.length()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ip 10.0.0.1 > 10.0.0.2 ttl 3 icmp echo | icmp,~nw_src=10.0.0.1,nw_dst=10.0.0.2,nw_ttl=3,icmp_type=8,icmp_code=0
          ip 10.0.0.1 > 10.0.0.2 proto 47        | ip,~nw_src=10.0.0.1,nw_dst=10.0.0.2,nw_proto=47,nw_ttl=64
          ip6 fd00::1 > fd00::2 udp 5 > 6        | udp6,~ipv6_src=fd00::1,ipv6_dst=fd00::2,nw_ttl=64,tp_src=5,tp_dst=6
          ip6 fd00::1 > fd00::2 icmp reply       | icmp6,~ipv6_src=fd00::1,ipv6_dst=fd00::2,nw_ttl=64,icmp_type=129,icmp_code=0
          vlan 5 ip 10.0.0.1 > 10.0.0.2 sctp 5 > 6 | sctp,dl_vlan=5,~nw_src=10.0.0.1,nw_dst=10.0.0.2,nw_ttl=64,tp_src=5,tp_dst=6
          arp request who-has 10.0.0.2 tell 10.0.0.1 | arp,~arp_spa=10.0.0.1,arp_tpa=10.0.0.2,arp_op=1
          type 0x1234 data 00                    | dl_type=0x1234,~
          """)
  void describesEachKindOfPacket(String packet, String headers) {
    commit(Edit.put(rule().build()));
    var line = written("eth 0a:01 > 0a:02 " + packet).get(0);
    var expected = headers.replace("~", MACS).replaceAll(",$", "");
    assertEquals(expected, line.substring(line.indexOf("to-lport: ") + 10));
  }

  /** Names are chosen by users, who must not be able to write lines of their own. */
  @Test
  void escapesNames() {
    assertEquals("\"a b\u00fc\"", LogLine.quoted("a b\u00fc"));
    assertEquals("\"\\\", verdict=allow\\\\\"", LogLine.quoted("\", verdict=allow\\"));
    assertEquals(
        "\"\\u000a\\u000d\\u0085\\u2028\\u202e\\u001b\\u0000\"",
        LogLine.quoted("\n\r\u0085\u2028\u202e\u001b\0"));
  }

  @Test
  void followsTheRows() {
    var packet = IPV4 + "udp 1 > 2";
    assertEquals(List.of(), written(packet));
    commit(Edit.put(rule().setName("one").build()));
    assertEquals(1, written(packet).size());
    commit(Edit.update(uuid(), Acl.newBuilder().setName("two").build(), "name"));
    assertEquals("name=\"two\"", written(packet).get(0).substring(0, 10));
    commit(Edit.update(uuid(), Acl.getDefaultInstance(), "log"));
    assertEquals(List.of(), written(packet));
    commit(Edit.update(uuid(), Acl.newBuilder().setLog(true).build(), "log"));
    assertEquals(1, written(packet).size());
    commit(Edit.delete(Acl.class, uuid()));
    assertEquals(List.of(), written(packet));
  }
}
