"""/progress about=total and goal=: how a student's course total is calculated, and what they still need."""

from typing import TypedDict

from bot import arguments
from bot.arguments.further_rows import ALSO, further_rows
from bot.arguments.goals import Goal, letters_line, read_goal
from bot.arguments.letter_scales import exact_percent, scale_in_use
from bot.arguments.pass_or_fail import score_or_result
from bot.chat import Chat
from bot.client import (
    CourseRules,
    CourseTotal,
    GradeWeights,
    GroupTotal,
    LetterScale,
    NeededScores,
    Progress,
    TotalPart,
)
from bot.commands.assignments.assignments import ASSIGNMENT, assignment_choices, find_assignment
from bot.commands.gradebook.course_total import (
    from_groups_to_total,
    group_heading,
    missing_work,
    show_weights,
    standing,
)
from bot.commands.gradebook.supposed_score import (
    SCORE_QUESTION,
    Score,
    TotalAnswer,
    answer_if_set_by_hand,
    best_total,
    parse_score,
    supposed_answer,
)
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, Table, Tone
from bot.core.declarations.args import Option, PartQuestion
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.core.richtext import Content
from bot.replies import button, card
from bot.replies.grade_lines import out_of, total_and_letter
from bot.replies.minimum_lines import minimum_list
from bot.replies.rule_lines import minimums, set_by_hand
from protos.limits import LETTER_CHARACTERS_MAX

ALL, UNCLEAR = "all", "which"
"""Instead of an assignment: all open work, or a name that fits no assignment or several."""
_NEEDED = "needed"
_GOAL_QUESTION = N_("Which course total do you aim for? Type a letter, or a percentage such as 80%.")


def _work(word: str) -> str:
    return word.lower() if word.lower() in {ALL, UNCLEAR} else str(ASSIGNMENT.parse(word))


class TotalArgs(TypedDict):
    about: str | None
    goal: str | None
    on: str | None
    score: Score | None
    also: str | None


def _is_about_goal(values: TotalArgs) -> bool:
    return bool(values["about"] == _NEEDED or values["goal"] or (values["on"] and not values["score"]))


async def _ask_for_goal(chat: Chat, values: TotalArgs) -> PartQuestion | None:
    if values["goal"] or not _is_about_goal(values) or await chat.lms.grade_weights() is None:
        return None
    scale = scale_in_use(await chat.lms.get_only(CourseRules))
    if scale.numbers:
        question = _("Which final grade do you aim for?") + " " + letters_line(scale)
    elif scale.letters:
        question = f"{_GOAL_QUESTION} {letters_line(scale)}"
    else:
        question = _("Which course total do you aim for? Type a percentage, such as 80%.")
    best = await best_total(chat) if chat.role is Role.STUDENT and values["on"] in {None, ALL} else ""
    return PartQuestion(f"{question} {best}".strip(), str, whole=True)


TOTAL_ARGS = (
    Option(
        "about",
        N_(
            "What do you want to know? total: how it is calculated, with minimums, admission and resits; "
            "needed: the points for a goal."
        ),
        parse=arguments.one_of("total", _NEEDED),
    ),
    Option(
        "goal",
        _GOAL_QUESTION,
        parse=arguments.bounded(LETTER_CHARACTERS_MAX),
        parts=_ask_for_goal,
        meaning=Meaning(Sort.GRADE),
    ),
    Option(
        "on",
        N_("On which assignment? “all” is all open work."),
        parse=_work,
        choices=assignment_choices,
        meaning=Meaning(Sort.ITEM, letters="A", unclear_word=UNCLEAR),
    ),
    Option("score", SCORE_QUESTION, parse=parse_score, meaning=Meaning(Sort.SCORE)),
    ALSO,
)


