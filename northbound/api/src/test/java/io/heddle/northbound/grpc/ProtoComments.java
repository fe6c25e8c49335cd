package io.heddle.northbound.grpc;

import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** The comments in the protos, by the full names of their declarations. */
final class ProtoComments {
  private static final Pattern DECLARATION =
      Pattern.compile("^(?:(?:message|enum|service|rpc) (\\w+)|[\\w.<>, ]+ (\\w+) = \\d)");

  private ProtoComments() {}

  static Map<String, String> read() throws IOException {
    var comments = new HashMap<String, String>();
    for (var module : List.of("logical-model", "northbound/messages")) {
      try (var files = Files.list(SourceTree.path(module + "/src/main/proto/heddle/v1"))) {
        for (var file : files.toList()) {
          read(file, comments);
        }
      }
    }
    return comments;
  }

  /**
   * Compiled descriptors have no comments. This finds those of top-level declarations and their
   * members.
   */
  private static void read(Path file, Map<String, String> comments) throws IOException {
    var top = "";
    var comment = new StringBuilder();
    for (var line : Files.readAllLines(file)) {
      if (line.strip().startsWith("//")) {
        comment.append(line.replaceFirst(" *// ?", "")).append('\n');
        continue;
      }
      var declaration = DECLARATION.matcher(line.strip());
      if (declaration.find()) {
        var name = Objects.requireNonNullElse(declaration.group(1), declaration.group(2));
        boolean member = line.startsWith(" ");
        top = member ? top : "heddle.v1." + name;
        comments.put(member ? top + "." + name : top, comment.toString().strip());
      }
      comment.setLength(0);
    }
  }
}
