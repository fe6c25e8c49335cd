package io.heddle.it.packets;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One pass of a packet through a datapath, as Open vSwitch prints it.
 *
 * @param key the packet's fields
 * @param slow whether ovs-vswitchd executes the actions, because the datapath lacks one of them
 */
record DatapathFlow(Term key, Term actions, boolean slow) {
  private static final Pattern DUMPED =
      Pattern.compile("(?:\\S*ufid:\\S+ )+(.*?), packets:.* actions:(\\S*?)(?:, .*)?$");

  /** A field of a newer kernel, such as IPv6 extension headers, which ofproto/trace cannot read. */
  private static final Pattern UNKNOWN = Pattern.compile(",key\\d+\\(.*?\\)(?=,[a-z]|$)");

  private static final Pattern TRACED = Pattern.compile("(?m)^Datapath actions: (.*)$");

  /**
   * A field or an action: a word, and the terms in its parentheses.
   *
   * @param text the whole term
   */
  record Term(String name, List<Term> parts, String text) {
    /** Returns a nameless term whose parts are those of a list with commas. */
    static Term ofList(String list) {
      var parts = new ArrayList<Term>();
      int depth = 0;
      int start = 0;
      for (int i = 0; i <= list.length(); i++) {
        char c = i < list.length() ? list.charAt(i) : ',';
        if (c == '(' || c == '{') {
          depth++;
        } else if (c == ')' || c == '}') {
          depth--;
        } else if (c == ',' && depth == 0) {
          parts.add(of(list.substring(start, i)));
          start = i + 1;
        }
      }
      return new Term("", List.copyOf(parts), list);
    }

    private static Term of(String text) {
      int open = text.indexOf('(');
      if (open < 0 || !text.endsWith(")")) {
        return new Term(text, List.of(), text);
      }
      var inner = ofList(text.substring(open + 1, text.length() - 1));
      return new Term(text.substring(0, open), inner.parts(), text);
    }

    Optional<Term> part(String wanted) {
      return parts.stream().filter(part -> part.name.equals(wanted)).findFirst();
    }

    /** Returns the value of the part {@code field=value}, without its mask. */
    Optional<String> value(String field) {
      return parts.stream()
          .filter(part -> part.text.startsWith(field + "="))
          .map(part -> part.text.substring(field.length() + 1).replaceFirst("/.*", ""))
          .findFirst();
    }
  }

  static DatapathFlow of(String key, String actions, boolean slow) {
    return new DatapathFlow(Term.ofList(key), Term.ofList(actions), slow);
  }

  /**
   * Returns the cached flows of a datapath, with all fields that it keeps of their first packets.
   *
   * @param datapath its name
   */
  static List<String> dump(Unixctl control, String datapath) {
    return control
        .call("dpctl/dump-flows", "-m", "--no-names", datapath)
        .lines()
        .filter(line -> line.startsWith("ufid:"))
        .toList();
  }

  /**
   * Reads a line of {@link #dump}. The actions of a slow flow are not cached, so it traces them.
   */
  static DatapathFlow read(String line, Unixctl control) {
    var dumped = DUMPED.matcher(line);
    if (!dumped.find()) {
      throw new IllegalStateException("not a flow of a datapath: " + line);
    }
    var key = UNKNOWN.matcher(dumped.group(1)).replaceAll("");
    if (!dumped.group(2).contains("slow_path(action")) {
      return of(key, dumped.group(2), false);
    }
    // Open vSwitch prints the ports of ct_tuple6 under other names than it reads.
    var trace = control.call("ofproto/trace", key.replaceAll(",(src|dst)_port=", ",tp_$1="));
    var traced = TRACED.matcher(trace);
    if (!traced.find()) {
      throw new IllegalStateException("a trace without actions: " + trace);
    }
    return of(key, traced.group(1), true);
  }

  @Override
  public String toString() {
    return key.text() + "\nactions: " + actions.text();
  }
}
