"""Quizzes as text: instructors write the questions, students type their answers.

    Who elects a leader?
    - the client
    * a majority of the servers

    Which of these does a term have? (2 points)
    [x] a number
    [ ] two leaders
    [x] at most one leader

    What is g in m/s²?
    = 9.81 ± 0.01
    > M1, section 3

    Which server sends heartbeats?
    = leader
    = the leader

    Why must a majority agree?
    [essay]

`*` marks the right choice. With `[x]`, students have to choose all right ones. `>` explains the answer.
Choices below `[matching]` are pairs such as `- leader -> sends heartbeats`; below `[opinion]`, none is right.
Questions and choices are kept as they were typed. `directives` has settings, groups and pictures.
"""

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from string import ascii_lowercase
from textwrap import indent

from bot import arguments
from bot.client import QuestionGroup, QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported, Line, Reading, lines_of
from bot.content.quiz_formats.directives import AS_WRITTEN, Directives, in_groups, question_lines
from bot.content.quiz_formats.layout import (
    ESSAY,
    LABEL,
    MATCHING,
    OPINION,
    POINTS,
    Layout,
    RawChoice,
    RawQuestion,
    check_is_question,
    has_only_boxes,
    literal_text,
    without_box,
)
from bot.content.quiz_formats.markdown import Block, Kind, formatted, without_bold
from bot.content.quiz_formats.matching import matching_key, pairs_of, split_pair
from bot.content.quiz_formats.pictures import Pictures
from bot.content.quiz_formats.stray_keys import without_stray_key
from bot.content.quiz_formats.typed_answers import key_lines, parse_key
from bot.content.tables.csv_files import PROBLEMS_SHOWN, Problem
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import N_, _, decimal, ngettext, words_in_all_languages
from bot.core.richtext import without_control_characters
from documents import fences
from documents.language.typed_text import dedent
from protos.limits import (
    QUIZ_CHOICE_CHARACTERS_MAX,
    QUIZ_CHOICES_MAX,
    QUIZ_EXPLANATION_CHARACTERS_MAX,
    QUIZ_QUESTION_CHARACTERS_MAX,
)

LINES_MAX = 3_000
LINE_CHARACTERS_MAX = 2_000
"""These two bound the time for reading a file."""

_MARGIN = re.compile(r"^[ \t\xa0]+", re.MULTILINE)
"""Text that is copied from a web page is indented with no-break spaces. Within a line, they stay."""
_POINTS_LAST = re.compile(rf"{POINTS}$")
_POINTS_FIRST = re.compile(rf"^{POINTS}")
_LETTER = re.compile(r"[a-zA-Z]\)\s+")
_AND = words_in_all_languages(N_(" and "))
_LABELS = re.compile(r"[a-zA-Z]\)(?:,? ?[a-zA-Z]\))*")


def read_quiz(words: str, pictures: Pictures | None = None) -> Reading:
    """Parses our own format. Raises BadValue with a line for each problem."""
    lines = {line.number: line for line in lines_of(words)}
    words = _MARGIN.sub(lambda margin: margin[0].replace("\xa0", " "), without_control_characters(words))
    lengths = [len(line) for line in words.splitlines()]
    if (longest := max(lengths, default=0)) > LINE_CHARACTERS_MAX:
        too_long = phrases.too_long(longest, QUIZ_QUESTION_CHARACTERS_MAX)
        raise BadValue(_listed([Problem(lengths.index(longest) + 1, too_long)]))
    if (count := len(lengths)) > LINES_MAX:
        raise BadValue(
            _("The text has {count} lines; the limit is {count_max}.", count=count, count_max=LINES_MAX)
        )
    directives = Directives(words, pictures or Pictures())
    layout = Layout(directives.rest)
    problems, questions = [*directives.problems, *layout.problems], []
    starts = [*(draft.line for draft in layout.drafts), count + 1]
    for place, draft in enumerate(layout.drafts, start=1):
        if draft.has_problem:
            continue
        line = draft.key[0].number if draft.key else draft.line
        try:
            typed = [block.first[1:].strip() for block in draft.key]
            key = parse_key(typed) if typed else QuizQuestion(text="", points=0)
            line = draft.line
            question = _question(draft, place, key)
            read = Imported(question.text, question, _lines_in(draft.blocks, lines))
            questions.append(directives.applied(read, question, range(line, starts[place])))
        except BadValue as bad:
            problems.append(Problem(line, str(bad)))
    if problems:
        raise BadValue(_listed(sorted(problems, key=lambda problem: problem.line)))
    if not questions:
        raise BadValue(_("There are no questions."))
    missing = [Aside(_lines_in([block], lines), why) for block, why in directives.missing]
    return Reading(
        list(lines.values()),
        [Aside(_lines_in([*layout.rules, *directives.read], lines)), *missing, *questions],
    )


