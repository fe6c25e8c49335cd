package io.heddle.northbound.raft;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import io.vavr.collection.TreeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Transactions that write unusual values into each field of a row, by the API and by OVSDB. */
final class OddCommits {
  /** A library fails on the first two. */
  static final List<String> TEXTS =
      List.of(
          "0ccccccccccccccccc:0:0:0:0:1",
          "0a:00:00:00:00:09 10.0.0.99999999999999999999",
          "",
          "dynamic",
          "010.0.0.9/33",
          "FD00::9/64",
          "0a:fe:00:00:00:09",
          "10.0.0.0/255.255.255.0");

  /** Options that the state machine or an index reads, and the key of no option. */
  private static final List<String> KEYS =
      List.of(
          "subnet",
          "ipv6_prefix",
          "exclude_ips",
          "mac_prefix",
          "requested-tnl-key",
          "requested-chassis",
          "router-port",
          "virtual-ip",
          "lb_force_snat_ip",
          TEXTS.get(0));

  private final Row row;
  private final List<Transaction> all = new ArrayList<>();

  private OddCommits(Row row) {
    this.row = row;
  }

  static List<Transaction> of(Row row, List<String> texts) {
    var commits = new OddCommits(row);
    row.value().getDescriptorForType().getFields().forEach(field -> commits.add(field, texts));
    return commits.all;
  }

  private void add(FieldDescriptor field, List<String> texts) {
    if (field.isMapField()) {
      var entry = field.getMessageType().getFields();
      if (entry.stream().allMatch(part -> part.getJavaType() == FieldDescriptor.JavaType.STRING)) {
        boolean options = row.kind().name().matches("Logical(Switch|Router)(Port)?|NbGlobal");
        for (var key :
            options && !field.getName().equals("external_ids") ? KEYS : TEXTS.subList(0, 1)) {
          texts.forEach(text -> addPair(field, key, text));
        }
      }
    } else if (field.getJavaType() == FieldDescriptor.JavaType.STRING) {
      texts.forEach(text -> add(field, text, Datum.of(Atom.of(text))));
    } else if (field.getJavaType() == FieldDescriptor.JavaType.INT) {
      for (int number : List.of(0, 70_000)) {
        add(field, number, Datum.of(Atom.of((long) number)));
      }
    }
  }

  private void addPair(FieldDescriptor field, String key, String text) {
    var parts = field.getMessageType().getFields();
    var pair =
        row.value()
            .newBuilderForType()
            .newBuilderForField(field)
            .setField(parts.get(0), key)
            .setField(parts.get(1), text);
    add(field, pair.build(), new Datum.Pairs(TreeMap.<Atom, Atom>of(Atom.of(key), Atom.of(text))));
  }

  private void add(FieldDescriptor field, Object value, Datum datum) {
    Message changed =
        row.value().toBuilder()
            .setField(field, field.isRepeated() ? List.of(value) : value)
            .build();
    var put = Edit.put(row.uuid(), changed);
    all.add(row.kind().observed() ? Edit.observation(put) : Edit.transaction(put));
    OvnSchema.of(row.kind())
        .filter(table -> table.columns().containsKey(field.getName()))
        .map(
            table ->
                new Operation.Update(
                    table.name(),
                    Clause.only(row.uuid()),
                    HashMap.ofAll(Map.of(field.getName(), datum))))
        .map(update -> OperationMessages.write(List.of(update)))
        .ifPresent(update -> all.add(Transaction.newBuilder().setOvsdb(update).build()));
  }
}
