package io.heddle.launcher;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.stream.Stream;

/**
 * Creates the keys of the console at the first start, so that there is no password and no key
 * shared by several installations. The folder contains {@code host_key} (the server's key), {@code
 * key} (used by {@code bin/heddle-console} to log in), {@code keys.properties} (the keys that may
 * log in, one per line) and {@code known_hosts}.
 */
final class ConsoleKeys {
  static final String USER = "heddle";

  /** ECDSA, because a small machine takes up to ten seconds to find an RSA key. */
  private static final String TYPE = "ecdsa-sha2-nistp256";

  private static final int COORDINATE_BYTES = 32;

  /** The first byte of a point with both coordinates. */
  private static final byte UNCOMPRESSED = 4;

  private static final String ROLES = "admin,manager,viewer,systembundles,ssh";

  private ConsoleKeys() {}

  static void ensure(Path folder) throws StartFailure {
    try {
      Files.createDirectories(folder);
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
      var host = folder.resolve("host_key");
      if (!Files.exists(host)) {
        var pair = generate();
        write(folder.resolve("host_key.ssh"), TYPE + " " + encoded(pair) + "\n");
        write(host, pem(pair));
      }
      var login = folder.resolve("key");
      var users = folder.resolve("keys.properties");
      if (!Files.exists(login) || !Files.exists(users)) {
        var pair = generate();
        write(users, USER + "=" + encoded(pair) + "," + ROLES + "\n");
        write(login, pem(pair));
      }
      var known = Files.readString(folder.resolve("host_key.ssh"));
      write(folder.resolve("known_hosts"), "heddle-console " + known);
    } catch (IOException e) {
      throw new StartFailure("the console's keys in " + folder + " cannot be written: " + e);
    }
  }

  private static KeyPair generate() {
    try {
      var generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return Stream.generate(generator::generateKeyPair)
          .filter(ConsoleKeys::isReadable)
          .findFirst()
          .orElseThrow();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has the curve secp256r1", e);
    }
  }

  /**
   * Whether the coordinates have their full length as signed numbers, which is how the container's
   * login module reads them.
   */
  private static boolean isReadable(KeyPair pair) {
    return coordinates(pair).allMatch(bytes -> bytes.length == COORDINATE_BYTES);
  }

  private static Stream<byte[]> coordinates(KeyPair pair) {
    var point = ((ECPublicKey) pair.getPublic()).getW();
    return Stream.of(point.getAffineX(), point.getAffineY()).map(BigInteger::toByteArray);
  }

  /**
   * The private key as PKCS #8 (RFC 5958) in PEM (RFC 7468), which OpenSSH and the server can read.
   */
  private static String pem(KeyPair pair) {
    var encoder = Base64.getMimeEncoder(64, new byte[] {'\n'});
    return "-----BEGIN PRIVATE KEY-----\n"
        + encoder.encodeToString(pair.getPrivate().getEncoded())
        + "\n-----END PRIVATE KEY-----\n";
  }

  /** The public key in the format of RFC 5656, section 3.1, encoded as Base64. */
  private static String encoded(KeyPair pair) {
    var point = ByteBuffer.allocate(1 + 2 * COORDINATE_BYTES).put(UNCOMPRESSED);
    coordinates(pair).forEach(point::put);
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      for (var part :
          new byte[][] {
            TYPE.getBytes(StandardCharsets.US_ASCII),
            "nistp256".getBytes(StandardCharsets.US_ASCII),
            point.array()
          }) {
        out.writeInt(part.length);
        out.write(part);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Replaces the file atomically. Other users can never read it. */
  private static void write(Path file, String text) throws IOException {
    var mode = PosixFilePermissions.fromString("rw-------");
    var part =
        Files.createTempFile(
            file.getParent(), "new", "", PosixFilePermissions.asFileAttribute(mode));
    Files.writeString(part, text);
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
