package io.heddle.northbound.client.text;

import io.heddle.northbound.view.TextTable;
import io.heddle.v1.CaptureResult;
import io.heddle.v1.CapturedPacket;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Prints the events of {@code heddlectl capture}. */
public final class CaptureText {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT).withZone(ZoneId.systemDefault());

  private CaptureText() {}

  public static String line(CapturedPacket packet) {
    var time = Instant.ofEpochSecond(packet.getTime().getSeconds(), packet.getTime().getNanos());
    return RowText.safe(
        "%s %s, %s: %s, %d bytes"
            .formatted(
                TIME.format(time),
                packet.getHost(),
                packet.getPoint(),
                packet.getText(),
                packet.getLength()));
  }

  /** The table of points, and then the verdict. */
  public static String result(CaptureResult result) {
    var table = new TextTable("host", "point", "packets");
    for (var point : result.getPointsList()) {
      table.add(
          point.getHost(),
          (point.getReply() ? "reply " : "") + point.getPoint(),
          point.getPackets() + (point.getIncomplete() ? " or more (unknown)" : ""));
    }
    return (result.getPointsCount() == 0 ? "" : table.text())
        + RowText.safe(result.getVerdict())
        + "\n";
  }
}
