"""GIFT, Moodle's text format: `::Title:: Question {=right ~wrong}`, with blank lines between questions."""

import re
from collections.abc import Iterator, Sequence
from fractions import Fraction
from functools import partial
from itertools import chain, takewhile

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported, Line, Reading, lines_of
from bot.content.quiz_formats.imported import (
    GAP,
    Range,
    between,
    essay_key,
    import_question,
    is_negative,
    lost_feedback,
    number_of,
    other_kind,
    true_or_false,
    weighted_choice_key,
    weighted_number_key,
    weighted_text_key,
    with_lost_penalties,
    without_wildcards,
)
from bot.content.quiz_formats.markup import moodle_text
from bot.content.quiz_formats.matching import matching_key, split_pair
from bot.core.bad_values import BadValue
from bot.core.i18n import _

_ESCAPED = "\\~=#{}:n"
_HIDDEN = {character: chr(0xF0000 + place) for place, character in enumerate(_ESCAPED)}
"""While a question is split, private characters stand for the escaped ones."""
_RESTORED = str.maketrans({hidden: "\n" if each == "n" else each for each, hidden in _HIDDEN.items()})
_ANSWERS = re.compile(r"\{([^{}]*)\}")
_EMBEDDED = re.compile(
    r"\d{0,3}:(?P<kind>MC|MULTICHOICE|SA|SHORTANSWER|MW|NM|NUMERICAL)(?P<variant>_?[CHSV]{0,2}):"
)
"""Begins the answers in Moodle's notation for gaps, `{1:MC:wrong~=right}`, which people also use in GIFT."""
_MARKED = re.compile(rf"\s*(?:[=~]|#\s*[-+=.\d]|(?:T|F|TRUE|FALSE)\s*(?:#|$)|{_EMBEDDED.pattern})|[^~]*~=")
_ARGUMENTS = re.compile(r"(?:\\[a-zA-Z]+|\^|(?<!_)_|(?<!\S)\$)(?:\{[^{}=\n]*\})+")
"""The braces of LaTeX and of shells."""
_STRAY = re.compile(r"\s*(?:[=~][^{]*|\})$")
_FEEDBACK_BELOW = re.compile(r"\s*(?:#|(?:general )?(?:feedback|explanation|answer):)", re.IGNORECASE)
_FORMAT = re.compile(r"\s*\[(html|moodle|plain|markdown)\]")
_PERCENT = r"%\ ?([-−+]?[\d.,]+)\ ?%"
_SHARE = re.compile(rf"(\s*+(?:\[(?:html|moodle|plain|markdown)\])?)\s*{_PERCENT}")
"""Also with a decimal comma, or after the format: as text, it would tell the wrong choices from the right."""
_AS_NUMBER = str.maketrans("−,", "-.")


def gift_marks(text: str) -> int:
    """Counts the categories, the titles, the braces around answers, and the answers in them."""
    marks = text.count("$CATEGORY:")
    for question in map(_joined, _blocks(text)):
        marks += question.startswith("::") and "::" in question[2:]
        marks += re.search(r"(?:\s|[.?!:])\{\s*(?:####[^{}]*)?\}$", question) is not None  # An essay.
        for answers in _ANSWERS.findall(_ARGUMENTS.sub("", question)):
            if _MARKED.match(answers):
                marks += 1 + answers.count("=") + answers.count("~")
    return marks


def _is_comment(line: str) -> bool:
    return line.lstrip().startswith(("//", "$CATEGORY:"))


def _hidden(text: str) -> str:
    return re.sub(r"\\([\\~=#{}:n])", lambda escaped: _HIDDEN[escaped[1]], text)


def _blocks(text: str) -> list[list[Line]]:
    """The lines of each question, without comments."""
    blocks: list[list[Line]] = [[]]
    for number, line in enumerate(text.splitlines(), start=1):
        # A title after the answers begins a question, even if the blank line before it was forgotten.
        if blocks[-1] and (
            not line.strip()
            or (line.startswith("::") and _hidden(blocks[-1][-1].text).rstrip().endswith(("}", "}.")))
        ):
            blocks.append([])
        if line.strip() and not _is_comment(line):
            blocks[-1].append(Line(number, line))
    return list(filter(None, map(_without_stray_answers, blocks)))


def _without_stray_answers(block: list[Line]) -> list[Line]:
    """Removes answers above the question, and answers and feedback below its braces, which students would
    read as its text."""
    start = next((at for at, line in enumerate(block) if not _STRAY.match(line.text)), len(block))
    end = max((at for at, line in enumerate(block) if "}" in _hidden(line.text)), default=len(block))
    below = takewhile(lambda line: not _FEEDBACK_BELOW.match(line.text), block[max(start, end + 1) :])
    return [*block[start : end + 1], *(line for line in below if not _STRAY.match(line.text))]


def _joined(block: Sequence[Line]) -> str:
    return _hidden("\n".join(line.text.rstrip() for line in block)).strip()


def read_gift(text: str) -> Reading:
    lines = lines_of(text)
    comments = Aside([line for line in lines if _is_comment(line.text)])
    return Reading(lines, chain([comments], map(_imported, _blocks(text))))


