"""The work for which new weights leave open how it counts: the bot places it, or asks."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from bot.arguments.total_groups import (
    DOES_NOT_COUNT,
    find_group,
    fitting_group,
    likely_group,
    looks_like_second_try,
    open_groups,
)
from bot.chat import Chat
from bot.client import Assignment, GradeGroup, GradeWeights, Replaced, TotalRule, weights_change
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Choice
from bot.core.i18n import _
from bot.core.previews.effects import collecting_previews
from bot.replies import previewed
from bot.replies.total_group import which_group
from bot.settings.setting import NONE

_FOR_EACH_SCORE = (Replaced.LOWER, Replaced.EXCUSED, Replaced.LOWER_OR_EXCUSED)


class Question(NamedTuple):
    assignment_id: str
    prompt: str
    choices: list[Choice]


@dataclass(frozen=True, slots=True)
class Placed:
    change: str
    """The result of `weights_change`."""
    questions: Sequence[Question] = ()


def parse_answers(words: str) -> dict[str, str]:
    """Reads a line such as "A3: Labs" for each assignment. A line without an id is for all that are left, and
    gets the empty key."""
    answers = {}
    for line in words.splitlines():
        id_, colon, group = line.partition(":")
        has_id = colon and id_.upper().startswith("A") and id_[1:].isdecimal()
        answers[id_.upper() if has_id else ""] = (group if has_id else line).strip()
    return answers


def with_answer(answers: Mapping[str, str], question: Question, answer: str) -> str:
    """Returns all answers, as `parse_answers` reads them. Raises BadValue."""
    choices = {each.label.casefold(): each.value for each in question.choices}
    choices |= {each.value.casefold(): each.value for each in question.choices}
    if (chosen := choices.get(answer.strip().casefold())) is None:
        raise BadValue(_("Please choose one of the options first."))
    every = {**answers, question.assignment_id: chosen}
    return "\n".join(f"{id_}: {group}" if id_ else group for id_, group in every.items())


async def place(
    chat: Chat, groups: Sequence[GradeGroup], rules: Sequence[TotalRule] | None, answers: Mapping[str, str]
) -> Placed:
    """Completes the weights with the answers and the evident groups. Raises BadArgument."""
    change = weights_change(groups, rules)
    with collecting_previews():
        preview = await previewed(chat.lms.previewing.set_grade_weights(chat.request_id, change))
    if preview is None:
        return Placed(change)
    weights, stored = preview.item, await chat.lms.grade_weights()
    assignments = {each.id: each for each in await chat.lms.get_all(Assignment, without_counts=True)}
    names = {id_: group.name for group in weights.groups for id_ in group.assignment_ids}
    regrouped = [
        replace(each, rules=replace(each.rules, group=names.get(id_, "")))
        for id_, each in assignments.items()
    ]
    moves, questions = {}, []
    for id_, group in _possible_resits(weights, stored, regrouped).items():
        if id_ in answers:
            moves[id_] = find_group(answers[id_], weights, "others")
        else:
            questions.append(_about_resit(assignments[id_], group))
    for id_ in weights.need_group:
        if answer := answers.get(id_) or answers.get(""):
            moves[id_] = find_group(answer, weights, "others")
        elif group := _evident_group(assignments[id_], weights, regrouped):
            moves[id_] = group
        else:
            questions.append(_about_group(assignments[id_], weights))
    placed = [with_moves(group, moves) for group in groups]
    return Placed(weights_change(placed, rules, [id_ for id_, name in moves.items() if not name]), questions)


def _evident_group(work: Assignment, weights: GradeWeights, assignments: Sequence[Assignment]) -> str:
    """Work that has lost its group has none, and neither has work that the only group's list leaves out."""
    if work.rules.group:
        return ""
    find = fitting_group if any(group.assignment_ids for group in weights.groups) else likely_group
    return find(work.title, weights, assignments, is_quiz=bool(work.questions))


def _possible_resits(
    weights: GradeWeights, stored: GradeWeights | None, assignments: Sequence[Assignment]
) -> dict[str, str]:
    """Maps grouped work that newly replaces a score, and looks like its resit, to the name of its group."""
    old_rules = stored.rules if stored else ()
    known = {id_ for rule in old_rules if rule.source for id_ in rule.source.assignment_ids}
    by_id = {each.id: each for each in assignments}
    found = {}
    for rule in weights.rules:
        if rule.source is None or rule.replaces not in _FOR_EACH_SCORE:
            continue
        for work in (by_id[id_] for id_ in rule.source.assignment_ids if id_ not in known):
            is_alike = any(looks_like_second_try(work, by_id[id_]) for id_ in rule.work.assignment_ids)
            if work.rules.group and is_alike:
                found[work.id] = work.rules.group
    return found


def _about_resit(work: Assignment, group: str) -> Question:
    choices = [Choice(NONE, _("Only as a resit")), Choice(group, _("Also in {group}", group=group))]
    return Question(
        work.id, _("“{title}” replaces another score. How does it count?", title=work.title), choices
    )


def _about_group(work: Assignment, weights: GradeWeights) -> Question:
    choices = [Choice(name, name) for name in open_groups(weights)]
    choices.append(Choice(NONE, str(DOES_NOT_COUNT), is_extra=True))
    return Question(work.id, which_group(work.title), choices)


def with_moves(group: GradeGroup, moves: Mapping[str, str]) -> GradeGroup:
    """`moves` maps ids of assignments to the names of their new groups."""
    staying = [id_ for id_ in group.assignment_ids if moves.get(id_, group.name) == group.name]
    joining = [id_ for id_, name in moves.items() if name == group.name and id_ not in staying]
    return replace(group, assignment_ids=(*staying, *joining))