def _lines_in(blocks: Sequence[Block], lines: Mapping[int, Line]) -> list[Line]:
    numbers = (block.number + at for block in blocks for at in range(len(block.lines)))
    return [lines[number] for number in numbers if number in lines]


def own_marks(words: str) -> float:
    """Scores how well our own format explains the text, by counting its choices and answers. Any list has
    such marks, so the score falls with each question that lacks a right answer or has an unclear line."""
    lines = [line[:LINE_CHARACTERS_MAX] for line in words.splitlines()[:LINES_MAX]]
    drafts = Layout(Directives("\n".join(lines), Pictures()).rest).drafts
    answered = [
        draft for draft in drafts if draft.key or draft.kind or any(choice.right for choice in draft.choices)
    ]
    marks = sum(len(draft.choices) + len(draft.key) + bool(draft.kind) for draft in answered)
    problems = sum(draft.has_problem for draft in drafts)
    return marks * len(answered) / max(1, len(drafts) + problems)


def parse_questions(words: str, pictures: Pictures | None = None) -> tuple[QuizQuestion, ...]:
    return tuple(
        each.question
        for each in read_quiz(words, pictures).parts
        if isinstance(each, Imported) and each.question
    )


def _listed(problems: Sequence[Problem]) -> str:
    return "\n".join(phrases.first_lines(map(phrases.capitalize, map(str, problems)), PROBLEMS_SHOWN))


def _question(draft: RawQuestion, place: int, key: QuizQuestion) -> QuizQuestion:
    text, worth = _text_and_points(draft, place)
    if not draft.has_answer:
        raise BadValue(
            _(
                "“{question}” has no answers. Start the line of each choice with - and that of the right one "
                "with *. If students type the answer, write it as = 42 or = Paris.",
                question=phrases.shorten(text or draft.first),
            )
        )
    if not text:
        raise BadValue(_("Write the question above its answers."))
    if place > 1:
        check_is_question(draft)
    explanation = dedent("\n".join(draft.explanation)).strip("\n")
    if len(text) > QUIZ_QUESTION_CHARACTERS_MAX:
        raise BadValue(phrases.too_long(len(text), QUIZ_QUESTION_CHARACTERS_MAX))
    if len(explanation) > QUIZ_EXPLANATION_CHARACTERS_MAX:
        raise BadValue(phrases.too_long(len(explanation), QUIZ_EXPLANATION_CHARACTERS_MAX))
    choices = draft.choices if has_only_boxes(draft.choices) else list(map(without_box, draft.choices))
    texts = _without_letters(choices)
    right = tuple(at for at, choice in enumerate(choices) if choice.right)
    if draft.kind and right:
        raise BadValue(_("Below {kind}, start each line with -, and mark none as right.", kind=draft.kind))
    if draft.kind == MATCHING:
        key = matching_key(list(map(split_pair, texts)))
    elif choices:
        check_choices(texts, None if draft.kind else right)
        choose_all = any(choice.box for choice in choices)
        key = replace(key, choices=texts, right=right, choose_all=choose_all, opinion=draft.kind == OPINION)
    whole, hundredths = divmod(usual_points(key) if worth is None else worth, 100)
    key = replace(key, essay=draft.kind == ESSAY)
    return replace(key, text=text, points=whole, explanation=explanation, hundredths=hundredths)


def usual_points(question: QuizQuestion) -> int:
    """The hundredths of a point for a question whose file names none."""
    return 0 if question.opinion else 100


