// Draws the Mermaid blocks. The theme's own support would load Mermaid from the Internet.
for (const code of document.querySelectorAll("code.language-mermaid")) {
  const picture = Object.assign(document.createElement("div"), { className: "picture", textContent: code.textContent });
  code.parentElement.replaceWith(picture);
}
mermaid.initialize({ startOnLoad: false, theme: "neutral" });
mermaid.run({ querySelector: ".picture" });
