"""/ratinggrades turns the factors into draft grades."""

from bot import arguments
from bot.chat import Chat
from bot.client import NewRatingGrades, RatingGrades, TeamRatings
from bot.commands.assignments.assignments import find_assignment
from bot.commands.ratings import router
from bot.commands.ratings.ratings import (
    NAMES_SHOWN,
    RATED_ASSIGNMENT,
    factor_text,
    members_of,
    names_of,
    withheld_factors,
    without_team,
)
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Table, facts
from bot.core.declarations.arg_kinds import ItemArg
from bot.core.declarations.args import Option
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, NoCard, Prepared
from bot.core.declarations.inputs import Input, Kind, Parser
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _, ngettext, percentage
from bot.core.messages import Reply
from bot.core.richtext import Content, bold
from bot.replies import button, card, saved_card, total_group
from protos.limits import POINTS_MAX, TITLE_CHARACTERS_MAX
from protos.rules.team_ratings import CAP_PERCENT_MAX


def _percent(least: int, most: int) -> Parser[int]:
    def parse(word: str) -> int:
        return arguments.whole_number(least, most)(word.strip().removesuffix("%"))

    return Parser(parse, Input(Kind.NUMBER))


class GradeRatingsArgs(Prepared):
    assignment: str
    column: int | None
    cap: int | None
    weight: int | None


async def _read(chat: Chat, values: GradeRatingsArgs) -> tuple[TeamRatings, NewRatingGrades]:
    """Returns the ratings, and the request for them."""
    ratings = await chat.lms.get_first(TeamRatings, assignment_id=values["assignment"])
    if ratings is None:
        assignment = await find_assignment(chat, values["assignment"])
        raise BadValue(_("Teammates do not rate each other in {assignment}.", assignment=assignment.label))
    return ratings, NewRatingGrades(
        assignment_id=ratings.id,
        column_points=values["column"] or 0,
        title=_("Teamwork: {title}", title=ratings.assignment_title)[:TITLE_CHARACTERS_MAX],
        cap_percent=values["cap"] or 0,
        weight_percent=values["weight"] or 0,
    )


async def _preview(chat: Chat, values: GradeRatingsArgs) -> Card | NoCard:
    ratings, request = await _read(chat, values)
    plan = (await chat.lms.previewing.post(chat.request_id, request)).item
    is_set_up = ratings.column_id if request.column_points else ratings.is_multiplied
    if is_set_up and not plan.changes:
        return NoCard("")
    title = phrases.item_label(ratings.id, ratings.assignment_title)
    group = ""
    if request.column_points:
        group = await total_group.for_column(chat, ratings.column_id, request.title)
        headline = _("Add the ratings of {assignment} as a separate grade?", assignment=title)
        rule = _("A factor of 1 or more earns all points.")
    else:
        headline = _("Multiply the grades of {assignment} by the factors?", assignment=title)
        rule = _(
            "Nobody gets more than {cap} of the team's grade, or more than the maximum.",
            cap=percentage(plan.cap_percent),
        )
    warnings = []
    if ratings.is_open and not all(member.has_rated for member in members_of(ratings)):
        warnings.append(_("Some have not rated yet. Releasing these grades closes their team's ratings."))
    reply = card(
        headline,
        rule,
        facts((_("Weight of the ratings"), percentage(plan.weight_percent)), (_("Group"), group)),
        *_changes(ratings, plan, _("Points") if request.column_points else _("Team's grade")),
        *_left_out(ratings, plan),
        *map(bold, warnings),
    )
    return Card(reply, group)


def _changes(ratings: TeamRatings, plan: RatingGrades, base_label: str) -> list[Content]:
    """The largest losses come first."""
    members = {member.username: member for member in members_of(ratings)}
    rows = [
        [
            member.display_name,
            phrases.format_points(change.base),
            factor_text((member.factor_percent or 0) if member.factor_counts else 100),
            phrases.format_points(change.earned),
        ]
        for change in sorted(plan.changes, key=lambda change: change.earned - change.base)
        if (member := members.get(change.student)) and not change.excused
    ]
    head = [_("Member"), base_label, _("Factor"), _("Draft grade")]
    table: list[Content] = [Table(head, rows[:NAMES_SHOWN]), *phrases.and_more(len(rows) - NAMES_SHOWN)]
    excused = sum(change.excused for change in plan.changes)
    note = ngettext(
        "{count} student is excused from the column, because the work was not expected of them.",
        "{count} students are excused from the column, because the work was not expected of them.",
        excused,
    )
    return [*(table if rows else ()), *([note] if excused else [])]


def _left_out(ratings: TeamRatings, plan: RatingGrades) -> list[Content]:
    members = members_of(ratings)
    skipped = facts(
        (
            _("Not graded yet"),
            names_of([each for each in members if each.username in plan.ungraded]),
        ),
        (_("Changed by staff, and kept"), names_of([each for each in members if each.username in plan.kept])),
    )
    others = [each for each in members if each.username not in plan.ungraded + plan.kept]
    return [skipped, *withheld_factors(others), *without_team(ratings)]


@router.command(
    "ratinggrades",
    N_("turn the ratings of teammates into draft grades"),
    "/ratinggrades A1 cap=105%",
    MAY_ASSIGN,
    ItemArg.like(RATED_ASSIGNMENT),
    Option(
        "column",
        N_("How many points is a column of their own worth? Without one, the teams' grades are multiplied."),
        arguments.whole_number(1, POINTS_MAX),
        label=N_("Points of a separate column"),
        is_prominent=True,
    ),
    Option(
        "cap",
        N_("How much of the team's grade can a member get? At first 110%."),
        _percent(100, CAP_PERCENT_MAX),
        label=N_("Highest share of the team's grade (%)"),
        is_prominent=True,
    ),
    Option(
        "weight",
        N_("Which share of the grade does the factor multiply? At first 100%."),
        _percent(1, 100),
        label=N_("Weight of the ratings (%)"),
        is_prominent=True,
    ),
    confirm=Confirmation(
        _preview,
        when=N_("Asks for confirmation the first time, and if a grade changes."),
        label=N_("Save as draft grades"),
    ),
    submit_label=N_("Continue"),
    label=N_("Grades from ratings"),
)
async def grade_ratings(chat: Chat, values: GradeRatingsArgs) -> Reply:
    ratings, request = await _read(chat, values)
    back = menu_button("ratings", ratings.id)
    receipt = await chat.lms.post(chat.request_id, request)
    target = ratings.id
    if request.column_points:
        target = (
            await unless_failed(chat.lms.get_first(TeamRatings, assignment_id=ratings.id)) or ratings
        ).column_id
    notes, to_group = await total_group.place_column(chat, target, values.get(PREPARED, ""))
    release = [button(_("Release the grades"), "release", target).primary] if target else []
    return saved_card(
        receipt,
        ngettext("Saved {count} draft grade", "Saved {count} draft grades", receipt.changed),
        _("The grades follow the ratings from now on."),
        _("Students see the grades when you release them."),
        *notes,
        buttons=[*(to_group or release), button(_("Gradebook"), "gradebook"), back],
    )
