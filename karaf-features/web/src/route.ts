// The URL holds the view and all selections, as in #/trace?from=a&to=b.

import type { NamedRow } from "heddle/v1/observation";
import { useEffect, useState } from "preact/hooks";

export type Parameters = Record<string, string | undefined>;

export interface Route {
  view: string;
  parameters: Parameters;
}

/** Encodes the parameters that are not empty. */
export function query(parameters: Parameters): string {
  const set = Object.entries(parameters).filter((entry): entry is [string, string] => Boolean(entry[1]));
  return set.length === 0 ? "" : `?${new URLSearchParams(set)}`;
}

export function href(view: string, parameters: Parameters = {}): string {
  return `#/${view}${query(parameters)}`;
}

export function rowHref(row: Pick<NamedRow, "kind" | "uuid">): string {
  return href("row", { kind: row.kind, id: row.uuid });
}

function current(): Route {
  const [, view = "", search = ""] = /^#\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return { view, parameters: Object.fromEntries(new URLSearchParams(search)) };
}

/** The URL of this view with other values of some parameters. */
export function changed(parameters: Parameters): string {
  const route = current();
  return href(route.view, { ...route.parameters, ...parameters });
}

/** Changes parameters without an entry in the browser's history, as each typed letter does. */
export function select(parameters: Parameters): void {
  history.replaceState(history.state, "", changed(parameters));
  dispatchEvent(new HashChangeEvent("hashchange"));
}

export function useRoute(): Route {
  const [route, setRoute] = useState(current);
  useEffect(() => {
    const follow = () => setRoute(current());
    follow();
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return route;
}
