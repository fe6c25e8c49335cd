package io.heddle.kubernetes.cluster;

/**
 * The ACLs that drop the packets of isolated pods. A cluster passes these stages in their order
 * when its format version rises.
 */
public enum IsolatingAcls {
  /** Each policy has its own, as members of the last release write them. */
  OWN,
  /** Both kinds exist, until hosts have the flags that the shared ACLs match. */
  BOTH,
  /** All policies share two. */
  SHARED
}
