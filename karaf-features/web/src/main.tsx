import { type ComponentType, render } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { count, number, sentence } from "./format";
import { Icon, type IconName } from "./icons";
import { type Contact, followPulse, once, signIn, useContact } from "./live";
import { Card, Empty, Heading, impactTone, type ViewProps } from "./parts";
import { useScrolling } from "./place";
import { href, type Route, rowHref, select, useRoute } from "./route";
import { Bandwidth } from "./views/Bandwidth";
import { Bgp } from "./views/Bgp";
import { Commits } from "./views/Commits";
import { Connections } from "./views/Connections";
import { Guards } from "./views/Guards";
import { Hosts } from "./views/Hosts";
import { ManualLink, NoManual } from "./views/Manual";
import { Overview } from "./views/Overview";
import { Problems } from "./views/Problems";
import { Row } from "./views/Row";
import { Search } from "./views/Search";
import { Topology } from "./views/Topology";
import { Trace } from "./views/Trace";
import { Traffic } from "./views/Traffic";

/** The views by their names in the URL. Those with an entry are in the menu. */
const VIEWS = new Map<string, { view: ComponentType<ViewProps>; entry?: [string, IconName] }>([
  ["", { view: Overview, entry: ["Overview", "overview"] }],
  ["traffic", { view: Traffic, entry: ["Traffic", "balancer"] }],
  ["bandwidth", { view: Bandwidth, entry: ["Bandwidth", "bandwidth"] }],
  ["connections", { view: Connections, entry: ["Connections", "connections"] }],
  ["trace", { view: Trace, entry: ["Trace", "trace"] }],
  ["topology", { view: Topology, entry: ["Topology", "topology"] }],
  ["problems", { view: Problems, entry: ["Problems", "problem"] }],
  ["hosts", { view: Hosts, entry: ["Hosts", "host"] }],
  ["bgp", { view: Bgp, entry: ["BGP", "provider"] }],
  ["guards", { view: Guards, entry: ["Guards", "guard"] }],
  ["commits", { view: Commits, entry: ["Commits", "commits"] }],
  ["search", { view: Search }],
  ["row", { view: Row }],
  ["manual", { view: NoManual }],
]);

const THEME = "heddle-theme";

function switchTheme() {
  const root = document.documentElement.dataset;
  const dark = root.theme ? root.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  root.theme = dark ? "light" : "dark";
  localStorage.setItem(THEME, root.theme);
}

function Menu({ route, problems }: { route: Route; problems: number }) {
  return (
    <nav aria-label="Views">
      <a class="brand" href={href("")}>
        <img src="icon.svg" alt="" width="28" height="28" />
        <span>Heddle</span>
      </a>
      {[...VIEWS].map(
        ([name, { entry }]) =>
          entry && (
            <a key={name} href={href(name)} title={entry[0]} aria-current={route.view === name ? "page" : undefined}>
              <Icon name={entry[1]} />
              <span>{entry[0]}</span>
              {name === "problems" && problems > 0 && <b>{number(problems)}</b>}
            </a>
          ),
      )}
      <ManualLink />
    </nav>
  );
}

function SearchBox({ route }: { route: Route }) {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const focus = (event: KeyboardEvent) => {
      if (event.key === "/" && !(event.target instanceof HTMLInputElement)) {
        event.preventDefault();
        input.current?.select();
        input.current?.focus();
      }
    };
    addEventListener("keydown", focus);
    return () => removeEventListener("keydown", focus);
  }, []);
  const search = (q: string) => {
    if (!location.hash.startsWith(href("search"))) history.pushState(null, "", href("search"));
    select({ q });
  };
  // The list may still show the hits of an earlier text.
  const openFirst = async (q: string) => {
    const row = (await once("search", { q }))?.hits[0]?.row;
    if (!row || input.current?.value !== q) return;
    input.current.blur();
    location.hash = rowHref(row);
  };
  const leave = (event: KeyboardEvent) => {
    if (route.view !== "search" && !input.current?.value) return;
    if (event.key === "Enter") void openFirst(input.current?.value ?? "");
    if (event.key === "ArrowDown") {
      event.preventDefault();
      document.querySelector<HTMLElement>("main .hit")?.focus();
    }
  };
  return (
    <label class="search">
      <Icon name="search" />
      <input
        ref={input}
        type="search"
        aria-label="Search"
        spellcheck={false}
        placeholder="Search by name, IP address, MAC address or interface"
        value={route.view === "search" ? (route.parameters.q ?? "") : ""}
        onInput={(event) => search(event.currentTarget.value)}
        onKeyDown={leave}
      />
      <kbd>/</kbd>
    </label>
  );
}

