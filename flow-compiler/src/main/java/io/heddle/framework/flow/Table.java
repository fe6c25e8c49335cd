package io.heddle.framework.flow;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A table of the pipeline. Tables compare in the order of execution. A flow sends packets to a
 * later table, or to a table that is the {@link #entrance} of a datapath.
 *
 * <p>The interfaces declare the tables of related stages, and this class inherits their constants.
 * It has no static state, so it does not matter which of them is initialised first.
 *
 * <p>The number of a table is the {@linkplain Stage#start start} of its stage plus its place there.
 * Flows contain the numbers, so a released table keeps its number, and a new one takes a free
 * place.
 */
public final class Table
    implements Comparable<Table>,
        ArrivalTables,
        RouterInTables,
        RoutingTables,
        SwitchInTables,
        FilterTables,
        LookupTables,
        TransmissionTables,
        EgressTables,
        ControlTables {
  private enum Trait {
    RECIRCULATES,
    LEARNED,
    BRANCH,
    /** Its flows without actions end copies and frames of hosts. */
    DROPS_ONLY_UNMATCHED
  }

  private final int number;
  private final Stage stage;
  private final Set<Field> matches;

  /** The stage for packets that no flow matches; the table's own stage means the next table. */
  private final Optional<Stage> miss;

  private final Set<Trait> traits;

  /** The interface that declares its bands, and their names. */
  record Bands(Class<?> declaration, Map<Band, String> names) {}

  private final Optional<Bands> bands;
  private final Optional<DropCause> drops;

  private Table(
      int number,
      Stage stage,
      Set<Field> matches,
      Optional<Stage> miss,
      Set<Trait> traits,
      Optional<Bands> bands,
      Optional<DropCause> drops) {
    this.drops = drops;
    this.number = number;
    this.stage = stage;
    this.matches = Sets.immutableEnumSet(matches);
    this.miss = miss;
    this.traits = Sets.immutableEnumSet(traits);
    this.bands = bands;
  }

  /** All tables in the order of execution. */
  public static List<Table> all() {
    return Index.ALL;
  }

  /** The table with which a stage begins. */
  public static Table first(Stage stage) {
    return Index.first(stage);
  }

  /** The table with an OpenFlow number, if there is one. */
  public static Optional<Table> of(int number) {
    return Index.withNumber(number);
  }

  /** The table's number in OpenFlow. */
  public int number() {
    return number;
  }

  /** Its index in {@link #all}. */
  public int ordinal() {
    return Index.ordinal(this);
  }

  public Stage stage() {
    return stage;
  }

  /** The fields its flows may match. */
  public Set<Field> matches() {
    return matches;
  }

  /** The table to which packets go that no flow matches; empty if they are dropped. */
  public Optional<Table> miss() {
    return miss.map(to -> to == stage ? following() : first(to));
  }

  private Table following() {
    var next = all().get(ordinal() + 1);
    return next.traits.contains(Trait.BRANCH) ? next.following() : next;
  }

  /**
   * Whether earlier datapaths lead here: the first table of a router, of a switch or of the way to
   * a network function. Each time a packet enters counts towards {@code Bounds.DEPTH}.
   */
  public boolean entrance() {
    return switch (stage) {
      case ROUTER_LENGTH, ROUTER_ADMISSION, FUNCTIONS, SWITCH_ADMISSION, MULTICAST_RELAY ->
          this == first(stage);
      default -> false;
    };
  }

  /**
   * Whether packets may return from connection tracking to a later table. Only frames from and to
   * ports of VMs and gateways pass such flows, so a packet that passes one gateway stays within
   * {@code Bounds.RECIRCULATIONS}.
   */
  public boolean recirculates() {
    return traits.contains(Trait.RECIRCULATES);
  }

  /** Whether the switch fills this table, so that the controller writes no flows there. */
  public boolean learned() {
    return traits.contains(Trait.LEARNED);
  }

  /** Why packets end here, unless their flow declares another cause. */
  public Optional<DropCause> drops() {
    return drops;
  }

  /** The cause of its flows without actions that declare none. */
  Optional<DropCause> dropsByFlow() {
    return traits.contains(Trait.DROPS_ONLY_UNMATCHED) ? Optional.of(DropCause.NONE) : drops;
  }

  /** Whether its flows must name a {@link Band}. */
  public boolean hasBands() {
    return bands.isPresent();
  }

  Optional<Bands> bands() {
    return bands;
  }

  @Override
  public int compareTo(Table other) {
    return Integer.compare(number, other.number);
  }

  /** The name of its constant. */
  @Override
  public String toString() {
    return Index.name(this);
  }

  /**
   * Begins the declaration of a table that drops the packets that no flow matches.
   *
   * @param place its position among the numbers of the stage, from 0
   */
  static Table at(Stage stage, int place) {
    if (place < 0 || place >= stage.size()) {
      throw new IllegalArgumentException(stage + " has no place " + place);
    }
    return new Table(
        stage.start() + place,
        stage,
        Set.of(),
        Optional.empty(),
        Set.of(),
        Optional.empty(),
        Optional.empty());
  }

  Table matching(Field... fields) {
    return matching(Set.of(), fields);
  }

  Table matching(Set<Field> fields, Field... more) {
    return new Table(number, stage, Sets.union(fields, Set.of(more)), miss, traits, bands, drops);
  }

  /** Sends packets that no flow matches to a later stage. */
  Table otherwise(Stage later) {
    return new Table(number, stage, matches, Optional.of(later), traits, bands, drops);
  }

  /** Sends packets that no flow matches to the next table. */
  Table otherwiseNext() {
    return otherwise(stage);
  }

  /** Gives it the bands that are the constants of an interface. These must not refer to a table. */
  Table banded(Class<?> declaration) {
    var declared = new Bands(declaration, constants(declaration, Band.class));
    return new Table(number, stage, matches, miss, traits, Optional.of(declared), drops);
  }

  /** The public fields that a class declares or inherits, all of one type, with their names. */
  static <T> Map<T, String> constants(Class<?> owner, Class<T> type) {
    var names = ImmutableMap.<T, String>builder();
    for (var field : owner.getFields()) {
      try {
        names.put(type.cast(field.get(null)), field.getName());
      } catch (IllegalAccessException e) {
        throw new LinkageError(field.toString(), e);
      }
    }
    return names.buildOrThrow();
  }

  /** Declares the cause for its misses, and for its flows without actions. */
  Table dropping(DropCause cause) {
    return new Table(number, stage, matches, miss, traits, bands, Optional.of(cause));
  }

  /**
   * Declares the cause for its misses. Its flows drop no packets of tenants unless they declare it.
   */
  Table droppingUnmatched(DropCause cause) {
    return dropping(cause).with(Trait.DROPS_ONLY_UNMATCHED);
  }

  /** Lets packets skip the table unless a flow names it. */
  Table branch() {
    return with(Trait.BRANCH);
  }

  /** See {@link #recirculates}. */
  Table recirculating() {
    return with(Trait.RECIRCULATES);
  }

  /** See {@link #learned}. */
  Table filledBySwitch() {
    return with(Trait.LEARNED);
  }

  private Table with(Trait trait) {
    return new Table(
        number, stage, matches, miss, Sets.union(traits, EnumSet.of(trait)), bands, drops);
  }

  /**
   * Finds tables by number and stage, and the names of their constants. Declarations of tables must
   * not use this class, because its initialisation needs them all.
   */
  static final class Index {
    private static final Map<Table, String> NAMES = Table.constants(Table.class, Table.class);

    static final List<Table> ALL = NAMES.keySet().stream().sorted().toList();

    private static final Map<Stage, Table> FIRST = new EnumMap<>(Stage.class);

    /** The index in {@link #ALL} plus one, by table number; 0 for free numbers. */
    private static final int[] PLACES = new int[ALL.get(ALL.size() - 1).number() + 1];

    static {
      for (int i = 0; i < ALL.size(); i++) {
        var table = ALL.get(i);
        if (PLACES[table.number()] != 0) {
          throw new IllegalStateException("two tables have the number " + table.number());
        }
        PLACES[table.number()] = i + 1;
        FIRST.putIfAbsent(table.stage(), table);
      }
    }

    private Index() {}

    static Table first(Stage stage) {
      return FIRST.get(stage);
    }

    static Optional<Table> withNumber(int number) {
      return number < 0 || number >= PLACES.length || PLACES[number] == 0
          ? Optional.empty()
          : Optional.of(ALL.get(PLACES[number] - 1));
    }

    static int ordinal(Table table) {
      return PLACES[table.number()] - 1;
    }

    static String name(Table table) {
      return NAMES.get(table);
    }
  }
}
