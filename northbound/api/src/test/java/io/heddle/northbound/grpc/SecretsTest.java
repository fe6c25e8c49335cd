package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.access.Role;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.FieldDifference;
import io.heddle.v1.api.DiffRequest;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.ListHistoryRequest;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.RowChange;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which clients see the password of a BGP peer. */
class SecretsTest {
  private static final String KIND = "BgpPeer";
  private static final String HIDDEN = "(hidden)";

  private final Map<Role, BearerToken> tokens = new EnumMap<>(Role.class);
  private AccessControl access;
  private TestServer served;

  @BeforeEach
  void serve(@TempDir Path folder) throws Exception {
    var lines = new ArrayList<>(List.of("admin loopback"));
    for (var role : Role.values()) {
      tokens.put(role, BearerToken.generate(role.toString()));
      lines.add(tokens.get(role).line(role));
    }
    access = AccessControl.of(Files.write(folder.resolve("access"), lines));
    served = new TestServer(Optional.empty(), access);
    served.commit(Edit.put(peer("sesame")));
  }

  @AfterEach
  void close() {
    served.close();
    access.close();
  }

  private static BgpPeer peer(String password) {
    return BgpPeer.newBuilder()
        .setName("leaf")
        .setAddress("192.0.2.254")
        .setLocalAs(65000)
        .setPassword(password)
        .build();
  }

  private NorthboundGrpc.NorthboundBlockingStub as(Role role) {
    var headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
        "Bearer " + tokens.get(role).text());
    return served.api().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static RowChange nextChange(Iterator<WatchEvent> events) {
    var event = events.next();
    return event.getChangesCount() == 0 ? nextChange(events) : event.getChanges(0);
  }

  @ParameterizedTest
  @CsvSource({
    "READ, (hidden), (hidden)",
    "AGENT, (hidden), (hidden)",
    "WRITE, sesame, mellon",
    "ADMIN, sesame, mellon"
  })
  void onlyWritersGetPasswordsInRows(Role role, String first, String second) throws Exception {
    var api = as(role);
    var got = api.get(GetRequest.newBuilder().setKind(KIND).setName("leaf").build());
    assertEquals(peer(first), got.getRow().unpack(BgpPeer.class));
    assertEquals(
        List.of(got), api.list(ListRequest.newBuilder().setKind(KIND).build()).getRowsList());
    var events = api.watch(WatchRequest.newBuilder().addKinds(KIND).build());
    assertEquals(got, nextChange(events).getAfter());

    served.commit(Edit.put(peer("mellon")));
    var change = nextChange(events);
    assertEquals(got, change.getBefore());
    assertEquals(peer(second), change.getAfter().getRow().unpack(BgpPeer.class));
    served.commit(Edit.put(peer("")));
    assertEquals(peer(""), nextChange(events).getAfter().getRow().unpack(BgpPeer.class));
  }

  @Test
  void theHistoryShowsOnlyThatAPasswordHasChanged() {
    long revision = served.commit(Edit.put(peer("mellon"))).getRevision();
    assertEquals(
        List.of(
            FieldDifference.newBuilder()
                .setName("password")
                .addRemoved(HIDDEN)
                .addAdded(HIDDEN)
                .build()),
        as(Role.READ)
            .diff(DiffRequest.newBuilder().setRevision(revision).build())
            .getRows(0)
            .getFieldsList());
    var history = as(Role.READ).listHistory(ListHistoryRequest.getDefaultInstance()).toString();
    assertTrue(history.contains("leaf") && !history.contains("mellon"), history);
  }

  @Test
  void filtersCannotTryPasswords() {
    var guess = Filter.newBuilder().setField("password").setValue("sesame");
    var request = ListRequest.newBuilder().setKind(KIND).addFilters(guess).build();
    var refused = assertThrows(StatusRuntimeException.class, () -> as(Role.READ).list(request));
    assertEquals(Set.of("filters[0].field"), TestServer.violations(refused).keySet());
  }

  @Test
  void refusalsQuoteNoPassword() {
    var unknown = peer(HIDDEN).toBuilder().setName("new").setAddress("192.0.2.253").build();
    assertTrue(refusal(unknown).contains("placeholder"));
    for (var invalid :
        List.of(
            peer("sesame".repeat(14)),
            peer("sesame\0"),
            peer("mellon").toBuilder().setName("twin").build())) {
      assertFalse(refusal(invalid).contains("sesame"));
    }
  }

  private String refusal(BgpPeer row) {
    var refused = assertThrows(StatusRuntimeException.class, () -> served.commit(Edit.put(row)));
    return refused.getMessage() + TestServer.violations(refused);
  }
}
