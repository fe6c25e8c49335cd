package io.heddle.compiler;

import io.heddle.feature.Features;
import io.heddle.framework.plan.Feature;
import io.heddle.model.DeltaReplay;
import io.heddle.model.FirstRows;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A network under test: the real state machine, followed by the incremental compiler. */
public final class TestNetwork {
  private Snapshot snapshot = FirstRows.NEW_STORE;
  private final Network network;

  public TestNetwork() {
    this(Features.ALL);
  }

  public TestNetwork(List<Feature> features) {
    network = new Network(features);
    network.update(snapshot, List.of());
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public Network network() {
    return network;
  }

  public Network.Step commit(Operation... operations) {
    return commit(Edit.transaction(operations));
  }

  public Network.Step observe(Operation... operations) {
    return commit(Edit.observation(operations));
  }

  public Network.Step commit(Transaction transaction) {
    var applied = apply(transaction);
    return network.update(applied.snapshot(), applied.changes());
  }

  /** Commits without compiling. The caller must pass the changes to the compiler. */
  public List<Change> commitOnly(Transaction transaction) {
    return apply(transaction).changes();
  }

  private TransactionResult apply(Transaction transaction) {
    var applied = DeltaReplay.apply(snapshot, transaction);
    if (applied.outcome() instanceof Outcome.Refused refused) {
      throw new IllegalStateException(refused.violations().toString());
    }
    snapshot = applied.snapshot();
    return applied;
  }

  public UUID uuid(Class<? extends com.google.protobuf.Message> type, String name) {
    return snapshot.named(io.heddle.model.schema.Schema.rows().kind(type), name).iterator().next();
  }

  public static Operation logicalSwitch(String name) {
    return Edit.put(LogicalSwitch.newBuilder().setName(name).build());
  }

  public static Operation port(String name, String logicalSwitch, String... addresses) {
    return Edit.put(
        LogicalSwitchPort.newBuilder()
            .setName(name)
            .setLogicalSwitch(logicalSwitch)
            .addAllAddresses(List.of(addresses))
            .build());
  }

  public static List<Operation> chassis(String name, int number, String... encapsulations) {
    var operations = new ArrayList<Operation>();
    operations.add(Edit.put(Chassis.newBuilder().setName(name).build()));
    for (var type : encapsulations) {
      operations.add(
          Edit.put(
              Encap.newBuilder()
                  .setChassis(name)
                  .setType(type)
                  .setIp("192.0." + number / 250 + "." + (number % 250 + 1))
                  .build()));
    }
    return operations;
  }

  public static Operation bind(String port, String chassis, int ofport) {
    return Edit.put(
        PortBinding.newBuilder()
            .setLogicalPort(port)
            .setChassis(chassis)
            .setInterface("if" + ofport)
            .setOfport(ofport)
            .build());
  }

  /** Switches with ports named s0-p0 and so on, which are bound to the chassis in turn. */
  public static TestNetwork of(int switches, int portsPerSwitch, int chassis) {
    var world = new TestNetwork();
    var changes = new ArrayList<Change>();
    var hosts = new ArrayList<Operation>();
    for (int c = 0; c < chassis; c++) {
      hosts.addAll(chassis("hv" + c, c, "geneve"));
    }
    changes.addAll(world.commitOnly(Edit.observation(hosts)));
    for (int s = 0; s < switches; s++) {
      var operations = new ArrayList<Operation>();
      operations.add(logicalSwitch("s" + s));
      for (int p = 0; p < portsPerSwitch; p++) {
        int number = s * portsPerSwitch + p;
        operations.add(port("s" + s + "-p" + p, "s" + s, address(number)));
        operations.add(bind("s" + s + "-p" + p, "hv" + number % chassis, 1 + number / chassis));
      }
      changes.addAll(world.commitOnly(Edit.observation(operations)));
    }
    world.network.update(world.snapshot, changes);
    return world;
  }

  /** "MAC IP" of the port with that number. */
  public static String address(int number) {
    return String.format(
        "02:00:00:%02x:%02x:%02x 10.%d.%d.%d",
        number >> 16 & 255,
        number >> 8 & 255,
        number & 255,
        number >> 16 & 255,
        number >> 8 & 255,
        number & 255);
  }
}
