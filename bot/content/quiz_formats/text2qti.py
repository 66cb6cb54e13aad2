"""The format of text2qti: each part of a question begins with a mark, and continues on indented lines.

It looks like Respondus and like our own format, in which students would see its feedback and short answers.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import dropwhile, pairwise
from math import inf

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported, Line, Reading, lines_of
from bot.content.quiz_formats.imported import (
    between,
    choice_key,
    essay_key,
    import_question,
    lost_solution,
    number_key,
    number_of,
    other_kind,
)
from bot.content.quiz_formats.markdown import looks_like_code
from bot.content.quiz_formats.markup import moodle_text, without_comments
from bot.content.quiz_formats.typed_answers import parse_key, text_key
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from documents import fences
from documents.language.typed_text import dedent

_MARK = re.compile(
    r"(?P<question>\d{1,4}\.(?=\s))"
    r"|(?P<choice>\*?[a-zA-Z]\)(?=\s))"
    r"|(?P<box>\[[ *]?\](?=\s))"
    r"|(?P<short>\*(?=\s+\S))"
    r"|(?P<number>=(?=\s))"
    r"|(?P<essay>_{3,}\s*$)"
    r"|(?P<upload>\^{3,}\s*$)"
    r"|(?P<feedback>(?:\.\.\.|[-+](?!\s+\[[ xX*]?\]))(?=\s+\S))"
    r"|(?P<solution>!(?=\s))"
    r"|(?P<title>[Tt]itle:)"
    r"|(?P<points>[Pp]oints:)"
    r"|(?P<group>(?:END_)?GROUP\s*$)"
    r"|(?P<pick>[Pp]ick:)"
    r"|(?P<group_points>[Pp]oints per question:)"
    r"|(?P<name>[Qq]uiz title:|[Ss]olutions (?:pick|(?:sample|randomize) groups):|[Ff]eedback is solution:)"
    r"|(?P<option>(?i:shuffle answers|show correct answers|one question at a time|can't go back):)"
    r"|(?P<region>[Qq]uiz description:|[Tt]ext(?: title)?:)"
)
_ANSWERS = frozenset({"choice", "box", "short", "number", "essay", "upload"})
_ABOUT_QUIZ = frozenset({"group", "pick", "group_points", "name", "option", "region", "program"})
_RANGE = re.compile(r"\[([^,]+),([^,]+)\]")
_WRAPPED = re.compile(r"(?!(?:\w|\d+)[.)]|\w+:)\w")
"""Begins the rest of a sentence, and no choice, question or setting of another format."""
_CODE_OR_QUANTITY = re.compile(
    r"`[^`]+`|\\(?:num\{([^{}]*)\}|si\{([^{}]*)\}|SI\{([^{}]*)\}\{([^{}]*)\})",
)
_UNIT_SIGNS = {"degree": "°", "celsius": "°C", "fahrenheit": "°F", "ohm": "Ω", "micro": "µ"}


@dataclass(slots=True)
class _Part:
    kind: str
    """The name of a group in _MARK, "comment", "unclosed" for a comment without its end, "program", or
    "other" for a line without a mark."""
    mark: str
    lines: list[Line]

    @property
    def text(self) -> str:
        """Without its mark, its indentation and HTML comments. A short answer is plain text."""
        first, below = self.lines[0].text[len(self.mark) :].strip(), []
        for above, line in zip(self.lines, self.lines[1:], strict=False):
            below += [""] * (line.number - above.number - 1) + [line.text.expandtabs(4).rstrip()]
        text = "\n".join([first, dedent("\n".join(below))])
        text = text if self.kind == "short" else without_comments(text)
        return "\n".join(map(str.rstrip, text.split("\n"))).strip()

    @property
    def shown(self) -> str:
        return moodle_text(_CODE_OR_QUANTITY.sub(_quantity, self.text), "markdown")


def _quantity(found: re.Match[str]) -> str:
    """Writes a number or a unit of siunitx as text. Code stays as it is."""
    number, unit = found[1] or found[3] or "", found[2] or found[4] or ""
    number = re.sub(r"(?<=\d)[eE]\+?(-?\d+)", r" × 10^\1", number)
    unit = re.sub(r"\\([a-zA-Z]+) ?", lambda name: _UNIT_SIGNS.get(name[1], name[0]), unit)
    unit = re.sub(r"\.(?!\d)", "·", unit)
    return f"{number} {unit}".strip() or found[0]


@dataclass(slots=True)
class _Question:
    settings: dict[str, _Part]
    parts: list[_Part]
    """From its text on."""
    unclear: list[_Part] = field(default_factory=list)
    """Lines without a mark that have more of the question below them."""

    def of(self, *kinds: str) -> list[_Part]:
        return [part for part in self.parts if part.kind in kinds]

    def key(self) -> QuizQuestion:
        answers = self.of(*_ANSWERS)
        if misplaced := self.misplaced():
            raise BadValue(
                _(
                    "I cannot place line {line}. If it continues the line above it, indent it.",
                    line=misplaced[0].lines[0].number,
                )
            )
        kind = answers[0].kind if answers else "choice"
        if kind == "upload":
            raise other_kind(_("file upload"))
        if kind == "essay":
            return essay_key()
        if kind == "short":
            return text_key([each.text for each in answers])
        if kind == "number":
            return _number_key(answers[0].text)
        return choice_key([(each.shown, "*" in each.mark) for each in answers], choose_all=kind == "box")

    def misplaced(self) -> list[_Part]:
        """The parts that text2qti would refuse."""
        misplaced = list(self.unclear)
        first: _Part | None = None
        for part in self.parts[1:]:
            if first is None:
                first = part if part.kind in _ANSWERS else None
            elif first.kind in {"choice", "box"}:
                misplaced += [] if part.kind == first.kind or part.mark == "..." else [part]
            elif not part.kind == first.kind == "short":
                misplaced.append(part)
        return misplaced

    def explanation(self) -> str:
        """All feedback. Students get it only with the right answers."""
        paragraphs, about = [], ""
        for part in self.parts:
            if part.kind in {"choice", "box"}:
                about = phrases.quoted(phrases.shorten(" ".join(part.text.split()))) + ": "
            elif part.kind == "feedback":
                start = {"+": _("If right:") + " ", "-": _("If wrong:") + " "}.get(part.mark, about)
                paragraphs.append(start + part.shown)
        return "\n".join(paragraphs)

    def imported(self) -> Imported:
        settings = {kind: part.text for kind, part in self.settings.items()}
        parts = [*self.settings.values(), *self.parts, *self.unclear]
        lists = [part for part in self.of("number") if re.fullmatch(r"\[-?\d+, ?-?\d+\]", part.text)]
        as_range = _("I read this as a range of numbers. If it is a list, put it in quotes.")
        return import_question(
            self.parts[0].shown,
            self.key,
            [line for part in parts if part.kind != "group_points" for line in part.lines],
            title=settings.get("title", ""),
            points=settings.get("group_points") or settings.get("points", ""),
            explanation=self.explanation(),
            losses=[
                *(lost_solution(part.lines) for part in self.of("solution")),
                *(Aside(part.lines, as_range) for part in lists),
            ],
        )


def _number_key(words: str) -> QuizQuestion:
    """Raises BadValue."""
    words = re.sub(r"(?<=\d)_(?=\d)", "", words)
    if limits := _RANGE.fullmatch(words):
        return number_key([between(number_of(limits[1].strip()), number_of(limits[2].strip()))])
    if words.startswith("["):
        raise BadValue(_("Write a range as [1.5, 2.5]."))
    return parse_key([words])


def _parts(lines: Sequence[Line]) -> list[_Part]:
    parts: list[_Part] = []
    last: _Part | None = None
    end = ""  # Closes the open comment or program.
    for line in lines:
        if end:
            parts[-1].lines.append(line)
            end = "" if line.text.startswith(end) else end
        elif line.text.startswith("%") or line.text.rstrip() == "COMMENT":
            parts.append(_Part("comment", "", [line]))
            end = "" if line.text.startswith("%") else "END_COMMENT"
        elif marks := _program_fence(line):
            parts.append(_Part("program", "", [line]))
            last, end = None, marks
        elif last is not None and (line.text[0] in " \t" or _wraps(last, line)):
            last.lines.append(line)
        else:
            mark = _MARK.match(line.text)
            last = _Part(str(mark.lastgroup), mark[0].strip(), [line]) if mark else _Part("other", "", [line])
            parts.append(last)
    if end == "END_COMMENT":
        parts[-1].kind = "unclosed"
    return parts


def _program_fence(line: Line) -> str:
    """The fence that opens a program which generates questions; empty for any other line."""
    block = next(fences.blocks(line.text, [fences.BACKTICKS]), None)
    return block.marks if block and not block.prefix and re.match(r"\s*\{[^{}]*\.run\b", block.info) else ""


def _wraps(part: _Part, line: Line) -> bool:
    """Whether the line continues a question although it is not indented. text2qti refuses that, but this
    common slip must not hand the file to a reader that shows its answers."""
    is_next = part.kind == "question" and line.number == part.lines[-1].number + 1
    is_text = _WRAPPED.match(line.text) and not (_MARK.match(line.text) or looks_like_code(line.text))
    return bool(is_next and is_text)


def _questions(parts: Sequence[_Part]) -> list[_Question]:
    questions: list[_Question] = []
    settings: dict[str, _Part] = {}
    of_group: dict[str, _Part] = {}
    current: _Question | None = None
    unclear: list[_Part] = []
    for part in parts:
        if part.kind == "question":
            current, unclear = _Question(settings | of_group, [part]), []
            questions.append(current)
            settings = {}
        elif part.kind in {"title", "points"}:
            current, settings[part.kind] = None, part
        elif part.kind in _ABOUT_QUIZ:
            current = None
            if part.kind in {"group", "group_points"}:
                of_group = {part.kind: part} if part.kind == "group_points" else {}
        elif part.kind == "other":
            unclear.append(part)
        elif current is not None and part.kind not in {"comment", "unclosed"}:
            current.parts.append(part)
            current.unclear += unclear
            unclear = []
    return questions


def text2qti_marks(text: str) -> int:
    """Counts the answers, feedback and settings of the questions that text2qti would accept. Returns 0 unless
    something in the text means more to text2qti than in the other formats."""
    parts = _parts(lines_of(text))
    questions = _questions(parts)
    valid = [each for each in questions if each.of(*_ANSWERS) and not each.misplaced()]
    # Our own format has wrong choices after -, and the right one after *.
    has_dashes = any(each.of("short") and any(part.mark == "-" for part in each.parts) for each in questions)
    has_dashes |= any(
        re.fullmatch(r"\([^()]*\)", each.parts[0].lines[0].text.partition(" ")[2]) for each in questions
    )
    about_quiz = [part for part in parts if part.kind in _ABOUT_QUIZ - {"region", "pick"}]
    is_distinct = (
        about_quiz
        or any(_feedback(each) or each.of("essay", "upload") for each in valid)
        or any(_RANGE.fullmatch(part.text) for each in valid for part in each.of("number"))
        or (not has_dashes and any(each.of("short") for each in valid))
        or (len(valid) == len(questions) and not has_dashes and _has_its_notation(parts, text))
    )
    marks = sum(len(each.parts) - 1 + len(each.settings) for each in valid)
    has_questions = valid or any(part.kind == "program" for part in parts)
    return marks + len(about_quiz) if is_distinct and has_questions else 0


def _has_its_notation(parts: Sequence[_Part], text: str) -> bool:
    """Other formats have settings too, so these count only in a file without slips."""
    below_title = dropwhile(lambda part: part.kind == "comment" or _is_title(part), parts)
    if any(part.kind == "other" for part in below_title):
        return False
    wrapped = (line for part in parts if part.kind == "question" for line in part.lines[1:])
    has_slips = any(map(_is_title, parts)) or any(line.text[0] not in " \t" for line in wrapped)
    settings = not has_slips and re.search(r"(?mi)^(?:title:|points:|text)|\d_\d|!\[", text)
    return bool(settings or re.search(r"(?mi)^(?:%|comment$)|<!--|\\(?:si|num)\{", text))


def _is_title(part: _Part) -> bool:
    return part.kind == "other" and not part.lines[0].text.lower().startswith(("type:", fences.BACKTICKS))


def _feedback(question: _Question) -> list[_Part]:
    """The parts that are feedback, and cannot be choices of our own format."""
    has_other_answers = question.of(*_ANSWERS - {"short"})
    return [part for part in question.of("feedback", "solution") if part.mark != "-" or has_other_answers]


def refuse_feedback(text: str) -> None:
    """For a text that is read in another format. Raises BadValue for the first line that may be feedback."""
    prose = fences.replaced(text, fences.typed_blocks(text), lambda block: block.marks)
    parts = _parts(lines_of(prose))
    if line := next(_possible_feedback([part for part in parts if part.kind != "comment"]), None):
        raise BadValue(
            _(
                "Is “{line}” feedback? Then remove all such lines, because students would see them "
                "before they answer. If it continues the line above it, join the two lines.",
                line=phrases.shorten(line.text),
            )
        )


def _possible_feedback(parts: Sequence[_Part]) -> Iterator[Line]:
    # Variants of text2qti begin their questions otherwise, such as with "Q." or "1)".
    has_settings = any(part.kind in {"name", "option"} for part in parts)
    for above, part in pairwise(parts):
        is_below_choice = (
            above.kind in {"choice", "box"} and part.lines[0].number == above.lines[-1].number + 1
        )
        if part.mark == "..." and (has_settings or is_below_choice):
            yield part.lines[0]
    for question in _questions(parts):
        # Below a line without a mark, another question of that format may have begun.
        end = question.unclear[0].lines[0].number if question.unclear else inf
        sure = replace(question, parts=[part for part in question.parts if part.lines[0].number < end])
        misplaced = {part.lines[0] for part in sure.misplaced()}
        for part in _feedback(sure):
            if part.mark == "..." or part.lines[0] not in misplaced:
                yield part.lines[0]


def read_text2qti(text: str) -> Reading:
    lines = lines_of(text)
    return Reading(lines, _read(_parts(lines)))


def _read(parts: Sequence[_Part]) -> Iterator[Imported | Aside]:
    reasons = {
        **dict.fromkeys(("comment", "name", "group", "group_points"), ""),
        "pick": _("Students get all questions of a group."),
        "unclosed": _("This comment has no line END_COMMENT, so all of it is left out."),
        "option": _("This option is left out."),
        "region": _("Text outside of questions is left out."),
        "program": _("I do not run code that writes questions. Send the QTI file that text2qti makes of it."),
    }
    yield from (Aside(part.lines, reasons[part.kind]) for part in parts if part.kind in reasons)
    yield from (each.imported() for each in _questions(parts))
