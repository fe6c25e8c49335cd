package io.heddle.it.packets;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A line of {@code ovs-appctl dpctl/dump-flows -m}. */
public record Megaflow(String match, String actions) {
  private static final Pattern STATE = Pattern.compile("ct_state\\((\\w+)(?:/(\\w+))?\\)");
  private static final Pattern CALL = Pattern.compile("\\bct\\(");
  private static final int NEW = 0x01;
  private static final int TRANSLATED = 0xc0;

  /** Actions that parse_put_flow in Open vSwitch's netdev-offload-tc.c refuses. */
  private static final Pattern REFUSED_ACTION =
      Pattern.compile("userspace|slow_path|sample|hash|clone(?=\\((?!tnl_push))");

  /** Matches that it refuses, and a part of the label, which some cards do. */
  private static final Pattern REFUSED_MATCH =
      Pattern.compile(
          "(skb_mark|skb_priority|dp_hash)\\((?!(\\w+/)?0\\))|ct_label\\(\\w+/0x|ct_tuple.\\([^)]*=[^/,)]+[,)]");

  /** The flows of TCP and UDP, without those that remove tunnel headers and those of BFD. */
  public static List<Megaflow> ofTransport(String dump) {
    return dump.lines()
        .filter(Pattern.compile("ipv[46]\\(").asPredicate())
        .filter(Pattern.compile("tnl_pop|proto=(1|58),|dst=3784\\)").asPredicate().negate())
        .map(line -> line.replaceFirst(", dp-extra-info.*", "").split("actions:", 2))
        .map(parts -> new Megaflow(parts[0], parts[1]))
        .toList();
  }

  /** The calls of conntrack for a packet that is not too long. */
  long calls() {
    return CALL.matcher(actions.replaceFirst("gt\\(.*?,le\\(", "")).results().count();
  }

  /** The parts that keep it from being offloaded. */
  Stream<String> obstacles() {
    var states =
        STATE
            .matcher(match)
            .results()
            .filter(
                state -> {
                  int mask = state.group(2) == null ? -1 : Integer.decode(state.group(2));
                  return (mask & TRANSLATED) != 0
                      || (Integer.decode(state.group(1)) & mask & NEW) != 0;
                });
    return Stream.of(
            states,
            REFUSED_MATCH.matcher(match).results(),
            REFUSED_ACTION.matcher(actions).results())
        .flatMap(found -> found)
        .map(MatchResult::group);
  }

  /** Without the fields that it does not match. */
  @Override
  public String toString() {
    return (match.replaceAll(
            "ufid:\\S+ |\\w+=[\\w.:]+/[0.:]+(,|(?=\\)))|\\w+\\(\\w+/0\\),| packets.*|tunnel\\(.*?key\\)\\),",
            "")
        + " "
        + actions.replaceFirst("tnl_push.*", "tnl_push"));
  }
}
