"""/weights, and the course total with its formula."""

from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments.grade_groups import EXAMPLE, group_rows, groups_text, parse_groups
from bot.arguments.letter_scales import exact_percent
from bot.arguments.people import names_of_students, unknown_student
from bot.arguments.rule_rows import rule_rows
from bot.arguments.titles import with_ids
from bot.arguments.total_rules import Names, named_resits, parse_rules, rule_text
from bot.chat import Chat
from bot.client import (
    Assignment,
    CourseTotal,
    GradeGroup,
    GradeWeights,
    GroupTotal,
    LmsClient,
    LmsError,
    Progress,
    Receipt,
    TotalPart,
    TotalRule,
    User,
    weights_change,
)
from bot.commands.gradebook import router
from bot.commands.gradebook.group_sentences import GROUPS, with_listed_groups
from bot.commands.gradebook.left_out_work import (
    Placed,
    Question,
    parse_answers,
    place,
    with_answer,
    with_moves,
)
from bot.commands.gradebook.open_work import with_open_work
from bot.commands.gradebook.rule_sentences import RULES, add_named_groups
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, Table, facts
from bot.core.command import Present
from bot.core.declarations.arg_kinds import CHANGE
from bot.core.declarations.args import Choice, Option, PartQuestion
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import BadArgument, asking_again, unless_failed
from bot.core.i18n import N_, _, ngettext, unless_zero
from bot.core.messages import Reply
from bot.core.richtext import Content
from bot.replies import button, card, saved_card
from bot.replies.grade_lines import out_of, total_and_letter, total_percent, why_no_total
from bot.replies.minimum_lines import is_limited_for_now, minimum_list
from bot.replies.notified import students_notified
from bot.replies.rule_lines import applied_rules, rule_row, set_by_hand
from bot.replies.total_changes import total_changes
from protos.limits import QUESTION_CHARACTERS_MAX


async def progress_of(chat: Chat, words: str) -> Progress:
    """`words`: a user name. Raises BadValue."""
    if found := await chat.lms.get_all(Progress, student=words):
        return found[0]
    names = names_of_students([user for user in await chat.lms.get_all(User) if not user.disabled])
    raise unknown_student(names, words)


def standing(progress: Progress) -> str:
    """The course total, or the sum of the points if the course has no total."""
    if (total := progress.total) is not None:
        if total.percent_hundredths is None and not total.letter:
            why = why_no_total(total)
            return _("No course total yet: {reason}", reason=why) if why else _("Course total: no grades yet")
        if is_limited_for_now(total, progress.minimums):
            return _(
                "Course total: {percent}, limited only while a minimum is not met",
                percent=total_and_letter(total),
            )
        return _("Course total: {percent}", percent=total_and_letter(total))
    if not progress.maximum:
        return _("Nothing is graded yet.")
    return _(
        "{points} of {points_max} points so far ({percent})",
        points=phrases.format_points(progress.score_hundredths),
        points_max=phrases.format_points(progress.maximum),
        percent=percent_of(progress.score_hundredths, progress.maximum),
    )


