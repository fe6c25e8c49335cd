package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected results follow from dpif_execute_helper_cb and conn_not_found in version 3.1.0. */
class HazardsTest {
  private static final String UDP =
      "eth(src=0a:00:00:00:00:01,dst=0a:00:00:00:00:02),ipv4(src=10.0.0.1/0.0.0.0,dst=10.0.0.2),udp(src=7/0,dst=53)";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | meter(0),sample(sample=25.0%,actions(userspace(pid=1)))
          true  | meter(0),check_pkt_len(size=9,gt(drop),le(set(icmp(type=0)),3))
          true  | meter(0),ct_clear,clone(clone(recirc(0x1)))
          true  | clone(meter(0)),clone(3)
          true  | clone(meter(0),3,meter(1),clone(4))
          false | meter(0),trunc(14),1,clone(3)
          false | sample(sample=100.0%,actions(meter(1),userspace(pid=1))),clone(3)
          false | meter(0),clone(push_vlan(vid=1,pcp=0)),3
          false | check_pkt_len(size=9,gt(meter(0)),le(3)),4
          """)
  void aMeterBeforeANestedActionHangsTheSlowPath(boolean hangs, String actions) {
    var expected = hangs ? List.of(Hazards.HANG) : List.of();
    assertEquals(expected, Hazards.of(DatapathFlow.of(UDP, actions, true), false));
    assertEquals(List.of(), Hazards.of(DatapathFlow.of(UDP, actions, false), false));
    var multicast = UDP.replace("dst=0a:", "dst=01:");
    assertEquals(expected, Hazards.of(DatapathFlow.of(multicast, actions, false), false));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | ct(commit,zone=1,nat(src)),recirc(0x1)
          true  | ct(commit,zone=1,nat)
          true  | ct(commit,nat(src=10.0.0.1))
          true  | ct(commit,nat(src=10.0.0.1:1-9))
          true  | clone(ct(commit,nat(dst=10.0.0.2:53)))
          true  | set(ipv6(dst=fd00::9)),ct(commit,nat(dst=[fd00::9]:53))
          true  | set(ipv6(src=fd00::9)),ct(commit,nat(src=fd00::9))
          false | ct(zone=1,nat),recirc(0x1)
          false | ct(commit,zone=1),3
          false | ct(commit,nat(dst=10.0.0.2:54))
          false | ct(commit,nat(src=10.0.0.2))
          false | set(ipv4(src=10.0.0.3)),ct(commit,nat(src=10.0.0.1))
          """)
  void aTranslationWithoutAChangeAbortsTheUserspaceDatapath(boolean aborts, String actions) {
    var flow = DatapathFlow.of(UDP, actions, false);
    assertEquals(aborts ? List.of(Hazards.ABORT) : List.of(), Hazards.of(flow, true));
    assertEquals(List.of(), Hazards.of(flow, false));
  }
}