def _text_and_points(draft: RawQuestion, place: int) -> tuple[str, int | None]:
    """Returns the text without its number and its note of points, and the points in hundredths."""
    if not draft.heading and [block.kind for block in draft.text] == [Kind.ITEM]:
        return literal_text(draft.text[0]), _points(_POINTS_LAST.search(draft.first))
    typed = dedent("\n".join(draft.lines)).split("\n")
    typed[0] = without_bold(typed[0])
    label = LABEL.match(typed[0])
    if label and (label["word"] or draft.heading or int(label["place"]) == place):
        typed[0] = without_bold(typed[0][label.end() :])
        # As an item of a Markdown list.
        margin = " " * label.end()
        if len(margin) == 3 and all(line.startswith(margin) for line in typed[1:] if line):
            is_item = any(line[3:4].strip() for line in typed[1:])
            typed[1:] = [line.removeprefix(margin) if is_item else line for line in typed[1:]]
    points = None
    for at, pattern in ((-1, _POINTS_LAST), (0, _POINTS_LAST), (0, _POINTS_FIRST)):
        if points := pattern.search(typed[at]):
            rest = typed[at][: points.start()].rstrip() + typed[at][points.end() :].lstrip()
            typed[at] = without_bold(rest) if len(typed) == 1 or at == 0 else rest
            break
    return dedent("\n".join(typed)).strip("\n"), _points(points)


def _points(note: re.Match[str] | None) -> int | None:
    """Returns hundredths of a point."""
    return None if note is None else arguments.points(note["points"])


def _without_letters(choices: Sequence[RawChoice]) -> tuple[str, ...]:
    """Removes labels such as `a)`, but only if all choices have one: `- a) and b)` can be a choice."""
    if all(choice.is_literal or _LETTER.match(choice.text) for choice in choices):
        return tuple(
            each.text if each.is_literal else _LETTER.sub("", each.text, count=1) for each in choices
        )
    return tuple(choice.text for choice in choices)


def check_choices(choices: Sequence[str], right: Sequence[int] | None) -> None:
    """Raises BadValue if the nodes would reject these choices. `right` is None for opinions."""
    if not 2 <= len(choices) <= QUIZ_CHOICES_MAX:
        raise BadValue(
            ngettext(
                "This question has {count} choice, and needs 2 to {choices_max}. Start the line of each "
                "choice with - or, if it is right, with *.",
                "This question has {count} choices; it can have 2 to {choices_max}.",
                len(choices),
                choices_max=QUIZ_CHOICES_MAX,
            )
        )
    if right is not None and not right:
        raise BadValue(
            _(
                "No choice is marked as right. Start its line with * instead of -. "
                "If none is right, write [opinion] above the choices."
            )
        )
    if not all(choices) or len(set(choices)) < len(choices):
        raise BadValue(_("The choices must be different, and not empty."))
    longest = max(map(len, choices))
    if longest > QUIZ_CHOICE_CHARACTERS_MAX:
        raise BadValue(phrases.too_long(longest, QUIZ_CHOICE_CHARACTERS_MAX))


def parse_choices(question: QuizQuestion, words: str) -> tuple[int, ...]:
    """Returns the indexes of the choices that an answer names by letter or by text. Raises BadValue, also if
    it is the letter of one choice and the text of another. Buttons and polls send "b)", which is always a
    letter."""
    by_letter, by_text = _choices_by_letter(question, words), _choice_by_text(question, words)
    if by_letter and _LABELS.fullmatch(words.strip()):
        return by_letter
    if by_letter and by_text and by_letter != by_text:
        raise BadValue(
            _(
                "“{word}” is ambiguous. Type {by_text} for the choice with this text, or else {by_letter}.",
                word=phrases.shorten(words),
                by_text=_labels(by_text),
                by_letter=_labels(by_letter),
            )
        )
    if not (by_letter or by_text):
        raise BadValue(_how_to_choose(question))
    return by_letter or by_text


def _labels(places: Sequence[int]) -> str:
    return " ".join(f"{ascii_lowercase[place]})" for place in places)


def _choice_by_text(question: QuizQuestion, words: str) -> tuple[int, ...]:
    """Capitals matter only between choices that are otherwise the same."""
    if words.strip() in question.choices:
        return (question.choices.index(words.strip()),)
    typed = words.casefold().split()
    texts = [formatted(choice).plain.casefold().split() for choice in question.choices]
    return (texts.index(typed),) if texts.count(typed) == 1 else ()


