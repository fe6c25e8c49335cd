package io.heddle.framework.plan;

import io.heddle.engine.Reads;
import io.heddle.framework.expression.Member;
import java.util.Collection;
import java.util.List;

/**
 * An address set whose members are divided into buckets, so that a change to one member costs only
 * what depends on its bucket. Equal sources have the same members. A value is in the same bucket in
 * all sources.
 */
public interface AddressSource {
  /** Numbers of the buckets that have members. */
  Collection<Integer> buckets(Reads network);

  List<Member> members(int bucket, Reads network);

  default int size(Reads network) {
    return buckets(network).stream().mapToInt(bucket -> members(bucket, network).size()).sum();
  }
}
