"""Adapts MkDocs to pages that are written to be read in the repository."""

import re
import shutil
from collections import Counter
from pathlib import Path
from urllib.parse import urlsplit

from markdown_it import MarkdownIt
from mkdocs.structure.files import File
from mkdocs.structure.toc import get_toc

HERE = Path(__file__).resolve().parent
TOP = HERE.parent.parent
LIBRARIES = HERE / "node_modules"

# Some file systems cannot tell SECURITY from security.
RENAMED = {"README.md": "index.md", "SECURITY.md": "security-policy.md"}
ASSETS = {
    "icon.svg": TOP / "karaf-features/web/src/icon.svg",
    "mermaid.js": LIBRARIES / "@mermaid-js/tiny/dist/mermaid.tiny.js",
    "iframe-worker.js": LIBRARIES / "iframe-worker/shim/index.js",
}

# MkDocs' own parser is not CommonMark: it misses lists that follow a paragraph directly, and code in lists.
PARSER = MarkdownIt("commonmark").enable("table")


def on_files(files, config):
    """Adds the pages of the top folder and of the modules, and the libraries."""
    for file in files.documentation_pages():
        # A page keeps its URL when it moves to another directory.
        file.url = Path(file.url).name
        file.dest_uri = file.url
        file.abs_dest_path = str(Path(config["site_dir"], file.url))
    pages = {RENAMED.get(page.name, page.name): page for page in TOP.glob("*.md")}
    for page in TOP.glob("*/ARCHITECTURE.md"):
        pages[f"module-{page.parent.name}.md"] = page
    for name, source in {**pages, **ASSETS}.items():
        file = File(name, str(TOP), config["site_dir"], False)
        file.abs_src_path = str(source)
        files.append(file)
    for file in list(files):
        # Source maps, and the search in other languages.
        if file.url.endswith(".map") or "/lunr/" in file.url:
            files.remove(file)
    return files


def on_page_markdown(markdown, **_):
    """Leaves only the title to MkDocs."""
    return markdown.partition("\n")[0]


def on_page_content(_, page, config, files):
    source = Path(page.file.abs_src_path)
    tokens = PARSER.parse(source.read_text(encoding="utf-8"))
    page.toc = get_toc(name_headings(tokens))
    urls = {Path(file.abs_src_path).resolve(): file.url for file in files}
    for block in tokens:
        for token in block.children or []:
            for attribute in {"href", "src"} & token.attrs.keys():
                relink(token, attribute, source, urls, Path(config["site_dir"]))
    return PARSER.renderer.render(tokens, PARSER.options, {})


def on_post_build(config):
    """Writes the search index also as a script; see local-search.js."""
    index = Path(config["site_dir"], "search/search_index.json")
    index.with_suffix(".js").write_bytes(b"var __index = " + index.read_bytes())


def name_headings(tokens):
    """Gives headings the anchors that GitHub does, and returns their tree."""
    parents = [{"level": 0, "children": []}]
    used = Counter()
    for token, content in zip(tokens, tokens[1:]):
        if token.type != "heading_open":
            continue
        name = "".join(part.content for part in content.children)
        slug = re.sub(r"[^\w -]", "", name.lower()).replace(" ", "-")
        anchor = f"{slug}-{used[slug]}" if used[slug] else slug
        used[slug] += 1
        token.attrs["id"] = anchor
        entry = {"level": int(token.tag[1]), "id": anchor, "name": name, "children": []}
        while parents[-1]["level"] >= entry["level"]:
            parents.pop()
        parents[-1]["children"].append(entry)
        parents.append(entry)
    return parents[0]["children"]


def relink(token, attribute, page, urls, site):
    """Points a link into the site, which gets a copy of a linked source file. A dead link stays, for check-links."""
    link = urlsplit(token.attrs[attribute])
    if link.scheme or not link.path:
        return
    target = (page.parent / link.path).resolve()
    if target in urls:
        token.attrs[attribute] = link._replace(path=urls[target]).geturl()
    elif target.is_file():
        copy = "files/" + "-".join(target.relative_to(TOP).parts).lstrip(".") + ".txt"
        (site / "files").mkdir(parents=True, exist_ok=True)
        shutil.copyfile(target, site / copy)
        token.attrs[attribute] = copy
    elif target.is_dir():
        token.attrs = {"title": f"{target.relative_to(TOP)} in the sources"}
