package io.heddle.kubernetes;

import com.google.common.base.Splitter;
import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Lists and watches objects over HTTP as Kubernetes' API server does, and fails in ways that a real
 * one cannot be made to. Each page of a list has one object.
 */
final class FakeApiServer implements AutoCloseable {
  private static final Gson GSON = new Gson();
  private static final String DEFINITIONS = "customresourcedefinitions";

  /** The bodies of the events that were created. */
  final List<String> events = new CopyOnWriteArrayList<>();

  /** The patches of a status, as "PATH BODY". All are refused. */
  final List<String> patches = new CopyOnWriteArrayList<>();

  /** HTTP status codes for all requests about a kind. */
  final Map<ObjectKind, Integer> refused = new ConcurrentHashMap<>();

  /** The header Authorization of the last request. */
  volatile String authorization = "";

  /** Whether lists of pods fail after their first page. */
  volatile boolean halfLists;

  final AtomicInteger failedPages = new AtomicInteger();

  /** The first pages of informers' lists of pods. */
  final AtomicInteger podLists = new AtomicInteger();

  /** The requests that have ended with 404. */
  final AtomicInteger missed = new AtomicInteger();

  /** The plurals of the kinds that were watched. */
  final List<String> watches = new CopyOnWriteArrayList<>();

  /** Whether the role allows to watch the CustomResourceDefinitions. */
  volatile boolean showsDefinitions;

  /** While true, watches send nothing, as those of an API server that lags. */
  private boolean paused;

  private record Logged(String plural, String line) {}

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<ObjectId, Map<?, ?>> objects = new LinkedHashMap<>();
  private final List<Logged> log = new ArrayList<>();

  /** Watches from earlier versions fail with 410. */
  private int oldest;

  FakeApiServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  synchronized void apply(String yaml) {
    Manifests.parse(yaml)
        .forEach(object -> objects.put(Manifests.id(object), logged("ADDED", object)));
  }

  synchronized void delete(String yaml) {
    Manifests.parse(yaml)
        .forEach(object -> objects.remove(Manifests.id(logged("DELETED", object))));
  }

  /** Deletes objects in a part of the history that no watch gets. */
  synchronized void deleteUnseen(String yaml) {
    delete(yaml);
    oldest = log.size();
  }

  synchronized void pauseWatches() {
    paused = true;
  }

  /** Installs the definition of a kind. */
  synchronized void install(ObjectKind kind) {
    refused.remove(kind);
    var name = kind.plural() + "." + kind.apiVersion().replaceFirst("/.*", "");
    var object =
        Map.of(
            "apiVersion", "meta.k8s.io/v1",
            "kind", "PartialObjectMetadata",
            "metadata", Map.of("name", name, "resourceVersion", "" + (log.size() + 1)));
    log.add(new Logged(DEFINITIONS, GSON.toJson(Map.of("type", "ADDED", "object", object))));
    notifyAll();
  }

  /** The list is empty, so its watch begins with the first event. */
  private void definitions(HttpExchange exchange, boolean watch)
      throws IOException, InterruptedException {
    if (!showsDefinitions) {
      reply(exchange, 403, GSON.toJson(status(403)));
    } else if (watch) {
      watch(exchange, DEFINITIONS, 0);
    } else {
      var list =
          Map.of(
              "apiVersion",
              "meta.k8s.io/v1",
              "kind",
              "PartialObjectMetadataList",
              "metadata",
              Map.of("resourceVersion", "0"),
              "items",
              List.of());
      reply(exchange, 200, GSON.toJson(list));
    }
  }

  private Map<?, ?> logged(String type, Map<?, ?> written) {
    var kind = Manifests.id(written).kind();
    var metadata = new HashMap<Object, Object>((Map<?, ?>) written.get("metadata"));
    metadata.put("resourceVersion", "" + (log.size() + 1));
    var object = new HashMap<Object, Object>(written);
    object.putAll(Map.of("apiVersion", kind.apiVersion(), "metadata", metadata));
    log.add(new Logged(kind.plural(), GSON.toJson(Map.of("type", type, "object", object))));
    notifyAll();
    return object;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      authorization = Objects.toString(exchange.getRequestHeaders().getFirst("Authorization"), "");
      var path = exchange.getRequestURI().getPath();
      var query =
          Splitter.on('&')
              .omitEmptyStrings()
              .withKeyValueSeparator('=')
              .split(Objects.toString(exchange.getRequestURI().getQuery(), ""));
      if (path.endsWith("/events")) {
        var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        events.add(body);
        reply(exchange, 201, body);
        return;
      }
      if (exchange.getRequestMethod().equals("PATCH")) {
        patches.add(
            path
                + " "
                + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        reply(exchange, 403, GSON.toJson(status(403)));
        return;
      }
      if (path.endsWith(DEFINITIONS)) {
        definitions(exchange, query.containsKey("watch"));
        return;
      }
      var kind =
          Stream.of(ObjectKind.values())
              .filter(one -> path.matches("/apis?/" + one.apiVersion() + "/" + one.plural()))
              .findFirst()
              .orElseThrow();
      int code = refused.getOrDefault(kind, 200);
      if (code != 200) {
        missed.addAndGet(code == 404 ? 1 : 0);
        reply(exchange, code, GSON.toJson(status(code)));
      } else if (query.containsKey("watch")) {
        watch(exchange, kind.plural(), Integer.parseInt(query.get("resourceVersion")));
      } else {
        if (kind == ObjectKind.POD
            && !query.containsKey("continue")
            && !"1".equals(query.get("limit"))) {
          podLists.incrementAndGet();
        }
        list(exchange, kind, Integer.parseInt(query.getOrDefault("continue", "0")));
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private static Map<String, ?> status(int code) {
    return Map.of(
        "apiVersion",
        "v1",
        "kind",
        "Status",
        "status",
        "Failure",
        "code",
        code,
        "message",
        "error " + code);
  }

  private synchronized void list(HttpExchange exchange, ObjectKind kind, int page)
      throws IOException {
    if (halfLists && kind == ObjectKind.POD && page > 0) {
      failedPages.incrementAndGet();
      reply(exchange, 500, GSON.toJson(status(500)));
      return;
    }
    var all = objects.keySet().stream().filter(id -> id.kind() == kind).map(objects::get).toList();
    var metadata =
        Map.of(
            "resourceVersion",
            "" + log.size(),
            "continue",
            page + 1 < all.size() ? "" + (page + 1) : "");
    var items = all.stream().skip(page).limit(1).toList();
    reply(
        exchange,
        200,
        GSON.toJson(
            Map.of(
                "apiVersion",
                kind.apiVersion(),
                "kind",
                kind.text() + "List",
                "metadata",
                metadata,
                "items",
                items)));
  }

  private synchronized void watch(HttpExchange exchange, String plural, int from)
      throws IOException, InterruptedException {
    exchange.sendResponseHeaders(200, 0);
    watches.add(plural);
    var out = exchange.getResponseBody();
    for (int next = from; next >= oldest; next++) {
      out.flush();
      while (next == log.size() || paused) {
        wait();
      }
      if (next < oldest) {
        break;
      }
      if (log.get(next).plural.equals(plural)) {
        for (byte one : (log.get(next).line + "\n").getBytes(StandardCharsets.UTF_8)) {
          out.write(one);
          if (one < 0) {
            // A chunk may end within a character.
            out.flush();
          }
        }
      }
    }
    var gone = GSON.toJson(Map.of("type", "ERROR", "object", status(410)));
    out.write((gone + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private static void reply(HttpExchange exchange, int code, String json) throws IOException {
    var body = json.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(code, body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    server.stop(0);
  }
}
