package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Message;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.PortBinding;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/everyday.md with a whole controller. Traces judge their rows. */
class EverydayCommandsTest {
  @TempDir Path folder;
  private final LabMember.Ports ports = LabMember.Ports.free();
  private final Commands heddlectl = new Commands(ports.grpc());
  private LabMember controller;
  private int interfaces;

  @BeforeEach
  void start() throws Exception {
    controller = new LabMember(folder.resolve("data"), ports);
    for (int i = 1; i <= 2; i++) {
      observe(
          Chassis.newBuilder()
              .setName("hv" + i)
              .putOtherConfig("ovn-bridge-mappings", i == 1 ? "public:br-ex" : "")
              .build());
      observe(
          Encap.newBuilder().setChassis("hv" + i).setType("geneve").setIp("192.0.2." + i).build());
    }
    run(
        "uplink add public 198.51.100.254/24 2001:db8::fe/64 --pool 198.51.100.10-198.51.100.13,2001:db8::10-2001:db8::ff",
        "network add web 10.0.1.0/24 fd00:1::/64 --uplink public --dns 192.0.2.53,2001:db8::53",
        "network add my-db 10.0.2.254/24 fd00:2::/64 --router web --routed ipv6");
    plug("web", "vm1");
    plug("web", "vm2");
    plug("my-db", "db1");
  }

  @AfterEach
  void stop() throws Exception {
    controller.close();
  }

  private void observe(Message row) {
    controller.store().commit(Edit.observation(Edit.put(row))).join();
  }

  private void plug(String network, String port) {
    run("port add " + network + " " + port);
    interfaces++;
    observe(
        PortBinding.newBuilder()
            .setLogicalPort(port)
            .setChassis("hv" + (1 + interfaces % 2))
            .setInterface(port)
            .setOfport(interfaces)
            .build());
    heddlectl.run(0, "wait latest --for compiled");
  }

  private void run(String... changes) {
    for (var change : changes) {
      var output = heddlectl.run(0, change + " --wait compiled");
      assertFalse(output.contains("warning"), output);
    }
  }

  private void passes(String trace, String... parts) {
    heddlectl.prints(0, "trace " + trace, parts);
  }

  private void stops(String trace, String rule) {
    heddlectl.prints(1, "trace " + trace, "by ACL " + rule + " ");
  }

  @Test
  void networksReachEachOtherOnlyThroughASharedRouter() {
    passes("vm1 db1", "10.0.2.1");
    passes("vm1 fd00:2::2");
    run("network add other 10.0.3.0/24 fd00:3::/64");
    plug("other", "vm3");
    heddlectl.prints(1, "trace vm3 vm1", "no route");
    heddlectl.prints(
        0, "network connect other public", "10.0.3.0/24 reaches the outside as 198.51.100.11");
    run("floating add vm1", "floating add vm1 --ipv6");
    passes("vm3 198.51.100.12 tcp 80", "vm1", "198.51.100.11");
    passes("vm3 2001:db8::12 tcp 80", "vm1", "2001:db8::11");
    assertFalse(heddlectl.run(0, "list Nat").contains("fd00:2::"), "it is routed");
  }

  @Test
  void theMoreSpecificRuleWins() {
    heddlectl.prints(0, "rule add my-db allow tcp 5432,8000-8099", "other connections pass too");
    run(
        "rule add my-db deny",
        "rule add my-db reject --from vm2",
        "rule add db1 allow tcp 22 --from web");
    for (var db : List.of("10.0.2.1", "fd00:2::2")) {
      passes("vm1 " + db + " tcp 8099");
      passes("vm1 " + db + " tcp 22");
      stops("vm1 " + db + " tcp 8100", "my-db-deny-all");
      stops("vm2 " + db + " tcp 5432", "my-db-reject-all-from-vm2");
    }
    run("rule add db1 allow");
    passes("vm1 db1");
    run("rule add db1 deny --name closed");
    stops("vm1 db1", "closed");
    run("rule remove closed");
    passes("vm1 db1");
  }

  @Test
  void denyingLeavesRepliesAndDhcp() {
    run("rule add web deny");
    passes("vm1 db1 tcp 80");
    run("rule remove web-deny-all", "rule add web deny --to any");
    passes("db1 vm1 tcp 80");
    stops("vm1 db1 udp 67", "web-deny-all-to-any");
  }

  @Test
  void servicesFollowTheirBackEndsAndBypassNoRule() {
    run("service add sql 5432 db1 --address 10.0.1.4", "service add dns 53 db1:5353 --udp --ipv6");
    passes("vm1 10.0.1.4 tcp 5432", "10.0.2.1:5432");
    passes("vm1 2001:db8::11 udp 53", "[fd00:2::2]:5353");
    heddlectl.prints(0, "port add web vm3", " 10.0.1.5 fd00:1::4");
    run("rule add vm1 deny --to my-db");
    stops("vm1 10.0.1.4 tcp 5432", "vm1-deny-all-to-my-db");
    run("service set sql vm2:99");
    passes("vm1 10.0.1.4 tcp 5432", "10.0.1.3:99");
    run("network add alone fd00:4::/64");
    plug("alone", "a1");
    plug("alone", "a2");
    run("service add inner 80 a2 --address fd00:4::80");
    passes("a1 fd00:4::80 tcp 80", "[fd00:4::3]:80");
  }

