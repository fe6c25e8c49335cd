package io.heddle.client;

import io.heddle.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files that {@code heddle-join} writes for an invited client. */
public record ClientFolder(Path path) {
  private static final String API = "grpc ";

  /** Returns the default folder of the user, {@code ~/.config/heddle}. */
  public static ClientFolder ofUser() {
    var environment = System.getenv();
    var configuration = environment.getOrDefault("XDG_CONFIG_HOME", "");
    return new ClientFolder(
        configuration.isEmpty()
            ? Path.of(environment.getOrDefault("HOME", "/root"), ".config", "heddle")
            : Path.of(configuration, "heddle"));
  }

  public boolean exists() {
    return Files.isReadable(path.resolve("cluster"));
  }

  /** Returns the addresses of the members' APIs. */
  public List<String> members() throws IOException {
    return Files.readAllLines(path.resolve("cluster")).stream()
        .filter(line -> line.startsWith(API))
        .map(line -> line.substring(API.length()))
        .toList();
  }

  public TlsFiles tls() {
    return TlsFiles.of(
        path.resolve("certificate.pem"), path.resolve("key.pem"), path.resolve("ca.pem"));
  }
}
