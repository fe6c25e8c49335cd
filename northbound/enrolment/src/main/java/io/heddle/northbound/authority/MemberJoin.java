package io.heddle.northbound.authority;

import io.heddle.tls.Enrolled;
import io.heddle.tls.Pem;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.SortedMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Fetches the authority for a new member. The secret is sent only to a member of the authority that
 * the token names.
 */
public final class MemberJoin {
  private static final int PATIENCE_MILLIS = 30_000;
  private static final int REPLY_BYTES = 1 << 20;

  private MemberJoin() {}

  /**
   * Uses up the token, and writes the authority into the folder.
   *
   * @return "HOST:PORT" of the present members
   * @throws IllegalArgumentException if the cluster refuses the token, or is another one
   */
  public static SortedMap<String, String> fetch(JoinToken token, ClusterFolder folder)
      throws IOException, GeneralSecurityException {
    var offered = Pem.certificates(reply(open(token, "authority", new AnyServer())));
    if (offered.isEmpty()
        || !Enrolled.fingerprint(offered.get(0).getEncoded()).equals(token.authority())) {
      throw new IllegalArgumentException(
          token.server() + " has another authority than the token names");
    }
    var request = open(token, "member/" + token.name(), trusting(offered.get(0)));
    request.setRequestProperty("Authorization", "Bearer " + token.secret());
    request.setDoOutput(true);
    var key = CertificateAuthority.pem("PUBLIC KEY", folder.key().getEncoded());
    try (var out = request.getOutputStream()) {
      out.write(key.getBytes(StandardCharsets.UTF_8));
    }
    var reply = reply(request);
    int certificates = reply.indexOf('\n') + 1;
    int privateKey = reply.indexOf("-----BEGIN PRIVATE KEY");
    folder.copyAuthority(reply.substring(certificates, privateKey), reply.substring(privateKey));
    return ClusterFolder.members(reply.substring("members ".length(), certificates));
  }

  /** Asks another member for the keys of its authorities. */
  static String keys(String server, SSLContext own) throws IOException {
    return reply(open(server, "keys", own));
  }

  private static HttpsURLConnection open(JoinToken token, String path, TrustManager trust)
      throws IOException, GeneralSecurityException {
    var context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {trust}, null);
    return open(token.server(), path, context);
  }

  private static HttpsURLConnection open(String server, String path, SSLContext context)
      throws IOException {
    var url = URI.create("https://" + server + JoinRequests.PATH + "/" + path).toURL();
    var connection = (HttpsURLConnection) url.openConnection(Proxy.NO_PROXY);
    connection.setSSLSocketFactory(context.getSocketFactory());
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(PATIENCE_MILLIS);
    connection.setReadTimeout(PATIENCE_MILLIS);
    return connection;
  }

  private static String reply(HttpsURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    try (var in = status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
      var text =
          in == null
              ? "status " + status
              : new String(in.readNBytes(REPLY_BYTES), StandardCharsets.UTF_8);
      if (status != 200) {
        throw new IllegalArgumentException(text.lines().findFirst().orElse(""));
      }
      return text;
    } finally {
      connection.disconnect();
    }
  }

  private static TrustManager trusting(X509Certificate authority)
      throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("authority", authority);
    var factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory.getTrustManagers()[0];
  }

  /**
   * Only for the download of the authority's certificate, which is then compared with the token.
   */
  private static final class AnyServer implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("this is no server");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