async def answer_about_total(chat: Chat, student: str, values: TotalArgs) -> Reply:
    """`student`: the username, or empty if students ask for themselves."""
    if not student and chat.role is not Role.STUDENT:
        if chat.role is Role.INSTRUCTOR and not (_is_about_goal(values) or values["score"]):
            return await show_weights(chat)
        raise BadValue(_("Name a student. Example: {example}", example="/progress ada goal=B"))
    weights = await chat.lms.grade_weights()
    has_goal = _is_about_goal(values)
    if weights is None and (has_goal or values["score"]):
        whose = [student] if student else []
        return card(
            _("The instructors have not defined a course total, so I cannot calculate this."),
            buttons=[button(_("Progress"), "progress", *whose).about(*whose)],
        )
    if has_goal or values["score"]:
        progress, answer = await _answer_what_if(chat, student, values)
    else:
        progress, answer = await explain_total(chat, student, weights)
    if student:
        introduction = _("{student} would get this answer:", student=progress.student_name)
        return card(introduction, answer.headline, *answer.details)
    return card(answer.headline, *answer.details, buttons=[menu_button("grades")])


async def explain_total(
    chat: Chat, student: str, weights: GradeWeights | None
) -> tuple[Progress, TotalAnswer]:
    """Reads the student's total, and says how it is calculated. Raises BadValue."""
    if weights is None:
        progress = _required(next(iter(await chat.lms.get_all(Progress, student=student)), None))
        return progress, TotalAnswer(standing(progress), _sum_of_points(progress))
    scale = scale_in_use(await chat.lms.get_only(CourseRules))
    progress = _required(await chat.lms.progress_with_parts(student))
    return progress, TotalAnswer(standing(progress), _calculation(progress, _required(progress.total), scale))


async def _answer_what_if(chat: Chat, student: str, values: TotalArgs) -> tuple[Progress, TotalAnswer]:
    """Says what a supposed score would do to the total, or which scores a goal needs. Raises BadValue."""
    scale = scale_in_use(await chat.lms.get_only(CourseRules))
    if score := values["score"]:
        assignment_id = await _assignment_id(chat, values["on"])
        with arguments.blaming("goal"):
            aim = read_goal(values["goal"], scale) if values["goal"] else None
        progress = _required(
            await chat.lms.progress_with_parts(student, aim.value if aim else None, assignment_id)
        )
        scores = {assignment_id: score}
        for row in further_rows(values["also"]):
            scores.setdefault(ASSIGNMENT.parse(row.get("on", "")), parse_score(row.get("score", "")))
        answer = _required(await supposed_answer(chat, student, progress, scores))
        if aim and (needed := _needed_answer(progress, aim, assignment_id)):
            answer = _followed_by(answer, needed)
        return progress, answer
    with arguments.blaming("goal"):
        goal = read_goal(values["goal"] or "", scale)
    assignment_id = await _assignment_id(chat, values["on"])
    progress = _required(await chat.lms.progress_with_parts(student, goal.value, assignment_id))
    return progress, _required(_needed_answer(progress, goal, assignment_id))


def _required[T](value: T | None) -> T:
    """Returns what an earlier read has promised. Raises BadValue if it is gone."""
    if value is None:
        raise BadValue(_("The course has just changed. Please ask again."))
    return value


def _followed_by(first: TotalAnswer, second: TotalAnswer) -> TotalAnswer:
    """Joins two answers. What both say, such as the total so far, stands once."""
    said = [first.headline, *first.details]
    added = [line for line in (second.headline, *second.details) if line not in said]
    return TotalAnswer(first.headline, [*first.details, *added])


async def _assignment_id(chat: Chat, work: str | None) -> str:
    """The id of the assignment that `on=` names, or an empty text for all open work."""
    if work == UNCLEAR:
        raise BadArgument("on", _("I am not sure which assignment you mean."))
    return "" if work in {None, ALL} else (await find_assignment(chat, str(work))).id


def _sum_of_points(answer: Progress) -> list[str]:
    rule = _(
        "No weights are set, so this is the sum of your released scores, after late penalties. "
        "Work that is excused, withdrawn or not graded does not count."
    )
    return [*missing_work(answer), *([rule] if answer.maximum else [])]


