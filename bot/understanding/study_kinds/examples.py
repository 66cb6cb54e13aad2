"""Makes the training messages from examples.txt and from the example sentences of the commands."""

import re
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from random import Random

from bot.core.declarations.understanding import StudyKind
from bot.core.messages import Role
from bot.understanding.distress.model import as_read
from bot.understanding.examples.expansion import CHOICE, PLACEHOLDER
from bot.understanding.examples.messages import FOLLOWS
from bot.understanding.examples.plain_text import plain_messages
from bot.understanding.examples.wording import wordings
from bot.understanding.intents import NONE, QUESTION, intents
from bot.understanding.wording import everyday_words

EXAMPLES, FILLINGS = (Path(__file__).with_name(name) for name in ("examples.txt", "fillings.txt"))
SHARES = dict.fromkeys(StudyKind, 2) | {
    StudyKind.QUESTION: 10,
    StudyKind.OTHER: 8,
    StudyKind.BELIEF: 4,
    StudyKind.OWN_RESULT: 3,
    StudyKind.TASK: 3,
    StudyKind.TROUBLE: 4,
    StudyKind.HANDING_IN: 3,
    StudyKind.OTHER_WORDS: 1,
}

_MIXED_INTENTS = {NONE, QUESTION, "ask_instructor", "correction.command", "help", "practice", "secret"}
_MAY_BE_STUDY = re.compile(
    r"exam|midterm|final|\btest|quiz|submi|upload|hand\w* .*in\b|turn\w* .*in\b|\blate\b|format|abg[ae]|hochl"
    r"|hint|help|summar|cover|understand|simpl|practi|miss|look like|weak acid"
    r"|penal|deduct|\bfile|pdf|closed|locked|redo|revis"
)
"""Examples of commands are left out if they may have a kind, or resemble a measured turn."""
_ASKS = re.compile(r"(?:wh|how|is |are |do|can |wa|wie )[^{]{12,}$")


@dataclass(frozen=True, slots=True)
class Example:
    text: str
    kind: StudyKind
    in_subject: tuple[bool, ...]
    """For each word. Empty if the example marks no subject for its kind."""


def digest() -> str:
    return sha256("".join(each.read_text("utf-8") for each in (EXAMPLES, FILLINGS)).encode()).hexdigest()


def sections(path: Path) -> dict[str, list[str]]:
    _comment, *parts = re.split(r"(?m)^\[(\w+)\]\n", path.read_text("utf-8"))
    return {
        name: re.split(r" ; |\n", body.strip()) for name, body in zip(parts[::2], parts[1::2], strict=True)
    }


class Writer:
    def __init__(self, random: Random) -> None:
        self._random, self._examples = random, sections(EXAMPLES)
        lines = (
            line
            for name, intent in intents().items()
            if Role.STUDENT in intent.roles and name not in _MIXED_INTENTS
            for line in intent.examples
            if not line.startswith(FOLLOWS)
        )
        requests = map(str.lower, plain_messages(lines, random))
        questions = filter(_ASKS.match, map(str.lower, plain_messages(intents()[QUESTION].examples, random)))
        terms = set().union(*wordings(intents()[QUESTION].examples)) - everyday_words().keys()
        self._fillings = sections(FILLINGS) | {"word": sorted(filter(str.isalpha, terms))}
        for name, texts in (("question", questions), ("request", requests)):
            self._fillings[name] = [
                re.sub("[<>]", "", each) for each in texts if not _MAY_BE_STUDY.search(each)
            ]

    def example(self) -> Example:
        random = self._random
        (kind,) = random.choices(list(SHARES), list(SHARES.values()))
        lines = self._examples[kind.value]
        # A line with more choices stands for more messages. The commands' examples are thousands.
        (line,) = random.choices(lines, [6 + each.count("|") for each in lines])
        if kind in (StudyKind.QUESTION, StudyKind.OTHER) and random.random() < 0.5:
            line = lines[0]
        line = "{lead} " * (random.random() < 0.2) + line + " {tail}" * (random.random() < 0.3)
        text = re.sub(r" (?=[,.?!>])", "", as_read(self.filled(line)))
        if random.random() < 0.35:
            text = re.sub(r"[,?']", "", text)
        if random.random() < 0.5:
            text = text.replace("[", "(").replace("]", ")")
        words, marks, is_inside = [], [], False
        for word in text.split():
            is_inside |= "<" in word
            if bare := re.sub("[<>]", "", word):
                words.append(self._mistyped(bare))
                marks.append(is_inside)
            is_inside &= ">" not in word
        return Example(" ".join(words), kind, tuple(marks) if any("<" in each for each in lines) else ())

    def filled(self, line: str) -> str:
        choose = self._random.choice
        while CHOICE.search(line):
            line = CHOICE.sub(lambda found: choose(found[1].split("|")), line)
        return PLACEHOLDER.sub(lambda found: self.filled(choose(self._fillings.get(found[1], [""]))), line)

    def _mistyped(self, word: str) -> str:
        if len(word) < 5 or self._random.random() > 0.04:
            return word
        cut = self._random.randrange(1, len(word) - 1)
        return word[:cut] + word[cut + 1] + self._random.choice(("", word[cut])) + word[cut + 2 :]
