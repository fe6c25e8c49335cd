package io.heddle.web;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.heddle.northbound.http.HttpReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Serves the site of the manual from a folder of the installation. */
final class ManualFiles {
  /** No part of a path begins with a dot or a slash, so none leaves the folder. */
  private static final Pattern PATH = Pattern.compile("\\w[\\w.-]*(/\\w[\\w.-]*){0,8}");

  private static final Pattern INLINE_SCRIPT = Pattern.compile("(?s)<script>(.*?)</script>");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "json", "application/json; charset=utf-8",
          "png", "image/png",
          "svg", "image/svg+xml");

  private final Path folder;

  ManualFiles(Path folder) {
    this.folder = folder;
  }

  /**
   * @param path relative to the folder; empty for the first page
   * @throws Refusal if there is no such file
   */
  HttpReply get(String path) throws IOException {
    if (!Files.isDirectory(folder)) {
      throw new Refusal(
          404,
          "This build has the manual only as Markdown, in its folder docs. Run \"make site\", or install a package.");
    }
    var name = path.isEmpty() ? "index.html" : path;
    if (!PATH.matcher(name).matches() || !Files.isRegularFile(folder.resolve(name))) {
      throw new Refusal(404, "The manual has no such page.");
    }
    var body = ByteString.copyFrom(Files.readAllBytes(folder.resolve(name)));
    var suffix = name.substring(name.lastIndexOf('.') + 1);
    return HttpReply.of(200, TYPES.getOrDefault(suffix, "text/plain; charset=utf-8"), body)
        .with(
            Map.of(
                "Content-Security-Policy",
                policy(suffix.equals("html") ? body.toStringUtf8() : "")));
  }

  /** The manual has the origin of the web page's data, so only the scripts in its files may run. */
  private static String policy(String html) {
    var hashes =
        INLINE_SCRIPT
            .matcher(html)
            .results()
            .map(script -> Hashing.sha256().hashString(script.group(1), StandardCharsets.UTF_8))
            .map(hash -> " 'sha256-" + Base64.getEncoder().encodeToString(hash.asBytes()) + "'")
            .collect(Collectors.joining());
    return "default-src 'none'; script-src 'self'"
        + hashes
        + "; style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src 'self';"
        + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
  }
}
