// A map that can be moved and zoomed. Only the boxes in sight are elements, and only while they are few.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { count, cut, number } from "../format";
import { Icon } from "../icons";
import { Zoom } from "../parts";
import { href } from "../route";
import type { Place } from "./layout";

export interface Box {
  id: string;
  name: string;
  type: "router" | "switch" | "provider" | "namespace";
  detail: string;
  ports: number;
  up: number;
  place: Place;
}

// Sizes in pixels at a scale of 1.
const COLUMN = 216;
const ROW = 116;
const WIDTH = 192;
const HEIGHT = 72;
const MARGIN = 40;

/** The least scale at which names can be read. */
const LEGIBLE = 0.5;

/** Below this scale, boxes have only their names, in larger letters. */
const BRIEF = 0.75;

/** With more boxes in sight, all are drawn as one shape without text. */
const DETAILED = 400;

/** The point of the map in the middle of the window, and the pixels for one of its units. */
interface Camera {
  x: number;
  y: number;
  scale: number;
}

const middle = ({ place }: Box) => ({ x: place[0] * COLUMN, y: place[1] * ROW });

function curve(one: Box | undefined, other: Box | undefined): string {
  if (!one || !other) return "";
  const [top, low] = one.place[1] <= other.place[1] ? [middle(one), middle(other)] : [middle(other), middle(one)];
  const from = top.y + HEIGHT / 2;
  const to = low.y + (top.y === low.y ? HEIGHT : -HEIGHT) / 2;
  const bend = (ROW - HEIGHT) / 2;
  return `M${top.x} ${from}C${top.x} ${from + bend} ${low.x} ${to + (top.y === low.y ? bend : -bend)} ${low.x} ${to}`;
}

function showing(boxes: Box[], width: number, height: number): Camera {
  let [left, right, top, bottom] = [Infinity, -Infinity, Infinity, -Infinity];
  for (const { x, y } of boxes.map(middle)) {
    [left, right, top, bottom] = [Math.min(left, x), Math.max(right, x), Math.min(top, y), Math.max(bottom, y)];
  }
  const scale = Math.min(
    1.1,
    width / (right - left + WIDTH + 2 * MARGIN),
    height / (bottom - top + HEIGHT + 2 * MARGIN),
  );
  return { x: (left + right) / 2, y: (top + bottom) / 2, scale };
}

function Node({ box, open, brief, onFocus }: { box: Box; open: boolean; brief: boolean; onFocus: () => void }) {
  const { x, y } = middle(box);
  const ports = count(box.ports, box.type === "namespace" ? "pod" : "port");
  const down = box.ports - box.up;
  return (
    <a
      class={`node ${box.type}${brief ? " brief" : ""}`}
      href={href("topology", { open: open ? "" : box.id })}
      aria-label={`${box.type} ${box.name}`}
      aria-current={open}
      onFocus={(event) => event.currentTarget.matches(":focus-visible") && onFocus()}
    >
      <g transform={`translate(${x - WIDTH / 2} ${y - HEIGHT / 2})`}>
        <title>{box.name}</title>
        <rect class="frame" width={WIDTH} height={HEIGHT} rx={box.type === "router" ? HEIGHT / 2 : 12} />
        {brief ? (
          <text class={down > 0 ? "title down" : "title"} x={WIDTH / 2} y="45">
            {cut(box.name, 12)}
          </text>
        ) : (
          <>
            <circle cx="32" cy="36" r="18" />
            <Icon name={box.type} x={21} y={25} />
            <text class="title" x="60" y={box.type === "router" ? 33 : 24}>
              {cut(box.name, 15)}
            </text>
            <text x="60" y={box.type === "router" ? 50 : 41}>
              {cut(box.detail || (box.type === "router" ? "Router" : "Switch"), 20)}
            </text>
            {box.type !== "router" && (
              <text x="60" y="57">
                {ports}
                {down > 0 && <tspan class="down">, {number(down)} down</tspan>}
              </text>
            )}
          </>
        )}
      </g>
    </a>
  );
}

