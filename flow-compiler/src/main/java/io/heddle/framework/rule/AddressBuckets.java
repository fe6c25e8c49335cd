package io.heddle.framework.rule;

import io.heddle.framework.expression.Member;
import io.heddle.framework.flow.Bits;
import io.heddle.model.net.Address;
import io.heddle.model.net.Quoted;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.CommonEnds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The addresses of an AddressSet row, parsed and divided into buckets by the hashes of their
 * values. Equals nothing else: its readers compare single buckets.
 */
final class AddressBuckets {
  /**
   * Number of buckets per set. A change to a member of a large set takes time for each bucket, and
   * for each member of one bucket.
   */
  private static final int COUNT = 64;

  static final AddressBuckets EMPTY =
      new AddressBuckets(List.of(), new Entry[0], new byte[0], List.of());

  /**
   * What a text means: a member, or else a description of why it is none.
   *
   * @param unknown whether the text stands for addresses that are not known; a blank one does not
   */
  private record Entry(Optional<Member> member, Optional<String> fault, boolean unknown) {
    static Entry parse(String text) {
      try {
        if (text.length() > Column.DEFAULT_MAX_LENGTH) {
          throw new IllegalArgumentException("this is too long for an address; write one");
        }
        return new Entry(Optional.of(Member.parse(text)), Optional.empty(), false);
      } catch (IllegalArgumentException e) {
        var fault = "ignores the address " + Quoted.of(text) + ": " + e.getMessage();
        return new Entry(Optional.empty(), Optional.of(fault), !text.isBlank());
      }
    }
  }

  /**
   * What one bucket contains, in the order of the row. Equals nothing else: a bucket stays the same
   * object until its contents change.
   */
  static final class Filled {
    private final int number;
    private final List<Member> members;
    private final List<String> faults;
    private final boolean incomplete;

    private Filled(int number, List<Entry> entries) {
      var valid = new ArrayList<Member>(entries.size());
      var invalid = new ArrayList<String>();
      for (var entry : entries) {
        entry.member().ifPresent(valid::add);
        entry.fault().ifPresent(invalid::add);
      }
      this.number = number;
      this.members = List.copyOf(valid);
      this.faults = List.copyOf(invalid);
      this.incomplete = entries.stream().anyMatch(Entry::unknown);
    }

    int number() {
      return number;
    }

    List<Member> members() {
      return members;
    }

    private Filled orSame(Filled earlier) {
      return members.equals(earlier.members) && faults.equals(earlier.faults) ? earlier : this;
    }
  }

  private final List<String> texts;

  /** The meaning of each text. */
  private final Entry[] entries;

  /** The bucket of each text. */
  private final byte[] places;

  private final List<Filled> filled;

  private AddressBuckets(List<String> texts, Entry[] entries, byte[] places, List<Filled> filled) {
    this.texts = texts;
    this.entries = entries;
    this.places = places;
    this.filled = filled;
  }

  static int bucket(Address ip) {
    return bucket(Bits.of(ip));
  }

  /** A member for all values has the flows of two halves, so these are in its bucket. */
  static int bucket(Member member) {
    boolean half =
        member
            .mask()
            .filter(m -> Long.bitCount(m.high()) + Long.bitCount(m.low()) <= 1)
            .isPresent();
    return half ? 0 : bucket(member.bits());
  }

  private static int bucket(Bits value) {
    // With one multiplication, addresses at equal distances would fill only a few buckets.
    int hash = value.hashCode() * 0x9e37_79b9;
    return (((hash ^ hash >>> 15) * 0x85eb_ca6b) >>> 16) % COUNT;
  }

  /** The buckets that are not empty, by their numbers. */
  List<Filled> filled() {
    return filled;
  }

  /** Whether some texts stand for addresses that are not known. */
  boolean incomplete() {
    return filled.stream().anyMatch(bucket -> bucket.incomplete);
  }

  /** Descriptions of the texts that are no members. */
  List<String> faults() {
    var faults = new ArrayList<String>();
    filled.forEach(bucket -> faults.addAll(bucket.faults));
    return faults;
  }

  /**
   * Divides another version of the row. Hashes only the texts from the first to the last
   * difference, and parses only those of them that are new.
   */
  AddressBuckets with(List<String> next) {
    var ends = CommonEnds.of(texts, next);
    int oldEnd = texts.size() - ends.last();
    int newEnd = next.size() - ends.last();
    var newEntries = Arrays.copyOf(entries, next.size());
    var newPlaces = Arrays.copyOf(places, next.size());
    System.arraycopy(entries, oldEnd, newEntries, newEnd, ends.last());
    System.arraycopy(places, oldEnd, newPlaces, newEnd, ends.last());
    var touched = new boolean[COUNT];
    var known = new HashMap<String, Entry>();
    for (int i = ends.first(); i < oldEnd; i++) {
      known.put(texts.get(i), entries[i]);
      touched[places[i]] = true;
    }
    for (int i = ends.first(); i < newEnd; i++) {
      newEntries[i] = known.computeIfAbsent(next.get(i), Entry::parse);
      newPlaces[i] = newEntries[i].member().map(AddressBuckets::bucket).orElse(0).byteValue();
      touched[newPlaces[i]] = true;
    }
    return new AddressBuckets(
        next, newEntries, newPlaces, refilled(touched, newEntries, newPlaces));
  }

  private List<Filled> refilled(boolean[] touched, Entry[] newEntries, byte[] newPlaces) {
    var contents = new HashMap<Integer, List<Entry>>();
    for (int i = 0; i < newPlaces.length; i++) {
      if (touched[newPlaces[i]]) {
        contents.computeIfAbsent((int) newPlaces[i], n -> new ArrayList<>()).add(newEntries[i]);
      }
    }
    var buckets = new Filled[COUNT];
    contents.forEach((number, in) -> buckets[number] = new Filled(number, in));
    for (var earlier : filled) {
      int number = earlier.number;
      if (!touched[number]) {
        buckets[number] = earlier;
      } else if (contents.containsKey(number)) {
        buckets[number] = buckets[number].orSame(earlier);
      }
    }
    return Arrays.stream(buckets).filter(Objects::nonNull).toList();
  }
}
