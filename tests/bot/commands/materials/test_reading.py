"""Materials as pages of the chat, and as PDF files."""

from __future__ import annotations

import pypdfium2
import pytest

from bot.commands.materials import documents
from bot.commands.materials.documents import pdf
from bot.commands.materials.reading import PAGE_UNITS, Block, Kind, pages, read_blocks
from bot.core.richtext import Span, Style, bold, units

MARKDOWN = b"""# Clocks

Time is `now()` and $\\alpha \\leq \\frac{a}{b}$, for $5 or $6.
- **one** <!-- a remark -->
- [two](https://example.org)

```python
if a:
    b()
```
| a | b |
| 1 | 2 |
"""


def test_headings_code_and_formulas_stay_readable() -> None:
    blocks = read_blocks("clocks.md", MARKDOWN, "")
    assert [block.kind for block in blocks] == [Kind.HEADING, Kind.TEXT, Kind.CODE, Kind.CODE]
    assert blocks[1].text.plain == (
        "Time is now() and \u03b1\u2264a/b, for $5 or $6.\n- one\n- two (https://example.org)"
    )
    assert Span("now()", Style.CODE) in blocks[1].text.spans
    assert blocks[2].text.plain == "if a:\n    b()"
    assert [block.kind for block in read_blocks("notes.pdf", b"%PDF", "# one\n\ntwo")] == [
        Kind.TEXT,
        Kind.TEXT,
    ]


def test_files_are_decoded_as_the_nodes_do_and_their_settings_are_left_out() -> None:
    for content in ("---\ntitle: x\n---\n# Übung".encode("cp1252"), "\ufeff# Übung".encode()):
        assert read_blocks("notes.md", content, "") == [Block(Kind.HEADING, bold("Übung"))]


def test_underlined_headings_and_rules_are_recognised() -> None:
    blocks = read_blocks("notes.md", b"Clocks\n======\nOne.\n\n* * *\nTwo.\n\nRaft\n---\n- a\n---\n", "")
    assert [(block.kind, block.text.plain) for block in blocks] == [
        (Kind.HEADING, "Clocks"),
        (Kind.TEXT, "One."),
        (Kind.TEXT, "Two."),
        (Kind.HEADING, "Raft"),
        (Kind.TEXT, "- a"),
    ]


def test_markdown_is_read_as_commonmark() -> None:
    source = b"Call ``a`b`` on List<T>, see [this][n].\n\n1. 2*3*4"
    source += b"\n\n    go()\n\n[n]: http://x.y\n[//]: # (hidden)"
    blocks = read_blocks("notes.md", source, "")
    assert [block.text.plain for block in blocks] == [
        "Call a`b on List<T>, see this (http://x.y).",
        "1. 2*3*4",
        "go()",
    ]
    assert Span("a`b", Style.CODE) in blocks[0].text.spans


def test_pages_have_everything_once_and_end_with_no_heading() -> None:
    sections = [f"## Part {number}\n\n" + "word " * (60 * number) for number in range(1, 12)]
    blocks = read_blocks("long.md", "\n\n".join(sections).encode(), "")
    found = pages(blocks)
    assert len(found) > 5
    assert all(units(page.plain) <= PAGE_UNITS + 100 for page in found)
    assert " ".join("".join(page.plain + " " for page in found).split()) == " ".join(
        " ".join(block.text.plain for block in blocks).split()
    )
    assert not any(page.plain.splitlines()[-1].startswith("Part") for page in found)


async def test_a_pdf_has_the_text_as_text() -> None:
    blocks = [
        *read_blocks("clocks.md", MARKDOWN, ""),
        Block(Kind.TEXT, read_blocks("", b"", "W" * 300)[0].text),
    ]
    found = await pdf("M1.pdf", "M1: Clocks $x$ \u202e", blocks)
    assert found is not None
    assert found.is_complete
    document = pypdfium2.PdfDocument(found.file.content)
    written = document[0].get_textpage()
    text = written.get_text_range()
    assert "M1: Clocks $x$" in text
    left = {code: written.get_charbox(text.index(code))[0] for code in ("if a:", "b()")}
    assert left["b()"] > left["if a:"] + 10
    assert text.count("W") == 300


async def test_a_pdf_that_is_too_long_says_where_the_rest_is(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(documents, "PAGES_MAX", 2)
    found = await pdf("M1.pdf", "M1: Clocks", read_blocks("", b"", "\n\n".join(map(str, range(100)))))
    assert found is not None
    assert not found.is_complete
    document = pypdfium2.PdfDocument(found.file.content)
    assert len(document) == 2
    text = document[1].get_textpage().get_text_range()
    assert text.splitlines()[-1] == "The text continues in the original file."