export function TopologyMap({ boxes, links, open }: { boxes: Box[]; links: [number, number][]; open: number }) {
  const frame = useRef<HTMLDivElement>(null);
  const dragged = useRef(0);
  const [[width, height], setSize] = useState([0, 0]);
  const [camera, setCamera] = useState<Camera>();
  // The camera that last showed all. While it is in use, the map follows the size of its window.
  const fitted = useRef<Camera | undefined>(undefined);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) =>
      setSize([entry?.contentRect.width ?? 0, entry?.contentRect.height ?? 0]),
    );
    if (frame.current) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);

  const whole = showing(boxes, width || 1, height || 1);
  const { x, y, scale } = camera ?? whole;
  const inSight = (box: Box, margin: number) =>
    Math.abs(middle(box).x - x) * scale < width / 2 + margin * WIDTH * scale &&
    Math.abs(middle(box).y - y) * scale < height / 2 + margin * HEIGHT * scale;
  const reveal = (box: Box | undefined) => {
    if (box && (scale < LEGIBLE || !inSight(box, -0.5))) setCamera({ ...middle(box), scale: Math.max(scale, 0.9) });
  };
  const showAll = () => {
    fitted.current = whole;
    setCamera(whole);
  };
  // New boxes change the camera only if they are out of sight and the user has not moved it.
  useLayoutEffect(() => {
    if (width > 0 && camera === fitted.current && boxes.some((box) => !inSight(box, -0.5))) showAll();
  }, [boxes]);
  useLayoutEffect(() => {
    if (width === 0) return;
    const follows = camera === fitted.current;
    if (follows) showAll();
    if (!follows || whole.scale < LEGIBLE) reveal(boxes[open]);
  }, [width, boxes[open]?.id]);

  const zoom = (factor: number, dx = 0, dy = 0) => {
    const next = Math.min(2, Math.max(Math.min(whole.scale, 0.3), scale * factor));
    setCamera({ x: x + dx / scale - dx / next, y: y + dy / scale - dy / next, scale: next });
  };
  const pan = (dx: number, dy: number) =>
    setCamera((last = whole) => ({ ...last, x: last.x + dx / last.scale, y: last.y + dy / last.scale }));
  const zoomAt = (event: MouseEvent, factor: number) => {
    const { left, top } = frame.current?.getBoundingClientRect() ?? { left: 0, top: 0 };
    event.preventDefault();
    zoom(factor, event.clientX - left - width / 2, event.clientY - top - height / 2);
  };
  const keys: Record<string, () => void> = {
    ArrowLeft: () => pan(-120, 0),
    ArrowRight: () => pan(120, 0),
    ArrowUp: () => pan(0, -120),
    ArrowDown: () => pan(0, 120),
    "+": () => zoom(1.4),
    "-": () => zoom(1 / 1.4),
  };

  const shown = boxes.filter((box) => inSight(box, 2));
  const detailed = shown.length <= DETAILED;
  const outlines = useMemo(
    () =>
      boxes
        .map(middle)
        .map((at) => `M${at.x - WIDTH / 2} ${at.y - HEIGHT / 2}h${WIDTH}v${HEIGHT}h-${WIDTH}z`)
        .join(""),
    [boxes],
  );
  const near = new Set(shown);
  const curves = (which: (ends: [number, number]) => boolean) =>
    links
      .filter(which)
      .map(([one, other]) => [boxes[one], boxes[other]] as const)
      .map(([one, other]) => curve(one, other))
      .join("");
  // In a large map, long links would cover all others.
  const drawn = ([one, other]: [number, number]) => {
    const [a, b] = [boxes[one], boxes[other]];
    if (!a || !b || !(near.has(a) || near.has(b))) return false;
    return boxes.length <= DETAILED || Math.hypot(a.place[0] - b.place[0], a.place[1] - b.place[1]) < 8;
  };

  return (
    <div class="map" ref={frame}>
      <svg
        role="application"
        aria-label="Map of the network. Arrow keys move it, plus and minus zoom."
        tabindex={0}
        onKeyDown={(event) => {
          if (event.ctrlKey || event.altKey || event.metaKey || !keys[event.key]) return;
          event.preventDefault();
          keys[event.key]?.();
        }}
        onWheel={(event) => zoomAt(event, Math.exp(-event.deltaY / 400))}
        onDblClick={(event) => zoomAt(event, 2)}
        onPointerDown={() => {
          dragged.current = 0;
        }}
        onPointerMove={(event) => {
          if (event.buttons !== 1) return;
          dragged.current += Math.abs(event.movementX) + Math.abs(event.movementY);
          pan(-event.movementX, -event.movementY);
        }}
        onDragStart={(event) => event.preventDefault()}
        onClick={(event) => event.detail > 0 && dragged.current > 5 && event.preventDefault()}
      >
        <g transform={`translate(${width / 2} ${height / 2}) scale(${scale}) translate(${-x} ${-y})`}>
          <path class="links" d={curves(drawn)} />
          <path class="links open" d={curves((ends) => ends.includes(open))} />
          {detailed ? (
            shown.map((box) => (
              <Node
                key={box.id}
                box={box}
                open={box === boxes[open]}
                brief={scale < BRIEF}
                onFocus={() => reveal(box)}
              />
            ))
          ) : (
            <path class="outlines" d={outlines} />
          )}
        </g>
      </svg>
      {!detailed && <p class="hint">Zoom in to see names, or search for a switch.</p>}
      <Zoom by={zoom} showAll={showAll} />
    </div>
  );
}