def _imported(block: Sequence[Line]) -> Imported:
    question = _joined(block)
    title = re.match(r"::(.*?)::", question, re.DOTALL)
    body = question[title.end() :] if title else question
    notation = named[1] if (named := _FORMAT.match(body)) else ""
    before, *rest = _ANSWERS.split(body)
    answers, _marks, explanation = (rest[0] if rest else "").partition("####")
    after = GAP.join(rest[1::2])
    first = question.count("\n") - body.count("\n") + before.count("\n")
    read = import_question(
        _text(f"{before}{GAP}{after}" if after.strip() else before, notation),
        partial(_key, answers.strip(), len(rest) // 2, notation) if rest or "{" not in body else _unclosed,
        block,
        title=title[1].translate(_RESTORED) if title else "",
        explanation=_text(explanation, notation),
        losses=list(_losses(answers, block[first:])),
    )
    return with_lost_penalties(read, _penalties(answers, block[first:]))


def _penalties(answers: str, lines: Sequence[Line]) -> list[Line]:
    """Returns the lines with a negative percentage. `lines` begin with that of the opening brace."""
    return [
        line
        for words, line in zip(answers.split("\n"), lines, strict=False)
        for percent in re.findall(rf"(?:^|[=~:\]])\s*{_PERCENT}", words)
        if is_negative(percent.translate(_AS_NUMBER))
    ]


def _losses(answers: str, lines: Sequence[Line]) -> Iterator[Aside]:
    """`lines` begin with that of the opening brace."""
    is_feedback, is_pairs = False, _is_matching(answers)
    # The first # of a number is no feedback.
    for words, line in zip(re.sub(r"^(\s*)#", r"\1", answers).split("\n"), lines, strict=False):
        is_feedback = is_feedback and not words.lstrip().startswith(("=", "~"))
        if not is_pairs and ((is_feedback and words.strip()) or re.search(r"#\s*[^\s=~#]", words)):
            yield lost_feedback([line])
        is_feedback = is_feedback or "#" in words


def _is_matching(answers: str) -> bool:
    """With a single pair, Moodle reads a short answer."""
    return answers.lstrip().startswith("=") and "~" not in answers and answers.count("->") > 1


def _text(words: str, notation: str = "") -> str:
    if named := _FORMAT.match(words):
        words, notation = words[named.end() :], named[1]
    return moodle_text(words.translate(_RESTORED).strip(), notation or "moodle")


def _unclosed() -> QuizQuestion:
    raise BadValue(
        _("Its closing brace is missing. A blank line ends a question, so remove those within it.")
    )


def _key(answers: str, gaps: int, notation: str) -> QuizQuestion:
    if gaps != 1:
        raise other_kind("cloze" if gaps else "description")
    if not answers:
        return essay_key()
    if _is_matching(answers):
        is_listed = len(re.findall(r"(?m)^[ \t]*=", answers)) == answers.count("->")
        pairs = map(split_pair, re.split(r"(?m)^[ \t]*=" if is_listed else "=", answers)[1:])
        return matching_key([(_text(item, notation), _text(choice, "plain")) for item, choice in pairs])
    if (word := answers.partition("#")[0].strip().upper()) in {"T", "TRUE", "F", "FALSE"}:
        return true_or_false(is_true=word.startswith("T"))
    return _key_of_options(answers, notation)


def _key_of_options(answers: str, notation: str) -> QuizQuestion:
    embedded = _EMBEDDED.match(answers)
    kind = embedded["kind"] if embedded else "NM" if answers[0] == "#" else "MC" if "~" in answers else "SA"
    options = list(_options(answers[embedded.end() :] if embedded else answers.removeprefix("#").strip()))
    rewarded = [(share, words) for share, words in options if share > 0]
    if kind in {"NM", "NUMERICAL"}:
        return weighted_number_key([(share, _range(words)) for share, words in rewarded])
    if kind in {"MC", "MULTICHOICE"}:
        choices = [(share, _text(words, notation)) for share, words in options]
        return weighted_choice_key(choices, choose_all=all(share < 100 for share, _words in options))
    texts = [(share, without_wildcards(_text(words, "plain"))) for share, words in rewarded]
    return weighted_text_key(texts, match_case=embedded is not None and "C" in embedded["variant"])


def _options(answers: str) -> Iterator[tuple[Fraction, str]]:
    """The percentage of the points, and the text without its feedback."""
    # With one answer in each line, a mark within a line is text that somebody forgot to escape.
    marks = re.findall(r"^[ \t]*([=~])", answers, re.MULTILINE)
    is_listed = len(marks) > 1 and not re.search(r"\S[ \t]*~", answers)
    # The first answer can lack its mark. It is right unless another one is marked as right.
    first_mark = "~" if "~" in answers and "=" in answers else "="
    if not (is_listed and "=" in marks):  # Beside `==SUM(A1)`, `~=MAX(A1)` is a wrong choice.
        answers = re.sub(r"~[ \t]*=", "=", answers)
    for option in filter(str.strip, re.split(r"(?m)^[ \t]*(?=[=~])" if is_listed else r"(?=[=~])", answers)):
        mark, words = (option[0], option[1:]) if option[0] in "=~" else (first_mark, option)
        share = Fraction(100 if mark == "=" else 0)
        if given := _SHARE.match(words):
            share, words = number_of(given[2].translate(_AS_NUMBER)), given[1] + words[given.end() :]
        yield share, words.partition("#")[0].strip()


def _range(words: str) -> Range:
    low, dots, high = words.partition("..")
    if dots:
        return between(number_of(low), number_of(high))
    number, _colon, tolerance = words.translate(_RESTORED).partition(":")
    return number_of(number), number_of(tolerance or "0")
