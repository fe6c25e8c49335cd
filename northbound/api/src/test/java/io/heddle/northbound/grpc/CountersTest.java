package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import io.heddle.v1.api.CountedRow;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.ListCountersRequest;
import io.heddle.v1.api.ListCountersResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** ListCounters over a real socket. */
class CountersTest {
  private static final ListCountersRequest ALL =
      ListCountersRequest.newBuilder().setKind("Acl").build();

  private TestServer served;
  private final Map<UUID, RowCount> counts = new HashMap<>();
  private final Set<UUID> chassis = new HashSet<>();
  private final List<Integer> asked = new ArrayList<>();

  @BeforeEach
  void serve() throws CannotListenException {
    served = new TestServer();
    served.counters =
        rows -> {
          asked.add(rows.size());
          return CompletableFuture.completedFuture(new CounterReport(chassis, counts));
        };
    var blue = put(Edit.put(LogicalSwitch.newBuilder().setName("blue").build()));
    var red = put(Edit.put(LogicalSwitch.newBuilder().setName("red").build()));
    for (int i = 1; i <= 4; i++) {
      counts.put(
          put(Edit.put(rule(i % 2 == 0 ? blue : red, i))), new RowCount(i, 60L * i, 10 + i, 0));
    }
    chassis.add(put(Edit.put(Chassis.newBuilder().setName("hv1").build())));
    put(Edit.put(Chassis.newBuilder().setName("hv2").build()));
  }

  private static Acl rule(UUID owner, int priority) {
    return Acl.newBuilder()
        .addSwitches(owner.toString())
        .setName("rule" + priority)
        .setPriority(priority)
        .setDirection("to-lport")
        .setMatch("ip")
        .setAction("drop")
        .build();
  }

  private UUID put(Operation operation) {
    return UUID.fromString(served.commit(operation).getRows(0).getUuid());
  }

  @AfterEach
  void close() {
    served.close();
  }

  private ListCountersResponse list(ListCountersRequest.Builder request) {
    return served.api().listCounters(request.build());
  }

  /** "name packets replies" of each row, sorted. */
  private static List<String> texts(ListCountersResponse... pages) {
    return Stream.of(pages)
        .flatMap(page -> page.getRowsList().stream())
        .map(CountersTest::text)
        .sorted()
        .toList();
  }

  private static String text(CountedRow row) {
    try {
      var name = row.getRow().getRow().unpack(Acl.class).getName();
      assertEquals(60 * row.getPackets(), row.getBytes());
      return name + " " + row.getPackets() + " " + row.getReplyPackets();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static Filter filter(String field, String value) {
    return Filter.newBuilder().setField(field).setValue(value).build();
  }

  @Test
  void listsRowsWithTheirCounters() {
    var all = list(ALL.toBuilder());
    assertEquals(List.of("rule1 1 11", "rule2 2 12", "rule3 3 13", "rule4 4 14"), texts(all));
    assertEquals(List.of("hv2"), all.getSilentChassisList());
    assertEquals(served.store.snapshot().revision(), all.getRevision());
    var ofBlue = list(ALL.toBuilder().addFilters(filter("switches", "blue")));
    assertEquals(List.of("rule2 2 12", "rule4 4 14"), texts(ofBlue));
    var named = list(ALL.toBuilder().addFilters(filter("name", "rule3")));
    assertEquals(List.of("rule3 3 13"), texts(named));
    var one = list(ALL.toBuilder().setUuid(all.getRows(0).getRow().getUuid()));
    assertEquals(all.getRows(0), one.getRows(0));
    assertEquals(List.of(4, 2, 1, 1), asked, "only the rows of the answer are read");
  }

  @Test
  void countsEachPage() {
    var first = list(ALL.toBuilder().setPageSize(3));
    var second = list(ALL.toBuilder().setPageSize(3).setPageToken(first.getNextPageToken()));
    assertEquals(
        List.of("rule1 1 11", "rule2 2 12", "rule3 3 13", "rule4 4 14"), texts(first, second));
    assertEquals("", second.getNextPageToken());
    assertEquals(List.of(3, 1), asked);
  }

  @Test
  void refusesWhatItCannotCount() {
    refused(Code.INVALID_ARGUMENT, ALL.toBuilder().setKind("LogicalSwitch"));
    refused(Code.INVALID_ARGUMENT, ALL.toBuilder().setKind("Rule"));
    refused(Code.INVALID_ARGUMENT, ALL.toBuilder().addFilters(filter("colour", "blue")));
    refused(Code.INVALID_ARGUMENT, ALL.toBuilder().setUuid("1"));
    refused(Code.INVALID_ARGUMENT, ALL.toBuilder().setPageToken("1"));
    var uuid = new UUID(1, 2).toString();
    refused(Code.NOT_FOUND, ALL.toBuilder().setUuid(uuid));
    refused(
        Code.INVALID_ARGUMENT, ALL.toBuilder().setUuid(uuid).addFilters(filter("name", "rule1")));
    assertEquals(List.of(), asked);
  }

  private void refused(Code code, ListCountersRequest.Builder request) {
    var refused = assertThrows(StatusRuntimeException.class, () -> list(request));
    assertEquals(code, refused.getStatus().getCode(), refused::toString);
  }
}
