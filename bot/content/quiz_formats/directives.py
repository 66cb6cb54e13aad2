"""The lines of our own format that are no text: settings, groups, pictures, a fixed order and partial credit.

[minutes: 30]
[group Graphs: draw 1]

Which graph is this?
![Five nodes in a circle](ring.png)
[fixed order]
[credit: 100%, 50%, 0%]
* a ring
- a path
- none of the above

[end group]
"""

import re
from bisect import bisect_right
from collections.abc import Sequence
from dataclasses import replace
from urllib.parse import unquote

from bot.client import File, QuestionGroup, QuizQuestion
from bot.content.quiz_formats.accounting import Imported
from bot.content.quiz_formats.groups import group_name
from bot.content.quiz_formats.markdown import Block, Kind, blocks
from bot.content.quiz_formats.partial_credit import (
    answer_of,
    choice_percents,
    parse_number_credit,
    parse_percent,
    text_credit,
    with_choice_credit,
    with_credit,
)
from bot.content.quiz_formats.pictures import Pictures, address_of, description_of
from bot.content.tables.csv_files import Problem
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.settings.quizzes import ATTEMPT_SETTINGS
from protos.limits import QUIZ_PICTURES_MAX

END_GROUP, FIXED_ORDER, AS_WRITTEN = "[end group]", "[fixed order]", "[as written]"
_GROUP = re.compile(r"\[group (?P<name>\S.*): ?draw (?P<draw>[0-9]{1,4})\]", re.IGNORECASE)
_SETTING = re.compile(rf"\[(?P<name>{'|'.join(ATTEMPT_SETTINGS.names)}): ?(?P<value>\w+)\]")
_CREDIT = re.compile(r"\[credit(?: (?P<percent>\S+)%)?: ?(?P<value>\S.*)\]", re.IGNORECASE)
"""It has the percentage of each choice, or one percentage and a typed answer."""
_PICTURE = re.compile(r"!\[(?P<description>[^][]*)\]\((?P<address>[^\"]+?)(?: \"[^\"]*\")?\)")


class Directives:
    def __init__(self, words: str, pictures: Pictures) -> None:
        self.rest: list[Block] = []
        """The other blocks. A picture that is missing stays a line of text."""
        self.read: list[Block] = []
        self.problems: list[Problem] = []
        self.missing: list[tuple[Block, str]] = []
        self._pictures = pictures
        self._options: dict[str, int] = {}
        self._groups = [(0, QuestionGroup())]
        """Each with its first line."""
        self._of_questions: list[tuple[int, File | str]] = []
        """Pictures, credit, FIXED_ORDER and AS_WRITTEN. Each with the line to whose question it belongs."""
        gap, waiting = 0, list[File | str]()
        for block in blocks(words):
            gap = max(gap, block.gap)
            if block.kind is Kind.LINE and not block.indent and self._read(block, waiting):
                self.read.append(block)
                if gap or not self.rest:
                    continue  # After a blank line, it belongs to what follows.
            else:
                self.rest.append(replace(block, gap=gap))
            self._of_questions += [(self.rest[-1].number, each) for each in waiting]
            gap, waiting = 0, []
        self._of_questions += [(self.read[-1].number, each) for each in waiting]

    def _read(self, block: Block, of_question: list[File | str]) -> bool:
        if found := _PICTURE.fullmatch(block.first):
            try:
                of_question.append(self._pictures.at(unquote(found["address"]), found["description"]))
            except BadValue as bad:
                self.missing.append((block, str(bad)))
                return False
        elif found := _SETTING.fullmatch(block.first):
            try:
                self._options[found["name"]] = ATTEMPT_SETTINGS[found["name"]].from_file(found["value"])
            except BadValue as bad:
                self.problems.append(Problem(block.number, str(bad)))
        elif found := _GROUP.fullmatch(block.first):
            group = QuestionGroup(name=group_name(found["name"]), draw=int(found["draw"]))
            self._groups.append((block.number, group))
        elif _CREDIT.fullmatch(block.first):
            of_question.append(block.first)
        elif block.first.lower() == END_GROUP:
            self._groups.append((block.number, QuestionGroup()))
        elif block.first.lower() in {FIXED_ORDER, AS_WRITTEN}:
            of_question.append(block.first.lower())
        else:
            return False
        return True

    def applied(self, read: Imported, question: QuizQuestion, lines: range) -> Imported:
        """`lines` reach up to the next question. Raises BadValue."""
        _line, group = self._groups[bisect_right(self._groups, lines.start, key=lambda each: each[0]) - 1]
        own = [each for line, each in self._of_questions if line in lines]
        pictures = tuple(each for each in own if isinstance(each, File))
        if len(pictures) > QUIZ_PICTURES_MAX:
            raise BadValue(_("A question can have up to {count} pictures.", count=QUIZ_PICTURES_MAX))
        question = replace(question, group=group.name, pictures=pictures, fixed_choices=FIXED_ORDER in own)
        for each in own:
            if isinstance(each, str) and (credit := _CREDIT.fullmatch(each)):
                question = _with_credit_line(question, credit["percent"], credit["value"].strip())
        return replace(
            read, question=question, draw=group.draw, options=self._options, is_as_meant=AS_WRITTEN in own
        )


def _with_credit_line(question: QuizQuestion, percent: str | None, value: str) -> QuizQuestion:
    """Raises BadValue."""
    if percent and not question.choices:
        text = value[1:-1] if re.fullmatch(r'".*"', value) else value
        parse = text_credit if question.short_text else parse_number_credit
        return with_credit(question, [*question.partial_credit, parse(text, parse_percent(percent))])
    words = [each.lstrip(", ") for each in value.removesuffix("%").split("%")]
    if percent or len(words) != len(question.choices):
        raise BadValue(
            _(
                "Give a percentage for each choice, as in [credit: 100%, 50%, 0%]. For a typed answer, "
                "write [credit 50%: answer]."
            )
        )
    percents = list(map(parse_percent, words))
    if not question.choose_all and any(percents[at] != 100 for at in question.right):
        raise BadValue(_("Give each right choice 100%."))
    return with_choice_credit(question, percents)


def _credit_lines(question: QuizQuestion) -> list[str]:
    if question.partial_credit and question.choices:
        return ["[credit: {}%]".format("%, ".join(choice_percents(question)))]
    quote = '"' if question.short_text else ""
    return [f"[credit {each.percent}%: {quote}{answer_of(each)}{quote}]" for each in question.partial_credit]


def without_stored_pictures(words: str) -> str:
    """For checking a text without its quiz. The lines keep their numbers."""
    return re.sub(r"(?m)^!\[[^][\n]*\]\(quiz-pictures/[\w.]+\)$", FIXED_ORDER, words)


def question_lines(question: QuizQuestion) -> list[str]:
    pictures = [f"![{description_of(each)}]({address_of(each)})" for each in question.pictures]
    return pictures + ([FIXED_ORDER] if question.fixed_choices else []) + _credit_lines(question)


def in_groups(
    texts: Sequence[str], questions: Sequence[QuizQuestion], groups: Sequence[QuestionGroup]
) -> str:
    """Joins the texts of the questions."""
    draws, parts, name = {each.name: each.draw for each in groups}, [], ""
    for text, question in zip(texts, questions, strict=True):
        if question.group != name:
            name = question.group
            parts.append(f"[group {name}: draw {draws.get(name, 1)}]" if name else END_GROUP)
        parts.append(text)
    return "\n\n".join(parts)
