"""No model is measured or tested on copies of its training examples."""

import ast
import json
import re
from functools import cache
from pathlib import Path

import pytest

from bot.understanding.distress.examples import CONFUSION, examples
from bot.understanding.intents import intents
from tests.understanding.overlap import Examples, words

pytestmark = pytest.mark.slow

FOLDER = Path(__file__).parent
OWN_WORDING = 8
"""A sentence of so many words seldom resembles an example by chance."""
_TYPED = re.compile(r"/|\w+=")
"""A command, or the values that a test expects."""
USUAL_WORDINGS = FOLDER / "trained" / "in_tests.txt"


@cache
def of_commands() -> Examples:
    return Examples(line for intent in intents().values() for line in intent.examples)


@cache
def of_distress() -> Examples:
    return Examples(each.text for each in (*examples(), *examples(CONFUSION)))


@pytest.mark.long
@pytest.mark.parametrize("file", sorted(path.name for path in FOLDER.glob("*.jsonl")))
def test_no_measured_message_copies_an_example(file: str) -> None:
    """The model for distress learns the examples of the commands too."""
    rows = map(json.loads, (FOLDER / file).read_text(encoding="utf-8").splitlines())
    copies = {
        row["message"]: example
        for row in rows
        for trained in ((of_commands(), of_distress()) if "distress" in row else (of_commands(),))
        for example in trained.copied_by(row["message"])
    }
    assert not copies, "remove the example or the message, whichever is newer"


@pytest.mark.long
def test_no_example_copies_a_request_of_the_courses() -> None:
    """Only those for development: a failure would show a message that is held out."""
    messages = [
        message
        for path in FOLDER.glob("courses/*/development.jsonl")
        for line in path.read_text(encoding="utf-8").splitlines()
        for message in json.loads(line)["turns"]
        if len(words(message)) >= OWN_WORDING
    ]
    assert messages
    copies = {each: example for each in messages for example in of_commands().copied_by(each)}
    assert not copies, "remove the example"


@pytest.mark.long
def test_no_example_copies_a_long_sentence_of_a_test() -> None:
    texts = {
        node.value
        for path in set(FOLDER.glob("test_*.py")) - {Path(__file__)}
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8")))
        if isinstance(node, ast.Constant) and isinstance(node.value, str)
    }
    texts -= set(USUAL_WORDINGS.read_text(encoding="utf-8").splitlines())
    sentences = (each for each in texts if not _TYPED.match(each) and len(words(each)) >= OWN_WORDING)
    copies = {each: example for each in sentences for example in of_commands().copied_by(each)}
    assert not copies, f"remove the example; if it is the older one, list the sentence in {USUAL_WORDINGS}"


@pytest.mark.parametrize(
    ("example", "message", "is_copy"),
    [
        ("what('s| is) due", "Whats DUE?!", True),
        ("{assignment} (summary|in numbers)", "hw1 summary", True),
        ("give {student} {period} for {assignment}", "give Bilal two days for five logs", True),
        ("i feel (so|) (stupid|bad), what is my grade", "I feel so useless, what is my grade?", True),
        (
            "[my (cat|baby) walked on the keyboard (so i|) cant do {assignment} till {date}]",
            "my hamster peed on the keyboard cant do the counter thing till monday",
            True,
        ),
        (
            "meine mutter (flippt aus|wird sauer) wenn ich den müll wieder vergesse",
            "meine mutter killt mich wenn ich den turnbeutel wieder vergesse",
            True,
        ),
        ("what is a stack", "what is a quorum", False),
        ("my grades", "why are my grades not there yet", False),
        ("(show|my|grades)", "show my grades", False),
    ],
)
def test_what_counts_as_a_copy(example: str, message: str, is_copy: bool) -> None:
    assert any(Examples([example]).copied_by(message)) == is_copy
