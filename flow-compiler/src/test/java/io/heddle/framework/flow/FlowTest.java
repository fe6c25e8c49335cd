package io.heddle.framework.flow;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import io.heddle.framework.pipeline.Bounds;
import io.heddle.model.net.Address;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FlowTest {
  private static final Match TO_PORT = Match.of(Field.DATAPATH, 7).and(Field.OUTPORT, 3);

  private static void refused(Runnable flow) {
    assertThrows(IllegalArgumentException.class, flow::run);
  }

  @Test
  void aFlowGoesOnlyForward() {
    refused(() -> Flow.of(Table.LOCATE, 1, TO_PORT).then(Stage.AFTER_LOOKUP));
    refused(() -> Flow.of(Table.LOCATE, 1, TO_PORT).then(Table.PHYSICAL_IN));
    refused(() -> Flow.of(Table.LOCATE, 1, TO_PORT, resubmit(Table.PHYSICAL_IN)));
    refused(() -> Flow.of(Table.LOCATE, 1, TO_PORT, Action.clone(resubmit(Stage.SERVICES))));
  }

  @Test
  void aFlowMatchesOnlyWhatItsTableDeclares() {
    refused(() -> Flow.of(Table.LOCATE, 1, Match.of(Field.VLAN_TCI, 1)));
  }

  @Test
  void flowsThatMakeOrdinaryPacketsExpensiveAreRefused() {
    var snat = Bits.of(ConnectionState.SOURCE_TRANSLATED.bit());
    var translated = Match.ALL.and(Field.CT_STATE, snat, snat);
    var state =
        assertThrows(
            IllegalArgumentException.class, () -> Flow.of(Table.SWITCH_IN_CHOOSE, 1, translated));
    assertTrue(state.getMessage().contains("TC lacks"), state.getMessage());
    var move = Action.move(Field.IPV4_SRC, Field.IPV4_DST);
    var address =
        assertThrows(
            IllegalArgumentException.class,
            () -> Flow.of(Table.SWITCH_IN_TRACK, 1, Match.of(Field.ETH_TYPE, 0x800), move));
    assertTrue(address.getMessage().contains("a megaflow for each"), address.getMessage());
  }

  @Test
  void aFieldWithoutMasksIsLoadedWhole() {
    var ip = Family.IPV4.packets();
    Flow.of(Table.SWITCH_IN_QOS, 1, ip, Action.load(Field.IP_DSCP, 46));
    refused(() -> Flow.of(Table.SWITCH_IN_QOS, 1, ip, Action.load(Field.IP_DSCP, 0, 3, 1)));
  }

  @Test
  void aMeterIsFlushedBeforeAnyNestedAction() {
    var meter = new Action.Police(new Limit(1, Limit.Unit.PACKETS, 1, 1));
    var all = new Action.Sample(Action.Sample.ALL_PACKETS, 1, 0, 0);
    var some = new Action.Sample(1, 1, 0, 0);
    var flush = Action.afterMeter();
    Flow.of(Table.OBSERVE, 1, Match.ALL, meter, flush, some);
    Flow.of(Table.OBSERVE, 1, Match.ALL, meter, all, flush);
    refused(() -> Flow.of(Table.OBSERVE, 1, Match.ALL, meter, some, flush));
    refused(() -> Flow.of(Table.OBSERVE, 1, Match.ALL, meter, all));
    refused(() -> Flow.of(Table.SWITCH_IN_QOS, 1, Match.ALL, meter).proceed());
    refused(() -> Flow.of(Table.SWITCH_IN_QOS, 1, Match.ALL, meter, Action.clone(flush)));
  }

  @Test
  void theLearnedTableIsNotWritten() {
    refused(() -> Flow.of(Table.LEARNED, 1, TO_PORT));
    var elsewhere = new Action.Learn(Table.LOCATE, 1, 1, 1, List.of());
    refused(() -> Flow.of(Table.SWITCH_IN_LEARN, 1, Match.ALL, elsewhere));
  }

  @Test
  void registersAreUsedInTheirLifetimesOnly() {
    for (var table : Table.all()) {
      for (var field : table.matches()) {
        var registers = field.scratch() ? List.of(Register.scratch(field)) : Register.in(field);
        assertTrue(
            registers.isEmpty() || registers.stream().anyMatch(r -> r.lifetime().includes(table)),
            () -> table + " may match " + field + ", which means nothing there");
      }
    }
    refused(() -> Flow.of(Table.LOCATE, 1, Match.ALL.and(Flag.LOOK_UP_AGAIN, true)));
    refused(() -> Flow.of(Table.LOCATE, 1, TO_PORT, Action.set(Flag.LOOK_UP_AGAIN)));
    refused(() -> Flow.of(Table.TUNNEL_IN, 1, Match.of(Field.FLAGS, 1)));
    refused(() -> Flow.of(Table.DELIVER, 1, TO_PORT, load(Field.CHASSIS, 1)));
    var late = Action.move(Field.CHASSIS, Field.OUTPORT);
    refused(() -> Flow.of(Table.DELIVER, 1, TO_PORT, late));
    refused(() -> Flow.of(Table.DELIVER, 1, TO_PORT, Action.clone(late)));
    refused(() -> learning(new Action.Spec.LoadValue(Bits.of(1), Field.FLAGS)));
    refused(() -> learning(new Action.Spec.LoadField(Field.ETH_SRC, Field.OUTPORT)));
    refused(() -> learning(new Action.Spec.MatchField(Field.INPORT, Field.CHASSIS)));
  }

  @Test
  void scratchSpaceIsUsedByItsOwnName() {
    Flow.of(Table.SWITCH_IN_MEMBER, 1, Match.ALL, load(Field.BACKEND, 1));
    refused(() -> Flow.of(Table.SWITCH_IN_MEMBER, 1, Match.ALL, load(Field.NEXTHOP_IPV4, 1)));
    refused(() -> Flow.of(Table.ROUTER_IN_KEEP, 1, Match.ALL, load(Field.BACKEND, 1)));
  }

  private static void learning(Action.Spec spec) {
    var learn = new Action.Learn(Table.LEARNED, 1, 1, 1, List.of(spec));
    Flow.of(Table.SWITCH_IN_LEARN, 1, Match.ALL, learn);
  }

  @Test
  void flagsOnOneBitHaveDisjointLifetimes() {
    var second = Register.of(Flag.SECOND_MAC);
    var later =
        new Register(
            "later", second.field(), second.bits(), Lifetime.of(Table.RETURN, Table.UPLINK));
    assertEquals(List.of(), Register.conflicts(List.of(second, later)));
    var longer =
        new Register(
            "longer", second.field(), second.bits(), Lifetime.of(Table.SPEAK, Table.UPLINK));
    assertEquals(List.of("SECOND_MAC and longer"), Register.conflicts(List.of(second, longer)));
  }

  @Test
  void aSharedBitIsUsedByTheNameOfItsPresentFlag() {
    var own = Match.ALL.and(Flag.SECOND_MAC, true);
    Flow.of(Table.SPEAK, 1, own, Action.clear(Flag.SECOND_MAC));
    var other = Match.ALL.and(Flag.OWN_PASS, true);
    refused(() -> Flow.of(Table.SPEAK, 1, other));
    refused(() -> Flow.of(Table.SPEAK, 1, Match.of(Field.DATAPATH, 1).and(other)));
    refused(() -> Flow.of(Table.SPEAK, 1, own.intersection(other).orElseThrow()));
    refused(() -> Flow.of(Table.SPEAK, 1, own, Action.clone(Action.clear(Flag.OWN_PASS))));
    refused(() -> Flow.of(Table.SPEAK, 1, own, new Action.CheckLarger(1, Flag.OWN_PASS)));
  }

  @Test
  void registersWithCommonStorageDoNotOverlap() {
    var all = Stream.concat(Register.all().stream(), Register.scratch().stream()).toList();
    assertEquals(List.of(), Register.conflicts(all));
    var early = register("early", Field.ECMP_GROUP, Lifetime.of(Table.ROUTER_OUT, Table.NEIGHBOUR));
    var late = Lifetime.of(Table.LOCATE, Table.TRANSMIT);
    var written = register("written", Field.ECMP_GROUP, late.certainFrom(Table.LOCATE));
    assertEquals(List.of(), Register.conflicts(List.of(early, written)));
    var counting = register("counting", Field.OUTPORT, late);
    var other = register("other", Field.OUTPORT, Lifetime.of(Table.PHYSICAL_IN, Table.TUNNEL_IN));
    assertEquals(List.of("counting and other"), Register.conflicts(List.of(counting, other)));
    var longer = register("longer", Field.ECMP_GROUP, Lifetime.of(Table.NEIGHBOUR, Table.LOCATE));
    assertEquals(List.of("early and longer"), Register.conflicts(List.of(early, longer)));
    var around = Lifetime.of(Table.PHYSICAL_IN, Table.CONTROL);
    var skipping =
        register("skipping", Field.ECMP_GROUP, around.without(Table.ROUTER_OUT, Table.NEIGHBOUR));
    assertEquals(List.of(), Register.conflicts(List.of(early, skipping)));
    assertEquals(List.of("longer and skipping"), Register.conflicts(List.of(longer, skipping)));
    var wide = register("wide", Field.NEXTHOP_IPV6, Lifetime.of(Table.ROUTER_OUT, Table.LOCATE));
    assertFalse(wide.shares(early));
  }

  private static Register register(String name, Field field, Lifetime life) {
    return new Register(name, field, field.all(), life);
  }

  @Test
  void aFlowEntersOtherStagesAtTheirBeginning() {
    refused(() -> Flow.of(Table.LOCATE, 1, TO_PORT).then(Table.REPLICATE));
    refused(() -> Flow.of(Table.LOCATE, 1, TO_PORT, resubmit(Table.REPLICATE)));
    assertEquals(
        Optional.of(Table.REPLICATE),
        Flow.of(Table.TRANSMIT, 1, Match.ALL).then(Table.REPLICATE).next());
  }

  @Test
  void aFlowProceedsAsItsTableDoes() {
    for (var table : Table.all()) {
      if (table.miss().isPresent()) {
        assertEquals(table.miss(), Flow.of(table, 1, Match.ALL).proceed().next());
      }
    }
    assertThrows(IllegalStateException.class, () -> Flow.of(Table.LOCATE, 1, Match.ALL).proceed());
  }

  @Test
  void relatedPacketsAreTranslatedOnlyWithACommit() {
    var ip = Match.of(Field.ETH_TYPE, 0x800);
    var existing = Optional.of(Translation.EXISTING);
    var related = ip.and(Field.CT_STATE, Bits.of(0x24), Bits.of(0x24));
    for (var errors : List.of(related, IcmpErrors.among(ip).get(0))) {
      var table = errors.equals(related) ? Table.SWITCH_IN_SERVICE_TRACK : Table.ROUTER_IN_NAT;
      refused(() -> Flow.of(table, 1, errors, translating(table, false, existing)));
      Flow.of(table, 1, errors, translating(table, true, existing));
    }
  }

  @Test
  void noConnectionGetsATranslationThatChangesNothing() {
    var table = Table.ROUTER_IN_NAT;
    var to = Match.ALL.andIp(Field.IPV4_DST, ADDRESS);
    var port = to.and(Field.IP_PROTO, 6).and(Field.TCP_DST, 80);
    for (var same :
        List.of(
            Translation.EXISTING,
            Translation.destination(ADDRESS),
            Translation.destination(ADDRESS, 80))) {
      refused(() -> Flow.of(table, 1, port, translating(table, true, Optional.of(same))));
    }
    Flow.of(
        table,
        1,
        port,
        translating(table, true, Optional.of(Translation.destination(ADDRESS, 81))));
  }

  private static Action translating(Table table, boolean commit, Optional<Translation> how) {
    var next = Optional.of(Table.all().get(table.ordinal() + 1));
    return new Action.Ct(new Action.Zone.Number(5), commit, next, how, List.of());
  }

  @Test
  void connectionsAreTrackedInOneDatapathOnly() {
    var ip = Match.of(Field.ETH_TYPE, 0x800);
    refused(
        () -> tracking(ip, ct(5, false, Optional.of(Translation.EXISTING))).then(Stage.SERVICES));
    refused(() -> tracking(ip, ct(5, false, Optional.of(Translation.source(ADDRESS)))));
    refused(() -> tracking(ip, ct(0x10000, false, Optional.of(Translation.EXISTING))));
    refused(() -> tracking(Match.ALL, ct(5, false, Optional.of(Translation.EXISTING))));
    refused(
        () ->
            tracking(ip, ct(5, true, Optional.of(Translation.source(ADDRESS))), Action.output(1)));
    tracking(ip, ct(5, true, Optional.of(Translation.source(ADDRESS))));
    refused(() -> Flow.of(Table.SWITCH_LINK, 1, TO_PORT, load(Field.DATAPATH, 1)));
    Flow.of(Table.SWITCH_LINK, 1, TO_PORT, Action.ctClear(), load(Field.DATAPATH, 1));
  }

  private static final Address ADDRESS = Address.ip(new byte[] {10, 0, 0, 1});

  private static Flow tracking(Match match, Action... actions) {
    return Flow.of(Table.SWITCH_IN_TRACK, 1, match, actions);
  }

  private static Action ct(int zone, boolean commit, Optional<Translation> translation) {
    var next = Optional.of(Table.SWITCH_IN_FILTER);
    return new Action.Ct(new Action.Zone.Number(zone), commit, next, translation, List.of());
  }

  /**
   * The longest ways of packets through tables that track connections. On the first, a VM begins a
   * connection with a service; its back end has an external address at the same gateway. On the
   * second, it begins one with a service of its router. On the third, the back end is outside,
   * behind a route with symmetric replies. Selecting a back end counts once.
   */
  private static final List<List<Table>> WAYS =
      List.of(
          List.of(
              Table.SWITCH_IN_TRACK,
              Table.SWITCH_IN_CHOOSE,
              Table.SWITCH_IN_BACKEND,
              Table.GATEWAY,
              Table.ROUTER_IN_NAT,
              Table.SWITCH_OUT_TRACK),
          List.of(
              Table.SWITCH_IN_TRACK,
              Table.GATEWAY,
              Table.ROUTER_IN_SERVICE_TRACK,
              Table.ROUTER_IN_CHOOSE,
              Table.ROUTER_IN_BACKEND,
              Table.SWITCH_OUT_TRACK),
          List.of(
              Table.SWITCH_IN_TRACK,
              Table.SWITCH_IN_CHOOSE,
              Table.SWITCH_IN_BACKEND,
              Table.ROUTER_IN_TTL,
              Table.GATEWAY,
              Table.SWITCH_OUT_TRACK),
          List.of(
              Table.SWITCH_IN_TRACK,
              Table.SWITCH_IN_SERVICE_TRACK,
              Table.SWITCH_IN_OWN_REPLY,
              Table.SWITCH_IN_CHOOSE,
              Table.SWITCH_IN_BACKEND,
              Table.SWITCH_OUT_TRACK),
          List.of(
              Table.SWITCH_IN_TRACK,
              Table.ROUTER_IN_NAT,
              Table.ROUTER_IN_TRANSLATED,
              Table.SWITCH_OUT_TRACK),
          // The reply of a back end beyond a gateway port, or an error about its request.
          List.of(
              Table.SWITCH_IN_TRACK,
              Table.ROUTER_IN_SERVICE_TRACK,
              Table.ROUTER_IN_NAT,
              Table.ROUTER_IN_TRANSLATED,
              Table.ROUTER_OUT,
              Table.SWITCH_OUT_TRACK),
          // A gateway searches for an unknown connection, and a VM of its own has it.
          List.of(
              Table.ROUTER_IN_SERVICE_TRACK,
              Table.ROUTER_IN_NAT,
              Table.RECOVERY_ZONE,
              Table.RECOVERY,
              Table.SWITCH_OUT_TRACK),
          // A back end on the gateway sends a segment that no gateway knows.
          List.of(Table.SWITCH_IN_TRACK, Table.GATEWAY_RECOVERY, Table.GATEWAY),
          List.of(Table.ANNOUNCE));

  @Test
  void noPacketRecirculatesTooOften() {
    var look = ct(5, false, Optional.empty());
    var ip = Match.of(Field.ETH_TYPE, 0x800);
    refused(() -> Flow.of(Table.SWITCH_IN_STATELESS, 1, ip, look));
    Flow.of(Table.SWITCH_IN_TRACK, 1, ip, look);
    var known = new HashSet<>(List.of(Table.SWITCH_IN_CHOOSE));
    // These track in place of ROUTER_IN_NAT or GATEWAY.
    known.addAll(List.of(Table.ROUTER_IN_TRACK, Table.ROUTER_IN_RETURN, Table.GATEWAY_TRACK));
    // A packet that is too long for its tunnel comes here in place of SWITCH_OUT_TRACK.
    known.add(Table.TUNNEL_OUT);
    // This one tracks in place of SWITCH_IN_TRACK.
    known.add(Table.SWITCH_IN_TRANSLATE);
    // Only the kernel datapath tracks here, in a pass that ovs-vswitchd executes.
    known.add(Table.ROUTER_IN_OWN);
    // Packets that SWITCH_OUT_TRACK has not tracked come here.
    known.add(Table.SWITCH_OUT_UNTRACKED);
    for (var way : WAYS) {
      assertTrue(way.size() <= Bounds.RECIRCULATIONS, way::toString);
      known.addAll(way);
    }
    // A new table belongs to one of the ways.
    assertTrue(Table.all().stream().filter(Table::recirculates).allMatch(known::contains));
  }

  @Test
  void aClauseHasNoOtherActions() {
    var clause = new Action.Conjunction(7, 0, 2);
    Flow.of(Table.SWITCH_IN_FILTER, 1, Match.ALL, clause, new Action.Conjunction(8, 1, 3));
    refused(() -> Flow.of(Table.SWITCH_IN_FILTER, 1, Match.ALL, clause, Action.output(1)));
    refused(() -> Flow.of(Table.SWITCH_IN_FILTER, 1, Match.ALL, clause).proceed());
    refused(() -> Flow.of(Table.SWITCH_IN_FILTER, 1, Match.ALL, new Action.Conjunction(7, 0, 1)));
    refused(() -> Flow.of(Table.SWITCH_IN_FILTER, 1, Match.ALL, new Action.Conjunction(7, 2, 2)));
  }

  @Test
  void headersRequireTheirPrerequisites() {
    var target = Match.of(Field.ARP_TPA, 1);
    refused(() -> Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, target));
    refused(() -> Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, target.and(Field.ETH_TYPE, 0x0800)));
    refused(() -> Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, Match.ALL, load(Field.ARP_OP, 2)));
    refused(
        () ->
            Flow.of(
                Table.SWITCH_IN_NEIGHBOURS,
                1,
                Match.arp(),
                Action.move(Field.IPV4_SRC, Field.ARP_SPA)));
    refused(
        () -> Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, Match.arp(), load(Field.ETH_TYPE, 0x0800)));
    var part = Match.arp().and(Field.ARP_OP, Bits.of(1), Bits.of(1));
    refused(() -> Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, part));
  }

  @Test
  void valuesFitTheirFields() {
    refused(() -> Match.of(Field.ETH_TYPE, 0x10000));
    refused(() -> Match.ALL.and(Field.ETH_SRC, Bits.of(3), Bits.of(1)));
    refused(() -> Match.of(Field.OUTPORT, 1).and(Field.OUTPORT, 2));
    refused(() -> Flow.of(Table.LOCATE, 1, TO_PORT, load(Field.OUTPORT, 1L << 32)));
    refused(() -> Flow.of(Table.LOCATE, 0x10000, TO_PORT));
  }

  @Test
  void theCookieDependsOnAllPartsOfAFlow() {
    var flow = Flow.of(Table.LOCATE, 5, TO_PORT, load(Field.OUTPORT, 1)).then(Stage.TRANSMISSION);
    var same = Flow.of(Table.LOCATE, 5, TO_PORT, load(Field.OUTPORT, 1)).then(Stage.TRANSMISSION);
    assertEquals(flow.cookie(), same.cookie());
    for (var other :
        List.of(
            Flow.of(Table.DELIVER, 5, TO_PORT, load(Field.OUTPORT, 1)).then(Stage.EGRESS),
            Flow.of(Table.LOCATE, 6, TO_PORT, load(Field.OUTPORT, 1)).then(Stage.TRANSMISSION),
            Flow.of(Table.LOCATE, 5, TO_PORT, load(Field.OUTPORT, 2)).then(Stage.TRANSMISSION),
            Flow.of(Table.LOCATE, 5, TO_PORT, load(Field.OUTPORT, 1)).then(Stage.DELIVERY),
            Flow.of(Table.LOCATE, 5, TO_PORT, load(Field.OUTPORT, 1)),
            Flow.of(Table.LOCATE, 5, Match.of(Field.DATAPATH, 7), load(Field.OUTPORT, 1))
                .then(Stage.TRANSMISSION))) {
      assertNotEquals(flow.cookie(), other.cookie(), other::toString);
    }
  }

  /** Otherwise a flow would keep sending packets to the old number of a table. */
  @Test
  void theCookieDependsOnTheNumbersOfTablesInActions() {
    var flow = Flow.of(Table.PHYSICAL_IN, 5, Match.ALL, Action.clone(resubmit(Stage.LOOKUP)));
    var text = flow.actions().get(0) + ",";
    var parts =
        Hashing.farmHashFingerprint64()
            .newHasher()
            .putInt(0)
            .putInt(5)
            .putInt(-1)
            .putInt(0)
            .putUnencodedChars(text);
    assertEquals(parts.putInt(Table.SWITCH_IN_LOOKUP.number()).hash().asLong(), flow.cookie());
  }

  /** Otherwise an upgrade would replace the flows of services and NAT rules. */
  @Test
  void theCookieOfAFlowWithAddressesIsTheReleasedOne() {
    var ip = Family.IPV4.address(Bits.of(0xc000_02c8L));
    var v6 = Family.IPV6.address(new Bits(0x2001_0db8_8000_0001L, -2));
    var flow =
        Flow.of(
            Table.SWITCH_IN_FILTER,
            5,
            Match.ALL.andIp(Field.IPV6_DST, v6),
            Action.BackendUse.ofService(1, 17, ip, 53),
            Action.BackendUse.ofService(1, 17, v6, 53));
    assertEquals("14b53e21dd00f513", Long.toHexString(flow.cookie()));
  }

  /** Otherwise a restart would replace every flow of every switch. */
  @Test
  void theCookieIsTheSameInEveryProcess() {
    var flow = Flow.of(Table.PHYSICAL_IN, 5, Match.of(Field.IN_PORT, 3), load(Field.INPORT, 1));
    assertEquals("f1a33e64323b0209", Long.toHexString(flow.cookie()));
  }

  @Test
  void bitsShiftAcrossTheMiddle() {
    var bits = new Bits(0x1122334455667788L, 0x99aabbccddeeff00L);
    assertEquals(bits, Bits.of(bits.bytes(16)));
    assertEquals(new Bits(0x2233445566778899L, 0xaabbccddeeff0000L), bits.shiftLeft(8));
    assertEquals(new Bits(0x11, 0x2233445566778899L), bits.shiftRight(56));
    assertEquals(new Bits(0x99aabbccddeeff00L, 0), bits.shiftLeft(64));
    assertEquals(new Bits(0xff, -1), Bits.ones(72));
  }

  @Test
  void aFlowPuntsAtMostOnce() {
    var punt = Action.punt(Punt.ICMPV4_TIME_EXCEEDED);
    var allowed = Flow.of(Table.CONTROL, 1, Match.ALL, Action.clone(punt));
    assertTrue(allowed.toString().contains("punt(ICMPV4_TIME_EXCEEDED,meter=1)"));
    refused(() -> Flow.of(Table.CONTROL, 1, Match.ALL, punt, Action.clone(punt)));
    refused(() -> Flow.of(Table.CONTROL, 1, Match.ALL, punt, punt));
    refused(() -> Flow.of(Table.PHYSICAL_IN, 1, Match.ALL, punt));
  }

  @Test
  void aLengthCheckNeedsAValidLength() {
    Flow.of(Table.TRANSMIT, 1, Match.ALL, new Action.CheckLarger(0xffff, Flag.TOO_LARGE));
    refused(() -> larger(Table.TRANSMIT, 0));
    refused(() -> larger(Table.TRANSMIT, 0x10000));
    refused(() -> larger(Table.DELIVER, 1500));
  }

  @Test
  void neighbourDiscoveryIsMatchedWithItsCode() {
    var advertisement = Family.IPV6.packets().and(Field.IP_PROTO, 58).and(Field.ICMPV6_TYPE, 136);
    var about = advertisement.and(Field.ND_TARGET, 1);
    Flow.of(Table.PORT_SECURITY_ND, 1, about.and(Field.ICMPV6_CODE, 0));
    refused(() -> Flow.of(Table.PORT_SECURITY_ND, 1, about));
  }

  @Test
  void aFlowWritesTunnelAddressesOfOneVersion() {
    var ipv4 = Action.load(Field.TUNNEL_DST_IPV4, 1);
    var ipv6 = Action.load(Field.TUNNEL_DST_IPV6, 0, 64, 0);
    Flow.of(Table.TUNNEL_OUT, 1, Match.ALL, ipv4);
    Flow.of(Table.TUNNEL_OUT, 1, Match.ALL, ipv6);
    refused(() -> Flow.of(Table.TUNNEL_OUT, 1, Match.ALL, ipv4, ipv6));
  }

  private static Flow larger(Table table, int bytes) {
    return Flow.of(table, 1, Match.ALL, new Action.CheckLarger(bytes, Flag.TOO_LARGE));
  }

  @Test
  void parsesFormattedPunts() {
    for (var reason : Punt.values()) {
      var punt = new Action.Punt(reason);
      assertEquals(Optional.of(punt), Action.Punt.read(punt.note()));
    }
    for (var strange : List.of("", " ", "ARP", "TCP_RESET ", "TCP_RESET 0", "x 1", "1")) {
      assertEquals(Optional.empty(), Action.Punt.read(strange), strange);
    }
    var limit = new Limit(7, Limit.Unit.KILOBITS, 0xffff_ffffL, 5);
    var punt = new Action.Punt(Punt.LOGGED_ENTERING, limit, 9);
    var read = Action.Punt.read(punt.note()).orElseThrow();
    assertEquals(new Action.Punt(Punt.LOGGED_ENTERING, limit.withId(0), 9), read);
    var ofRow = new Action.Punt(Punt.DNS, limit.withId(Meter.ofRow(1)), 0);
    assertEquals(
        Optional.of(new Action.Punt(Punt.DNS, limit.withId(0), 0)), Action.Punt.read(ofRow.note()));
    for (var strange : List.of("00 1/1pktps", "1 1/1", "1 1/1pktps ", "1 99999999999/1kbps")) {
      assertEquals(Optional.empty(), Action.Punt.read("LOGGED_ENTERING " + strange), strange);
    }
  }

  @Test
  void meterIdsAreUnique() {
    var ids =
        IntStream.range(0, Meter.SHARES)
            .boxed()
            .flatMap(share -> Arrays.stream(Meter.values()).map(meter -> meter.id(share)))
            .toList();
    assertEquals(ids.size(), Set.copyOf(ids).size());
    assertTrue(ids.stream().allMatch(id -> id > 0 && id <= 0x10000));
    var ofRules = IntStream.rangeClosed(1, 32_767).map(Meter::ofRule);
    var ofRows = IntStream.rangeClosed(1, 32_767).map(Meter::ofRow);
    var ofQos = IntStream.rangeClosed(1, 65_535).map(Meter::ofQos);
    var defined = IntStream.concat(IntStream.concat(ofRules, ofRows), ofQos).sorted().toArray();
    assertEquals(defined.length, Arrays.stream(defined).distinct().count());
    // Linux accepts no higher IDs.
    assertTrue(defined[0] > 0x10000 && defined[defined.length - 1] <= 200_000);
  }

  @Test
  void portsAndRoutersUseDifferentShares() {
    var shares =
        IntStream.rangeClosed(1, 60)
            .boxed()
            .flatMap(
                datapath ->
                    IntStream.rangeClosed(0, 30).mapToObj(port -> Meter.share(datapath, port)))
            .toList();
    assertEquals(shares.size(), Set.copyOf(shares).size());
    assertTrue(shares.stream().allMatch(share -> share > 0 && share < Meter.SHARES));
    var last = Meter.share(0xff_ffff, 0x7fff);
    assertTrue(last > 0 && last < Meter.SHARES);
  }
}