def percent_of(score: int, maximum: int) -> str:
    """Rounds halves up to hundredths of a percent, like a course total."""
    return exact_percent((2 * 100 * 100 * score + maximum) // (2 * maximum))


def total_if_missed(progress: Progress) -> str:
    """The total with 0 points for the missing work. Empty if no missing work could change it."""
    if not progress.missing or (progress.total and progress.total.final_grade):
        return ""
    if progress.total_with_missing:
        return total_and_letter(progress.total_with_missing)
    score = progress.score_hundredths
    maximum = progress.maximum + sum(part.maximum for part in progress.missing)
    return f"{out_of(score, maximum)} ({percent_of(score, maximum)})"


def missing_work(progress: Progress) -> list[str]:
    """Names the missing work that `standing` leaves out, and gives the total if it stays missing."""
    if not (total := total_if_missed(progress)):
        return []
    titles = phrases.item_labels([part.assignment_id for part in progress.missing])
    return [
        _("Missing work, not counted yet: {assignments}", assignments=titles),
        _("Total if it stays missing: {total}", total=total),
    ]


def total_details(progress: Progress) -> list[Content]:
    """The groups of a total, its formula, and the minimums."""
    total, missing = progress.total, progress.missing
    if total is None or total.percent_hundredths is None:
        by_hand = set_by_hand(total.final_grade if total else None)
        return [*by_hand, *_not_counted(total.ungrouped if total else ()), *minimum_list(progress.minimums)]
    head = [_("Group"), _("Weight"), _("Points")]
    rows = [[group.name, _weight_text(group), _group_points(group, missing)] for group in total.groups]
    if any(group.dropped for group in total.groups):
        head.append(_("Dropped"))
        rows = [
            [*row, phrases.item_labels(group.dropped)] for row, group in zip(rows, total.groups, strict=True)
        ]
    return [
        *set_by_hand(total.final_grade),
        Table(head, rows),
        *from_groups_to_total(total),
        *_not_counted(total.ungrouped),
        *minimum_list(progress.minimums),
    ]


def from_groups_to_total(total: CourseTotal) -> list[Content]:
    """The formula with the student's numbers, and the rules that apply to them."""
    lines: list[Content] = [*applied_rules(total)]
    counted = [group for group in total.groups if group.maximum and _weight(group)]
    if all(group.extra_credit for group in counted):
        return lines
    bonuses = [group for group in total.groups if group.fixed_bonus]
    calculated = total.calculated_hundredths
    result = total_percent(total) if calculated is None else exact_percent(calculated)
    return [facts((_("Formula"), f"{_formula(counted, bonuses)} = {result}")), *lines]


def _weight(group: GradeGroup | GroupTotal) -> int:
    """In hundredths of a percent."""
    return 100 * group.weight + group.weight_hundredths


def _weight_text(group: GradeGroup | GroupTotal) -> str:
    weight = exact_percent(_weight(group))
    return _("extra credit, up to {percent}", percent=weight) if group.extra_credit else weight


def _group_points(group: GroupTotal, missing: Sequence[TotalPart]) -> str:
    if group.fixed_bonus:
        return _("fixed bonus")
    texts = []
    if group.maximum:
        points = out_of(group.score_hundredths, group.maximum)
        texts.append(points if group.percent_hundredths is None else f"{points} → {_share(group)}")
    if count := sum(part.group == group.name for part in missing):
        texts.append(ngettext("{count} missing", "{count} missing", count))
    return ", ".join(texts) or _("no grades yet")


def _share(group: GroupTotal) -> str:
    """Extra credit adds at most its weight."""
    if (percent := group.percent_hundredths) is not None:
        return exact_percent(min(percent, 100 * 100) if group.extra_credit else percent)
    score = min(group.score_hundredths, group.maximum) if group.extra_credit else group.score_hundredths
    return f"{phrases.format_points(score)}/{phrases.format_points(group.maximum)}"


def group_heading(group: GroupTotal, missing: Sequence[TotalPart]) -> str:
    return f"{group.name} ({_weight_text(group)}): {_group_points(group, missing)}"


def _formula(groups: Sequence[GroupTotal], bonuses: Sequence[GroupTotal]) -> str:
    """ "(40 × 45/60 + 60 × 18/20) / 100 + 3% × 5/10"."""
    on_top = (
        f"{exact_percent(_weight(group))} × {_share(group)}"
        for group in groups
        if group.extra_credit and (group.score_hundredths or group.percent_hundredths)
    )
    mean = _weighted_mean([group for group in groups if not group.extra_credit])
    if within := sum(_weight(group) for group in bonuses if not group.extra_credit):
        mean += f" × {exact_percent(max(0, 100 * 100 - within))}"
    return " + ".join([mean, *(exact_percent(_weight(group)) for group in bonuses), *on_top])


def _weighted_mean(groups: Sequence[GroupTotal]) -> str:
    shares = [*map(_share, groups)]
    if len(groups) == 1:
        return shares[0]
    weights = [phrases.format_points(_weight(group)) for group in groups]
    terms = " + ".join(f"{weight} × {share}" for weight, share in zip(weights, shares, strict=True))
    return f"({terms}) / {phrases.format_points(sum(map(_weight, groups)))}"


def describe_weights(weights: GradeWeights) -> list[Content]:
    rules = [Listing([*map(rule_row, weights.rules)], _("Rules"))] if weights.rules else []
    uncounted = [id_ for id_ in weights.ungrouped if weights.groups and id_ not in weights.need_group]
    return [Listing([*map(_group_row, weights.groups)]), *rules, *_not_counted(uncounted)]


def _not_counted(assignment_ids: Sequence[str]) -> list[str]:
    titles = phrases.item_labels(assignment_ids)
    return [_("Does not count: {assignments}", assignments=titles)] if titles else []


def group_note(group: GradeGroup) -> str:
    """Stands after the group's name."""
    weight = _weight_text(group)
    dropped = unless_zero("lowest dropped", "lowest {count} dropped", group.drop_lowest)
    return " · ".join(
        [weight if group.extra_credit else _("{percent} of the total", percent=weight), *dropped]
    )


def _group_row(group: GradeGroup) -> Row:
    dropped = unless_zero("without the lowest grade", "without the {count} lowest grades", group.drop_lowest)
    if dropped and group.drop_lowest >= len(group.assignment_ids):
        dropped.append(_("one grade always counts"))
    titles = [phrases.item_labels(group.assignment_ids)] if group.assignment_ids else []
    return Row(group.name, [*titles, *dropped], badge=Badge(_weight_text(group)))


class WeightsArgs(Prepared):
    groups: str | None
    rules: str | None
    others: dict[str, str] | None


async def preview_weights(chat: Chat, values: WeightsArgs) -> Card | None:
    if values["groups"] is None and values["rules"] is None:
        return None
    if (values["groups"] or "").lower() in arguments.NONE_WORDS:
        removal = weights_change([])
        preview = await _send_weights(chat, chat.lms.previewing, removal)
        removed = await _removed_rules(chat, ())
        reply = card(_("Remove the course total?"), *removed, students_notified(preview)).dangerous
        return Card(reply, removal)
    change = (await _change(chat, values)).change
    preview = await _send_weights(chat, chat.lms.previewing, change)
    weights = preview.item
    changes = await unless_failed(total_changes(chat, change)) or []
    question = _("Calculate the course total like this?")
    notice = students_notified(preview)
    removed = await _removed_rules(chat, weights.rules)
    return Card(card(question, *describe_weights(weights), *removed, *changes, notice), change)


async def _removed_rules(chat: Chat, kept: Sequence[TotalRule]) -> list[Content]:
    stored = await chat.lms.grade_weights()
    rows = [rule_row(rule) for rule in (stored.rules if stored else ()) if rule not in kept]
    return [Listing(rows, _("Rules that are removed or replaced"))] if rows else []


async def _change(chat: Chat, values: WeightsArgs) -> Placed:
    """The groups or the rules stay if they are not given. Raises BadArgument."""
    assignments = await chat.lms.get_all(Assignment, without_counts=True)
    if values["groups"] is not None:
        existing = {each.id for each in assignments if not each.withdrawn}
        with arguments.blaming("groups"):
            groups = parse_groups(with_ids(values["groups"], assignments), existing)
    elif stored := await chat.lms.grade_weights():
        groups = list(stored.groups)
    else:
        raise BadArgument("groups", _("Rules need at least one group of assignments."))
    rules = None
    if values["rules"] is not None:
        names = Names.of(groups, assignments)
        with arguments.blaming("rules"):
            rules = parse_rules(values["rules"], names)
            resits = dict.fromkeys(named_resits(values["rules"], names), "")
        groups = [with_moves(group, resits) for group in groups]
    return await place(chat, groups, rules, values["others"] or {})


async def _open_question(chat: Chat, values: WeightsArgs) -> Question | None:
    is_removal = (values["groups"] or "").lower() in arguments.NONE_WORDS
    if is_removal or (values["groups"] is None and values["rules"] is None):
        return None
    with suppress(BadArgument):  # the card reports it
        return next(iter((await _change(chat, values)).questions), None)
    return None


async def _ask_about_other_work(chat: Chat, values: WeightsArgs) -> PartQuestion | None:
    if (question := await _open_question(chat, values)) is None:
        return None
    return PartQuestion(question.prompt, partial(with_answer, values["others"] or {}, question))


async def _groups_for_other_work(chat: Chat, values: WeightsArgs) -> list[Choice]:
    question = await _open_question(chat, values)
    return question.choices if question else []


class _GivenGroups(TypedDict):
    groups: str | None


async def _present(chat: Chat, values: _GivenGroups) -> Present:
    weights, assignments = (
        await chat.lms.grade_weights(),
        await chat.lms.get_all(Assignment, without_counts=True),
    )
    groups, rules = (weights.groups, weights.rules) if weights else ((), ())
    # The rules in the form can name groups that are not saved yet. Their assignments have ids, so that the
    # stored text means the same with any groups.
    named = list(groups)
    with suppress(BadValue):
        named += parse_groups(with_ids(values["groups"] or "", assignments), ())
    return Present(
        {
            "groups": groups_text(groups, assignments),
            "rules": "\n".join(rule_text(each, Names()) for each in rules),
        },
        rows={"groups": group_rows(assignments), "rules": rule_rows(Names.of(named, assignments))},
        opens=weights is None,
    )


@router.command(
    "weights",
    N_("show or define the course total, with admission and resits"),
    EXAMPLE,
    MAY_ASSIGN,
    arguments.text_arg(
        "groups",
        N_(
            "Which groups of assignments, with weights that add up to 100? "
            "A weight such as +3 is extra credit. “none” removes the course total."
        ),
        QUESTION_CHARACTERS_MAX,
        required=False,
        label=N_("Groups of assignments"),
        hint=N_('A line for each, with its weight and its titles: Homework 40 drop 1: "Clocks" "Logs"'),
        none_word="none",
        rows=group_rows(),
        meaning=GROUPS,
    ),
    Option(
        "rules",
        N_(
            "Which rules, with semicolons between them? They replace all others; “none” removes them. "
            "For example: admission Sheets: 50% for Exam; resit Exam: Retake max 60%; minimum Exam: 40%"
        ),
        arguments.bounded(2 * QUESTION_CHARACTERS_MAX),
        label=N_("Rules"),
        input=Input(Kind.TEXT, rows=rule_rows(Names())),
        none_word="none",
        meaning=RULES,
    ),
    Option(
        "others",
        N_("In which group does the graded work count that the groups leave out? “none”: it does not count."),
        parse_answers,
        parts=_ask_about_other_work,
        choices=_groups_for_other_work,
    ),
    CHANGE,
    present=_present,
    label=N_("Weights"),
    confirm=Confirmation(preview_weights, when=N_("Asks for confirmation before it changes the definition.")),
    sentence_tags=with_listed_groups,
    sentence_row=add_named_groups,
)
async def set_weights(chat: Chat, values: WeightsArgs) -> Reply:
    if values["groups"] is None and values["rules"] is None:
        return await show_weights(chat)
    receipt = await _send_weights(chat, chat.lms, values[PREPARED])
    weights, gradebook = receipt.item, button(_("Gradebook"), "gradebook")
    headline = _("Saved the course total") if weights.groups else _("Removed the course total")
    saved = saved_card(receipt, headline, *describe_weights(weights), buttons=[gradebook])
    return await unless_failed(with_open_work(chat, saved)) or saved


async def show_weights(chat: Chat) -> Reply:
    weights = await chat.lms.grade_weights()
    if weights is None:
        how = [] if chat.incoming.draws_blocks else [_("Example: {example}", example=EXAMPLE)]
        return card(_("There is no course total yet."), *how)
    return card(
        _("Course total"),
        *describe_weights(weights),
        facts((_("Defined by"), weights.author), (_("Defined on"), chat.calendar.absolute(weights.set_at))),
        buttons=[button(_("Gradebook"), "gradebook")],
    )


async def _send_weights(chat: Chat, lms: LmsClient, change: str) -> Receipt[GradeWeights]:
    try:
        return await lms.set_grade_weights(chat.request_id, change)
    except LmsError as error:
        argument = "rules" if any("rules" in field for field in error.violations) else "groups"
        with asking_again(argument, by_row=True):
            raise
