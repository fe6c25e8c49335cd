package io.heddle.it.scale;

import static io.heddle.northbound.ovsdb.cloud.OvnRows.array;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.row;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.json.JsonObjectDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * A light replacement for the Open vSwitch of one host. It serves its database to the managers,
 * gives new interfaces their OpenFlow ports, and connects its {@link StandInSwitch} to the
 * controllers. It forwards no packets and has no BFD sessions. All its work runs on one thread.
 */
final class StandIn {
  /** The installed schema, without the white space that ovsdb-server would not send either. */
  private static final Supplier<String> SCHEMA = Suppliers.memoize(StandIn::schema);

  /** Those of Open vSwitch's userspace datapath that Heddle asks for. */
  private static final Map<String, String> CAPABILITIES =
      Map.of("nd_ext", "true", "check_pkt_len", "true");

  private static final long LOCAL_PORT = 65_534;
  private static final int LONGEST_MESSAGE = 1 << 26;

  private final EventLoop thread;
  private final StandInTables tables = new StandInTables();
  private final StandInSwitch bridge;
  private final Links managers;
  private final Links controllers;

  private record Monitor(JsonElement id, Set<String> tables) {}

  private final Map<Channel, Monitor> monitors = new HashMap<>();

  private final UUID root;
  private long lastPort;

  /**
   * @param manager the target to which it connects first
   */
  StandIn(HostPlan plan, EventLoop thread, String manager, Optional<SSLContext> tls) {
    this.thread = thread;
    this.bridge = new StandInSwitch(Long.parseLong(plan.datapathId(), 16), thread);
    this.managers =
        new Links(
            thread,
            plan.address(),
            tls,
            () -> List.of(new JsonObjectDecoder(LONGEST_MESSAGE), new Session()));
    this.controllers = new Links(thread, plan.address(), tls, bridge::handlers);
    var ports = new ArrayList<UUID>();
    plan.ports()
        .forEach(
            port ->
                ports.add(
                    port(
                        port,
                        Map.of(
                            "type",
                            "dummy",
                            "external_ids",
                            Map.of("iface-id", port),
                            "ofport",
                            ++lastPort))));
    addBridge("br-int", plan.datapathId(), ports);
    if (plan.isGateway()) {
      addBridge("br-ex", "f" + plan.datapathId().substring(1), List.of());
    }
    var first = tables.insert("Manager", Map.of("target", manager));
    root =
        tables.insert(
            "Open_vSwitch",
            Map.of(
                "external_ids",
                plan.settings(),
                "manager_options",
                List.of(first),
                "datapaths",
                Map.of(),
                "next_cfg",
                0L,
                "cur_cfg",
                0L));
    thread.execute(this::reconfigure);
  }

  /** Runs code on the stand-in's thread, and returns its result. */
  <T> T ask(Function<StandInSwitch, T> question) {
    return CompletableFuture.supplyAsync(() -> question.apply(bridge), thread).join();
  }

  /** Returns the interfaces, each as "NAME TYPE OFPORT OVN-INSTALLED". */
  Set<String> interfaces() {
    return ask(
        unused ->
            tables.rows("Interface").stream()
                .map(
                    one ->
                        "%s %s %s %s"
                            .formatted(
                                one.get("name"),
                                one.get("type"),
                                one.get("ofport"),
                                one.map("external_ids").containsKey("ovn-installed")))
                .collect(Collectors.toSet()));
  }

  /** Closes all connections, which come back after a second. */
  void interrupt() {
    thread.execute(managers::interrupt);
    thread.execute(controllers::interrupt);
  }

  /** Closes all connections for good. */
  void stop() {
    thread.execute(() -> List.of(managers, controllers).forEach(links -> links.keep(Map.of())));
  }

  private UUID port(String name, Map<String, Object> columns) {
    var one = tables.insert("Interface", columns);
    tables.set("Interface", one, Map.of("name", name));
    return tables.insert("Port", Map.of("name", name, "interfaces", List.of(one)));
  }

