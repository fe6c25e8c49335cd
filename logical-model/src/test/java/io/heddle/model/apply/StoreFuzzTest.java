package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.DeltaReplay;
import io.heddle.model.TestRows;
import io.heddle.model.allocation.AddressPlan;
import io.heddle.model.allocation.AddressPlan.Terms;
import io.heddle.model.net.Formats;
import io.heddle.model.net.OvnSpelling;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.Format;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Transaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Any transaction is applied or refused, and any file is loaded or refused. */
class StoreFuzzTest {
  private static final Snapshot POPULATED = populated();

  private static Snapshot populated() {
    var rows = new TestRows();
    var ports = "ls0";
    rows.commit(
        Edit.put(
            TestRows.sw(ports).toBuilder()
                .putAllOtherConfig(Map.of("subnet", "10.0.0.0/24", "ipv6_prefix", "fd00::"))
                .build()),
        Edit.put(TestRows.port("p0", ports).toBuilder().addAddresses("dynamic").build()),
        Edit.put(
            TestRows.port("p1", ports).toBuilder()
                .addAddresses("0a:00:00:00:00:01 10.0.0.9")
                .build()),
        Edit.put(LogicalRouter.newBuilder().setName("lr0").build()),
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName("lrp0")
                .setLogicalRouter("lr0")
                .setMac("0a:00:00:00:01:00")
                .addNetworks("10.0.0.1/24")
                .build()));
    rows.observe(Edit.put(TestRows.chassis("host0")));
    return rows.snapshot;
  }

  /** A transaction's bytes, as a client of the API sends them. */
  @FuzzTest(maxDuration = "60s")
  void transaction(byte[] bytes) throws IOException {
    Transaction transaction;
    try {
      transaction = Transaction.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      return;
    }
    if (transaction.hasOvsdb()) {
      // The API does not accept OVSDB operations; only the endpoint for OVN's clients creates them.
      return;
    }
    var before = POPULATED.rows(LogicalRouter.class);
    var applied = DeltaReplay.apply(POPULATED, transaction);
    if (applied.outcome() instanceof Outcome.Refused) {
      assertEquals(POPULATED.revision(), applied.snapshot().revision());
    }
    applied.snapshot().valid();
    // Applying a transaction does not change the old snapshot.
    assertEquals(before, POPULATED.rows(LogicalRouter.class));
    var saved = new ByteArrayOutputStream();
    SnapshotFile.write(applied.snapshot(), saved);
    var loaded = SnapshotFile.read(new ByteArrayInputStream(saved.toByteArray()));
    for (var kind : Schema.rows().kinds()) {
      assertEquals(applied.snapshot().rows(kind), loaded.rows(kind));
    }
    // The result depends only on the state and the transaction, so it is the same again.
    assertEquals(
        applied.outcome().toString(),
        DeltaReplay.apply(POPULATED, transaction).outcome().toString());
  }

  /** Any records in a file with a valid header and checksum. */
  @FuzzTest(maxDuration = "60s")
  void records(byte[] records) throws IOException {
    var file = new ByteArrayOutputStream();
    var out = new DataOutputStream(file);
    out.writeInt(0x48_45_44_4c);
    out.writeInt(SnapshotFile.FORMAT);
    out.writeLong(7);
    out.writeLong(records.length == 0 ? 0 : records[0]);
    out.write(records, Math.min(1, records.length), Math.max(0, records.length - 1));
    var crc = new CRC32C();
    crc.update(file.toByteArray());
    out.writeLong(crc.getValue());
    load(file.toByteArray());
  }

  /** Any bytes as a snapshot file. */
  @FuzzTest(maxDuration = "60s")
  void snapshot(byte[] file) {
    load(file);
  }

  private static void load(byte[] file) {
    try {
      var loaded = SnapshotFile.read(new ByteArrayInputStream(file));
      loaded.valid();
    } catch (IOException refused) {
      assertTrue(refused.getMessage() == null || !refused.getMessage().isEmpty());
    }
  }

  /** Any text in a formatted field is either refused with a reason or can be used. */
  @FuzzTest(maxDuration = "60s")
  void formats(byte[] bytes) {
    var text = new String(bytes, StandardCharsets.UTF_8);
    for (var format : Format.values()) {
      var fault = Formats.fault(format, text);
      if (fault.isEmpty() && !text.isEmpty()) {
        use(format, text);
      }
      OvnSpelling.of(format, text)
          .map(OvnSpelling::text)
          .ifPresent(read -> assertEquals(Optional.empty(), Formats.fault(format, read)));
    }
    for (var terms : List.of(Terms.FIRST, new Terms(AddressPlan.DEFAULT_MAC_PREFIX, true, true))) {
      AddressPlan.of(
          Map.of("subnet", text, "exclude_ips", text, "mac_prefix", text), terms, (f, why) -> {});
      AddressPlan.of(
          Map.of("subnet", "10.0.0.0/24", "ipv6_prefix", text, "exclude_ips", text),
          terms,
          (f, why) -> assertInstanceOf(String.class, why));
    }
  }

  private static void use(Format format, String text) {
    switch (format) {
      case PORT_ADDRESSES -> {
        PortAddresses.parse(text);
        PortAddresses.known(text);
      }
      case MAC_ADDRESS -> assertTrue(PortAddresses.macBits(text) >>> 48 == 0);
      case IP_INTERFACE, IP_PREFIX -> Prefix.of(text);
      default -> {}
    }
  }
}
