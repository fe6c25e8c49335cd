package io.heddle.framework.flow;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableBiMap;
import io.heddle.model.GeneratedPage;
import io.heddle.model.Thorough;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * docs/develop/tables.md lists all tables, registers and packet-in reasons that the code defines.
 */
@Thorough
class TablesPageTest {
  private final GeneratedPage page =
      new GeneratedPage("Tables and registers", "flow-compiler, TablesPageTest");

  /** The interfaces that declare tables. */
  private static final Class<?>[] DECLARING =
      Arrays.stream(Table.class.getInterfaces()).filter(Class::isSealed).toArray(Class<?>[]::new);

  @Test
  void pageIsUpToDate() throws Exception {
    page.paragraph(
        """
        What the flows of `br-int` mean, as `ovs-ofctl dump-flows br-int` prints them. ovs-fields(7) lists the names
        of fields and their aliases: `eth_src` is also `dl_src`. [The compiler's page](../../flow-compiler/ARCHITECTURE.md) has the rules for flows.
        """);
    tables();
    stages();
    bands();
    registers();
    marks();
    scratch();
    room();
    freeFlags();
    ports();
    reasons();
    page.check("develop/tables.md");
  }

  private void tables() throws IOException {
    page.heading("Tables");
    page.paragraph(
        """
        In the order of execution. The last column says where packets go that no flow matches.
        If the flow that led there has more actions after its `resubmit`, these still run.
        """);
    page.columns("table", "name", "stage", "purpose", "fields matched", "other packets");
    var comments = new Comments(DECLARING);
    for (var table : Table.all()) {
      page.row(
          "" + table.number(),
          "`" + table + "`",
          words(table.stage()),
          comments.of(table.toString()),
          fields(table.matches()),
          miss(table));
    }
  }

  private static String miss(Table table) {
    if (table.learned()) {
      return "back to the flow that searched here";
    }
    return table.miss().map(next -> "table " + next.number()).orElse("dropped");
  }

  private static String fields(Set<Field> fields) {
    boolean headers = fields.containsAll(Field.HEADERS);
    var named =
        fields.stream()
            .filter(field -> !headers || !Field.HEADERS.contains(field))
            .sorted()
            .map(field -> "`" + field + "`")
            .collect(Collectors.joining(", "));
    return headers ? named + ", all headers" : named;
  }

  private void stages() throws IOException {
    page.heading("Stages");
    page.paragraph(
        """
        A stage is one or more tables with one job. Flows send packets to the first table of a stage. Each stage has a
        range of numbers; those without a table are free for later versions.
        """);
    page.columns("stage", "numbers", "tables", "job");
    var comments = new Comments(Stage.class);
    for (var stage : Stage.values()) {
      var tables =
          Table.all().stream()
              .filter(table -> table.stage() == stage)
              .map(table -> "" + table.number())
              .collect(Collectors.joining(", "));
      var numbers = stage.start() + " to " + (stage.start() + stage.size() - 1);
      page.row(words(stage), numbers, tables, comments.of(stage.name()));
    }
  }

  private void bands() throws IOException {
    page.heading("Priorities");
    page.paragraph(
        """
        In tables that several topics write, each flow belongs to a band of priorities. The highest band comes first. The
        flow for packets that match no other has priority 0.
        """);
    page.columns("tables", "priority", "band", "packets, and why they stand there");
    var users = new LinkedHashMap<Table.Bands, List<String>>();
    for (var table : Table.all()) {
      table
          .bands()
          .ifPresent(
              bands ->
                  users
                      .computeIfAbsent(bands, b -> new ArrayList<>())
                      .add(table.number() + " `" + table + "`"));
    }
    for (var shared : users.entrySet()) {
      var comments = new Comments(shared.getKey().declaration());
      var bands = ImmutableBiMap.copyOf(shared.getKey().names()).inverse();
      var tables = String.join(", ", shared.getValue());
      for (var name : comments.constants()) {
        page.row(tables, "" + bands.get(name), "`" + name + "`", comments.of(name));
        tables = "";
      }
    }
  }

