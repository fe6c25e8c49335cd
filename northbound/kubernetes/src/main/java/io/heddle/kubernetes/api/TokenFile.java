package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.OAuthTokenProvider;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The {@code tokenFile} of a kubeconfig, which fabric8 ignores. Each request reads it again,
 * because tokens rotate.
 */
record TokenFile(Path path) implements OAuthTokenProvider {
  /** The file of the present user. As in kubectl, a relative path begins at the kubeconfig. */
  static Optional<TokenFile> of(Path kubeconfig, Config config) {
    var context = config.getCurrentContext();
    if (context == null || context.getContext() == null) {
      return Optional.empty();
    }
    return KubeConfigUtils.parseConfig(kubeconfig.toFile()).getUsers().stream()
        .filter(user -> user.getName().equals(context.getContext().getUser()))
        .findFirst()
        .map(user -> user.getUser())
        .map(user -> user.getTokenFile())
        .filter(name -> !name.isEmpty())
        .map(name -> new TokenFile(kubeconfig.toAbsolutePath().resolveSibling(name)));
  }

  @Override
  public String getToken() {
    try {
      return Files.readString(path).strip();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the tokenFile " + path, e);
    }
  }
}
