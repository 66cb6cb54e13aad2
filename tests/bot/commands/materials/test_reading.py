"""Materials as pages of the chat."""

import pytest

from bot.content.reading.blocks import PAGE_UNITS, Block, Kind, pages, text_of
from bot.content.reading.reading import read_blocks
from bot.core.richtext import Span, Style, bold, units
from documents.formats import Format
from tests.documents.reading import extract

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
        "Time is now() and \u03b1 \u2264 a/b, for $5 or $6.\n- one\n- two (https://example.org)"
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


def test_a_table_has_the_text_and_the_links_of_its_cells() -> None:
    table = b"| Week      | Notes |\n|--|--|\n| 1 | [Input](a.md) |"
    (narrow,) = read_blocks("a.md", table, "")
    assert (narrow.text.plain, narrow.links) == ("Week | Notes\n1    | Input", ("a.md",))
    assert (
        read_blocks("a.md", table + b"\n| 2 | " + b"long " * 20, "")[0].text.plain == "Week: 1\nNotes: Input"
    )


def test_pages_have_everything_once_and_end_with_no_heading() -> None:
    sections = [f"## Part {number}\n\n" + "word " * (60 * number) for number in range(1, 12)]
    blocks = read_blocks("long.md", "\n\n".join(sections).encode(), "")
    found = [text_of(page) for page in pages(blocks)]
    assert len(found) > 5
    assert all(units(page.plain) <= PAGE_UNITS + 100 for page in found)
    assert " ".join("".join(page.plain + " " for page in found).split()) == " ".join(
        " ".join(block.text.plain for block in blocks).split()
    )
    assert not any(page.plain.splitlines()[-1].startswith("Part") for page in found)


@pytest.mark.parametrize(
    ("latex", "shown"),
    [
        (r"\frac{a+b}{c}", "(a+b)/c"),
        (r"\frac{a}{b}c", "(a/b)c"),
        (r"\log\frac{a}{b}", "log (a/b)"),
        (r"x^\frac{1}{2}", "x^(1/2)"),
        (r"e^{\pi+1}", "e^(π+1)"),
        (r"\nicefrac{a+b}{c} + \frac{1}{2a} + x/\frac{a}{b}", "(a+b)/c + 1/(2a) + x/(a/b)"),
        (r"\sinh x + \max n", "sinh x + max n"),
        (r"\sqrt[n+1]{x} \cdot f^{(n)} \cdot x^{a}b", "x^(1/(n+1)) · f^((n)) · x^a b"),
        (r"x^{y^{z+1}+\frac{a}{b}}", "x^(y^(z+1)+a/b)"),
        (r"\bar{x} \not= \binom{n}{k}", "x\u0305 ≠ (n choose k)"),
        (r"\|x\| = \sqrt{a}", "‖x‖ = √(a)"),
        *(
            (each, each)
            for each in (
                r"\braket{\psi|\phi} + 1",
                r"\dot{\vec{r}}",
                r"\bar{\alpha+\beta}",
                r"{a+b \over c}",
                r"\begin{vmatrix}a&b\\c&d\end{vmatrix}",
                r"\norm{x}",
                r"\bar{xy}",
            )
        ),
    ],
)
def test_a_formula_loses_nothing(latex: str, shown: str) -> None:
    assert read_blocks("a.md", f"${latex}$".encode(), "")[0].text.plain == shown
    for format_ in (Format.MARKDOWN, Format.LATEX):  # what the search and the tutor read
        assert extract(format_, f"${latex}$".encode())[0].text == shown


@pytest.mark.parametrize(
    ("included", "shown"),
    [
        ({"a.md": "A.\n\n{{< include a.md >}}"}, ["A."]),
        ({"a.md": "A.\n\n{{< include b.md >}}", "b.md": "B.\n\n{{< include a.md >}}"}, ["A.", "B."]),
        ({"a.md": "{{< include b.md >}}\n\n{{< include b.md >}}", "b.md": "B."}, ["B.", "B."]),
    ],
)
def test_an_include_can_repeat_but_not_within_itself(included: dict[str, str], shown: list[str]) -> None:
    blocks = read_blocks("page.md", b"{{< include a.md >}}", "", included)
    assert [block.text.plain for block in blocks if block.kind is Kind.TEXT] == shown