def _choices_by_letter(question: QuizQuestion, words: str) -> tuple[int, ...]:
    """Reads "b", "b)" and, if there can be several, "a c", "a and c" or "ac". Also reads "2" as the second
    choice, unless the choices themselves contain numbers."""
    typed, letters = words.casefold(), ascii_lowercase[: len(question.choices)]
    if not any(map(str.isdecimal, "".join(question.choices))):
        by_number = {str(number): letter for number, letter in enumerate(letters, start=1)}
        typed = re.sub(r"\d+", lambda number: by_number.get(number[0], number[0]), typed)
    chosen = set("".join(word for word in re.split(r"[\s,;).&]+", typed) if word not in _AND))
    is_valid = chosen <= set(letters) and (len(chosen) == 1 or question.choose_all)
    return tuple(sorted(map(letters.index, chosen))) if is_valid else ()


def _how_to_choose(question: QuizQuestion) -> str:
    last = ascii_lowercase[len(question.choices) - 1]
    if question.choose_all:
        return _("Type the letters of all right choices, a to {last}, for example: a {last}", last=last)
    return _("Type one letter, a to {last}.", last=last)


def points_note(question: QuizQuestion) -> str:
    return "({})".format(ngettext("{count} point", "{count} points", question.maximum / 100))


def with_unit(question: QuizQuestion, number: str) -> str:
    return f"{decimal(number)} {question.unit}".strip() if number else ""


def right_number(question: QuizQuestion) -> str:
    """ "9.81 m/s² ± 0.01"; empty while it is hidden."""
    number = with_unit(question, question.number)
    return f"{number} ± {decimal(question.tolerance)}" if question.tolerance else number


def source(questions: Sequence[QuizQuestion], groups: Sequence[QuestionGroup] = ()) -> str:
    """The text that `parse_questions` reads as these questions."""
    literal = [_literal(question, place) for place, question in enumerate(questions, start=1)]
    usual = [_usual(question) for question in questions]
    texts = [
        usual[at] if _is_read_as(usual[at], [replace(question, group="")]) else literal[at]
        for at, question in enumerate(questions)
    ]
    texts = texts if _is_read_as(in_groups(texts, questions, groups), questions) else literal
    # The editor takes any text, also one in which a reader would see a key.
    with suppress(BadValue):
        parts = read_quiz(in_groups(texts, questions, groups), Pictures(stored=questions)).parts
        read = [each for each in parts if isinstance(each, Imported)]
        for at, each in enumerate(read[: len(texts)]):
            if without_stray_key(each, read[at - 1] if at else None).question is None:
                texts[at] += f"\n{AS_WRITTEN}"
    return in_groups(texts, questions, groups)


def _is_read_as(text: str, questions: Sequence[QuizQuestion]) -> bool:
    try:
        # A message loses the white space at its ends.
        return parse_questions(text.strip(), Pictures(stored=questions)) == tuple(questions)
    except BadValue:
        return False


def _usual(question: QuizQuestion) -> str:
    space = "\n" if "\n" in question.text else " "
    text = (
        question.text
        if question.maximum == usual_points(question)
        else f"{question.text}{space}{points_note(question)}"
    )
    return "\n".join([text, *question_lines(question), *_answers(question, literally=False)])


def _literal(question: QuizQuestion, place: int) -> str:
    """Writes a question as an indented item, so that none of its lines is taken for an answer, a number or
    points."""
    text = indent(question.text, "   ")
    return "\n".join(
        [
            f"{place}. {points_note(question)}",
            text,
            *_answers(question, literally=True),
            *question_lines(question),
        ]
    )


def _answers(question: QuizQuestion, *, literally: bool) -> list[str]:
    right, wrong = ("[x]", "[ ]") if question.choose_all else ("*", "-")
    written = [ESSAY] if question.essay else [OPINION] if question.opinion else []
    if question.items:
        written = [MATCHING]
        pairs = (f"{item} -> {choice}".strip() for item, choice in pairs_of(question))
        question = replace(question, choices=tuple(pairs), right=())
    for place, choice in enumerate(question.choices):
        has_markup = re.match(r"\W|.\)", choice) or fences.has_fence(choice) or fences.TILDES in choice
        is_safe = "\n" not in choice and not (literally and has_markup)
        below = f" {choice}" if is_safe else "\n" + indent(choice, "  ")
        written.append((right if place in question.right else wrong) + below)
    if not (question.choices or question.essay):
        written += [f"= {line}" for line in key_lines(question)]
    return [*written, *(f"> {line}".rstrip() for line in question.explanation.splitlines())]
