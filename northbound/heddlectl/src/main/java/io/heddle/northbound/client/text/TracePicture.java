package io.heddle.northbound.client.text;

import io.heddle.v1.api.TraceResponse;
import io.heddle.v1.api.TraceStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Draws the path of a packet and of its reply as an SVG picture. Each of them is a row of hosts,
 * from the first one at the left to the last one at the right. A host is a frame with a box for
 * each step. A cross shows where the packet was lost.
 */
public final class TracePicture {
  private static final int MARGIN = 24;
  private static final int BOX_WIDTH = 296;
  private static final int PADDING = 14;
  private static final int FRAME_WIDTH = BOX_WIDTH + 2 * PADDING;
  private static final int BETWEEN_FRAMES = 56;
  private static final int BETWEEN_BOXES = 16;
  private static final int HEADING = 34;
  private static final int LINE = 17;

  /** Width of a letter of the font, which has the same width for all. */
  private static final double LETTER = 7.3;

  private static final double TITLE_LETTER = 9.7;
  private static final int TITLE_LINE = 23;
  private static final int MOST_LINES = 6;
  private static final int LOST_RADIUS = 9;

  private static final String STYLE =
      """
      text { font: 12px "DejaVu Sans Mono", "Liberation Mono", Menlo, Consolas, monospace; fill: #1b1f24 }
      .title { font-size: 16px; font-weight: bold }
      .lane, .host { font-weight: bold }
      .paper { fill: #ffffff }
      .frame { fill: #f3f5f8; stroke: #8a94a3 }
      .box { fill: #ffffff; stroke: #57606a }
      .switch { stroke: #1f6feb } .router { stroke: #8250df; stroke-width: 2 }
      .decision { stroke: #9a6700 } .tunnel, .physical { stroke-dasharray: 5 3 }
      .delivery { stroke: #1a7f37; stroke-width: 2 }
      .way { fill: none; stroke: #57606a; stroke-width: 1.5 } .tip { fill: #57606a }
      .lost { fill: none; stroke: #cf222e; stroke-width: 3 } .loss { fill: #cf222e; font-weight: bold }
      @media (prefers-color-scheme: dark) {
        text { fill: #e6edf3 } .paper { fill: #0d1117 }
        .frame { fill: #161b22; stroke: #6e7681 } .box { fill: #0d1117; stroke: #8b949e }
        .switch { stroke: #58a6ff } .router { stroke: #bc8cff } .decision { stroke: #d29922 }
        .delivery { stroke: #3fb950 } .way { stroke: #8b949e } .tip { fill: #8b949e }
        .lost { stroke: #ff7b72 } .loss { fill: #ff7b72 }
      }
      """;

  /** The steps on one host, one after the other. */
  private record Frame(String host, List<TraceStep> steps) {}

  private final TraceResponse answer;
  private final String verdict;
  private final StringBuilder drawing = new StringBuilder();
  private int width = FRAME_WIDTH + 2 * MARGIN;
  private int y = MARGIN;

  private TracePicture(TraceResponse answer) {
    this.answer = answer;
    this.verdict = TraceOutput.verdicts(answer).get(0);
  }

  /** Returns the text of the SVG file. */
  public static String of(TraceResponse answer) {
    return new TracePicture(answer).draw();
  }

  private String draw() {
    var request = frames(false);
    var reply = frames(true);
    int most = Math.max(2, Math.max(request.size(), reply.size()));
    width = 2 * MARGIN + most * FRAME_WIDTH + (most - 1) * BETWEEN_FRAMES;
    title();
    lane("packet", request, reply.isEmpty());
    lane("reply", reply, true);
    int height = y + MARGIN / 2;
    return """
        <svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %d %d" role="img">
        <title>%s</title>
        <style>
        %s</style>
        <rect class="paper" width="%d" height="%d"/>
        %s</svg>
        """
        .formatted(
            width,
            height,
            width,
            height,
            PictureText.escaped(verdict),
            STYLE,
            width,
            height,
            drawing);
  }

  private List<Frame> frames(boolean reply) {
    var frames = new ArrayList<Frame>();
    for (var step : answer.getPathList()) {
      if (step.getReply() == reply) {
        boolean entered =
            frames.isEmpty() || !frames.get(frames.size() - 1).host().equals(step.getHost());
        if (entered) {
          frames.add(new Frame(step.getHost(), new ArrayList<>()));
        }
        frames.get(frames.size() - 1).steps().add(step);
      }
    }
    return frames;
  }

