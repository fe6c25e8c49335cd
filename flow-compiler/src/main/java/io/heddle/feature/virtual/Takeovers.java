package io.heddle.feature.virtual;

import io.heddle.framework.flow.Field;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PacketSender;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes down which VM has a shared address: the last one that announced it. If the address has
 * just moved, the next move waits, and only the last announcement until then counts.
 */
final class Takeovers implements PacketInHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Takeovers.class);

  private final Store store;

  private final Loop loop;

  private final ParentQuestions questions;

  // Both are used only on the loop.

  /** The name of the port whose VM announced an address last, by the port of the address. */
  private final Map<UUID, String> announced = new HashMap<>();

  /** Ports of addresses that have moved less than {@link VirtualLimits#PAUSE} ago. */
  private final Set<UUID> moved = new HashSet<>();

  Takeovers(PacketInServices services) {
    this(services.store(), services.problems(), services.switches(), services.scheduler());
  }

  Takeovers(Store store, Problems problems, PacketSender switches, Scheduler scheduler) {
    this.loop = scheduler.loop("heddle-shared-addresses");
    this.store = store.valid();
    this.questions = new ParentQuestions(store, problems, switches, scheduler, loop);
  }

  @Override
  public void connected(UUID chassis, Injector back) {
    questions.begin(chassis);
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    SwitchPorts.withKeys(
            packet.register(Field.DATAPATH).low(), packet.why().subject(), store.snapshot())
        .filter(port -> VirtualPort.is(port.as(LogicalSwitchPort.class)))
        .map(Row::uuid)
        .ifPresent(
            port ->
                parent(store.snapshot(), port, chassis, packet.register(Field.INPORT).low())
                    .ifPresent(parent -> loop.execute(() -> announced(port, parent))));
  }

  /** The name of the parent with this key, if the chassis has it. */
  private static Optional<String> parent(Snapshot snapshot, UUID port, UUID chassis, long key) {
    return snapshot
        .get(LogicalSwitchPort.class, port)
        .flatMap(
            row ->
                VirtualPort.parents(row).stream()
                    .flatMap(name -> VirtualPort.parent(row, name, snapshot).stream())
                    .filter(parent -> parent.as(LogicalSwitchPort.class).getTunnelKey() == key)
                    .filter(
                        parent ->
                            PortClaims.of(parent.as(LogicalSwitchPort.class), snapshot)
                                .includes(chassis))
                    .map(Row::name)
                    .findFirst());
  }

  private void announced(UUID port, String parent) {
    announced.put(port, parent);
    if (!moved.contains(port)) {
      write(port);
    }
  }

  private void write(UUID port) {
    var parent = Optional.ofNullable(announced.remove(port));
    parent
        .flatMap(name -> edit(store.snapshot(), port, name))
        .ifPresent(
            edit -> {
              BackgroundTasks.whenComplete(
                  store.commit(Edit.observation(edit)),
                  (outcome, failure) -> written(parent.get(), outcome, failure));
              moved.add(port);
              rest(port);
            });
  }

  private void rest(UUID port) {
    loop.after(
        VirtualLimits.PAUSE,
        () -> {
          moved.remove(port);
          write(port);
        });
  }

  private static Optional<Operation> edit(Snapshot snapshot, UUID port, String parent) {
    return snapshot
        .get(LogicalSwitchPort.class, port)
        .filter(row -> !row.getVirtualParent().equals(parent))
        .map(row -> LogicalSwitchPort.newBuilder().setVirtualParent(parent).build())
        .map(row -> Edit.update(port, row, "virtual_parent"));
  }

  /** The VMs are asked again after a failure, because the address may move on meanwhile. */
  private void written(String parent, Outcome outcome, Throwable failure) {
    if (failure != null || outcome instanceof Outcome.Refused) {
      var rows = store.snapshot();
      rows.byName(LogicalSwitchPort.class, parent)
          .flatMap(vm -> PortClaims.of(vm, rows).chassis())
          .ifPresent(questions::begin);
    }
    if (failure != null) {
      LOG.warn("the move of a shared address was not written", failure);
    } else if (outcome instanceof Outcome.Refused refused) {
      LOG.info("the move of a shared address was not written: {}", refused);
    }
  }

  @Override
  public void close() {
    questions.close();
    loop.close();
  }
}
