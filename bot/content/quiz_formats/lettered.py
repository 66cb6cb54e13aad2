"""Choices with letters. Aiken names the right one in a line `ANSWER: B`. Respondus marks it with a star, or
lists the right letters at the end, below `Answers:`.

A fenced block of code is read as one Line with line breaks, so nothing in it is taken for a mark.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain, pairwise, takewhile
from string import ascii_lowercase

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Line, Reading, lines_of
from bot.content.quiz_formats.imported import (
    choice_key,
    essay_key,
    import_question,
    lost_feedback,
    lost_solution,
    other_kind,
)
from bot.content.quiz_formats.layout import whose_code
from bot.content.quiz_formats.markdown import Block, Kind, blocks, is_wrapped, looks_like_code, without_bold
from bot.content.quiz_formats.matching import matching_key
from bot.content.quiz_formats.stray_keys import looks_like_key
from bot.content.quiz_formats.typed_answers import text_key
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from documents import fences
from documents.language.typed_text import dedent

_CHOICE = re.compile(
    r"(?P<star>\*?) ?(?P<label>\(?(?P<letter>[a-zA-Z])[.)](?P<space>\s|$)?)\s*(?P<text>.*)", re.DOTALL
)
_NUMBERED = re.compile(
    r"(?P<bold>\*\*)?(?P<word>Q|Question |Frage )?(?P<number>\d{1,4})(?(word)(?:[.):]|(?=\**$))|[.)])"
    r"(?(bold)\*\*)(?(word)(?:\s+|$)|\s+)(?P<text>.*)",
    re.DOTALL,
)
_ANSWER = re.compile(
    r"(?:\*\*)?(?:(?:correct )?answer|ans|antwort|lösung)(?:\*\*)? ?:(?:\*\*(?=\s))?\s*(.*)",
    re.IGNORECASE | re.DOTALL,
)
_KEY_IN_CODE = re.compile(r"^(?:(?i:answer): ?[A-Z]$|\*[a-zA-Z][.)]\s)", re.MULTILINE)
_EXPLANATION = re.compile(r"(?:explanation|feedback|rationale|erklärung):\s*(.*)", re.IGNORECASE | re.DOTALL)
_SETTING = re.compile(r"(type|title|points):\s*(.*)", re.IGNORECASE)
_LIST = re.compile(r"answers:[ \t]*", re.IGNORECASE)
_FEEDBACK = ("~ ", "@ ")
_KINDS = {"fmb": "cloze", "ord": "ordering", "jum": "jumbled sentence"}
_SHORT_TEXT = frozenset({"f", "fb", "s", "sa"})
_LINES_AHEAD_MAX = 20


@dataclass(slots=True)
class _Choice:
    first: re.Match[str]
    """Its first line, as _CHOICE matches it."""
    lines: list[Line]

    @property
    def text(self) -> str:
        first, below = self.first["text"], self.lines[1:]
        typed = [line.text.expandtabs(4).rstrip() for line in below]
        margin = min(map(_indent, typed), default=0)
        if first and not any(map(_is_code, below)):
            label = _indent(self.lines[0].text)
            margin = min(margin, label + self.first.start("text"))
            if (
                typed
                and looks_like_code(first)
                and first.endswith((":", "{"))
                and margin == _indent(typed[0])
            ):
                margin = min(margin, label)  # The body of a loop stays indented.
        parts = [first]
        for (above, line), text in zip(pairwise(self.lines), typed, strict=True):
            parts += [*[""] * _gap(above, line), re.sub(rf"(?m)^ {{0,{margin}}}", "", text)]
        is_prose = all(line and is_wrapped(above, line) for above, line in pairwise(parts))
        return _joined(parts, is_prose=is_prose)


def _joined(lines: Sequence[str], *, is_prose: bool) -> str:
    return " ".join(map(str.strip, lines)) if is_prose else "\n".join(lines).strip("\n")


def _indent(text: str) -> int:
    text = text.expandtabs(4)
    return len(text) - len(text.lstrip())


def _is_code(line: Line) -> bool:
    return "\n" in line.text and fences.starts_with_fence(line.text.lstrip())


def _gap(above: Line, below: Line) -> int:
    """The number of blank lines between them."""
    return below.number - above.number - above.text.count("\n") - 1


def _numbered(words: str) -> re.Match[str] | None:
    return _NUMBERED.match(without_bold(words.strip()))


@dataclass(slots=True)
class _Draft:
    settings: dict[str, str]
    number: str
    text: list[str]
    lines: list[Line]
    choices: list[_Choice] = field(default_factory=list)
    starred: set[int] = field(default_factory=set)
    answers: list[str] = field(default_factory=list)
    """What follows `ANSWER:`, or its number in the list at the end."""
    explanation: list[str] = field(default_factory=list)
    losses: list[Aside] = field(default_factory=list)
    is_explaining: bool = False
    is_closed: bool = False
    feedback: Line | None = None
    """The last line of the feedback that was read last."""
    word: str | None = None
    """The word before its number, such as Q."""
    doubt: str = ""
    """Why it is not clear where one of its lines belongs."""

    @property
    def has_answers(self) -> bool:
        return bool(self.choices or self.answers)

    @property
    def asks(self) -> bool:
        """False for a title or an introduction."""
        return bool(self.has_answers or self.kind or self.number) or any("?" in each for each in self.text)

    @property
    def kind(self) -> str:
        return self.settings.get("type", "").lower()

    def add_answer(self, answer: str, line: Line) -> None:
        self.answers.append(answer)
        if self.kind in {"e", "mt"}:
            self.losses.append(lost_solution([line]))

    def key(self) -> QuizQuestion:
        kind, texts = self.kind, [choice.text for choice in self.choices]
        if any(_KEY_IN_CODE.search(line.text.partition("\n")[2]) for line in self.lines):
            raise BadValue(_("A right answer is inside its code. End each block of code with a line ```."))
        if self.doubt:
            raise BadValue(self.doubt)
        if kind == "e":
            return essay_key()
        if kind == "mt":
            return matching_key(list(map(_pair, texts)))
        if not kind and not texts and self._is_answered_by_letter():
            raise BadValue(_("I cannot find its choices. Start their lines with A. and B. and so on."))
        if kind in _SHORT_TEXT or (not kind and not texts):
            return text_key([*texts, *self.answers])
        if kind not in {"", "mc", "tf", "mr", "ma"}:
            raise other_kind(_KINDS.get(kind, kind))
        letters = "".join(choice.first["letter"] for choice in self.choices)
        if not ascii_lowercase.startswith(letters.lower()):
            raise BadValue(
                _(
                    "Its choices have the letters {letters}. Is one mistyped, or is a choice missing?",
                    letters=phrases.shorten(", ".join(letters)),
                )
            )
        lowered = [" ".join(text.lower().split()) for text in texts]
        right = self.starred.union(*(_places(answer, lowered) for answer in self.answers))
        if self.starred and right != self.starred:
            raise BadValue(_("Its star and its answer name different choices."))
        choices = [(text, place in right) for place, text in enumerate(texts)]
        return choice_key(choices, choose_all=kind in {"mr", "ma"} or len(right) > 1)

    def _is_answered_by_letter(self) -> bool:
        """Whether the answer is the letter of a choice that was taken for a part of the question."""
        labels = set(re.findall(r"(?m)^\W{0,4}\w\b|\b\w[.)]", "\n".join(self.text).lower()))
        letters = {re.sub(r"\W", "", label) for label in labels} & set(ascii_lowercase)
        return len(letters) > 1 and any(re.match(r"[a-zA-Z](?:$|[.),])", each) for each in self.answers)

    def add_feedback(self, line: Line) -> None:
        """Feedback on the whole question or on the right answer becomes the explanation."""
        words, is_on_right = line.text.strip(), not self.choices or len(self.choices) - 1 in self.starred
        if words.startswith(_FEEDBACK):
            is_kept, words = words[0] == "~" or (is_on_right and not self.explanation), words[2:]
        else:
            is_kept = not self.losses or self.losses[-1].lines != [self.feedback]
        if is_kept:
            self.explanation.append(words)
        else:
            self.losses.append(lost_feedback([line]))
        self.feedback = line

    def add_choice(self, line: re.Match[str], typed: Line, *, gap: bool) -> bool:
        """Returns False if the line is no choice of this question."""
        place = ascii_lowercase.index(line["letter"].lower())
        if (
            place == 0
            and self.choices
            and not self.starred
            and line["label"] != self.choices[0].first["label"]
        ):
            # The letters begin again in another style, so those above are a list or code in the question.
            self.text += [each.text.rstrip() for choice in self.choices for each in choice.lines]
            self.choices = []
        is_spaced = line["space"] is not None or ")" in line["label"]
        if (
            self.choices
            and not is_spaced
            and _indent(typed.text) > _indent(self.choices[-1].lines[0].text) + 1
        ):
            return False  # Code such as `c.sort()`.
        is_like_last = bool(self.choices) and (is_spaced or self.choices[-1].first["space"] is None)
        if place != len(self.choices) and (not is_like_last or (gap and self.starred)):
            return False
        if self.is_closed:
            self.is_closed, self.doubt = False, _("Its answer is above its choices. Move it below them.")
        if line["star"]:
            self.starred.add(len(self.choices))
        self.choices.append(_Choice(line, [typed]))
        return True


def _pair(text: str) -> tuple[str, str]:
    """Raises BadValue."""
    parts = text.split(" = " if text.count(" = ") == 1 else "=")
    if len(parts) != 2:
        raise BadValue(_("Each of its pairs needs one = between the item and its choice."))
    return parts[0], parts[1]


def _places(answer: str, texts: list[str]) -> set[int]:
    """The choices that an answer names. `texts` are in lower case. Raises BadValue."""
    answer = answer.lower().strip()
    choice = _CHOICE.match(answer)
    is_labelled = choice is not None and (choice["space"] is not None or choice["text"] in texts)
    letters = re.findall(r"\w+", choice["letter"] if choice and is_labelled else answer)
    if letters and set(letters) <= set(ascii_lowercase[: len(texts)]):
        return set(map(ascii_lowercase.index, letters))
    answer = {"t": "true", "f": "false"}.get(answer, answer)
    if answer not in texts:
        raise BadValue(_("Its right answer is not one of its choices."))
    return {texts.index(answer)}


def lettered_marks(text: str) -> int:
    """Counts the choices, answers and settings of the questions that have an answer. A text with nothing but
    choices such as `*b) ` has none, because that is also our own format."""
    drafts = [
        each
        for each in _answered_drafts(*_lines_and_dividers(text))
        if each.answers or each.starred or "type" in each.settings
    ]
    choices = [choice.first["label"] for draft in drafts for choice in draft.choices]
    others = sum(len(draft.answers) + sum(map(bool, draft.settings.values())) for draft in drafts)
    is_distinct = others or any(label[1:] != ") " for label in choices)
    has_essay = any(draft.kind == "e" for draft in drafts)
    return len(choices) + others if (choices or has_essay) and is_distinct else 0


def read_lettered(text: str) -> Reading:
    typed = {line.number: line for line in lines_of(text)}
    lines, dividers = _lines_and_dividers(text)

    def as_typed(found: Sequence[Line]) -> list[Line]:
        numbers = (line.number + at for line in found for at in range(line.text.count("\n") + 1))
        return [typed[number] for number in numbers if number in typed]

    questions = (
        import_question(
            "\n".join(draft.text),
            draft.key,
            as_typed(draft.lines),
            title=draft.settings.get("title", ""),
            points=draft.settings.get("points", ""),
            explanation=_joined(
                draft.explanation,
                is_prose=not any("\n" in each or looks_like_code(each) for each in draft.explanation),
            ),
            losses=[
                *(replace(each, lines=as_typed(each.lines)) for each in draft.losses),
                *(lost_solution(as_typed(each.lines)) for each in draft.choices if draft.kind == "e"),
            ],
        )
        for draft in _answered_drafts(lines, dividers)
    )
    marks = [line for line in lines if _LIST.fullmatch(line.text)]
    marks += [typed[number] for number, block in dividers.items() if block.kind is Kind.RULE]
    return Reading(list(typed.values()), chain([Aside(marks)], questions))


def _lines_and_dividers(text: str) -> tuple[list[Line], dict[int, Block]]:
    """The dividers are the headings and rules, by the numbers of their lines."""
    typed, found = text.splitlines(), blocks(text, with_items=False)
    lines = [
        Line(each.number, "\n".join(each.lines) if each.lines[1:] else typed[each.number - 1])
        for each in found
        if each.first
    ]
    return lines, {each.number: each for each in found if each.kind in {Kind.HEADING, Kind.RULE}}


def _answered_drafts(lines: Sequence[Line], dividers: Mapping[int, Block]) -> list[_Draft]:
    """Splits the lines into questions, and gives them their answers from the list at the end."""
    end = next((at for at, line in enumerate(lines) if _LIST.fullmatch(line.text)), len(lines))
    drafts = _drafts(lines[:end], dividers)
    if len(drafts) > 1 and drafts[1].number == "1" and not (drafts[0].has_answers or drafts[0].kind):
        del drafts[0]  # The title of the document.
    by_number = {draft.number: draft for draft in drafts}
    for line in lines[end + 1 :]:
        if (answer := _numbered(line.text)) and answer["number"] in by_number:
            by_number[answer["number"]].add_answer(answer["text"], line)
            by_number[answer["number"]].lines.append(line)
    return drafts


def _drafts(lines: Sequence[Line], dividers: Mapping[int, Block]) -> list[_Draft]:
    drafts: list[_Draft] = []
    settings: dict[str, tuple[str, Line]] = {}
    current: _Draft | None = None
    above = Line(0, "")
    for at, line in enumerate(lines):
        words, gap = line.text.strip(), at > 0 and _gap(lines[at - 1], line) > 0
        below = lines[at + 1 : at + _LINES_AHEAD_MAX]
        if (divider := dividers.get(line.number)) and not _is_in_text(divider, below, current):
            if divider.kind is Kind.RULE and below and _is_part_of_question(below[0]):
                continue
            if current and not current.asks:
                drafts.pop()
            current = None
            if divider.kind is Kind.RULE or not _heading_asks(divider.content, below):
                continue
            words = divider.content
        ahead = list(takewhile(lambda each: each.number not in dividers and not _numbered(each.text), below))
        previous, above = above, line
        if setting := _SETTING.match(words):
            settings[setting[1].lower()] = setting[2], line
        elif drafts and _is_stray_answer(line, previous, drafts[-1]):
            continue
        elif current and _continues(current, line, ahead, gap=gap, has_settings=bool(settings)):
            current.lines.append(line)
        elif current and current.has_answers and _is_remark([line, *below], current, gap=gap):
            continue
        elif not _is_stray_choice(line, below, drafts[-1].choices if drafts else ()):
            # Points stay the same until the file names others.
            values = {"points": drafts[-1].settings.get("points", "") if drafts else ""}
            values |= {name: value for name, (value, _line) in settings.items()}
            numbered = _numbered(words)
            number, first = numbered.group("number", "text") if numbered else ("", words)
            current = _Draft(values, number, [first], [*(each for _value, each in settings.values()), line])
            current.word = numbered["word"] if numbered else None
            if drafts and drafts[-1].is_closed and not settings and _may_be_remark([line, *below]):
                why = _("This begins the next question. A remark on the answer needs “Explanation:”.")
                current.losses.append(Aside([line], why))
            drafts.append(current)
            settings = {}
    return drafts


def _is_part_of_question(line: Line) -> bool:
    """Whether it is a choice, an answer or an explanation."""
    words = line.text.strip()
    choice = _CHOICE.match(words)
    return bool((choice and choice["space"] is not None) or _ANSWER.match(words) or _EXPLANATION.match(words))


def _is_in_text(divider: Block, below: Sequence[Line], draft: _Draft | None) -> bool:
    """Whether it belongs to the text of a question or a choice, for example as a comment in code."""
    if draft is None or draft.is_closed or not below or _numbered(divider.content):
        return False
    if draft.choices:
        return not divider.gap and divider.indent > _indent(draft.choices[-1].lines[0].text) + 1
    if _numbered(below[0].text.lstrip("# ")) or (
        divider.kind is Kind.RULE and _is_part_of_question(below[0])
    ):
        return False
    if draft.asks and not draft.kind:
        return True
    is_in_code = not divider.gap or looks_like_code(below[0].text) or looks_like_code(draft.text[-1])
    return is_in_code and divider.first.startswith("# ")


def _heading_asks(words: str, below: Sequence[Line]) -> bool:
    """Whether it is a question or its beginning, rather than a title above one."""
    if not below or (_numbered(below[0].text.lstrip("# ")) and not _numbered(words)):
        return False
    is_sentence = "?" in words or words.endswith((".", ":"))
    return bool(is_sentence or _numbered(words) or _is_code(below[0]) or _is_part_of_question(below[0]))


def _is_stray_answer(line: Line, above: Line, draft: _Draft) -> bool:
    """Whether it is a line `ANSWER:` below choices without a question. It must not change the key of the
    question before them."""
    has_key = draft.answers or draft.starred
    return bool(has_key and above != draft.lines[-1] and _ANSWER.match(line.text.strip()))


def _is_remark(lines: Sequence[Line], above: _Draft, *, gap: bool) -> bool:
    """Whether these lines begin with a paragraph about the answer above. It must not become the beginning of
    the next question."""
    following = _numbered(lines[1].text) if lines[1:] else None
    is_before_next = above.number and following and _has_next_number(above, following, gap=True)
    is_about_answer = (above.is_closed and not gap) or is_before_next or looks_like_key(lines[0].text)
    return bool(is_about_answer) and _may_be_remark(lines)


def _may_be_remark(lines: Sequence[Line]) -> bool:
    """Whether the first paragraph asks nothing, and has neither choices nor code below it."""
    for line, below in pairwise(lines):
        words = line.text.strip()
        if _numbered(words) or _CHOICE.match(words) or fences.has_fence(words) or words.endswith(("?", ":")):
            return False
        if _gap(line, below):
            return not (
                _CHOICE.match(below.text)
                or below.text.startswith((" ", "\t"))
                or fences.starts_with_fence(below.text)
            )
    return False


def _is_stray_choice(line: Line, below: Sequence[Line], before: Sequence[_Choice]) -> bool:
    """Whether a line that would begin a question is a choice without one. "E. coli is a …" has its own
    choices directly below it. `before`: the choices of the question above."""
    choice = _CHOICE.match(line.text.strip())
    if choice is None or choice["space"] is None:
        return False
    if choice["star"] or ")" in choice["label"] or not below:
        return True
    following = _CHOICE.match(below[0].text.strip())
    if following and following["letter"] in "aA":
        return False
    is_apart = _gap(line, below[0]) or _numbered(below[0].text)
    return bool(following or is_apart) or ascii_lowercase.index(choice["letter"].lower()) <= len(before)


def _continues(draft: _Draft, typed: Line, ahead: Sequence[Line], *, gap: bool, has_settings: bool) -> bool:
    """Adds the line to the question, unless it begins another one. `ahead`: the lines below it, up to the
    next number, heading or rule."""
    line = typed.text.strip()
    choice, numbered = _CHOICE.match(line), _numbered(line)
    is_next_line = not (gap or (choice and choice["space"]) or numbered or has_settings)
    if answer := _ANSWER.match(without_bold(line)):
        draft.add_answer(without_bold(answer[1]), typed)
        draft.is_closed = True
    elif explanation := _EXPLANATION.match(line):
        draft.explanation.append(explanation[1])
        draft.is_explaining = True
    elif draft.is_explaining and (is_next_line or (_is_code(typed) and not ahead)):
        draft.explanation.append(dedent(typed.text).rstrip() if _is_code(typed) else typed.text.rstrip())
    elif line.startswith(_FEEDBACK) or (is_next_line and not choice and draft.feedback == draft.lines[-1]):
        draft.add_feedback(typed)
    elif draft.is_closed and (draft.choices or gap or not line.lower().startswith(("a. ", "a) "))):
        return False
    elif choice and draft.add_choice(choice, typed, gap=gap):
        return True
    elif has_settings or (numbered and (draft.choices or _has_next_number(draft, numbered, gap=gap))):
        return False
    elif not draft.choices:
        draft.text += ["", typed.text.rstrip()] if gap else [typed.text.rstrip()]
    elif not gap or (draft.kind == "e" and draft.number) or _continues_choice(draft, typed, ahead):
        draft.choices[-1].lines.append(typed)  # The model answer of an essay can have paragraphs.
    elif _is_code(typed) and not ahead:
        draft.doubt = whose_code()
    elif not choice and _next_mark(ahead) == _next_letter(draft):
        draft.doubt = _(
            "I cannot place line {line}. If it continues the line above it, indent it.", line=typed.number
        )
    else:
        return False
    return True


def _has_next_number(draft: _Draft, line: re.Match[str], *, gap: bool) -> bool:
    """Directly below a text, the number must also have the same style: `Q2: 7` below `1.` is data."""
    if int(line["number"]) != int(draft.number or 0) + 1:
        return False
    return gap or (bool(draft.number) and line["word"] in {None, draft.word})


def _continues_choice(draft: _Draft, line: Line, ahead: Sequence[Line]) -> bool:
    """Whether a paragraph or code after a blank line is part of the last choice."""
    *others, last = draft.choices
    if _is_code(line):
        is_like_others = (
            others and all(fences.has_fence(each.text) for each in others) and not fences.has_fence(last.text)
        )
        if not last.text or is_like_others or _next_mark(ahead[:1]) in {_next_letter(draft), "answer"}:
            return True
    return _indent(line.text) > _indent(last.lines[0].text) + 1 and _next_mark(ahead) != "a"


def _next_letter(draft: _Draft) -> str:
    return chr(ord("a") + len(draft.choices))


def _next_mark(lines: Sequence[Line]) -> str:
    """The letter of the first choice in these lines, or "answer" if an answer comes before it."""
    first = next((line.text.strip() for line in lines if _is_part_of_question(line)), "")
    return choice["letter"].lower() if (choice := _CHOICE.match(first)) else first and "answer"
