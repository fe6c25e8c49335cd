package io.heddle.launcher;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.Map;
import java.util.Optional;

/**
 * Lets Java's TLS use the signatures and ciphers of AWS-LC, through the Amazon Corretto Crypto
 * Provider. Java's own take many times as long until they are compiled, which is just when all
 * hosts connect. Certificates and protocols are still checked by Java.
 */
final class NativeCryptography {
  /** The system property that leaves Java's providers as they are if it is "false". */
  static final String ENABLED = "heddle.native.crypto";

  private static final String FOLDER =
      "system/software/amazon/cryptools/AmazonCorrettoCryptoProvider";
  private static final String PROVIDER =
      "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";

  /** The ends of the jars' names by {@code os.arch}. */
  private static final Map<String, String> JARS =
      Map.of("amd64", "-linux-x86_64.jar", "aarch64", "-linux-aarch_64.jar");

  private NativeCryptography() {}

  /**
   * Makes it the first provider. It unpacks a library into the temporary folder.
   *
   * @param home the distribution
   * @return the reason if that has failed; Java's own providers do the work then
   */
  static Optional<String> install(Path home) {
    if (System.getProperty(ENABLED, "").equalsIgnoreCase("false")) {
      return Optional.empty();
    }
    var processor = System.getProperty("os.arch");
    try {
      var jar = jar(home, processor);
      if (jar.isEmpty()) {
        return Optional.of("there is no library for the processor " + processor);
      }
      var type = new URLClassLoader(new URL[] {jar.get().toUri().toURL()}).loadClass(PROVIDER);
      var provider = (Provider) type.getField("INSTANCE").get(null);
      var failure = Optional.ofNullable(type.getMethod("getLoadingError").invoke(provider));
      if (failure.isEmpty()) {
        Security.insertProviderAt(provider, 1);
      }
      return failure.map(Object::toString);
    } catch (IOException | ReflectiveOperationException | LinkageError e) {
      return Optional.of(e.toString());
    }
  }

  private static Optional<Path> jar(Path home, String processor) throws IOException {
    var end = JARS.get(processor);
    try (var files = Files.walk(home.resolve(FOLDER))) {
      return files.filter(file -> end != null && file.toString().endsWith(end)).findFirst();
    }
  }
}
