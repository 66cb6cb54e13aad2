"""Builds the site with Zensical.

Zensical's Markdown is not GitHub's: lists, tables and anchors differ. So it gets copies of the pages in which
all but the headings is already HTML. A file outside docs/ to which a page links becomes a page in `source/`.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Mapping
from html import escape
from pathlib import Path
from tempfile import TemporaryDirectory

from markdown_it.token import Token

from bot.tools.manual.pages import (
    MARKDOWN,
    CommandPages,
    command_pages,
    guides,
    linked_files,
    parse,
    target_of,
)

HERE = Path(__file__).parent
ROOT = HERE.parents[2]
COMMAND_PAGES = "commands.json"
SECONDS_MAX = 300

_COLOUR = re.compile(r"\x1b\[[\d;]*m")
_TYPED_LINE = re.compile(r"^[\w./-]+&gt; .*", re.MULTILINE)
_NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"
_STOP_WORDS = "a an and are can do does for how i is it my of the to what when where why with"
_ANY_STOP_WORD = f"{_STOP_WORDS} {_STOP_WORDS.title()}".replace(" ", "|")
_SEPARATOR = rf"""(?:[\s\-_,:!?=\[\]()"“”`/]|\.(?!\d)|\b(?:{_ANY_STOP_WORD})(?=\s))+"""
"""The search knows no stop words, so these count as spaces."""


class BuildFailed(Exception):
    pass


def sources(root: Path) -> dict[Path, Path]:
    """The files of which the site is made, each with its path there."""
    docs = root / "docs"
    found = {path: path.relative_to(docs) for path in sorted(docs.rglob("[!.]*")) if path.is_file()}
    for page in [path for path in found if path.suffix == ".md"]:
        for target in linked_files(page, page.read_text("utf-8")):
            if target.is_file() and target.is_relative_to(root):
                name = "-".join(target.relative_to(root).parts).removesuffix(".md").lstrip(".")
                found.setdefault(target, Path("source", f"{name}.md"))
    return found | {
        path: Path(path.name) for path in (HERE / "manual.css", ROOT / "bot/adapters/web/page/icon.svg")
    }


def build(site: Path, root: Path = ROOT, *, strict: bool = False) -> None:
    """Writes the site into a new folder. Raises BuildFailed; with `strict` also for a broken link."""
    docs = root / "docs"
    places, commands = sources(root), command_pages(docs)
    with TemporaryDirectory(prefix="manual-") as name:
        work = Path(name)
        for source, place in places.items():
            copy = work / "docs" / place
            copy.parent.mkdir(parents=True, exist_ok=True)
            if place.suffix == ".md":
                copy.write_text(_page(source, root, places, commands), "utf-8")
            else:
                shutil.copyfile(source, copy)
        sections = [
            {guide.capitalize(): [places[page].as_posix() for page in pages]}
            for guide, pages in guides(docs).items()
        ]
        _run_zensical(work, [{"Start": "index.md"}, *sections], strict)
        (work / "site" / COMMAND_PAGES).write_text(json.dumps(commands), "utf-8")
        for worker in (work / "site").glob("assets/javascripts/workers/search.*.js"):
            worker.write_bytes(worker.read_bytes() + b"\n" + (HERE / "search_fallback.js").read_bytes())
        # The classic theme is not used, and the links of the page for 404 ignore a path prefix.
        shutil.copytree(work / "site", site, ignore=shutil.ignore_patterns("classic", "404.html"))


def _run_zensical(work: Path, navigation: object, strict: bool) -> None:
    settings = tomllib.loads((HERE / "zensical.toml").read_text("utf-8"))["project"]
    settings["plugins"] = [{"search": {"separator": _SEPARATOR}}]
    (work / "mkdocs.yml").write_text(json.dumps({**settings, "nav": navigation}), "utf-8")  # JSON is YAML
    command = [sys.executable, "-m", "zensical", "build", *(["--strict"] if strict else [])]
    try:
        subprocess.run(command, cwd=work, capture_output=True, text=True, timeout=SECONDS_MAX, check=True)  # noqa: S603
    except subprocess.CalledProcessError as error:
        raise BuildFailed(_COLOUR.sub("", error.stdout + error.stderr).strip()) from None
    except subprocess.TimeoutExpired:
        raise BuildFailed(f"Zensical has not finished in {SECONDS_MAX} seconds") from None


def _page(source: Path, root: Path, places: Mapping[Path, Path], commands: CommandPages) -> str:
    text, is_in_docs = source.read_text("utf-8", "replace"), source.is_relative_to(root / "docs")
    if source.suffix != ".md":
        return f"{_NOT_SEARCHED}# `{source.relative_to(root)}`\n\n<pre><code>{escape(text)}</code></pre>\n"
    if source == root / "docs" / "commands.md":
        text = "".join(_with_guides(section, commands) for section in re.split(r"(?m)^(?=## )", text))
    tokens = parse(text)
    for block in tokens:
        _adjust_links(block.children or [], source, places)
        if block.type == "fence" and block.info == "text":
            lines = _TYPED_LINE.sub(r"<b>\g<0></b>", escape(block.content, quote=False))
            block.type, block.content = "html_block", f'<pre class="chat"><code>{lines}</code></pre>\n'
    html: str = MARKDOWN.renderer.render(tokens, MARKDOWN.options, {})
    html = re.sub(
        r'(?m)^<h(\d) id="(.*?)">(.*)</h\1>$', lambda h: f"\n{'#' * int(h[1])} {h[3]} {{#{h[2]}}}\n", html
    )
    guide = places[source].parts[0].removesuffix(".md")
    if (root / "docs" / guide).is_dir():  # the search offers tags as filters
        return f"---\ntags: [{guide.capitalize()}]\nhide: [tags]\n---\n{html}"
    return html if is_in_docs else _NOT_SEARCHED + html


def _with_guides(section: str, commands: CommandPages) -> str:
    """Adds links to the commands in a section of the reference, for the roles that its heading names."""
    who = section.partition("\n")[0].lower()

    def with_links(usage: re.Match[str]) -> str:
        links = [
            f"[for {guide}]({page.replace('.html', '.md')})"
            for guide, page in commands.get(usage[1], {}).items()
            if guide in who or "everyone" in who or "signed in" in who
        ]
        return f"{usage[0]}\n\nGuide: {', '.join(links)}" if links else usage[0]

    return re.sub(r"(?m)^### /(\w+)\n\n.+\n\n.+", with_links, section)


def _adjust_links(tokens: list[Token], page: Path, places: Mapping[Path, Path]) -> None:
    """A link to a file or folder that the site does not have becomes text."""
    is_text = False
    for token in tokens:
        if token.type == "link_close":
            token.hidden, is_text = is_text, False
        elif (target := target_of(page, token)) is None:
            continue
        elif target in places:
            attribute = "src" if token.type == "image" else "href"
            _path, mark, anchor = str(token.attrs[attribute]).partition("#")
            token.attrs[attribute] = os.path.relpath(places[target], places[page].parent) + mark + anchor
        elif token.type == "link_open" and target.exists():
            token.hidden = is_text = True
