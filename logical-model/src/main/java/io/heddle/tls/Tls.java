package io.heddle.tls;

import io.heddle.tls.TlsIdentity.Texts;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Mutual TLS, version 1.2 or newer. The files may be replaced at runtime: new connections use the
 * new contents, and do not resume sessions from before the change. If the new files are invalid,
 * the previous contents stay in use until the files are fixed.
 */
public final class Tls implements AutoCloseable {
  /** Time for a peer to do its part of a handshake; the connection is closed after it. */
  public static final Duration HANDSHAKE = Duration.ofSeconds(10);

  /** Interval between checks for replaced files. */
  public static final Duration WATCH = Duration.ofSeconds(2);

  /** A certificate that expires within this time causes a warning. */
  public static final Duration SOON = Duration.ofDays(14);

  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final TlsFiles files;
  private final InstantSource clock;

  /** Half of the processors at most, so that a flood of connections leaves time for other work. */
  private final Handshakes handshakes =
      new Handshakes(
          Math.max(1, Runtime.getRuntime().availableProcessors() / 2), HANDSHAKE, System::nanoTime);

  private final PeerAdmission hosts = new PeerAdmission();
  private final PeerAdmission members = new PeerAdmission();

  private volatile TlsIdentity identity;
  private Texts used;
  private Optional<String> seen = Optional.empty();
  private Optional<String> told = Optional.empty();
  private Optional<ScheduledExecutorService> watch = Optional.empty();

  /**
   * Reads the files.
   *
   * @throws TlsException if they cannot be used
   */
  public Tls(TlsFiles files) throws TlsException {
    this(files, InstantSource.system());
  }

  Tls(TlsFiles files, InstantSource clock) throws TlsException {
    this.files = files;
    this.clock = clock;
    this.used = Texts.read(files);
    this.identity = TlsIdentity.of(files, used, clock);
  }

  /**
   * Starts to check regularly whether the files were replaced.
   *
   * @param renewed receives a description of the new certificate
   * @param complaint receives the problem with the files whenever it changes; empty when it is
   *     solved
   */
  public synchronized void watch(
      Duration every, Consumer<String> renewed, Consumer<Optional<String>> complaint) {
    var thread =
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              var made = new Thread(task, "heddle-tls-watch");
              made.setDaemon(true);
              return made;
            });
    watch = Optional.of(thread);
    var unused =
        thread.scheduleWithFixedDelay(
            () -> check(renewed, complaint), 0, every.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Reports a problem only if two checks in a row find it, because the files may be replaced one
   * after the other.
   */
  private synchronized void check(Consumer<String> renewed, Consumer<Optional<String>> complaint) {
    var now = clock.instant();
    var found = renew(renewed).or(() -> expiring(now));
    if (found.equals(seen) && !found.equals(told)) {
      told = found;
      complaint.accept(found);
    }
    seen = found;
  }

  /** Loads the files if they changed; returns the problem if they cannot be used. */
  private Optional<String> renew(Consumer<String> renewed) {
    try {
      var texts = Texts.read(files);
      if (!texts.equals(used)) {
        identity = TlsIdentity.of(files, texts, clock);
        used = texts;
        renewed.accept(description());
      }
      return Optional.empty();
    } catch (TlsException e) {
      return Optional.of(e.getMessage() + "; the previous files stay in use");
    } catch (RuntimeException e) {
      return Optional.of("could not check the TLS files: " + e);
    }
  }

  /** Names the certificates that expire soon, also those of authorities. */
  private Optional<String> expiring(Instant now) {
    var ends = new LinkedHashMap<String, Instant>();
    var chain = identity.chain();
    ends.put(files.certificate().toString(), expires());
    chain.stream()
        .skip(1)
        .forEach(link -> ends.put(authority(link, files.certificate()), end(link)));
    identity
        .authorities()
        .newest()
        .forEach(one -> ends.merge(authority(one, files.authorities()), end(one), Tls::earlier));
    return ends.entrySet().stream()
        .filter(end -> !now.plus(SOON).isBefore(end.getValue()))
        .map(
            end ->
                end.getKey()
                    + (now.isAfter(end.getValue()) ? " expired at " : " expires at ")
                    + end.getValue())
        .reduce((one, other) -> one + ", and " + other);
  }

  private static String authority(X509Certificate certificate, TlsFiles.Source file) {
    return "the authority \"" + TlsPeer.of(certificate) + "\" in " + file;
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  /** Returns when new connections begin to fail with all peers, unless the files are replaced. */
  public Instant usableUntil() {
    var current = identity;
    var trusted = current.authorities().newest().stream().map(Tls::end).max(Instant::compareTo);
    return current.chain().stream().map(Tls::end).reduce(trusted.orElseThrow(), Tls::earlier);
  }

  /** Describes the certificate that this end presents: its names and when it expires. */
  public String description() {
    var certificate = identity.certificate();
    return "the certificate of "
        + TlsPeer.of(certificate)
        + ", valid until "
        + certificate.getNotAfter().toInstant();
  }

  /** Returns when the certificate that this end currently presents expires. */
  public Instant expires() {
    return identity.certificate().getNotAfter().toInstant();
  }

  /** Returns whether new connections use the present contents of these files. */
  public synchronized boolean hasLoaded(TlsFiles these) throws TlsException {
    return used.equals(Texts.read(these));
  }

  /** Returns the names in the certificate that this end currently presents. */
  public TlsPeer own() {
    return TlsPeer.of(identity.certificate());
  }

  /** Returns the immutable context for new connections. */
  public SSLContext context() {
    return identity.context();
  }

  /** Returns the enabled protocols, the preferred one first. */
  public static String[] protocols() {
    return PROTOCOLS.clone();
  }

  /** Returns the engine for one incoming connection. The client must present a certificate. */
  public SSLEngine accepting() {
    var engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  /** Returns the queue that all listeners for hosts share. */
  public Handshakes handshakes() {
    return handshakes;
  }

  /** Returns the check that connections of hosts must pass after their handshake. */
  public PeerAdmission hosts() {
    return hosts;
  }

  /** Returns that check for connections between members. */
  public PeerAdmission members() {
    return members;
  }

  /** Returns the engine for one outgoing connection. */
  public SSLEngine calling(String host, int port) {
    var engine = context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  /** Stops checking the files. */
  @Override
  public synchronized void close() {
    watch.ifPresent(ScheduledExecutorService::shutdownNow);
    watch = Optional.empty();
  }
}
