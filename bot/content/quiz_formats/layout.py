"""Which lines of a quiz are questions, choices, right answers and explanations.

A line that could be two of these is a problem, which asks the instructor.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from itertools import takewhile

from bot.content.quiz_formats.markdown import (
    Block,
    Kind,
    is_wrapped,
    looks_like_code,
    starts_with_emphasis,
)
from bot.content.tables.csv_files import Problem
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import N_, _, words_in_all_languages
from documents import fences
from documents.language.typed_text import dedent

_POINTS_WORDS = "|".join(sorted(words_in_all_languages(N_("point points pt pts mark marks"))))
POINTS = rf"[(\[]\s?(?P<points>[\d.,/½¼¾]{{1,9}})\s?(?i:{_POINTS_WORDS})\.?[)\]]"
LABEL = re.compile(
    r"(?:(?P<word>Q|Question\s|Frage\s)(?=\d))?(?P<place>\d{1,3})(?(word)[.):]?|[.)])(?:\s+|$)"
)
"""The number of a question."""

_BOX = re.compile(r"(?:(?P<bullet>[-–—•*+]|\d{1,2}[.)])\s*)?\[(?P<mark>[ \xa0xX*]?)\]\s*(?P<text>.*)")
_CHOICE = re.compile(r"(?P<mark>[-–—•*])\s+(?P<text>.*)")
_LETTERED = re.compile(r"(?P<mark>\*?)[a-zA-Z]\)\s+(?P<text>.*)")
_TIGHT = re.compile(r"(?P<mark>[-–—•*])(?P<text>[^\d\s].*)")
"""Without a space, a mark can also be a minus, a pointer or emphasis."""
_EQUALS = re.compile(r"=(?![=>])")
_COMMENT_WORDS = "|".join(sorted(words_in_all_languages(N_("answer explanation solution reference source"))))
_COMMENT = re.compile(rf"\W*(?:\w+ )?(?:{_COMMENT_WORDS})(?:[*_]*:|[*_\]]|$)|<details", re.IGNORECASE)
ESSAY, MATCHING, OPINION = "[essay]", "[matching]", "[opinion]"
_KINDS = {
    word: kind
    for kind, name in (
        (ESSAY, N_("[essay]")),
        (MATCHING, N_("[matching]")),
        (OPINION, N_("[opinion]")),
    )
    for word in words_in_all_languages(name)
}
_STRAY_CHOICE = re.compile(r"\*?\(?[b-l][.)]\s|\*?\(?[B-L]\)\s|\*[A-La][.)]\s|\+\s")
_ASKS = re.compile(rf"\?|___|(?:[:…]|\.\.\.|{POINTS})$|^\*\*")


@dataclass(slots=True)
class RawChoice:
    """The line of one choice of a `RawQuestion`."""

    block: Block
    text: str
    right: bool
    box: bool = False
    has_code: bool = False
    is_literal: bool = False
    """Its letter, if it starts with one, is part of it."""


@dataclass(slots=True)
class RawQuestion:
    """The lines of a file that belong to one question, sorted into its text, choices and answers. They are
    not checked yet."""

    line: int
    heading: str = ""
    text: list[Block] = field(default_factory=list)
    choices: list[RawChoice] = field(default_factory=list)
    key: list[Block] = field(default_factory=list)
    """The lines with `=`: a number, or short texts."""
    explanation: list[str] = field(default_factory=list)
    has_problem: bool = False
    """One of its lines was rejected."""
    kind: str = ""
    """ESSAY, MATCHING or OPINION, if it has such a line."""
    blocks: list[Block] = field(default_factory=list)
    """All that it was read from."""

    @property
    def has_answer(self) -> bool:
        return bool(self.choices or self.key) or self.kind == ESSAY

    @property
    def first(self) -> str:
        return self.heading or (self.text[0].first if self.text else "")

    @property
    def lines(self) -> list[str]:
        """The lines of the question as typed, with its heading and without its answers."""
        typed = [self.heading] if self.heading else []
        for block in self.text:
            typed += [*[""] * (block.gap if typed else 0), *block.lines]
        return typed


class Layout:
    def __init__(self, blocks: Sequence[Block]) -> None:
        self.drafts: list[RawQuestion] = []
        self.problems: list[Problem] = []
        self.rules: list[Block] = []
        self._blocks = blocks
        self._is_open = False
        """Whether lines can be added to the last draft."""
        for at, block in enumerate(self._blocks):
            try:
                self._read(block, at)
            except BadValue as bad:
                self.problems.append(Problem(block.number, str(bad)))
                (self.drafts[-1] if self._is_open else self._begin(block)).has_problem = True
        self._close(at_end=True)

    def _read(self, block: Block, at: int) -> None:
        draft = self.drafts[-1] if self._is_open else None
        if block.kind is Kind.RULE or _underlines_title(block, draft) or self._is_underscore_rule(at, draft):
            self.rules.append(block)
            if not self._answer_follows(at):
                self._close()
            return
        if block.kind is Kind.HEADING and not self._is_comment_in_code(at, draft):
            self._close()
            if self._heading_asks(at):
                self._begin(block).heading = block.content
        elif kind := _kind(block):
            if draft is None or draft.kind or draft.key or (draft.choices and (kind == ESSAY or block.gap)):
                raise BadValue(_("Write {kind} directly below the text of its question.", kind=block.first))
            draft.kind = kind
        elif draft is not None and draft.has_answer:
            self._read_below_answer(block, at, draft)
        else:
            self._read_question(block, at, draft)
        if self._is_open:
            self.drafts[-1].blocks.append(block)

    def _read_question(self, block: Block, at: int, draft: RawQuestion | None) -> None:
        choice = _choice(block) or self._first_tight_choice(at, draft)
        if choice is None and not _is_key(block):
            if draft is not None and self._has_next_number(block, draft):
                self._close()
            (self.drafts[-1] if self._is_open else self._begin(block)).text.append(block)
        elif draft is None:
            if not self.problems or self.problems[-1].line != self._blocks[at - 1].number:
                raise BadValue(_("Write the question above its answers."))
        elif choice is None and draft.kind:
            raise BadValue(_("A question has either choices or an answer after =."))
        elif choice is None:
            draft.key.append(block)
        else:
            draft.choices.append(choice)

    def _read_below_answer(self, block: Block, at: int, draft: RawQuestion) -> None:
        last = draft.choices[-1] if draft.choices else None
        if block.first.startswith(">") and not (block.first.startswith(">>>") and block.gap):
            draft.explanation.append(re.sub(r"^>[ \xa0]?", "", block.first))
        elif choice := _choice(block) or _further_tight_choice(block, last):
            if draft.kind == ESSAY:
                raise BadValue(_("This question already has an answer."))
            if last is None:
                raise BadValue(_("A question has either choices or an answer after =."))
            draft.choices.append(choice)
            _check_same_list(last, choice)
        elif _is_key(block):
            if not draft.key or block.gap or draft.explanation:
                raise BadValue(_("This question already has an answer."))
            draft.key.append(block)
        elif draft.key and not block.gap and re.match(r"~[^~]", block.first):
            draft.text.append(block)  # A wrong choice of GIFT, for which this question is left out.
        elif last is not None and not draft.explanation and self._continues(at, draft):
            _continue(last, block)
        elif last is not None and not draft.explanation and self._may_be_code_of_choice(at, draft):
            raise BadValue(whose_code())
        elif not block.gap and self._may_continue(at, draft):
            raise BadValue(
                _(
                    "Does “{line}” continue the line above it, or begin a question? To continue a choice, "
                    "indent it; to continue an explanation, start it with >. Before a question, leave a "
                    "blank line.",
                    line=phrases.shorten(block.first),
                )
            )
        else:
            self._begin(block).text.append(block)

    def _begin(self, block: Block) -> RawQuestion:
        self.drafts.append(RawQuestion(block.number))
        self._is_open = True
        return self.drafts[-1]

    def _close(self, *, at_end: bool = False) -> None:
        """Ends the open draft. If it has no answers, it can be an introduction, which is left out, or the
        explanation of the question under the same heading."""
        was_open, self._is_open = self._is_open, False
        if not was_open or self.drafts[-1].has_answer or self.drafts[-1].has_problem or self.drafts[-1].kind:
            return
        *before, draft = self.drafts
        if before and before[-1].heading and before[-1].has_answer and not draft.heading:
            if _COMMENT.match(draft.first) or "?" not in draft.first.partition("http")[0]:
                before[-1].explanation += self.drafts.pop().lines
                before[-1].blocks += draft.blocks
        elif not before and not at_end and not LABEL.match(draft.first) and "?" not in "".join(draft.lines):
            self.drafts.pop()

    # --- lines that depend on their neighbours ---

    def _next(self, at: int) -> Block | None:
        return self._blocks[at + 1] if at + 1 < len(self._blocks) else None

    def _answer_follows(self, at: int) -> bool:
        """Whether the next block is the first answer of the open question."""
        after = self._next(at)
        is_waiting = self._is_open and not self.drafts[-1].has_answer
        return is_waiting and after is not None and _is_answer(after)

    def _is_underscore_rule(self, at: int, draft: RawQuestion | None) -> bool:
        """Whether the block is `___` between two questions. Within a question, that is a gap to fill in."""
        block, below = self._blocks[at], self._next(at)
        is_between = draft is None or (draft.has_answer and block.indent < 2)
        is_question = below is not None and _is_answer(below)
        return is_between and not is_question and re.fullmatch(r"_{3,}", block.first) is not None

    def _is_comment_in_code(self, at: int, draft: RawQuestion | None) -> bool:
        if draft is None or draft.has_answer or not draft.text:
            return False
        block, above, below = self._blocks[at], draft.text[-1], self._next(at)
        if block.first.startswith("##"):
            return not block.gap and above.kind is Kind.LINE and looks_like_code(above.first)
        code_below = below is not None and not below.gap and looks_like_code(below.first)
        return not block.gap or code_below or (above.kind is Kind.LINE and looks_like_code(above.first))

    def _heading_asks(self, at: int) -> bool:
        """Whether it is a question or its beginning, rather than a title above one."""
        words, below = self._blocks[at].content, self._next(at)
        if below is None or below.kind in {Kind.HEADING, Kind.RULE}:
            return "?" in words
        is_sentence = _ASKS.search(words) or words.endswith(".") or LABEL.match(words)
        is_numbered = LABEL.match(below.first) and not _is_answer(below) and not LABEL.match(words)
        return not is_numbered and bool(is_sentence or below.kind is Kind.CODE or _is_answer(below))

    def _has_next_number(self, block: Block, draft: RawQuestion) -> bool:
        """Whether it begins a numbered question, although the text above it has no answers."""
        label = LABEL.match(block.first)
        if label is None or not block.gap or len(self.drafts) < 2 or LABEL.match(draft.first):
            return False
        before = LABEL.match(self.drafts[-2].first)
        return before is not None and int(label["place"]) == int(before["place"]) + 1 and not draft.heading

    def _first_tight_choice(self, at: int, draft: RawQuestion | None) -> RawChoice | None:
        """Reads the first choice if it has no space after its mark. Returns None if the line is part of the
        question, and raises BadValue if it could be either."""
        block = self._blocks[at]
        choice = _tight_choice(block)
        if choice is None or draft is None or block.first.startswith(("--", "**")):
            if self._begins_tight_list(at, draft):
                raise _choice_or_text(block)
            return None
        run = list(takewhile(lambda each: _choice(each) or _tight_choice(each), self._blocks[at:][:30]))
        spaced = [each for each in map(_choice, run) if each is not None]
        is_code = looks_like_code(block.first)
        if len(spaced) > 1 and any(each.right for each in spaced):
            if is_code:
                return None
            if choice.right or (draft.text and looks_like_code(draft.text[-1].first)):
                raise _choice_or_text(block)
        below = self._next(at + len(run) - 1)
        code_below = below is not None and not below.gap and looks_like_code(below.first)
        return None if (is_code or block.indent > 1) and (len(run) < 2 or code_below) else choice

    def _begins_tight_list(self, at: int, draft: RawQuestion | None) -> bool:
        """Whether the next lines can be either choices without spaces or text. `-4` above `*5` can be the
        choices 4 and 5, or the number -4. `*a*b` above `-c` is unclear too."""
        lines = (each.first for each in self._blocks[at:][:30] if each.kind is not Kind.RULE)
        run = list(takewhile(lambda line: re.match(r"-\S|\*[^\s*]", line) and not line.endswith(";"), lines))
        if len(run) < 2 or all(map(starts_with_emphasis, run)):
            return False
        return any(line[0] == "*" for line in run) and (draft is not None or not starts_with_emphasis(run[0]))

    def _continues(self, at: int, draft: RawQuestion) -> bool:
        """Whether it is part of the last choice. Code need not be indented if every choice has some."""
        block, (*others, last) = self._blocks[at], draft.choices
        if block.indent > last.block.indent + 1 and not LABEL.match(block.first):
            return True
        is_code = block.kind is Kind.CODE and fences.starts_with_fence(block.first)
        return is_code and not last.has_code and (not last.text or all(each.has_code for each in others))

    def _may_be_code_of_choice(self, at: int, draft: RawQuestion) -> bool:
        """Whether unindented code may belong to the last choice. After a blank line it can also begin a
        question, or explain one that is a heading."""
        block, below = self._blocks[at], self._next(at)
        if block.kind is not Kind.CODE or not fences.starts_with_fence(block.first):
            return False
        if not block.gap or any(choice.has_code for choice in draft.choices[:-1]):
            return True
        ends_question = below is None or below.kind in {Kind.HEADING, Kind.RULE} or LABEL.match(below.first)
        return bool(ends_question) and not draft.heading

    def _may_continue(self, at: int, draft: RawQuestion) -> bool:
        """Whether a line directly below an answer may continue that answer, instead of beginning a
        question."""
        block, below = self._blocks[at], self._next(at)
        if not draft.choices and not draft.explanation:
            return False
        if below is None or _ASKS.search(block.first) or LABEL.match(block.first):
            return False
        stands_alone = below.gap and not _is_answer(below) and below.kind is not Kind.CODE
        has_other_case = block.first[0].islower() and draft.first[:1].isupper()
        return bool(stands_alone or has_other_case or re.match(r"[-*]\d", block.first))


def check_is_question(draft: RawQuestion) -> None:
    """Raises BadValue if it starts like the solution of the question before, which students must not see, or
    like one of its choices."""
    if not draft.heading and len(draft.text) > 1 and _STRAY_CHOICE.match(draft.first):
        raise _choice_or_text(draft.text[0])
    if draft.text and not draft.heading and _COMMENT.match(draft.first) and len(draft.text) > 1:
        raise BadValue(
            _(
                "Does “{line}” explain the question above it? Then start its lines with >. If it begins a "
                "question, put the question's number before it.",
                line=phrases.shorten(draft.first),
            )
        )


def literal_text(block: Block) -> str:
    """The indented lines of an item."""
    return dedent("\n".join(block.lines[1:])).strip("\n")


def _choice(block: Block) -> RawChoice | None:
    line = f"{block.first} " if block.kind is Kind.ITEM else block.first
    match = _BOX.fullmatch(line) or _CHOICE.fullmatch(line) or _LETTERED.fullmatch(line)
    if match is None:
        return None
    choice = RawChoice(block, match["text"], match["mark"] in {"*", "x", "X"}, box=match.re is _BOX)
    if block.kind is Kind.ITEM:
        return replace(
            choice,
            text=literal_text(block),
            is_literal=True,
            has_code=any(map(fences.has_fence, block.lines)),
        )
    if block.kind is Kind.CODE:
        text = "\n".join([choice.text, dedent("\n".join(block.lines[1:]))])
        return replace(choice, text=text, has_code=True)
    return replace(choice, is_literal=match.re is _LETTERED)


def without_box(choice: RawChoice) -> RawChoice:
    """Reads `- []` and `* [x]` as choices whose text is a list, for questions whose other choices have no
    boxes."""
    match = _CHOICE.fullmatch(choice.block.first)
    if choice.box and match is not None and (not choice.text or match["text"].startswith("[]")):
        return RawChoice(choice.block, match["text"], match["mark"] == "*")
    return choice


def _tight_choice(block: Block) -> RawChoice | None:
    match = _TIGHT.fullmatch(block.first) if block.kind is Kind.LINE else None
    if match is None or starts_with_emphasis(block.first):
        return None
    return RawChoice(block, match["text"], match["mark"] == "*")


def _further_tight_choice(block: Block, last: RawChoice | None) -> RawChoice | None:
    """Reads a later choice that has no space after its mark. Raises BadValue if the line could also begin a
    question."""
    match = _TIGHT.fullmatch(block.first)
    if match and last and not (block.gap or _choice(last.block) or block.first.startswith("**")):
        return RawChoice(block, match["text"], match["mark"] == "*")
    choice = _tight_choice(block)
    if choice and (block.first.startswith(("--", "**")) or (block.gap and looks_like_code(block.first))):
        raise _choice_or_text(block)
    return choice


def _check_same_list(last: RawChoice, choice: RawChoice) -> None:
    """Raises BadValue if one of them may belong to a list within the question, or within a choice."""
    is_aligned = any(re.match(r"[-*]?\s*[a-zA-Z]\)", each.block.first) for each in (last, choice))
    if abs(choice.block.indent - last.block.indent) > 1 and not is_aligned:
        raise _choice_or_text(max(last.block, choice.block, key=lambda block: block.indent))
    boxed, other = (choice, last) if choice.box else (last, choice)
    if without_box(boxed).box and not other.box and (choice.block.gap or not boxed.right):
        raise _choice_or_text(other.block)


def whose_code() -> str:
    return _(
        "Does this code belong to the choice above it? Then indent all its lines. If it belongs "
        "to a question, write the question above it, after a blank line."
    )


def _choice_or_text(block: Block) -> BadValue:
    return BadValue(
        _(
            "Is “{line}” a choice, or part of a text? Write all choices alike, each with a space after its "
            "mark. Put code, or a list within a text, between two lines of ```.",
            line=phrases.shorten(block.first),
        )
    )


def _continue(choice: RawChoice, block: Block) -> None:
    """Appends the block to the choice. A wrapped sentence becomes one line, as in Markdown; code keeps its
    lines."""
    if not block.gap and is_wrapped(choice.text, "\n".join(block.lines)):
        choice.text = f"{choice.text} {block.first}"
        return
    margin = len(choice.block.lines[0]) - len(choice.text.partition("\n")[0])
    margin = min(margin, block.indent) if block.kind is Kind.LINE else block.indent
    typed = [re.sub(rf"^ {{0,{margin}}}", "", line) for line in block.lines]
    choice.text = "\n".join([choice.text, *typed]).lstrip("\n")
    choice.has_code = choice.has_code or block.kind is Kind.CODE


def _kind(block: Block) -> str:
    return _KINDS.get(block.first.lower(), "") if block.kind is Kind.LINE else ""


def _is_key(block: Block) -> bool:
    return block.kind is Kind.LINE and _EQUALS.match(block.first) is not None


def _is_answer(block: Block) -> bool:
    return bool(_choice(block) or _tight_choice(block) or _is_key(block) or _kind(block))


def _underlines_title(block: Block, draft: RawQuestion | None) -> bool:
    is_line = re.fullmatch(r"={3,}", block.first) is not None
    return is_line and (draft is None or draft.has_answer or len(draft.lines) == 1)


def has_only_boxes(choices: Sequence[RawChoice]) -> bool:
    return all(choice.box and choice.text for choice in choices)