function Status({ contact: { state, pulse } }: { contact: Contact }) {
  const text = { connecting: "Connecting", live: "Live", lost: "Not connected", refused: "Not signed in" }[state];
  return (
    <span class={`status ${state}`}>
      <i />
      {text}
      {state === "live" && pulse?.worst && (
        <a class={`badge ${impactTone(pulse.worst)}`} href={href("problems")}>
          {count(pulse.problems, "problem")}
        </a>
      )}
      {state === "live" && pulse && <span class="muted">revision {number(pulse.revision)}</span>}
    </span>
  );
}

function Alert({ contact: { state, pulse, at } }: { contact: Contact }) {
  if (state === "lost") {
    return (
      <p class="alert bad" role="alert">
        <Icon name="problem" />
        <strong>The controller does not answer.</strong>
        {at && `This is the state of ${new Date(at).toLocaleTimeString()}. `}
        The page keeps trying.
      </p>
    );
  }
  return pulse?.lacking.length ? (
    <p class="alert warn" role="alert">
      <Icon name="problem" />
      <strong>The controller is not ready, so the page may be outdated.</strong>
      {sentence(pulse.lacking.join("; "))}
    </p>
  ) : null;
}

function SignIn({ refusal }: { refusal: string }) {
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    signIn(String(new FormData(event.target as HTMLFormElement).get("token")).trim());
  };
  return (
    <>
      <Heading title="Sign in" text={sentence(refusal)} />
      <Card>
        <form class="fields" onSubmit={submit}>
          <label class="field">
            <span>Token</span>
            <input name="token" type="password" pattern="\s*[!-~]+\s*" required autocomplete="off" />
          </label>
          <button class="button primary" type="submit">
            Sign in
          </button>
        </form>
      </Card>
    </>
  );
}

function Unknown() {
  return <Empty icon="problem" title="There is no such view." />;
}

function Page() {
  const route = useRoute();
  const contact = useContact();
  const main = useRef<HTMLElement>(null);
  const View = VIEWS.get(route.view)?.view ?? Unknown;
  const place = route.view === "row" ? route.parameters.id : route.view;
  useScrolling(main, place);
  useEffect(() => {
    // The link that was followed may be gone, and the keyboard would begin at the top again.
    if (place && document.activeElement === document.body) main.current?.focus();
  }, [place]);
  return (
    <>
      <button class="skip button" type="button" onClick={() => main.current?.focus()}>
        Skip to the content
      </button>
      <Menu route={route} problems={contact.pulse?.problems ?? 0} />
      <div class="content">
        <header class="top">
          <SearchBox route={route} />
          <Status contact={contact} />
          <button class="button quiet" type="button" aria-label="Switch between light and dark" onClick={switchTheme}>
            <Icon name="theme" />
          </button>
        </header>
        <Alert contact={contact} />
        <main ref={main} tabIndex={-1} class={contact.state}>
          {contact.state === "refused" ? (
            <SignIn refusal={contact.refusal ?? ""} />
          ) : (
            contact.pulse && <View parameters={route.parameters} />
          )}
        </main>
      </div>
    </>
  );
}

document.documentElement.dataset.theme = localStorage.getItem(THEME) ?? "";
render(<Page />, document.body.appendChild(Object.assign(document.createElement("div"), { id: "page" })));
void followPulse();
