package io.heddle.feature.dns;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.v1.Dns;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The faults in the records of a Dns row. While it has none, only changed records are parsed. */
record RecordFaults(UUID dns) implements Query<RecordFaults.Checked> {
  record Checked(Map<String, String> records, List<String> faults) {}

  @Override
  public Checked answer(Reads network) {
    return checked(Map.of(), network);
  }

  @Override
  public Checked revise(Checked earlier, Reads network) {
    return checked(earlier.faults().isEmpty() ? earlier.records() : Map.of(), network);
  }

  private Checked checked(Map<String, String> valid, Reads network) {
    var records = network.get(Dns.class, dns).orElseThrow().getRecordsMap();
    var others = Dns.newBuilder();
    records.forEach(
        (name, value) -> {
          if (!value.equals(valid.get(name))) {
            others.putRecords(name, value);
          }
        });
    return new Checked(records, DnsNames.of(others.build()).faults());
  }
}
