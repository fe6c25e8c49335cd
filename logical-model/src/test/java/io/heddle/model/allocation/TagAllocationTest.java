package io.heddle.model.allocation;

import static io.heddle.model.store.Edit.delete;
import static io.heddle.model.store.Edit.put;
import static io.heddle.model.store.Edit.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.TestRows;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A port gets the VLAN tag that it requests, or a free one if it requests any. */
class TagAllocationTest {
  private final TestRows rows = new TestRows();

  @BeforeEach
  void network() {
    rows.commit(put(TestRows.sw("s")), put(TestRows.sw("t")));
    rows.commit(put(TestRows.port("vm", "s")));
  }

  private static LogicalSwitchPort.Builder child(String name, String parent, int request) {
    return TestRows.port(name, "s").toBuilder().setParentName(parent).setTagRequest(request);
  }

  private static Operation any(String name, String parent) {
    return put(child(name, parent, 0).build());
  }

  private int tag(String port) {
    return rows.port(port).getTag();
  }

  @Test
  void allocatesTheLowestTagThatNoSiblingHas() {
    rows.commit(put(TestRows.port("d", "t").toBuilder().setParentName("vm").setTag(3).build()));
    rows.commit(any("a", "vm"), put(child("b", "vm", 1).build()), any("c", "vm"));
    rows.commit(any("e", "vm"), any("x", "other"));
    assertEquals(
        List.of(2, 1, 4, 3, 5, 1),
        List.of(tag("a"), tag("b"), tag("c"), tag("d"), tag("e"), tag("x")));
    rows.commit(delete(LogicalSwitchPort.class, "a"));
    rows.commit(any("f", "vm"));
    assertEquals(2, tag("f"));
  }

  @Test
  void aRequestedTagOverridesTheWrittenOne() {
    rows.commit(put(child("a", "", 7).setTag(9).build()), put(child("b", "vm", 7).build()));
    assertEquals(List.of(7, 7), List.of(tag("a"), tag("b")));
    rows.commit(put(child("a", "", 8).setTag(7).build()));
    assertEquals(8, tag("a"));
  }

  @Test
  void aPortKeepsItsTag() {
    rows.commit(any("a", "vm"), any("b", "vm"), any("c", "vm"));
    rows.commit(delete(LogicalSwitchPort.class, "a"));
    var version = rows.row(LogicalSwitchPort.class, "b").version();
    rows.commit(any("b", "vm"));
    assertEquals(2, tag("b"));
    assertEquals(version, rows.row(LogicalSwitchPort.class, "b").version());
    rows.commit(
        update(
            rows.uuid(LogicalSwitchPort.class, "b"),
            LogicalSwitchPort.getDefaultInstance(),
            "tag"));
    assertEquals(2, tag("b"));
    rows.commit(put(child("b", "vm", 0).setTag(20).build()));
    assertEquals(20, tag("b"));
    rows.commit(put(child("b", "vm", 0).setTag(3).build()));
    assertEquals(1, tag("b"), "3 is c's");
  }

  /** This happens when exported rows are imported again, or when a port gets another parent. */
  @Test
  void aNewPortKeepsItsTagIfItIsFree() {
    rows.commit(
        any("a", "vm"),
        put(child("b", "vm", 0).setTag(1).build()),
        put(child("c", "vm", 0).setTag(1).build()),
        any("d", "other"));
    assertEquals(List.of(2, 1, 3, 1), List.of(tag("a"), tag("b"), tag("c"), tag("d")));
    rows.commit(put(child("c", "other", 0).setTag(3).build()), any("d", "vm"));
    assertEquals(List.of(3, 3), List.of(tag("c"), tag("d")));
  }

  @Test
  void withoutARequestTheWrittenTagStays() {
    rows.commit(
        put(TestRows.port("a", "s").toBuilder().setParentName("vm").setTag(5).build()),
        put(TestRows.port("b", "s").toBuilder().setTagRequest(0).build()));
    assertEquals(5, tag("a"));
    assertFalse(rows.port("b").hasTag(), "it has no parent");
    rows.commit(any("a", "vm"));
    rows.commit(put(TestRows.port("a", "s").toBuilder().setParentName("vm").build()));
    assertFalse(rows.port("a").hasTag());
  }

  /** Otherwise a port of type localnet would go on sending to the VLAN. */
  @Test
  void aTagEndsWithItsRequest() {
    rows.commit(put(child("net", "", 100).build()), any("a", "vm"), any("b", "vm"));
    clearRequest("net");
    clearRequest("a");
    assertFalse(rows.port("net").hasTag());
    assertFalse(rows.port("a").hasTag());
    rows.commit(put(child("b", "", 0).setTag(2).build()));
    assertFalse(rows.port("b").hasTag(), "it has no parent any more");
    rows.commit(put(child("net", "", 100).build()));
    rows.commit(put(TestRows.port("net", "s").toBuilder().setTag(200).build()));
    assertEquals(200, tag("net"), "written in the place of the request");
  }

  private void clearRequest(String port) {
    var uuid = rows.uuid(LogicalSwitchPort.class, port);
    rows.commit(update(uuid, LogicalSwitchPort.getDefaultInstance(), "tag_request"));
  }

  @Test
  void refusesInvalidTags() {
    var wrong = "LogicalSwitchPort a tag: 4096 is more than 4095";
    assertEquals(wrong, refused(child("a", "vm", 0).setTag(4096)));
    assertEquals(
        "LogicalSwitchPort a tag: 0 is less than 1", refused(child("a", "vm", 0).setTag(0)));
    assertEquals(
        "LogicalSwitchPort a tag_request: 4294967295 is more than 4095",
        refused(child("a", "vm", -1)));
  }

  private String refused(LogicalSwitchPort.Builder port) {
    return rows.refuseOnce(put(port.build())).toString();
  }

  @Test
  void aPortHasNoTagIfAllAreTaken() {
    rows.commit(IntStream.range(0, TagAllocation.LAST).mapToObj(i -> any("p" + i, "vm")).toList());
    assertEquals(TagAllocation.LAST, tag("p" + (TagAllocation.LAST - 1)));
    assertEquals(
        "LogicalSwitchPort q tag_request: all tags of vm are taken", refused(child("q", "vm", 0)));
    rows.commit(delete(LogicalSwitchPort.class, "p77"), any("q", "vm"));
    assertEquals(78, tag("q"));
  }
}
