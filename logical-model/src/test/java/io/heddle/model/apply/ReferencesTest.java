package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.TestRows;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Meter;
import io.heddle.v1.MeterBand;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.PortGroup;
import io.heddle.v1.Qos;
import io.heddle.v1.Sample;
import io.heddle.v1.SampleCollector;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fields that refer to several rows, and the effect of deleting the rows that they refer to. */
class ReferencesTest {
  private final TestRows rows = new TestRows();

  private static Acl acl(String... switches) {
    return Acl.newBuilder()
        .addAllSwitches(List.of(switches))
        .setDirection("to-lport")
        .setMatch("ip4")
        .setAction("drop")
        .build();
  }

  private static LoadBalancer balancer(String name) {
    return LoadBalancer.newBuilder().setName(name).build();
  }

  private <T extends Message> T only(Class<T> type) {
    return rows.snapshot.rows(type).values().iterator().next().as(type);
  }

  private String id(Class<? extends Message> type, String name) {
    return rows.uuid(type, name).toString();
  }

  @Test
  void eachElementIsResolvedAndIndexed() {
    rows.commit(
        Edit.put(TestRows.sw("a")), Edit.put(TestRows.sw("b")), Edit.put(acl("a", "b", "a")));
    var a = id(LogicalSwitch.class, "a");
    var b = id(LogicalSwitch.class, "b");
    assertEquals(List.of(a, b), only(Acl.class).getSwitchesList());
    assertEquals(1, rows.snapshot.index(Acl.class, "switches", b).size());

    var uuid = rows.snapshot.index(Acl.class, "switches", b).iterator().next();
    rows.commit(Edit.update(uuid, acl("a"), "switches"));
    assertEquals(1, rows.snapshot.index(Acl.class, "switches", a).size());
    assertTrue(rows.snapshot.index(Acl.class, "switches", b).isEmpty());
  }

  @Test
  void refusesElementsThatNameNoRow() {
    rows.commit(Edit.put(TestRows.sw("a")));
    var violation = rows.refuseOnce(Edit.put(acl("a", "nowhere")));
    assertEquals("switches[1]", violation.field());
    assertEquals("there is no LogicalSwitch nowhere", violation.message());
  }

  @Test
  void aRowIsDeletedWithItsLastOwner() {
    rows.commit(Edit.put(TestRows.sw("a")), Edit.put(TestRows.sw("b")), Edit.put(acl("a", "b")));
    rows.commit(Edit.delete(LogicalSwitch.class, "a"));
    assertEquals(List.of(id(LogicalSwitch.class, "b")), only(Acl.class).getSwitchesList());
    rows.commit(Edit.delete(LogicalSwitch.class, "b"));
    assertTrue(rows.snapshot.rows(Acl.class).isEmpty());
  }

  @Test
  void aRowNeedsAnOwner() {
    assertEquals("switches", rows.refuseOnce(Edit.put(acl())).field());
  }

  @Test
  void aPortOfSeveralSwitchesStaysInTheRemainingOnes() {
    var port = TestRows.port("p", "a").toBuilder().addFurtherSwitches("b").build();
    rows.commit(Edit.put(TestRows.sw("a")), Edit.put(TestRows.sw("b")), Edit.put(port));
    rows.commit(Edit.delete(LogicalSwitch.class, "a"));
    assertEquals(id(LogicalSwitch.class, "b"), rows.port("p").getLogicalSwitch());
    assertEquals(List.of(), rows.port("p").getFurtherSwitchesList());
    rows.commit(Edit.delete(LogicalSwitch.class, "b"));
    assertTrue(rows.snapshot.rows(LogicalSwitchPort.class).isEmpty());
  }

  @Test
  void deletingARowRemovesWeakReferences() {
    var options = DhcpOptions.newBuilder().setCidr("10.0.0.0/24").build();
    rows.commit(
        Edit.put(TestRows.sw("a")),
        Edit.put(PortGroup.newBuilder().setName("g").build()),
        Edit.put(options));
    var dhcp = rows.snapshot.rows(DhcpOptions.class).keySet().iterator().next();
    rows.commit(
        Edit.put(
            TestRows.port("p", "a").toBuilder()
                .addPortGroups("g")
                .setDhcpv4Options(dhcp.toString())
                .build()));
    assertEquals(List.of(id(PortGroup.class, "g")), rows.port("p").getPortGroupsList());
    rows.commit(Edit.delete(PortGroup.class, "g"), Edit.delete(DhcpOptions.class, dhcp));
    assertEquals(List.of(), rows.port("p").getPortGroupsList());
    assertFalse(rows.port("p").hasDhcpv4Options());
    assertEquals(3, rows.changes.size(), "the port changed too");
  }

  @Test
  void aStrongReferencePreventsDeletion() {
    rows.commit(
        Edit.put(LoadBalancerGroup.newBuilder().setName("g").addLoadBalancer("lb").build()),
        Edit.put(balancer("lb")),
        Edit.put(TestRows.sw("a").toBuilder().addLoadBalancerGroup("g").build()));
    var violation = rows.refuseOnce(Edit.delete(LoadBalancerGroup.class, "g"));
    assertEquals("load_balancer_group", violation.field());
    rows.commit(Edit.delete(LoadBalancer.class, "lb"));
    assertEquals(List.of(), only(LoadBalancerGroup.class).getLoadBalancerList());
  }

  /** The sample goes with its rule, which goes with its switch. */
  @Test
  void aRowCanBeDeletedWithAllRowsThatNeedIt() {

    rows.commit(
        Edit.put(TestRows.sw("a")),
        Edit.put(acl("a")),
        Edit.put(SampleCollector.newBuilder().setName("c").setId(1).setSetId(1).build()));
    var rule = rows.snapshot.rows(Acl.class).keySet().iterator().next().toString();
    rows.commit(
        Edit.put(Sample.newBuilder().setMetadata(1).addAclsNew(rule).addCollectors("c").build()));
    var deletion = Edit.delete(SampleCollector.class, "c");
    assertEquals("collectors", rows.refuseOnce(deletion).field());
    rows.commit(deletion, Edit.delete(LogicalSwitch.class, "a"));
    assertTrue(rows.snapshot.rows(Sample.class).isEmpty());
  }

  @Test
  void anEmptyReferenceCountsAsAbsent() {
    rows.commit(Edit.put(TestRows.sw("a").toBuilder().setCopp("").build()));
    assertFalse(rows.network("a").hasCopp());
  }

  @Test
  void checksNumbersAndKeysOfMaps() {
    rows.commit(
        Edit.put(TestRows.sw("a")),
        Edit.put(Meter.newBuilder().setName("m").setUnit("kbps").build()));
    var band = MeterBand.newBuilder().addMeters("m").setAction("drop");
    assertEquals("0 is less than 1", rows.refuseOnce(Edit.put(band.build())).message());
    var qos = Qos.newBuilder().addSwitches("a").setDirection("to-lport").setMatch("ip");
    assertEquals(
        "\"dcsp\" is not one of [dscp, mark]",
        rows.refuseOnce(Edit.put(qos.putAction("dcsp", 1).build())).message());
    qos.clearAction().setPriority(32768);
    assertEquals("32768 is more than 32767", rows.refuseOnce(Edit.put(qos.build())).message());
  }

  @Test
  void limitsTheNumberOfRowsOfAKind() {
    rows.commit(Edit.put(NbGlobal.newBuilder().setNbCfg(1L << 40).build()));
    var violation = rows.refuseOnce(Edit.put(NbGlobal.getDefaultInstance()));
    assertEquals("there can be only 1 of this kind", violation.message());
  }
}
