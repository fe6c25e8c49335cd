package io.heddle.feature.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.problem.Problems;
import io.heddle.packets.TestScene;
import io.heddle.runtime.StoppableTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.PortBinding;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Only the switch of the name server has names; its clients are in other switches. */
class RoutedQueriesTest {
  private static final byte[] ROUTER = {0x0e, 0, 0, 0, 0, 1};
  private static final byte[] RESOLVER = {0x0a, 0, 0, 0, 0, 0x53};

  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);
  private final DnsReplies controller =
      new DnsReplies(store, new Problems(), StoppableTime.stopped());
  private LearnedState learned = LearnedState.NOTHING;

  @BeforeEach
  void begin() {
    List.of(
            "host hv1 geneve,vxlan 192.0.2.1",
            "host hv2 geneve,vxlan 192.0.2.2",
            "host hv3 vxlan 192.0.2.3",
            "row Dns records.db.example.org=10.0.2.9 external_ids.id=names",
            "switch clients",
            "row LogicalSwitch name=servers dns_records=external_ids.id=names",
            "port a on clients at hv1 addresses \"0a:01 10.0.1.1 fd00:1::1\"",
            "port b on clients at hv2 addresses \"0a:02 10.0.1.2 fd00:1::2\"",
            "port c on clients at hv3 addresses \"0a:03 10.0.1.3 fd00:1::3\"",
            "port resolver on servers at hv2 addresses \"0a:53 10.0.2.53 fd00:2::53\"",
            "row LogicalRouter name=r",
            "row LogicalRouterPort name=r-c logical_router=r mac=0e:01"
                + " networks=10.0.1.254/24 networks=fd00:1::fe/64",
            "row LogicalRouterPort name=r-s logical_router=r mac=0e:02"
                + " networks=10.0.2.254/24 networks=fd00:2::fe/64",
            "row LogicalSwitchPort name=c-r logical_switch=clients type=router addresses=router"
                + " options.router-port=r-c",
            "row LogicalSwitchPort name=s-r logical_switch=servers type=router addresses=router"
                + " options.router-port=r-s")
        .forEach(scene::perform);
  }

  @AfterEach
  void end() {
    controller.close();
  }

  private UUID chassis(String name) {
    return store.snapshot().index(Chassis.class, "name", name).iterator().next();
  }

  private void controllerIsThere() {
    var sign = ControllerHeartbeat.EARLY;
    for (var host : List.of("hv1", "hv2", "hv3")) {
      learned =
          Tracer.trace(
                  scene.fabric(),
                  learned,
                  chassis(host),
                  sign.table(),
                  sign.registers(),
                  sign.packet())
              .learned();
    }
  }

  /** Sends a query of a client, and returns what it leads to as "PORT: NAME ANSWERS". */
  private List<String> ask(String port, int number, byte[] toMac, boolean ipv4, String name)
      throws IOException {
    var question = Record.newRecord(Name.fromString(name, Name.root), Type.A, DClass.IN);
    var from = ipv4 ? "10.0.1." : "fd00:1::";
    var query =
        new Datagram(
                new byte[] {0x0a, 0, 0, 0, 0, (byte) number},
                toMac,
                InetAddress.getByName(from + number).getAddress(),
                InetAddress.getByName(ipv4 ? "10.0.2.53" : "fd00:2::53").getAddress(),
                40_000,
                53,
                Message.newQuery(question).toWire())
            .packet();
    var binding =
        store.snapshot().index(PortBinding.class, "logical_port", port).stream()
            .flatMap(uuid -> store.snapshot().get(PortBinding.class, uuid).stream())
            .findFirst()
            .orElseThrow();
    var texts = new ArrayList<String>();
    follow(
        Tracer.trace(
            scene.fabric(),
            learned,
            UUID.fromString(binding.getChassis()),
            binding.getOfport(),
            query),
        texts);
    return texts;
  }

  private void follow(Trace trace, List<String> texts) throws IOException {
    learned = trace.learned();
    for (var delivery : trace.deliveries()) {
      texts.add(delivery.to().name() + ": " + text(delivery.packet()));
    }
    for (var handover : trace.handovers()) {
      assertEquals(Punt.DNS, handover.why().reason());
      var punted = new PuntedPacket(handover.why(), handover.packet(), handover.registers());
      for (var sent : controller.replies(punted)) {
        var host = handover.host().chassis();
        follow(
            Tracer.trace(
                scene.fabric(), learned, host, sent.table(), sent.registers(), sent.packet()),
            texts);
      }
    }
  }

  private static String text(Packet packet) throws IOException {
    var message = new Message(Datagram.of(packet).orElseThrow().payload());
    var answers = message.getSection(Section.ANSWER).stream().map(Record::rdataToString).toList();
    return message.getQuestion().getName() + " " + answers;
  }

  private void asksThroughTheRouter() throws IOException {
    for (boolean ipv4 : List.of(true, false)) {
      for (var port : List.of("a", "b", "c")) {
        int number = port.charAt(0) - 'a' + 1;
        assertEquals(
            List.of(port + ": db.example.org. [10.0.2.9]"),
            ask(port, number, ROUTER, ipv4, "db.example.org"));
        assertEquals(
            List.of("resolver: example.org. []"), ask(port, number, ROUTER, ipv4, "example.org"));
      }
    }
  }

  @Test
  void queriesFromRoutersAreAnswered() throws IOException {
    assertEquals(
        List.of("resolver: db.example.org. []"), ask("a", 1, ROUTER, true, "db.example.org"));
    controllerIsThere();
    asksThroughTheRouter();
  }

  /** Frames pass more tables in a switch with access rules. */
  @Test
  void accessRulesOfTheServersLetAnswersPass() throws IOException {
    scene.perform(
        "row Acl switches=servers direction=to-lport priority=1 action=allow-related match=udp");
    scene.perform(
        "row Acl switches=clients direction=to-lport priority=1 action=drop"
            + " \"match=udp.src == 53\"");
    scene.perform(
        "row Acl switches=clients direction=from-lport priority=1 action=allow-related match=ip");
    controllerIsThere();
    asksThroughTheRouter();
  }

  @Test
  void queriesFromLinkedSwitchesAreAnswered() throws IOException {
    scene.perform("row LogicalSwitchPort name=c-s logical_switch=clients type=switch peer=s-c");
    scene.perform("row LogicalSwitchPort name=s-c logical_switch=servers type=switch peer=c-s");
    controllerIsThere();
    for (boolean ipv4 : List.of(true, false)) {
      assertEquals(
          List.of("a: db.example.org. [10.0.2.9]"), ask("a", 1, RESOLVER, ipv4, "db.example.org"));
      assertEquals(
          List.of("resolver: example.org. []"), ask("a", 1, RESOLVER, ipv4, "example.org"));
    }
  }
}