def _calculation(answer: Progress, total: CourseTotal, scale: LetterScale) -> list[Content]:
    lines: list[Content] = [*missing_work(answer), *set_by_hand(total.final_grade)]
    if total.percent_hundredths is None:
        return [*lines, *minimum_list(answer.minimums)]
    for group in total.groups:
        rows = [_part_row(part, group, total) for part in answer.parts if part.group == group.name]
        heading = group_heading(group, answer.missing)
        lines.append(Listing(rows, heading) if rows else heading)
    if rows := [_part_row(part, GroupTotal(), total) for part in answer.parts if not part.group]:
        lines.append(Listing(rows, _("Counts only through a rule")))
    lines += [*from_groups_to_total(total), *minimum_list(answer.minimums)]
    if any(not (group.maximum or group.extra_credit or group.fixed_bonus) for group in total.groups):
        lines.append(_("Groups without a grade are left out, so the others weigh more for now."))
    if total.final_grade or any(each.unmet for each in total.applied):
        return lines
    # The student's letter and the next higher one.
    place = next((at for at, letter in enumerate(scale.letters) if letter.name == total.letter), -1)
    borders = [
        _("{letter} begins at {percent}.", letter=letter.name, percent=exact_percent(letter.from_hundredths))
        for letter in reversed(scale.letters[max(0, place - 1) : place + 1])
        if letter.from_hundredths
    ]
    if borders and scale.rounded:
        borders.append(_("For the letter, the total is rounded to a whole percent."))
    elif borders and scale.exact:
        borders.append(_("For the letter, all decimals count: 89.999% is shown as 90%, but is below it."))
    return [*lines, *([" ".join(borders)] if borders else [])]


def _part_row(part: TotalPart, group: GroupTotal, total: CourseTotal) -> Row:
    is_dropped, details = part.assignment_id in group.dropped, []
    if part.earned is not None:
        badge = Badge(
            score_or_result(part.earned - part.deducted, part.maximum, part.pass_percent),
            Tone.NEUTRAL if is_dropped else Tone.SCORE,
        )
        details += [_penalty(part.earned, part)] if part.deducted else []
        if part.missing:
            details.append(_("missing"))
    elif part.missing:
        badge = Badge(_("missing"), Tone.BAD)
    else:
        badge = Badge(_("excused") if part.excused else _("no grade yet"))
    if is_dropped:
        details.append(_("dropped"))
    elif changed := [each.after for each in total.applied if each.assignment_id == part.assignment_id]:
        details.append(_("counts as {percent}", percent=exact_percent(changed[-1])))
    elif part.earned is None and part.extra_credit:
        details.append(_("adds nothing"))
    elif part.earned is None:
        details.append(_("does not count") if part.excused else _("counts once it is graded"))
    return Row(phrases.item_label(part.assignment_id), details, badge=badge)


def _points(earned: int, part: TotalPart) -> str:
    """ "8 / 10 (9 − 1 late penalty)"."""
    score = out_of(earned - part.deducted, part.maximum)
    return f"{score} ({_penalty(earned, part)})" if part.deducted else score


def _penalty(earned: int, part: TotalPart) -> str:
    points, deducted = map(phrases.format_points, (earned, part.deducted))
    return _("{points} − {deducted} late penalty", points=points, deducted=deducted)


