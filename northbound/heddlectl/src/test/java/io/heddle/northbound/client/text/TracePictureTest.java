package io.heddle.northbound.client.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.api.TraceResponse;
import io.heddle.v1.api.TraceStep;
import io.heddle.v1.api.TraceStep.Kind;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;

/** Pictures are valid XML, and no text leaves its box. */
class TracePictureTest {
  /** Width of a letter of the common monospaced fonts at 12 pixels. */
  private static final double LETTER = 7.23;

  private static final String LONG = "neutron-0af5c1d2-7c1e-4b1c-9f35-" + "x<&\">y".repeat(40);

  private static TraceStep step(boolean reply, String host, Kind kind, String text) {
    return TraceStep.newBuilder().setReply(reply).setHost(host).setKind(kind).setText(text).build();
  }

  private static Document drawn(TraceResponse answer) throws Exception {
    var svg = TracePicture.of(answer).getBytes(StandardCharsets.UTF_8);
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new ByteArrayInputStream(svg));
  }

  private static List<Element> all(Document picture, String tag, String style) {
    var found = new ArrayList<Element>();
    var nodes = picture.getElementsByTagName(tag);
    for (int i = 0; i < nodes.getLength(); i++) {
      var element = (Element) nodes.item(i);
      if (element.getAttribute("class").startsWith(style)) {
        found.add(element);
      }
    }
    return found;
  }

  private static double number(Element element, String attribute) {
    return Double.parseDouble(element.getAttribute(attribute));
  }

  @Test
  void longAndStrangeNamesStayInTheirBoxes() throws Exception {
    var picture =
        drawn(
            TraceResponse.newBuilder()
                .setWorks(true)
                .setVerdict(LONG + " reaches \u0001 " + LONG)
                .addPath(step(false, LONG, Kind.SWITCH, "switch " + LONG))
                .addPath(step(false, "hv2", Kind.DELIVERY, "交换机".repeat(40)))
                .addPath(step(true, "hv2", Kind.SWITCH, ""))
                .build());
    assertEquals(3, all(picture, "rect", "frame").size());
    assertEquals(3, all(picture, "rect", "box").size());
    assertEquals(0, all(picture, "path", "lost").size());
    var boxes = all(picture, "rect", "box");
    double right = number(picture.getDocumentElement(), "width");
    for (var text : all(picture, "text", "")) {
      double x = number(text, "x");
      double y = number(text, "y");
      double end =
          boxes.stream()
              .filter(box -> x >= number(box, "x") && x <= number(box, "x") + number(box, "width"))
              .filter(box -> y >= number(box, "y") && y <= number(box, "y") + number(box, "height"))
              .map(box -> number(box, "x") + number(box, "width"))
              .findFirst()
              .orElse(right);
      double letters =
          text.getTextContent().codePoints().mapToDouble(c -> c > 0x3000 ? 2 : 1).sum();
      double letter = text.getAttribute("class").equals("title") ? LETTER * 16 / 12 : LETTER;
      assertTrue(x + letters * letter < end, text.getTextContent());
    }
  }

  @Test
  void marksWhereThePacketWasLost() throws Exception {
    var lost =
        TraceResponse.newBuilder()
            .setVerdict("the reply is dropped on hv2")
            .addPath(step(false, "hv1", Kind.TUNNEL, "sent to hv2"))
            .addPath(step(false, "hv2", Kind.DELIVERY, "delivered to vm2"))
            .addPath(step(true, "hv2", Kind.DECISION, "access rule web"));
    var marks = all(drawn(lost.build()), "path", "lost");
    assertEquals(1, marks.size());
    var frames = all(drawn(lost.build()), "rect", "frame");
    double top = number(frames.get(2), "y");
    double at = Double.parseDouble(marks.get(0).getAttribute("d").split("[M ]", -1)[2]);
    assertTrue(at > top && at < top + number(frames.get(2), "height"), "in the reply's frame");
    var nothingSent = TraceResponse.newBuilder().setVerdict("vm9 is not bound to a host").build();
    assertEquals(0, all(drawn(nothingSent), "rect", "frame").size());
  }
}
