package io.heddle.northbound.client.file;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts a backup with a passphrase. The file has a first line, a salt (16 bytes), a nonce (12),
 * and the content in AES-256-GCM. The key comes from PBKDF2 with HMAC-SHA-256 (RFC 8018).
 */
final class BackupEncryption {
  private static final ByteString MAGIC = ByteString.copyFromUtf8("Heddle encrypted backup 1\n");
  private static final int SALT_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int KEY_BITS = 256;
  private static final int ITERATIONS = 600_000;

  private BackupEncryption() {}

  static ByteString seal(ByteString plain, String passphrase) throws IOException {
    var random = new byte[SALT_BYTES + NONCE_BYTES];
    new SecureRandom().nextBytes(random);
    return MAGIC
        .concat(ByteString.copyFrom(random))
        .concat(run(Cipher.ENCRYPT_MODE, passphrase, random, plain));
  }

  /**
   * Returns a file that is not encrypted as it is, but only without a passphrase. Otherwise a plain
   * file could take the place of an authenticated one.
   */
  static ByteString open(ByteString file, Optional<String> passphrase) throws IOException {
    if (!isSealed(file)) {
      if (passphrase.isPresent()) {
        throw new IOException(
            "it is not encrypted, so it may have been replaced; if you trust it, leave out --passphrase-file");
      }
      return file;
    }
    int content = MAGIC.size() + SALT_BYTES + NONCE_BYTES;
    if (file.size() < content + TAG_BYTES) {
      throw new IOException("it is incomplete");
    }
    return run(
        Cipher.DECRYPT_MODE,
        passphrase.orElseThrow(
            () -> new IOException("it is encrypted, and needs --passphrase-file")),
        file.substring(MAGIC.size(), content).toByteArray(),
        file.substring(content));
  }

  static boolean isSealed(ByteString file) {
    return file.startsWith(MAGIC);
  }

  private static ByteString run(int mode, String passphrase, byte[] random, ByteString input)
      throws IOException {
    try {
      var derivation =
          new PBEKeySpec(
              passphrase.toCharArray(), Arrays.copyOf(random, SALT_BYTES), ITERATIONS, KEY_BITS);
      var key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(derivation);
      var cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode,
          new SecretKeySpec(key.getEncoded(), "AES"),
          new GCMParameterSpec(TAG_BYTES * Byte.SIZE, random, SALT_BYTES, NONCE_BYTES));
      return UnsafeByteOperations.unsafeWrap(cipher.doFinal(input.toByteArray()));
    } catch (AEADBadTagException e) {
      throw new IOException("the passphrase is wrong, or the file is damaged", e);
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java lacks the cipher: " + e.getMessage(), e);
    }
  }
}
