package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.model.activity.RepeatedLists;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Observes the requests of informers to learn which kinds are watched. The informers' own answer is
 * wrong for a watch over HTTP that has had no event yet, and they repeat refused watches silently.
 */
final class WatchRequests implements Interceptor {
  /** The objects in one page of an informer's list. Pages never come from an outdated cache. */
  static final long PAGE = 500;

  /** The status of the latest watch by the kind's plural; none while it lists or connects. */
  private final Map<String, Integer> codes = new ConcurrentHashMap<>();

  /** The plurals of the kinds whose informers have begun a list. */
  private final Set<String> listed = ConcurrentHashMap.newKeySet();

  @Override
  public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
    if (plural(request).equals(Definitions.PLURAL)) {
      // The schemas in a cluster's definitions can have many megabytes.
      var form = has(request, "watch=true") ? "PartialObjectMetadata" : "PartialObjectMetadataList";
      builder.setHeader("Accept", "application/json;as=" + form + ";g=meta.k8s.io;v=v1");
    }
    if (has(request, "limit=" + PAGE)
        && !request.uri().getRawQuery().contains("continue=")
        && !has(request, "watch=true")
        && !listed.add(plural(request))) {
      RepeatedLists.count(plural(request));
    }
    if (has(request, "watch=true") || has(request, "limit=" + PAGE)) {
      codes.computeIfPresent(plural(request), (kind, code) -> works(code) ? null : code);
    }
  }

  @Override
  public void after(
      HttpRequest request, HttpResponse<?> response, AsyncBody.Consumer<List<ByteBuffer>> body) {
    if (has(request, "watch=true")) {
      codes.put(plural(request), response.code());
    }
  }

  @Override
  public AsyncBody.Consumer<List<ByteBuffer>> consumer(
      AsyncBody.Consumer<List<ByteBuffer>> body, HttpRequest request) {
    return has(request, "watch=true") ? new AsciiEvents(body) : body;
  }

  boolean isWatched(String plural) {
    return works(codes.getOrDefault(plural, 0));
  }

  /** Returns the status with which the server has refused the latest watch. */
  Optional<Integer> refusal(ObjectKind kind) {
    return Optional.ofNullable(codes.get(kind.plural())).filter(code -> !works(code));
  }

  private static boolean works(int code) {
    return HttpResponse.isSuccessful(code);
  }

  private static boolean has(HttpRequest request, String parameter) {
    return ("&" + request.uri().getRawQuery() + "&").contains("&" + parameter + "&");
  }

  private static String plural(HttpRequest request) {
    var path = request.uri().getPath();
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
