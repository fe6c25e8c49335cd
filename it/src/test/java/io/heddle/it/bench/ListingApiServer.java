package io.heddle.it.bench;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.heddle.kubernetes.Manifests;
import io.heddle.kubernetes.object.ObjectKind;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Lists many objects in pages, as Kubernetes' API server does. It has no optional kinds, its
 * watches report only new objects, and it refuses writes.
 */
final class ListingApiServer implements AutoCloseable {
  private static final Gson GSON = new Gson();

  /** JSON by the plural of the kind. */
  private final Map<String, List<String>> objects = new HashMap<>();

  private final SetMultimap<String, OutputStream> watches = HashMultimap.create();
  private final HttpServer server;

  ListingApiServer() throws IOException {
    for (var kind : ObjectKind.values()) {
      if (!kind.isOptional()) {
        objects.put(kind.plural(), new ArrayList<>());
      }
    }
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String kubeconfig() {
    return """
    current-context: c
    contexts: [{name: c, context: {cluster: c}}]
    clusters: [{name: c, cluster: {server: 'http://127.0.0.1:%d'}}]
    """
        .formatted(server.getAddress().getPort());
  }

  synchronized void add(Map<?, ?> object) {
    var plural = Manifests.id(object).kind().plural();
    objects.computeIfAbsent(plural, _ -> new ArrayList<>()).add(GSON.toJson(object));
    if (watches.containsKey(plural)) {
      var typed = new HashMap<Object, Object>(object);
      typed.put("apiVersion", Manifests.id(object).kind().apiVersion());
      var event = GSON.toJson(Map.of("type", "ADDED", "object", typed)) + "\n";
      watches.get(plural).removeIf(watch -> !send(event, watch));
    }
  }

  /** Returns false if the client has gone. */
  private static boolean send(String event, OutputStream watch) {
    try {
      watch.write(event.getBytes(StandardCharsets.UTF_8));
      watch.flush();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    var uri = exchange.getRequestURI();
    var query =
        Splitter.on('&')
            .omitEmptyStrings()
            .withKeyValueSeparator('=')
            .split(Objects.toString(uri.getQuery(), ""));
    var plural = uri.getPath().substring(uri.getPath().lastIndexOf('/') + 1);
    var items = objects.get(plural);
    if (items == null || !exchange.getRequestMethod().equals("GET")) {
      exchange.sendResponseHeaders(404, -1);
      exchange.close();
      return;
    }
    exchange.sendResponseHeaders(200, 0);
    if (query.containsKey("watch")) {
      exchange.getResponseBody().flush();
      watches.put(plural, exchange.getResponseBody());
      return;
    }
    int first = Optional.ofNullable(query.get("continue")).map(Integer::parseInt).orElse(0);
    int end = Math.min(items.size(), first + Integer.parseInt(query.get("limit")));
    var metadata = Map.of("resourceVersion", "1", "continue", end < items.size() ? "" + end : "");
    var page =
        "{\"metadata\": %s, \"items\": [%s]}"
            .formatted(GSON.toJson(metadata), String.join(",", items.subList(first, end)));
    try (exchange) {
      exchange.getResponseBody().write(page.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
