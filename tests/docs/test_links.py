"""Links between our Markdown files, and the pages that the code names, exist."""

import re
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from markdown_it import MarkdownIt

from tests.docs.pages import DOCS, PAGES, ROOT, headings, with_contents

_NOT_OURS = {"materials", "written_courses", "files", "build", "node_modules"}
"""Folders with course materials, libraries, or copies of the source."""
_HTML_LINK = re.compile(r'\b(?:href|src)="([^"]*)"')


def our_files(pattern: str) -> list[Path]:
    folders = [folder for folder in ROOT.iterdir() if folder.is_dir() and not folder.name.startswith(".")]
    found = [*ROOT.glob(pattern), *(path for folder in folders for path in folder.rglob(pattern))]
    return [path for path in found if _NOT_OURS.isdisjoint(path.relative_to(ROOT).parts)]


def links(text: str) -> Iterator[str]:
    for block in MarkdownIt().enable("table").parse(text):
        for token in [block, *(block.children or [])]:
            if token.type in {"link_open", "image"}:
                yield str(token.attrs.get("href", token.attrs.get("src")))
            elif token.type in {"html_block", "html_inline"}:
                yield from _HTML_LINK.findall(token.content)


def broken_links(page: Path) -> Iterator[str]:
    for link in links(page.read_text("utf-8")):
        scheme, _, path, _, anchor = urlsplit(link)
        if scheme:
            continue
        target = page.parent / unquote(path) if path else page
        if not target.exists() or (anchor and unquote(anchor) not in headings(target.read_text("utf-8"))):
            yield link


@pytest.mark.slow
def test_every_relative_link_and_anchor_resolves() -> None:
    pages = our_files("*.md")
    assert {ROOT / "README.md", *PAGES} <= set(pages)
    assert [f"{page.relative_to(ROOT)}: {link}" for page in pages for link in broken_links(page)] == []


def test_missing_files_and_anchors_are_found(tmp_path: Path) -> None:
    (tmp_path / "a.md").write_text("# A `b`, c\n\n```\n# code\n```\n\n## A b, c\n", "utf-8")
    page = tmp_path / "page.md"
    page.write_text(
        "# Top\n[1](a.md#a-b-c) [2](a.md#a-b-c-1) [3](#top) [4](https://example.org/x) `[5](no.md)`\n"
        '[6](a.md#code) [7](#end) ![8](no.png) <img src="none.png">\n',
        "utf-8",
    )
    assert list(broken_links(page)) == ["a.md#code", "#end", "no.png", "none.png"]


def test_the_pages_that_the_code_names_exist() -> None:
    sources = [*our_files("*.py"), *our_files("*.sh")]
    sources = [path for path in sources if not path.is_relative_to(ROOT / "tests")]
    named = {name for path in sources for name in re.findall(r"docs/[\w/-]+\.md", path.read_text("utf-8"))}
    assert named
    assert [name for name in named if not (ROOT / name).exists()] == []


def test_each_picture_is_shown_on_a_page_and_named_by_the_script_that_takes_it() -> None:
    texts = {page: page.read_text("utf-8") for page in [ROOT / "README.md", *PAGES]}
    shown = {
        (page.parent / link).resolve()
        for page, text in texts.items()
        if ".png" in text
        for link in links(text)
        if link.endswith(".png")
    }
    script = "".join(path.read_text("utf-8") for path in (ROOT / "tests/pictures").glob("*.py"))
    taken = {DOCS / name for name in re.findall(r'(?:yield|DOCS /) "([\w-]+\.png)"', script)}
    assert shown == taken == {path for path in DOCS.rglob("[!.]*.*") if path.suffix != ".md"}


def test_the_lists_of_contents_are_current() -> None:
    for page in PAGES:
        text = page.read_text("utf-8")
        assert text == with_contents(page, text), "run `python -m tests.docs`"


def test_a_new_page_is_listed_after_the_others(tmp_path: Path) -> None:
    (tmp_path / "guide").mkdir()
    for name in "abc":
        (tmp_path / "guide" / f"{name}.md").write_text(f"# {name.upper()}\n\nOn\n{name}.\n\nMore.\n", "utf-8")
    text = "<!-- pages -->\n| [C](guide/c.md) |\n| [Gone](guide/d.md) |\n| [B](guide/b.md) |\n\nText.\n"
    assert with_contents(tmp_path / "guide.md", text).splitlines()[3:] == [
        "| [C](guide/c.md) | On c. |",
        "| [B](guide/b.md) | On b. |",
        "| [A](guide/a.md) | On a. |",
        "",
        "Text.",
    ]
