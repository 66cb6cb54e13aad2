"""What could give an answer away, in a question of any format: its order, and comments that students see."""

import re
from collections.abc import Sequence
from dataclasses import replace
from hashlib import sha256
from itertools import takewhile

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported
from bot.content.quiz_formats.stray_keys import without_code
from bot.core.i18n import _
from documents import fences

_NAMES_OTHERS = re.compile(
    r"\b(?:above|both|neither|none|all|beide|keine|alle|oben|anteriores|ci-dessus"
    r"|[a-e] (?:and|or|und|oder|y|et|&) [a-e])\b",
    re.IGNORECASE,
)
_NAMES_ALL_ABOVE = re.compile(
    r"(?:all|none|both|neither)(?: of (?:the above|these|them))?\.?|(?:alle|keine|beide)(?: davon)?\.?",
    re.IGNORECASE,
)
"""Such a choice keeps its meaning in any order of the choices above it."""
_NAMES_PLACES = re.compile(
    r"\b(?:the above|obigen|anteriores|ci-dessus|[a-e] (?:and|or|und|oder|y|et|&) [a-e])\b", re.IGNORECASE
)
_COMMENT = re.compile(r"(?:(?<!\S)//|<!--|^%|(?<=_____) ?#) ?[^\W\d]{2}", re.MULTILINE)
"""The marks for comments and feedback of GIFT and text2qti, with a word after them."""
_FEEDBACK_ON_PAIR = re.compile(r"(?:(?<=\w)#|(?<= )# ?)[^\W\d]{3}")


def checked(read: Imported) -> Imported:
    """Mixes pairs that are in the order of their choices, and names comments that students would see."""
    question, notes = read.question, []
    if question is None:
        return read
    shown = "\n".join(without_code(text, "") for text in (question.text, *question.choices, *question.items))
    of_pairs = _FEEDBACK_ON_PAIR.findall("\n".join(question.choices)) if question.items else []
    if comments := [*_COMMENT.findall(shown), *of_pairs, *_remarks_on_right_choices(question)]:
        lines = [line for line in read.lines if any(each in line.text for each in comments)]
        why = _("Students see what looks like a comment or feedback. Remove it if it gives an answer away.")
        notes.append(Aside(lines or read.lines, why))
    if _is_in_order(question):
        question = _with_mixed_items(question)
        why = _("The items were in the order of their sorted choices, so I have mixed them.")
        notes.append(Aside(read.lines, why))
    return replace(read, question=question, losses=[*read.losses, *notes])


def _remarks_on_right_choices(question: QuizQuestion) -> list[str]:
    """The last line of each choice with several paragraphs of text, if only right choices are like that, or
    only the last one: an explanation below the choices joins it."""
    places = [
        at for at, choice in enumerate(question.choices) if "\n\n" in choice and not fences.has_fence(choice)
    ]
    if places != [len(question.choices) - 1] and not set(places) <= set(question.right):
        return []
    return [question.choices[at].rpartition("\n")[2].strip() for at in places]


def _is_in_order(question: QuizQuestion) -> bool:
    """Whether "1a 2b 3c" is right, as in any list of dates. Two items are in this order half of the time."""
    right = list(question.right)
    return len(question.items) > 2 and len(set(right)) > 1 and right == sorted(right)


def _with_mixed_items(question: QuizQuestion) -> QuizQuestion:
    """The order is the same whenever the file is read, also after an item was reworded."""
    pairs, seed = list(zip(question.items, question.right, strict=True)), "\n".join(question.choices)
    while _is_in_order(question):
        seed = sha256(seed.encode()).hexdigest()
        order = sorted((sha256(f"{seed}{at}".encode()).digest(), pair) for at, pair in enumerate(pairs))
        items, right = zip(*(pair for _digest, pair in order), strict=True)
        question = replace(question, items=items, right=right)
    return question


def _has_free_order(question: QuizQuestion) -> bool:
    is_true_or_false = len(question.choices) == 2 and question.choices[0] in {"True", _("True")}
    return bool(question.right) and not question.items and not is_true_or_false


def _names_others(choices: Sequence[str]) -> bool:
    return any(map(_NAMES_OTHERS.search, choices))


def with_fixed_order(question: QuizQuestion) -> QuizQuestion:
    """Keeps the choices of an imported question from being shuffled if one refers to the places of others."""
    refers = not question.items and any(map(_NAMES_PLACES.search, question.choices))
    return replace(question, fixed_choices=True) if refers else question


def right_is_always_first(questions: Sequence[QuizQuestion]) -> bool:
    """People put the right choice first for programs that shuffle the choices for each student. Where a
    choice names others, they could not always do so."""
    firsts = [
        question.right[0]
        for question in filter(_has_free_order, questions)
        if question.right[0] == 0 or not _names_others(question.choices)
    ]
    return len(firsts) > 2 and not any(firsts)


def with_mixed_choices(read: Imported) -> Imported:
    """Shuffles the choices, or says why the right one stays first. The order is the same whenever the file is
    read, and does not depend on what is right."""
    question = read.question
    if question is None or not _has_free_order(question):
        return read
    free = list(takewhile(lambda choice: not _NAMES_ALL_ABOVE.fullmatch(choice), question.choices))
    fixed = question.choices[len(free) :]
    if len(free) < 2 or _names_others(free) or not all(map(_NAMES_ALL_ABOVE.fullmatch, fixed)):
        why = _("The right choice is still the first one, because a choice may refer to others.")
        return read if question.right[0] else replace(read, losses=[*read.losses, Aside(read.lines, why)])
    free.sort(key=lambda choice: sha256(f"{question.text}\n{choice}".encode()).digest())
    choices = (*free, *fixed)
    right = sorted(choices.index(question.choices[place]) for place in question.right)
    remark = _("The right choice was always the first one, so I have mixed the choices.")
    credit = sorted(question.partial_credit, key=lambda each: choices.index(each.answer))
    mixed = replace(question, choices=choices, right=tuple(right), partial_credit=tuple(credit))
    return replace(read, question=mixed, remarks=(*read.remarks, remark))
