"""Code that is posted without fences."""

import pytest

from bot.commands.questions.threads import typed_text
from bot.core.richtext import code, lines, quote

PYTHON = "# step 0\nclass Mean:\n    def __init__(self, *args):\n        self.value = 1 / len(args)\n\nMean()"
TRACEBACK = (
    'Traceback (most recent call last):\n  File "a.py", line 6, in <module>\n    Mean()\n'
    "ZeroDivisionError: division by zero"
)


@pytest.mark.parametrize(
    "pasted", [PYTHON, TRACEBACK, f"{PYTHON}\n\n{TRACEBACK}", "int main() {\n\treturn 1 / 0;\n}"]
)
def test_indented_code_is_a_block_between_its_sentences(pasted: str) -> None:
    shown = typed_text(f"Why does this crash?\n\n{pasted}\nThanks!")
    assert shown == lines(quote("Why does this crash?"), code(pasted), quote("Thanks!"))


@pytest.mark.parametrize(
    "text", ["I tried:\n  - the slides;\n\nWhat now?", "Given\n\nx = 1\ny = 2", "So\n  a = $x^2$\n  b = $y$"]
)
def test_lists_and_formulas_stay_prose(text: str) -> None:
    assert typed_text(text) == lines(quote(text))