  @Test
  void eachChangeIsOneCommitWithAPlanAndNoRowRemains() {
    var changes =
        """
        port add web vm3 --libvirt
        floating add vm3
        floating add vm1 198.51.100.13
        rule add vm3 deny
        rule add web allow --from web
        service add shop 80 vm1 vm3
        service remove shop
        floating remove 198.51.100.13
        port remove vm3
        port remove vm2
        port remove vm1
        network remove web
        port remove db1
        network remove my-db
        uplink remove public
        """;
    for (var change : changes.lines().toList()) {
      long before = commits();
      heddlectl.prints(7, change + " --plan", "Rows:");
      assertEquals(before, commits(), change);
      run(change);
      assertEquals(before + 1, commits(), change);
    }
    var left =
        Schema.rows().kinds().stream()
            .filter(
                kind -> !kind.observed() && !controller.store().snapshot().rows(kind).isEmpty());
    assertEquals(
        List.of("Chassis"), left.map(Kind::name).filter(name -> !name.equals("NbGlobal")).toList());
  }

  private long commits() {
    return controller.store().snapshot().history.newestFirst().count();
  }

  @Test
  void simultaneousCommandsGetDifferentAddresses() throws Exception {
    var threads = Executors.newCachedThreadPool();
    var calls =
        IntStream.range(0, 6)
            .<Callable<String>>mapToObj(i -> () -> heddlectl.run(0, "port add web p" + i));
    var numbers = new TreeSet<String>();
    for (var output : threads.invokeAll(calls.toList())) {
      numbers.add(output.get().replaceFirst("(?s).* 10\\.0\\.1\\.(\\d+) .*", "$1"));
    }
    threads.shutdown();
    assertEquals("[4, 5, 6, 7, 8, 9]", numbers.toString());
  }

  @Test
  void mistakesAreRefusedWithTheirCause() {
    run(
        "network add tiny 10.0.9.0/30",
        "port add tiny t1 --libvirt --mac 52:54:00:00:00:01",
        "floating add vm1",
        "floating add db1",
        "service add shop 80 vm2",
        "rule add db1 deny --from vm1");
    long before = commits();
    var mistakes =
        """
        1 | network add web 10.0.5.0/24 | web exists already
        2 | network add x 10.0.5.0 | is no subnet
        2 | network add x 10.0.5.0/31 | has no room
        2 | network add x 10.0.5.255/24 | is the last address
        2 | network add x 0.0.0.0/0 | reserved addresses
        2 | network add x 10.0.5.0/24 10.0.6.0/24 | the same IP version
        2 | network add x"y 10.0.5.0/24 | no valid name
        1 | network add x 10.0.0.0/16 --router web | overlaps 10.0.2.0/24
        1 | network add x 10.0.5.0/24 --uplink pubilc | similar names: public
        1 | network add x 10.0.5.0/24 --uplink public --router tiny | network connect
        1 | network add x 10.0.5.0/24 --mtu 1500 | carry at most 1442
        1 | network connect web public | has the uplink public already
        1 | network remove web | still has ports: vm1, vm2
        1 | network remove public | created in another way
        1 | port add wbe x | similar names: web
        1 | port add web t1 | t1 exists already
        1 | port add web x 10.0.1.2 | belongs to port vm1
        1 | port add web x fd00:1::1 | belongs to the router
        1 | port add web x 10.0.1.255 | 10.0.1.1-10.0.1.254
        1 | port add tiny x | no free IPv4 address
        1 | port add tiny x --mac 52:54:00:00:00:01 | another port: t1
        2 | port add web x --mac 01:00:5e:00:00:01 | no unicast
        1 | port remove vm1 | rules name port vm1: db1-deny-all-from-vm1
        1 | port remove vm2 | back end of services: shop
        1 | port xml vm1 | add it with --libvirt
        2 | rule add web allow icmp 8 | have port numbers
        2 | rule add web allow 80 | PROTOCOL: expected one of
        2 | rule add web allow tcp 90-80 | lower number first
        2 | rule add web allow tcp 65536 | from 1 to 65535
        2 | rule add web deny --from 10.0.0.0/33 | no address or subnet
        1 | rule add web deny --from tiny | behind another router
        1 | rule add tiny deny --from fd00::/8 | no IP version in common
        1 | rule remove nothing | there is no rule nothing
        1 | floating add t1 | has no uplink
        1 | floating add vm2 | uplink public has no free IPv4 address
        1 | floating add vm2 198.51.100.13 | belongs to service shop
        1 | floating add vm1 198.51.100.11 | has a floating IP already
        1 | floating remove 198.51.100.10 | is no floating IP
        1 | service add x 80 vm1 t1 | different routers
        1 | service add x 80 vm1 --address 198.51.100.13 | another service: shop
        1 | service add x 80 vm1 --address 10.0.2.1 | belongs to port db1
        1 | service set shop t1 | belongs to router web
        1 | uplink add x 203.0.113.1/24 --pool 203.0.113.9 | no host has the provider network x
        1 | uplink add x 203.0.113.1/24 --pool 203.0.113.9 --physical public --hosts hv9 | there is no host hv9
        2 | uplink add x 203.0.113.1/24 --pool 10.0.0.1-10.0.0.9 | within 203.0.113.1-203.0.113.254
        1 | uplink remove public | use uplink public: web
        """;
    assertAll(
        mistakes
            .lines()
            .map(line -> line.split(" \\| ", -1))
            .map(cells -> () -> heddlectl.prints(Integer.parseInt(cells[0]), cells[1], cells[2])));
    assertEquals(before, commits());
  }
}
