// A page that is opened as a file cannot fetch the search index, but can load it as a script. Material 9 does that itself.
if (location.protocol === "file:") {
  const script = document.createElement("script");
  script.src = new URL("search/search_index.js", document.currentScript.src);
  window.__search = { index: new Promise((resolve) => script.addEventListener("load", () => resolve(window.__index))) };
  document.head.append(script);
}
