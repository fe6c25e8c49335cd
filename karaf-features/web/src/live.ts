// Keeps the page current. It asks the controller for its pulse several times a second, and views load their data again
// when the pulse has changed.

import type { Answer, Pulse } from "heddle/web/page";
import { useEffect, useState } from "preact/hooks";
import { type Parameters, query } from "./route";

/** The type of each answer, by its name in the URL. */
type Answers = Required<Answer>;

const PULSE_MS = 300;
const PULSE_TIMEOUT_MS = 4000;
const ASK_TIMEOUT_MS = 30000;
const RETRY_MS = 1000;
/** Characters by which a name could reverse the text around it (Unicode's UAX #9). */
const TURNS_TEXT = /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

const TOKEN = "heddle-token";

/** After a request, a view pauses this many times as long. So a browser cannot keep the controller busy. */
const REST = 3;

export interface Contact {
  state: "connecting" | "live" | "lost" | "refused";
  /** The last answer, and when it came. */
  pulse?: Pulse;
  at?: number;
  refusal?: string;
}

let contact: Contact = { state: "connecting" };
const events = new EventTarget();

function version({ state, pulse }: Contact): string {
  return `${state} ${JSON.stringify(pulse)}`;
}

function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

function get(path: string, signal: AbortSignal, tag = ""): Promise<Response> {
  const headers = new Headers();
  const token = sessionStorage.getItem(TOKEN);
  if (token) headers.set("Authorization", `Bearer ${token}`);
  if (tag) headers.set("If-None-Match", tag);
  return fetch(`data/${path}`, { headers, signal });
}

function parse<T>(text: string): T {
  return JSON.parse(text.replace(TURNS_TEXT, "\uFFFD")) as T;
}

/** Loads data once; undefined if that fails. */
export async function once<Name extends keyof Answers>(
  name: Name,
  parameters: Parameters,
): Promise<Answers[Name] | undefined> {
  const response = await get(name + query(parameters), AbortSignal.timeout(PULSE_TIMEOUT_MS)).catch(() => undefined);
  return response?.ok ? parse(await response.text()) : undefined;
}

/** Asks for something that takes long, and must not be repeated. */
export async function run<Name extends keyof Answers>(
  name: Name,
  parameters: Parameters,
): Promise<Loaded<Answers[Name]>> {
  const response = await get(name + query(parameters), AbortSignal.timeout(ASK_TIMEOUT_MS)).catch(() => undefined);
  if (!response) return { error: "The controller does not answer." };
  return response.ok ? { data: parse(await response.text()) } : { error: await response.text() };
}

/** Sends this token from now on, until the tab is closed. */
export function signIn(token: string): void {
  sessionStorage.setItem(TOKEN, token);
  events.dispatchEvent(new Event("token"));
}

async function ask(): Promise<Contact> {
  try {
    const response = await get("pulse", AbortSignal.timeout(PULSE_TIMEOUT_MS));
    if (response.status === 401 || response.status === 403) return { state: "refused", refusal: await response.text() };
    if (response.ok) return { state: "live", pulse: (await response.json()) as Pulse, at: Date.now() };
  } catch {
    // The connection failed, or the answer was late.
  }
  return { ...contact, state: "lost" };
}

function next(target: EventTarget, event: string): Promise<unknown> {
  return new Promise((resolve) => target.addEventListener(event, resolve, { once: true }));
}

export async function followPulse(): Promise<never> {
  for (;;) {
    const before = contact;
    contact = await ask();
    if (version(contact) !== version(before) || contact.state === "refused") events.dispatchEvent(new Event("change"));
    // Each refusal is a line in the controller's log.
    await (contact.state === "refused" ? next(events, "token") : sleep(contact.state === "live" ? PULSE_MS : RETRY_MS));
    if (document.hidden) await next(document, "visibilitychange");
  }
}

export function useContact(): Contact {
  const [now, setNow] = useState(contact);
  useEffect(() => {
    const follow = () => setNow(contact);
    follow();
    events.addEventListener("change", follow);
    return () => events.removeEventListener("change", follow);
  }, []);
  return now;
}

/** Waits until the pulse differs from the one that was seen, or for some time while the controller answers. */
function due(seen: string, milliseconds: number | undefined, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      clearInterval(timer);
      events.removeEventListener("change", done);
      signal.removeEventListener("abort", done);
      resolve();
    };
    const tick = () => contact.state === "live" && !document.hidden && done();
    const timer = milliseconds === undefined ? undefined : setInterval(tick, milliseconds);
    events.addEventListener("change", done);
    signal.addEventListener("abort", done);
    if (seen !== version(contact) || signal.aborted) done();
  });
}

/** With both fields, the data is the last that could be loaded. */
export interface Loaded<T> {
  data?: T | undefined;
  error?: string | undefined;
}

export interface Options {
  /** Milliseconds after which data is loaded again that can change without a commit. */
  every?: number;
  /** Loads once, and then keeps what it has. */
  paused?: boolean;
  /** Keeps the last data while that for other parameters loads, so that typing does not flicker. */
  keep?: boolean;
}

interface State<T> extends Loaded<T> {
  path: string;
}

export function useData<Name extends keyof Answers>(
  name: Name,
  parameters: Parameters = {},
  { every, paused = false, keep = false }: Options = {},
): Loaded<Answers[Name]> {
  const path = name + query(parameters);
  const [state, setState] = useState<State<Answers[Name]>>({ path: "" });
  const resting = paused && state.path === path;
  useEffect(() => {
    if (resting) return undefined;
    const abort = new AbortController();
    const { signal } = abort;
    const load = async (tag: string): Promise<string> => {
      const response = await get(path, signal, tag);
      if (response.status === 304) return tag;
      if (response.ok) {
        setState({ path, data: parse(await response.text()) });
        return response.headers.get("ETag") ?? "";
      }
      const error = await response.text();
      if (response.status === 503) throw new Error(error);
      setState({ path, error });
      return "";
    };
    void (async () => {
      let tag = "";
      while (!signal.aborted) {
        const seen = version(contact);
        const begun = performance.now();
        let interval = every;
        try {
          tag = await load(tag);
        } catch (failure) {
          if (signal.aborted) return;
          const error = failure instanceof TypeError ? "The request failed." : (failure as Error).message;
          setState((last) => ({ path, error, data: last.path === path ? last.data : undefined }));
          tag = "";
          interval = RETRY_MS;
        }
        await sleep(Math.min(REST * (performance.now() - begun), 10_000));
        await due(seen, interval, signal);
      }
    })();
    return () => abort.abort();
  }, [path, every, resting]);
  return state.path === path || keep ? state : {};
}
