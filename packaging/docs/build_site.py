#!/usr/bin/env python3
"""Builds the manual as a site with MkDocs, and checks the links of its pages.

usage: build_site.py OUTPUT_DIRECTORY

The navigation follows docs/README.md. Other files that the manual links to are copied, and
sources are shown as pages.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

ROOT = Path(__file__).resolve().parents[2]
LINK = re.compile(r"(\]\()([^)#\s:]+)(#[^)\s]*)?\)")
LIST_ITEM = re.compile(r"(- |\d+\. )")
PICTURES = (".png", ".svg")
Navigation = list[dict[str, object]]


def page_for(path: Path) -> Path:
    if path.suffix in (".md", *PICTURES):
        return path
    return path / "index.md" if (ROOT / path).is_dir() else path.with_name(path.name + ".md")


def text_of(path: Path) -> str:
    """Markdown that shows a page, a directory or a source file."""
    source = ROOT / path
    if source.is_dir():
        names = "".join(f"- `{entry.name}`\n" for entry in sorted(source.iterdir()))
        return f"# {path}/\n\nThis directory of the source tree has:\n\n{names}"
    text = source.read_text(encoding="utf-8")
    return text if path.suffix == ".md" else f"# {path}\n\n````{path.suffix[1:]}\n{text}\n````\n"


def for_python_markdown(text: str) -> str:
    """Unlike GitHub, it needs an empty line before a list and after an item with paragraphs, four
    blanks for what is nested in a list, and no backslash before a bar in code."""
    lines: list[str] = []
    is_code = in_list = has_paragraphs = False
    shift = ""
    for line in text.splitlines():
        indent = len(line) - len(line.lstrip(" "))
        if not is_code:
            starts_list = bool(LIST_ITEM.match(line)) and not in_list
            if LIST_ITEM.match(line):
                if (starts_list or has_paragraphs) and lines and lines[-1]:
                    lines.append("")
                has_paragraphs = False
            has_paragraphs |= not line
            in_list = starts_list or (in_list and bool(not line or indent or lines[-1]
                                                       or LIST_ITEM.match(line)))
            shift = " " * (4 - indent) if in_list and 0 < indent < 4 else ""
            if line.startswith("|"):
                line = re.sub(r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), line)
        is_code ^= line.lstrip().startswith("```")
        lines.append(shift + line if line else "")
    return "\n".join(lines) + "\n"


def copy_pages(pages: Path) -> None:
    """All of docs/, and what is linked from there."""
    waiting = [Path("README.md"), *(path.relative_to(ROOT) for path in ROOT.glob("docs/**/*.md"))]
    while waiting:
        path = waiting.pop()
        target = pages / page_for(path)
        if target.exists():
            continue
        target.parent.mkdir(parents=True, exist_ok=True)
        if path.suffix in PICTURES:
            shutil.copyfile(ROOT / path, target)
            continue

        def follow(link: re.Match[str], here: Path = path.parent) -> str:
            linked = Path(os.path.normpath(here / link[2]))
            if not (ROOT / linked).exists():
                return link[0]
            waiting.append(linked)
            return f"]({os.path.relpath(page_for(linked), here)}{link[3] or ''})"

        text = text_of(path)
        if path.suffix == ".md":
            text = for_python_markdown(LINK.sub(follow, text))
        target.write_text(text, encoding="utf-8")


def navigation() -> Navigation:
    """A section for each heading of the index and each row of its table, with their pages."""
    sections: dict[str, Navigation] = {}
    seen = set()
    heading = ""
    for line in (ROOT / "docs/README.md").read_text(encoding="utf-8").splitlines():
        if line.startswith(("## ", "| ")):
            heading = line[3:] if line.startswith("#") else line.split("|")[1].strip().capitalize()
        for link in LINK.finditer(line):
            path = Path(os.path.normpath(f"docs/{link[2]}"))
            if heading and path not in seen:
                seen.add(path)
                title = text_of(path).partition("# ")[2].partition("\n")[0].replace("`", "")
                sections.setdefault(heading, []).append({title: str(page_for(path))})
    top: Navigation = [{"Home": "README.md"}, {"All pages": "docs/README.md"}]
    top.extend({name: entries} for name, entries in sections.items())
    return top


def hide_sources_from_search(site: Path) -> None:
    """Leaves the pages in the index that are Markdown in the source tree."""
    path = site / "search/search_index.json"
    index = json.loads(path.read_text(encoding="utf-8"))

    def is_manual(location: str) -> bool:
        page = ROOT / urlsplit(location).path
        return (page.with_name("README.md") if page.name == "index.html"
                else page.with_suffix(".md")).exists()

    index["docs"] = [entry for entry in index["docs"] if is_manual(entry["location"])]
    path.write_text(json.dumps(index), encoding="utf-8")


def keep_options_whole(site: Path) -> None:
    """A browser would break a line after any hyphen of `--nexa-check`."""
    def marked(code: re.Match[str]) -> str:
        return re.sub(r"(?<![\w-])--?\w[\w-]*", r'<span class="option">\g<0></span>', code[0])

    for path in site.rglob("*.html"):
        text = path.read_text(encoding="utf-8")
        path.write_text(re.sub(r"<code>[^<]*</code>", marked, text), encoding="utf-8")


class Page(HTMLParser):
    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors: set[str] = {""}
        self.links: set[str] = set()
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value and name in ("id", "href", "src"):
                (self.anchors if name == "id" else self.links).add(value)


def broken_links(site: Path) -> list[str]:
    pages = {path: Page(path) for path in site.rglob("*.html") if path.name != "404.html"}
    broken = []
    for path, page in sorted(pages.items()):
        for link in sorted(page.links):
            url = urlsplit(link)
            target = (path.parent / unquote(url.path)).resolve() if url.path else path
            lacks_anchor = target in pages and unquote(url.fragment) not in pages[target].anchors
            if not url.scheme and (not target.exists() or lacks_anchor):
                broken.append(f"{path.relative_to(site)}: broken link {link}")
    return broken


def main(site: Path) -> int:
    with tempfile.TemporaryDirectory() as work:
        copy_pages(Path(work, "pages"))
        shutil.copy(Path(__file__).with_name("wide.css"), Path(work, "pages"))
        settings = Path(work, "mkdocs.yml")
        settings.write_text(Path(__file__).with_name("mkdocs.yml").read_text(encoding="utf-8")
                            + f"nav: {json.dumps(navigation())}\n", encoding="utf-8")
        subprocess.run(["mkdocs", "build", "--quiet", "--config-file", settings, "--site-dir",
                        site], check=True)
    hide_sources_from_search(site)
    keep_options_whole(site)
    broken = broken_links(site)
    print(*broken, sep="\n", end="\n" if broken else "", file=sys.stderr)
    return 1 if broken else 0


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]).resolve()))
