package io.heddle.openflow.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.plan.Unit;
import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.packets.Script;
import io.heddle.packets.TestScene;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Decoding an encoded flow returns the same flow. */
class RoundTripTest {
  /** A message does not name the flag of a shared bit. */
  private static final Flag[] UNSHARED_FLAGS =
      Arrays.stream(Flag.values()).filter(flag -> !flag.isShared()).toArray(Flag[]::new);

  /** All fields, of those with the same register only the first. */
  private static final Field[] FIELDS =
      Arrays.stream(Field.values())
          .collect(Collectors.toMap(Field::header, f -> f, (one, other) -> one, TreeMap::new))
          .values()
          .toArray(Field[]::new);

  private static final Path FOLDER = Path.of("..", "flow-compiler").resolve(Script.FOLDER);
  private static final int GENERATED = Depth.choose(500, 2_000);
  private static final int MOST_BITS_LOADED = 64;

  private final Set<Unit> checked = Collections.newSetFromMap(new IdentityHashMap<>());

  @TestFactory
  Stream<DynamicTest> afterEachLineOfADataFile() throws IOException {
    return Rotation.share("RoundTripTest", Script.all(FOLDER), Depth.choose(48, 1)).stream()
        .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> play(file)));
  }

  private void play(Path file) throws IOException {
    var script = Script.read(file);
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    int before = checked.size();
    for (var entry : script.entries()) {
      // Questions about the network change hardly any flows.
      if (entry.asks() || entry.command().isEmpty()) {
        continue;
      }
      script.play(entry, scene);
      for (var chassis : scene.network().chassis()) {
        scene.network().plan(chassis).filter(checked::add).forEach(RoundTripTest::check);
      }
    }
    assertTrue(checked.size() > before, "the file makes no flows");
  }

  private static void check(Unit unit) {
    var flows = unit.flows();
    var slice = UnitBytes.of(unit, true).slice(0, flows.size(), Integer.MAX_VALUE);
    var bytes = ByteBuffer.wrap(slice.bytes(), slice.from(), slice.length()).slice();
    assertSame(flows.stream().map(ReadFlow::of).toList(), ReadFlow.all(bytes));
  }

  private static void check(ReadFlow flow) {
    var out = new MessageBuffer(16);
    assertTrue(FlowBytes.add(out, flow.key(), flow.cookie(), flow.actions(), flow.next(), true));
    assertSame(List.of(flow), ReadFlow.all(ByteBuffer.wrap(out.toArray())));
  }

  /** Compares flows as text, because two fields may have the same register. */
  private static void assertSame(List<ReadFlow> expected, List<ReadFlow> read) {
    assertEquals(expected.toString(), read.toString());
  }

  private static ReadFlow flow(Match match, Action... actions) {
    var key = new Flow.Key(Table.LOCATE, 7, match);
    return new ReadFlow(key, 0x1122334455667788L, List.of(actions), Optional.empty());
  }

  @Test
  void aMeterIsAnInstruction() {
    var police = new Action.Police(new Limit(0x12345, Limit.Unit.KILOBITS, 1, 1));
    check(flow(Match.ALL, police));
    check(flow(Match.ALL, Action.clone(new Action.Isolate(), Action.output(7))));
    check(flow(Match.ALL, new Action.Queue(57343), Action.output(7)));
    check(flow(Match.ALL, police, Action.load(Field.IP_DSCP, 7)));
  }

  @Test
  void everyFieldInEveryPlace() {
    for (var field : Field.values()) {
      check(flow(Match.ALL.and(field, field.all())));
      check(flow(Match.ALL.and(field, Bits.ZERO, Bits.of(1))));
      check(flow(Match.ALL.and(field, Bits.of(1), Bits.of(1))));
      int most = Math.min(field.width(), MOST_BITS_LOADED);
      int top = field.width() - most;
      check(flow(Match.ALL, new Action.Load(field, top, most, Bits.ones(most))));
      check(flow(Match.ALL, new Action.Load(field, field.width() - 1, 1, Bits.of(1))));
      check(flow(Match.ALL, Action.move(field, field)));
      check(flow(Match.ALL, new Action.Move(field, field.width() - 1, Field.FLAGS, 3, 1)));
      check(flow(Match.ALL, new Action.Move(Field.FLAGS, 3, field, field.width() - 1, 1)));
      var specs =
          List.<Action.Spec>of(
              new Action.Spec.MatchField(field, field),
              new Action.Spec.MatchValue(field.all(), field),
              new Action.Spec.LoadField(field, field),
              new Action.Spec.LoadValue(field.all(), field));
      specs.forEach(spec -> check(flow(Match.ALL, learn(List.of(spec)))));
      check(flow(Match.ALL, learn(specs)));
    }
    var part = new Action.Spec.MatchField(Field.VLAN_TCI, Field.VLAN_TCI, 13);
    check(flow(Match.ALL, learn(List.of(part))));
    for (var flag : Flag.values()) {
      check(flow(Match.ALL.and(flag, true), Action.set(flag)));
      check(flow(Match.ALL.and(flag, false)));
    }
    Table.all().stream().forEach(t -> check(flow(Match.ALL, Action.resubmit(t))));
  }

  private static Action.Learn learn(List<Action.Spec> specs) {
    return new Action.Learn(Table.LEARNED, 0xfffe, 0xfffd, -2, specs);
  }

  @Test
  void randomFlows() {
    var kinds = new HashSet<Class<?>>();
    var random = new Random(Rotation.seed("RoundTripTest"));
    var all = kindsOf(Action.class, Action.Spec.class);
    for (int i = 0; i < GENERATED || (i < 5_000 && !kinds.equals(all)); i++) {
      var flow = new Generator(random, kinds).flow();
      check(flow);
    }
    assertEquals(all, kinds, "not all were generated");
  }

  private static Set<Class<?>> kindsOf(Class<?>... sealed) {
    return Arrays.stream(sealed)
        .flatMap(c -> Arrays.stream(c.getPermittedSubclasses()))
        .flatMap(
            c -> c.isSealed() && c.isInterface() ? kindsOf(c).stream() : Stream.<Class<?>>of(c))
        .collect(Collectors.toSet());
  }

  /**
   * @param kinds collects the classes of the generated actions and their parts
   */
  private record Generator(Random random, Set<Class<?>> kinds) {
    ReadFlow flow() {
      var match = Match.ALL;
      for (var field : FIELDS) {
        if (random.nextInt(5) == 0) {
          var mask = random.nextBoolean() ? field.all() : bits(field.width()).or(Bits.of(1));
          match = match.and(field, bits(field.width()).and(mask), mask);
        }
      }
      var key = new Flow.Key(anyTable(), random.nextInt(0x10000), match);
      var next = random.nextBoolean() ? Optional.of(anyTable()) : Optional.<Table>empty();
      var actions = new ArrayList<>(actions(3));
      if (random.nextInt(8) == 0) {
        int meter = 1 + random.nextInt(0x30000);
        actions.add(0, new Action.Police(new Limit(meter, Limit.Unit.KILOBITS, 1, 1)));
        kinds.add(Action.Police.class);
      }
      return new ReadFlow(key, random.nextLong(), actions, next);
    }

    private List<Action> actions(int depth) {
      return Stream.generate(() -> action(depth)).limit(random.nextInt(5)).toList();
    }

    private Action action(int depth) {
      var field = any(FIELDS);
      var action =
          switch (random.nextInt(depth == 0 ? 21 : 22)) {
            case 0 -> {
              int width = 1 + random.nextInt(Math.min(field.width(), MOST_BITS_LOADED));
              int offset = random.nextInt(field.width() - width + 1);
              yield new Action.Load(field, offset, width, bits(width));
            }
            case 1 -> {
              var to = any(FIELDS);
              int width = 1 + random.nextInt(Math.min(field.width(), to.width()));
              int from = random.nextInt(field.width() - width + 1);
              yield new Action.Move(field, from, to, random.nextInt(to.width() - width + 1), width);
            }
            case 2 -> Action.output(1 + random.nextInt(0xfeff));
            case 3 -> Action.resubmit(anyTable());
            case 4 ->
                new Action.Learn(
                    anyTable(),
                    random.nextInt(0x10000),
                    random.nextInt(0x10000),
                    random.nextInt(0x10000),
                    random.nextInt(),
                    Stream.generate(this::spec).limit(random.nextInt(6)).toList(),
                    random.nextLong() & 0xffff_ffff_ffffL);
            case 5 -> Action.decTtl();
            case 6 ->
                random.nextBoolean()
                    ? Action.punt(any(Punt.values()), random.nextInt(Meter.SHARES))
                    : new Action.Copy(
                        new UUID(random.nextLong(), random.nextLong()),
                        random.nextBoolean(),
                        new Limit(
                            Meter.ofCapture(random.nextInt(16), Limit.Unit.KILOBITS),
                            Limit.Unit.KILOBITS,
                            0,
                            0));
            case 7 ->
                new Action.Multipath(
                    any(Action.Multipath.Hash.values()), 1 + random.nextInt(0x10000), field);
            case 8 -> new Action.CheckLarger(1 + random.nextInt(0xffff), any(UNSHARED_FLAGS));
            case 9 -> ct();
            case 10 -> Action.ctClear();
            case 12 -> new Action.ZoneOwner(1 + random.nextInt(0xffff), random.nextLong());
            case 11 -> new Action.Conjunction(random.nextInt(), random.nextInt(64), 64);
            case 13 ->
                new Action.Sample(
                    1 + random.nextInt(0xffff), bits(32).low(), bits(32).low(), bits(32).low());
            case 15 -> backendUse();
            case 17 -> random.nextBoolean() ? new Action.Isolate() : new Action.FlushMeter();
            case 18 -> new Action.Queue(1 + random.nextInt(0xffff));
            case 20 -> new Action.Stacked(random.nextBoolean(), field);
            case 19 -> any(Action.Vlan.values());
            case 16 ->
                any(
                    new Action[] {
                      new Action.Select(2 + random.nextInt(0xffe), anyTable()),
                      new Action.Recirculate(),
                      new Action.Apart(Table.DELIVER_BATCH)
                    });
            case 14 ->
                new Action.FirstLive(
                    Stream.generate(() -> 1 + random.nextInt(0xfeff))
                        .limit(1 + random.nextInt(6))
                        .toList(),
                    field);
            default -> new Action.Clone(actions(depth - 1));
          };
      kinds.add(action.getClass());
      return action;
    }

    private Action ct() {
      Action.Zone zone =
          random.nextBoolean()
              ? new Action.Zone.Number(1 + random.nextInt(0xffff))
              : new Action.Zone.In(any(FIELDS), random.nextInt(17));
      var next = random.nextBoolean() ? Optional.of(anyTable()) : Optional.<Table>empty();
      var translation =
          random.nextBoolean() ? Optional.of(translation()) : Optional.<Translation>empty();
      var mark = random.nextBoolean() ? List.of(Action.load(Field.CT_MARK, 7)) : List.<Action>of();
      return new Action.Ct(zone, random.nextBoolean(), next, translation, mark);
    }

    private Action backendUse() {
      var family = any(Family.values());
      return new Action.BackendUse(
          random.nextInt(),
          random.nextInt(0x100),
          family.address(bits(family.width())),
          random.nextInt(0x10000),
          family.address(bits(family.width())),
          random.nextInt(0x10000));
    }

    private Translation translation() {
      var kind = any(Translation.Kind.values());
      if (kind == Translation.Kind.EXISTING || random.nextInt(4) == 0) {
        return new Translation(kind, Optional.empty(), Optional.empty());
      }
      var family = any(Family.values());
      var first = family.address(bits(family.width()));
      var addresses = new Translation.Range<>(first, family.address(bits(family.width())));
      var ports = new Translation.Range<>(random.nextInt(0x10000), random.nextInt(0x10000));
      return new Translation(
          kind,
          Optional.of(addresses),
          random.nextBoolean() ? Optional.of(ports) : Optional.empty());
    }

    private Action.Spec spec() {
      var from = any(FIELDS);
      var same = new ArrayList<>(List.of(FIELDS));
      same.removeIf(f -> f.width() != from.width());
      var to = same.get(random.nextInt(same.size()));
      var spec =
          switch (random.nextInt(4)) {
            case 0 -> new Action.Spec.MatchField(from, to);
            case 2 -> new Action.Spec.MatchValue(bits(to.width()), to);
            case 1 -> new Action.Spec.LoadField(from, to);
            default -> new Action.Spec.LoadValue(bits(to.width()), to);
          };
      kinds.add(spec.getClass());
      return spec;
    }

    private Bits bits(int width) {
      return new Bits(random.nextLong(), random.nextLong()).and(Bits.ones(width));
    }

    private Table anyTable() {
      return Table.all().get(random.nextInt(Table.all().size()));
    }

    private <T> T any(T[] all) {
      return all[random.nextInt(all.length)];
    }
  }
}
