"""The one parser for Markdown's fences."""

import ast
import re
from pathlib import Path
from random import Random

import pytest
from markdown_it import MarkdownIt

from documents import fences
from documents.student_copy import student_text
from tests.seeds import seeds

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
PACKAGES = "bot", "documents", "lms_cluster", "protos", "storage", "tutor"
FENCE = re.compile(r"```|~~~|(?:[`~]|\[[`~:]{2,3}\])\{[3-9]")
PROSE = re.compile(r"(?:[a-z]+ ){3}```[ .]")
WORDS = "", "text", "a ``` b", "`x`", "``", "~~gone~~", "# Title"
CONTAINERS = ("> ", "> "), ("> > ", "> > "), ("- ", "  "), ("12. ", "    "), ("> * ", ">   ")


def any_line(random: Random) -> str:
    if random.random() < 0.5:
        return random.choice(WORDS)
    info = random.choice(["", "", "", " \t", "python", " c++ x", "{r a=1}", " a`b", "~", " ```"])
    return " " * random.randint(0, 3) + random.choice("`~") * random.randint(2, 5) + info


def any_lines(random: Random) -> str:
    return "\n".join(any_line(random) for _ in range(random.randint(1, 12)))


def in_containers(random: Random) -> str:
    lines = []
    for first, other in random.choices(CONTAINERS, k=3):
        opening, *rest = fences.fenced(any_lines(random), random.choice(["", "c"])).split("\n")
        lines += [first + opening, *(other + line for line in rest), "", "text", ""]
    return "\n".join(lines)


@pytest.mark.parametrize("seed", seeds(20))
@pytest.mark.parametrize("make", [any_lines, in_containers])
def test_blocks_are_those_of_markdown_it(make, seed: int) -> None:
    random, reference = Random(seed), MarkdownIt("commonmark").disable("inline")
    for _ in range(300):
        text = make(random) + random.choice(["", "\n"])
        expected = [each for each in reference.parse(text) if each.type == "fence"]
        found = list(fences.blocks(text))
        assert [
            (each.marks, each.info, text.count("\n", 0, each.start), len(text[: each.end].splitlines()))
            for each in found
        ] == [(each.markup, each.info, *each.map) for each in expected], text
        assert [each.body.replace(">", "").split() for each in found] == [
            each.content.split() for each in expected
        ]
        in_code = [at for at, (_line, is_code) in enumerate(fences.lines(text, found)) if is_code]
        assert in_code == [at for each in expected for at in range(*each.map)]


@pytest.mark.parametrize(
    ("document", "bodies"),
    [
        ('```{r, fig.cap="`x`"}\na\n```\nb', ["a\n"]),
        ("!!! note\n\n    ```\n    a\n    ```\nb", ["    a\n"]),
        ("> ```{r}\na\n```\nb", ["a\n"]),
        ("```\r\na\r\n```\r\nb", ["a\r\n"]),
        ("  f(x)\n  ~~~^^^\nTypeError", []),
        ("::::{note}\n:::\n::::\n::: aside\n:::", [":::\n"]),
    ],
)
def test_the_fences_of_other_tools_are_read(document: str, bodies: list[str]) -> None:
    assert [each.body for each in fences.blocks(document, fences.WITH_DIRECTIVES)] == bodies


@pytest.mark.parametrize(
    ("message", "found"),
    [
        ("Why ```x = 1``` or ```py\ny\n```?", [("", "x = 1", True), ("py", "y\n", True)]),
        ("````\n```\n````", [("", "```\n", True)]),
        ("See ```c\n~x `y`", [("c", "~x `y`", False)]),
        ("thanks~~~ ``x``", []),
    ],
)
def test_a_fence_can_be_anywhere_in_a_message(message: str, found: list[tuple[str, str, bool]]) -> None:
    assert [(each.info, each.body, each.is_closed) for each in fences.typed_blocks(message)] == found


@pytest.mark.parametrize("code", ["- ```\n  x\n  ```", "````\n```\n````", "```{=html}\n<br>\n```", "```\nx"])
def test_a_style_sheet_hides_a_solution_after_any_block(code: str) -> None:
    shown = student_text(f'{code}\n\n<style>.k {{display: none}}</style>\n\n<p class="k">42</p>\n\nTask')
    assert "Task" in shown and "42" not in shown


def has_own_fence(source: str) -> bool:
    strings = (node.value for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Constant))
    return any(isinstance(each, str) and FENCE.search(PROSE.sub("", each)) for each in strings)


def test_no_other_module_has_a_pattern_for_fences() -> None:
    """Use documents.fences. A sentence may mention a fence."""
    sources = {path: path.read_text("utf-8") for name in PACKAGES for path in (ROOT / name).rglob("*.py")}
    found = [path for path, source in sources.items() if FENCE.search(source) and has_own_fence(source)]
    assert found == [Path(fences.__file__)]
