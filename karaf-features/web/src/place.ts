// Scrolling and focus: what the user sees after a navigation.

import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";

/** Time in which a view's data may still arrive and make room for its old position. */
const LOADING_MS = 3000;

const positions = new Map<number, number>();

/** Identifies the current entry of the browser's history. */
function entry(): number {
  if (typeof history.state !== "number") history.replaceState(Math.random(), "");
  return history.state;
}

/** A new place begins at the top, and Back returns to where the user was. */
export function useScrolling(main: RefObject<HTMLElement | null>, place: string | undefined): void {
  useEffect(() => {
    const element = main.current;
    if (!element) return undefined;
    const wanted = positions.get(entry()) ?? 0;
    const end = Date.now() + LOADING_MS;
    const restore = () => {
      if (Date.now() < end) element.scrollTo(0, wanted);
      if (Date.now() >= end || element.scrollTop >= wanted - 1) growth.disconnect();
    };
    const growth = new MutationObserver(restore);
    growth.observe(element, { childList: true, subtree: true });
    restore();
    // Noted before a link is followed, because the next view may be shorter.
    const note = () => positions.set(entry(), element.scrollTop);
    addEventListener("click", note, true);
    return () => {
      growth.disconnect();
      removeEventListener("click", note, true);
    };
  }, [place]);
}

/** Brings an element into view and gives it the keyboard, whenever another thing is selected. */
export function useReveal(selected: string | undefined): RefObject<HTMLDivElement | null> {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!selected) return;
    element.current?.scrollIntoView({ block: "nearest" });
    element.current?.focus({ preventScroll: true });
  }, [selected]);
  return element;
}

/** The inner width of an element in pixels; 0 until it is drawn. */
export function useWidth(): [RefObject<HTMLDivElement | null>, number] {
  const element = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([size]) => setWidth(size?.contentRect.width ?? 0));
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}