  private static String words(Stage stage) {
    return stage.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private void registers() throws IOException {
    page.heading("Registers");
    page.paragraph(
        """
        A register has its meaning only in these tables, and is 0 until a flow writes it. Where a table stands in the last
        column, all packets have the register from there on.
        """);
    page.columns("register", "name", "meaning", "tables", "always set from");
    var fields = new Comments(Field.class);
    var flags = new Comments(Flag.class);
    var constants = new Comments(Register.class);
    var all = Register.all().stream().sorted(Comparator.comparing(TablesPageTest::position));
    for (var register : all.toList()) {
      boolean named = List.of(Register.ZONE, Register.ROUTE_TABLE).contains(register);
      var life = register.lifetime();
      page.row(
          !register.bits().equals(register.field().all())
              ? bits(register)
              : "`" + register.field() + "`" + parts(register.field()),
          "`" + register + "`",
          (named ? constants : register.flag() ? flags : fields).of(register.name()),
          ranges(life::includes),
          life.certain().map(table -> "" + table.number()).orElse(""));
    }
  }

  private void marks() throws IOException {
    page.heading("Marks");
    page.paragraph(
        "Bits of `%s`. Geneve tunnels carry those below bit %d."
            .formatted(Field.MARKS, Mark.REPLY.position() + Mark.CARRIED));
    page.columns("bit", "name", "meaning");
    var comments = new Comments(Mark.class);
    for (var mark : Mark.values()) {
      page.row("" + mark.position(), "`" + mark + "`", comments.of(mark.name()));
    }
  }

  private void scratch() throws IOException {
    page.heading("Scratch space");
    page.paragraph("In these tables, flows may keep another value in the register of a field.");
    page.columns("register", "name", "borrowed from", "meaning", "tables");
    var comments = new Comments(Field.class);
    for (var scratch : Register.scratch()) {
      page.row(
          "`" + scratch.field() + "`",
          "`" + scratch + "`",
          "`" + scratch.field().storage().name() + "`",
          comments.of(scratch.name()),
          ranges(scratch.lifetime()::includes));
    }
  }

  private void room() {
    page.heading("Free registers");
    page.paragraph(
        """
        A new value of 32 bits can use a register in the tables in which no other value needs it.
        """);
    page.columns("register", "free in tables");
    for (int i = 0; i < Register.SINGLES; i++) {
      int register = i;
      var free = ranges(table -> free(register, table));
      if (!free.isEmpty()) {
        page.row("`reg" + i + "`", free);
      }
    }
  }

  private void freeFlags() {
    page.heading("Free flags");
    var bits =
        Stream.of(Flag.values())
            .collect(Collectors.groupingBy(Flag::number, TreeMap::new, Collectors.toList()));
    var free =
        IntStream.range(0, Integer.SIZE).filter(bit -> !bits.containsKey(bit)).boxed().toList();
    page.paragraph(
        """
        %d flags use %d of 32 bits: 0 to 15 of `%s`, and 16 to 31 of `%s`. The free bits are %s.
        A new flag can also use a shared bit in these tables, if flows clear it before a packet reaches another flag there.
        """
            .formatted(
                Flag.values().length,
                bits.size(),
                Field.FLAGS,
                Field.ROUTE_TABLE,
                Joiner.on(", ").join(free)));
    page.columns("bit", "flags", "free in tables");
    bits.values().removeIf(flags -> flags.size() == 1);
    bits.forEach(
        (bit, flags) ->
            page.row(
                "" + bit,
                "`" + Joiner.on("`, `").join(flags) + "`",
                ranges(table -> flags.stream().noneMatch(flag -> flag.isAliveIn(table)))));
  }

  private static boolean free(int number, Table table) {
    return Stream.concat(Register.all().stream(), Register.scratch().stream())
        .filter(register -> Register.storage(register.field()).contains(number))
        .noneMatch(register -> register.lifetime().includes(table));
  }

  /** The numbers of some tables, as ranges. */
  private static String ranges(Predicate<Table> some) {
    var ranges = new StringJoiner(", ");
    var all = Table.all();
    int first = 0;
    for (int i = 0; i < all.size(); i++) {
      if (!some.test(all.get(i))) {
        first = i + 1;
      } else if (i + 1 == all.size() || !some.test(all.get(i + 1))) {
        ranges.add(all.get(first).number() + (first == i ? "" : " to " + all.get(i).number()));
      }
    }
    return ranges.toString();
  }

  private static String bits(Register register) {
    var bits = Long.toBinaryString(register.bits().low());
    int last = bits.length() - 1;
    int first = last - bits.lastIndexOf('1');
    return "`%s`, bit %s"
        .formatted(register.field(), first == last ? first : first + " to " + last);
  }

  /** Sorts registers by their numbers, after fields that are not in registers. */
  private static int position(Register register) {
    var storage = Register.storage(register.field());
    return storage.isEmpty() ? -1 : storage.get(0);
  }

  private static String parts(Field field) {
    var parts = Register.storage(field);
    return parts.size() < 2
        ? ""
        : " (`reg%d` to `reg%d`)".formatted(parts.get(0), parts.get(parts.size() - 1));
  }

  private void ports() throws Exception {
    page.heading("Groups of ports");
    page.paragraph(
        "Values of `%s`, and one of `%s`, that are not the key of a port or chassis."
            .formatted(Field.OUTPORT, Field.CHASSIS));
    page.columns("value", "name", "meaning");
    var comments = new Comments(ReservedPorts.class);
    for (var group : ReservedPorts.class.getFields()) {
      page.row(
          "`0x%x`".formatted(group.getInt(null)),
          "`" + group.getName() + "`",
          comments.of(group.getName()));
    }
  }

  private void reasons() throws IOException {
    page.heading("Packet-ins");
    int shares = Meter.BFD.id(1) - Meter.BFD.id(0);
    page.paragraph(
        """
        Why table %d sends packets to the controller: the value of `%s` there. Each port has its own share of a meter's
        packets: in a flow's `meter:N`, N modulo %d is the number of the meter. Above 65536 are the meters that rows define.
        """
            .formatted(Table.CONTROL.number(), Field.PUNT, shares));
    page.columns("`" + Field.PUNT + "`", "name", "reason", "meter", "packets/s", "burst");
    var comments = new Comments(Punt.class);
    for (var punt : List.of(Punt.values())) {
      var meter = punt.meter();
      page.row(
          "%d (`0x%x`)".formatted(punt.number(), punt.number()),
          "`" + punt + "`",
          comments.of(punt.name()),
          meter.id(0) + " `" + meter + "`",
          "" + meter.rate(),
          "" + meter.burst());
    }
  }
}
