package io.heddle.openflow.wire;

/**
 * Why a line ended.
 *
 * @param reason worded for people
 * @param fault whether the switch may have misbehaved, which is reported as a problem
 * @param passing whether a busy host or member can cause it, so that a later connection ends the
 *     problem
 */
public record ChannelEnd(String reason, boolean fault, boolean passing) {
  public ChannelEnd(String reason, boolean fault) {
    this(reason, fault, false);
  }
}
