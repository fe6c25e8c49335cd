package io.heddle.openflow.update;

import io.heddle.openflow.message.FlowBytes;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One bundle being sent to a switch. The switch answers in order, so once it answers the barrier
 * after the bundle, all errors of the bundle have arrived.
 *
 * <p>Open vSwitch checks each message when it is added. It leaves out a message that it refuses
 * then, and applies the rest. If it refuses a message at the commit, nothing takes effect.
 *
 * <p>Open vSwitch discards a bundle that is idle for too long and reports an error. The next
 * message then implicitly opens a new bundle, so a successful commit may cover only the last
 * messages.
 */
public final class BundleDelivery {
  static final String TOO_LONG = "it exceeds the length of an OpenFlow message";

  private final long revision;
  private final Bundle bundle;
  private final int open;
  private final int commit;
  private final Map<Long, String> refused = new HashMap<>();
  private Optional<String> fault = Optional.empty();
  private boolean committed;
  private boolean discarded;
  private boolean expired;

  /**
   * @param revision revision of the plan that the switch has once the bundle has taken effect
   * @param open transaction ID of the request that opens the bundle
   * @param commit transaction ID of the request that commits it
   */
  public BundleDelivery(long revision, Bundle bundle, int open, int commit) {
    this.revision = revision;
    this.bundle = bundle;
    this.open = open;
    this.commit = commit;
  }

  /** A delivery without changes, for which only the barrier is sent. */
  public static BundleDelivery ofNothing(long revision) {
    var delivery = new BundleDelivery(revision, new Bundle(), 0, 0);
    delivery.committed = true;
    return delivery;
  }

  public Bundle bundle() {
    return bundle;
  }

  public long revision() {
    return revision;
  }

  /** Takes the switch's reply to a bundle control request. */
  public void acknowledged(int xid, int control) {
    committed |= xid == commit && control == Protocol.BUNDLE_COMMITTED;
  }

  /** Returns the last message: a commit, or a discard if the bundle had an error. */
  public byte[] end() {
    return Requests.bundle(commit, discarded ? Protocol.BUNDLE_DISCARD : Protocol.BUNDLE_COMMIT);
  }

  /** Takes the error if it concerns this bundle; returns whether it does. */
  public boolean handles(SwitchError error) {
    if (error.ofBundle() || error.xid() == open || error.xid() == commit) {
      // BAD_ID for the open request is harmless: it concerns a bundle that an earlier master left
      // open, which the switch discards here.
      discarded |= error.xid() != open || !error.ofBundle(Protocol.BUNDLE_BAD_ID);
      expired |= error.ofBundle(Protocol.BUNDLE_TIMEOUT);
      fault = fault.or(() -> Optional.of(error.toString()));
      return true;
    }
    if (error.xid() != FlowBytes.XID) {
      return false;
    }
    error
        .cookie()
        .ifPresentOrElse(
            cookie -> refused.put(cookie, error.toString()),
            () -> fault = Optional.of(error.toString()));
    return true;
  }

  /** Whether the bundle has taken effect, except for refused flows. */
  public boolean committed() {
    return committed && !discarded;
  }

  /** Whether the bundle timed out. The switch may have applied only its last messages. */
  public boolean expired() {
    return expired;
  }

  /** Cookies of the flows that the switch refused, with the reasons. */
  public Map<Long, String> refused() {
    bundle.tooLong().forEach(flow -> refused.put(flow.cookie(), TOO_LONG));
    return refused;
  }

  /** Why the bundle has not taken effect. */
  public String fault() {
    return fault.orElse("the switch did not answer the commit");
  }
}