  private void addBridge(String name, String datapathId, List<UUID> ports) {
    var local = port(name, Map.of("type", "internal", "ofport", LOCAL_PORT));
    var all = Stream.concat(Stream.of(local), ports.stream()).toList();
    tables.insert(
        "Bridge",
        Map.of("name", name, "datapath_type", "dummy", "datapath_id", datapathId, "ports", all));
  }

  /** Does what ovs-vswitchd and ovsdb-server do after a transaction. */
  private void reconfigure() {
    var interfaces = tables.changed("Interface");
    var datapaths = tables.changed("Datapath");
    notifyMonitors();
    for (var one : interfaces) {
      var requested = one.set("ofport_request");
      if (!requested.isEmpty() || one.set("ofport").isEmpty()) {
        tables.set(
            "Interface",
            one.uuid(),
            Map.of("ofport", requested.isEmpty() ? nextPort(one) : requested.get(0)));
      }
    }
    bridge.ports((int) lastPort);
    datapaths.forEach(
        one -> tables.set("Datapath", one.uuid(), Map.of("capabilities", CAPABILITIES)));
    tables.set(
        "Open_vSwitch", root, Map.of("cur_cfg", tables.get("Open_vSwitch", root).get("next_cfg")));
    managers.keep(targets("Manager"));
    controllers.keep(targets("Controller"));
  }

  /** Numbers count per bridge, and the only port in br-ex is the end of a patch. */
  private Object nextPort(StandInTables.Entry one) {
    return one.get("name").toString().endsWith("-to-br-int") ? 1L : ++lastPort;
  }

  private Map<String, Long> targets(String table) {
    var targets = new HashMap<String, Long>();
    for (var one : tables.rows(table)) {
      var backoff = one.set("max_backoff").stream().findFirst();
      targets.put(
          (String) one.get("target"),
          backoff
              .map(millis -> ((Number) millis).longValue())
              .orElse(Links.DEFAULT_BACKOFF_MILLIS));
    }
    return targets;
  }

  private void notifyMonitors() {
    var update = tables.update();
    monitors.forEach(
        (channel, monitor) -> {
          var part = new JsonObject();
          Maps.filterKeys(update.asMap(), monitor.tables()::contains).forEach(part::add);
          if (!part.isEmpty()) {
            send(
                channel,
                row(
                        "id",
                        JsonNull.INSTANCE,
                        "method",
                        "update",
                        "params",
                        array(monitor.id(), part))
                    .toString());
          }
        });
  }

  private static void send(Channel channel, String message) {
    var unused =
        channel.writeAndFlush(Unpooled.wrappedBuffer(message.getBytes(StandardCharsets.UTF_8)));
  }

  private static String schema() {
    try {
      return JsonParser.parseString(
              Files.readString(Path.of("/usr/share/openvswitch/vswitch.ovsschema")))
          .toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Session extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      var request =
          JsonParser.parseString(bytes.toString(StandardCharsets.UTF_8)).getAsJsonObject();
      var params = request.getAsJsonArray("params");
      var method = request.get("method").getAsString();
      Object result =
          switch (method) {
            case "echo" -> params;
            case "get_schema" -> SCHEMA.get();
            case "monitor" -> {
              notifyMonitors();
              var names = params.get(2).getAsJsonObject().keySet();
              monitors.put(context.channel(), new Monitor(params.get(1), names));
              yield tables.contents(names);
            }
            case "monitor_cancel" -> {
              monitors.remove(context.channel());
              yield row();
            }
            case "transact" -> {
              var results = tables.transact(params.asList().subList(1, params.size()));
              reconfigure();
              yield results;
            }
            default -> throw new IllegalArgumentException("the method " + method);
          };
      send(
          context.channel(),
          "{\"id\":%s,\"result\":%s,\"error\":null}".formatted(request.get("id"), result));
      notifyMonitors();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      monitors.remove(context.channel());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      StandInSwitch.failed(context, cause);
    }
  }
}