def _needed_answer(answer: Progress, goal: Goal, assignment_id: str) -> TotalAnswer | None:
    """Says which scores the goal needs. Returns None if the nodes have not said that."""
    needed, total = answer.needed, answer.total
    if needed is None or total is None:
        return None
    if total.final_grade:
        return answer_if_set_by_hand(total.final_grade)
    now = _("Your total so far: {total}", total=total_and_letter(total))
    so_far = [] if total.percent_hundredths is None else [now, *missing_work(answer)]
    parts = {part.assignment_id: part for part in answer.parts}
    if assignment_id and not needed.scores:
        return TotalAnswer(_not_open(assignment_id, parts.get(assignment_id)), so_far)
    verdict = _verdict(needed, goal.label)
    if not needed.reachable and any(parts[each.assignment_id].missing for each in needed.others):
        verdict = _("{verdict} That is without your missing work.", verdict=verdict)
    lines: list[Content] = [*_assumptions(needed, total, parts)]
    if not needed.reachable and any(each.score < each.maximum for each in needed.others):
        lines.append(_("With more points than assumed, the answer can change."))
    if needed.reachable and any(each.score for each in needed.scores):
        if len(needed.scores) > 1:
            rows = [
                (phrases.item_label(each.assignment_id), out_of(each.score, each.maximum))
                for each in needed.scores
            ]
            lines.append(Table((_("Assignment"), _("Points needed")), rows))
        if any(parts[each.assignment_id].may_be_late for each in needed.scores):
            lines.append(_("You need these points after any late penalty."))
    return TotalAnswer(verdict, [*lines, *minimums(needed.total), *goal.notes, *so_far])


def _not_open(assignment_id: str, part: TotalPart | None) -> str:
    title = phrases.item_label(assignment_id)
    if part is None:
        return _("{assignment} does not count in the course total.", assignment=title)
    if part.earned is None:
        return _("You are excused from {assignment}.", assignment=title)
    return _("{assignment} is already graded: {score}", assignment=title, score=_points(part.earned, part))


def _verdict(needed: NeededScores, goal: str) -> str:
    values = {"goal": goal, "total": total_and_letter(needed.total)}
    if not needed.scores:
        if needed.reachable:
            return _("{goal} is reached: with no regular work left, your total is {total}.", **values)
        return _("{goal} is out of reach: with no regular work left, your total is {total}.", **values)
    is_one = len(needed.scores) == 1
    values["work"] = phrases.item_label(needed.scores[0].assignment_id) if is_one else _("all open work")
    if not needed.reachable:
        return _("{goal} is out of reach: full points on {work} give {total}.", **values)
    points = sum(each.score for each in needed.scores)
    if not points:
        return _("{goal} is safe: even 0 points on {work} give {total}.", **values)
    del values["total"]
    values["points"] = phrases.format_points(points)
    values["points_max"] = phrases.format_points(sum(each.maximum for each in needed.scores))
    if is_one:
        return _("For {goal}, you need {points} of {points_max} points on {work}.", **values)
    return _(
        "For {goal}, you need {points} of {points_max} points on {work}: {percent} on each assignment.",
        percent=exact_percent(needed.percent_hundredths),
        **values,
    )


def _assumptions(needed: NeededScores, total: CourseTotal, parts: dict[str, TotalPart]) -> list[str]:
    others = [each.assignment_id for each in needed.others]
    missing = [each for each in others if parts[each].missing]
    extra = [each for each in others if parts[each].extra_credit]
    lines = []
    if usual := [each for each in others if each not in {*missing, *extra}]:
        values = {
            "percent": exact_percent(needed.others_percent_hundredths),
            "assignments": phrases.item_labels(usual),
        }
        lines.append(
            _("This assumes {percent} on your other open work: {assignments}", **values)
            if total.percent_hundredths is None
            else _("This assumes {percent}, your average so far, on other open work: {assignments}", **values)
        )
        so_far = min(total.percent_hundredths or 0, 100 * 100)
        if so_far and so_far != needed.others_percent_hundredths:
            lines.append(_("That average leaves out the course's rules and extra credit."))
    if missing:
        labels = phrases.item_labels(missing)
        lines.append(_("This assumes 0 points for missing work: {assignments}", assignments=labels))
    if extra:
        labels = phrases.item_labels(extra)
        lines.append(_("This assumes no extra credit from: {assignments}", assignments=labels))
    if needed.scores and not lines:
        return [_("No other work is open. New assignments would change this.")]
    return lines