  private void title() {
    int letters = (int) ((width - 2 * MARGIN) / TITLE_LETTER);
    for (var line : PictureText.lines(verdict, letters, MOST_LINES)) {
      y += TITLE_LINE;
      text("title", MARGIN, y - 6, line);
    }
    y += BETWEEN_BOXES;
  }

  /**
   * @param last whether the packet was lost here, if it was
   */
  private void lane(String name, List<Frame> frames, boolean last) {
    if (frames.isEmpty()) {
      return;
    }
    text("lane", MARGIN, y + LINE, name);
    y += LINE + BETWEEN_BOXES;
    int x = MARGIN;
    int lowest = y;
    for (int i = 0; i < frames.size(); i++) {
      boolean end = i == frames.size() - 1;
      int bottom = frame(frames.get(i), x, end && last && !answer.getWorks(), !end);
      lowest = Math.max(lowest, bottom);
      x += FRAME_WIDTH + BETWEEN_FRAMES;
    }
    y = lowest + MARGIN;
  }

  /** Draws a frame and the way to the next one; returns the lower end. */
  private int frame(Frame frame, int x, boolean lost, boolean onward) {
    int height = HEADING + PADDING - BETWEEN_BOXES + (lost ? BETWEEN_BOXES + 2 * LOST_RADIUS : 0);
    for (var step : frame.steps()) {
      height += boxHeight(step) + BETWEEN_BOXES;
    }
    shape("frame", x, y, FRAME_WIDTH, height);
    int letters = (int) (BOX_WIDTH / LETTER);
    text("host", x + PADDING, y + 22, PictureText.lines(frame.host(), letters, 1).get(0));
    int top = y + HEADING;
    int middle = x + FRAME_WIDTH / 2;
    int center = top;
    for (var step : frame.steps()) {
      if (top > y + HEADING) {
        arrow("M%d %d V%d".formatted(middle, top - BETWEEN_BOXES, top - 6), middle, top, true);
      }
      center = top + boxHeight(step) / 2;
      box(step, x + PADDING, top);
      top += boxHeight(step) + BETWEEN_BOXES;
    }
    if (lost) {
      cross(middle, top + LOST_RADIUS - 4);
    } else if (onward) {
      int right = x + PADDING + BOX_WIDTH;
      int turn = x + FRAME_WIDTH + BETWEEN_FRAMES / 2;
      int next = x + FRAME_WIDTH + BETWEEN_FRAMES;
      int entrance = y + HEADING / 2;
      arrow(
          "M%d %d H%d V%d H%d".formatted(right, center, turn, entrance, next - 6),
          next,
          entrance,
          false);
    }
    return y + height;
  }

  private static List<String> lines(TraceStep step) {
    int letters = (int) ((BOX_WIDTH - 2 * PADDING) / LETTER);
    return PictureText.lines(step.getText(), letters, MOST_LINES);
  }

  private static int boxHeight(TraceStep step) {
    return lines(step).size() * LINE + PADDING;
  }

  private void box(TraceStep step, int x, int top) {
    var kind = step.getKind().name().toLowerCase(Locale.ROOT);
    shape("box " + kind, x, top, BOX_WIDTH, boxHeight(step));
    int line = top + PADDING / 2;
    for (var text : lines(step)) {
      line += LINE;
      text("", x + PADDING, line - 4, text);
    }
  }

  private void shape(String style, int x, int top, int wide, int high) {
    drawing.append(
        "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"6\"/>%n"
            .formatted(style, x, top, wide, high));
  }

  private void text(String style, int x, int line, String text) {
    drawing.append(
        "<text%s x=\"%d\" y=\"%d\">%s</text>%n"
            .formatted(
                style.isEmpty() ? "" : " class=\"" + style + "\"",
                x,
                line,
                PictureText.escaped(text)));
  }

  /** A line with a tip that points down or to the right. */
  private void arrow(String line, int x, int end, boolean down) {
    drawing.append("<path class=\"way\" d=\"%s\"/>%n".formatted(line));
    drawing.append(
        "<path class=\"tip\" d=\"M%d %d %s z\"/>%n"
            .formatted(x, end, down ? "l-5 -8 h10" : "l-8 -5 v10"));
  }

  private void cross(int x, int center) {
    int r = LOST_RADIUS - 2;
    drawing.append(
        "<path class=\"lost\" d=\"M%d %d l%d %d m%d 0 l%d %d\"/>%n"
            .formatted(x - r, center - r, 2 * r, 2 * r, -2 * r, 2 * r, -2 * r));
    text("loss", x + LOST_RADIUS + 6, center + 4, "ends here");
  }
}
