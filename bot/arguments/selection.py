"""The conditions by which staff select students. Commands, filters and sentences fill the same options."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple, TypedDict, cast

from bot import arguments
from bot.arguments import people
from bot.arguments.exams import exams_with_admission
from bot.arguments.goals import PASS, read_goal
from bot.arguments.letter_scales import exact_percent, scale_in_use
from bot.arguments.registers import REGISTER, find_register, register_name
from bot.chat import Chat
from bot.client import (
    Assignment,
    BehindLimits,
    Bounds,
    CellState,
    CourseRules,
    MinimumState,
    Selection,
    StudentList,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.args import Arg, Option
from bot.core.declarations.inputs import Input, Kind, Parser
from bot.core.declarations.meanings import Meaning, Sort, Unit
from bot.core.declarations.naming import People
from bot.core.errors import BadArgument, ignoring
from bot.core.i18n import N_, LazyText, _, ngettext, words_in_all_languages
from documents.language.name_order import name_list
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX

DAYS_MAX = 365
COUNT_MAX = 999
_FULL_WORDS = words_in_all_languages(N_("full"))


@dataclass(frozen=True, slots=True)
class Limit:
    """A number of points or a percentage."""

    hundredths: int
    is_percent: bool

    def __str__(self) -> str:
        """As one would type it."""
        return phrases.plain_points(self.hundredths) + ("%" if self.is_percent else "")


def _percentage(word: str) -> Limit:
    return Limit(arguments.percent(word), is_percent=True)


def _limit(word: str) -> Limit:
    """Reads "12", "60%" and "full"."""
    if word.strip().lower() in _FULL_WORDS:
        return _percentage("100")
    return _percentage(word) if "%" in word else Limit(arguments.points(word), is_percent=False)


class State(NamedTuple):
    label: LazyText
    cells: tuple[CellState, ...]
    has_score: bool = True


STATES = {
    "missing": State(N_("missing"), (CellState.MISSING, CellState.MISSED_EXAM), has_score=False),
    "outstanding": State(N_("not handed in"), (CellState.OUTSTANDING,), has_score=False),
    "submitted": State(N_("handed in"), (CellState.HANDED_IN,)),
    "late": State(N_("late"), (CellState.LATE,)),
    "ungraded": State(N_("to grade"), (CellState.UNGRADED,), has_score=False),
    "graded": State(N_("graded"), (CellState.GRADED,)),
    "draft": State(N_("draft"), (CellState.DRAFT,)),
    "excused": State(N_("excused"), (CellState.EXCUSED,), has_score=False),
    "empty": State(N_("without a grade"), (CellState.EMPTY,), has_score=False),
}


class Order(NamedTuple):
    label: LazyText
    sort_by: str
    """Empty for the score, or else the total."""
    descending: bool = False


ORDERS = {
    "name": Order(N_("by name"), "name"),
    "lowest": Order(N_("the lowest first"), ""),
    "highest": Order(N_("the highest first"), "", descending=True),
    "missing": Order(N_("the most missing work first"), "missing", descending=True),
    "absences": Order(N_("the most absences first"), "absences", descending=True),
    "inactive": Order(N_("the longest inactive first"), "inactive_days", descending=True),
}


class MinimumChoice(NamedTuple):
    label: LazyText
    for_exam: LazyText
    states: tuple[MinimumState, ...]


MINIMUM_CHOICES = {
    "met": MinimumChoice(N_("all minimums are met"), N_("admitted"), (MinimumState.MET,)),
    "unmet": MinimumChoice(
        N_("a minimum is not met"), N_("not admitted"), (MinimumState.OPEN, MinimumState.UNMET)
    ),
    "unreachable": MinimumChoice(
        N_("a minimum is out of reach"), N_("admission is out of reach"), (MinimumState.UNMET,)
    ),
}


def _choice(choices: Mapping[str, State | Order | MinimumChoice]) -> Parser[str]:
    def parse(word: str) -> str:
        for name, choice in choices.items():
            if word.strip().lower() in (name, str(choice.label).lower()):
                return name
        raise BadValue(phrases.not_a_choice(word))

    return Parser(parse, Input(Kind.CHOICE, tuple((name, choice.label) for name, choice in choices.items())))


CONDITIONS: tuple[Arg, ...] = (
    Option("assignment", N_("Which assignment?"), arguments.item_id("A"), label=N_("Assignment")),
    Option(
        "state",
        N_(
            "In which state is the work? missing, outstanding, submitted, late, ungraded, graded, draft, "
            "excused or empty."
        ),
        _choice(STATES),
        label=N_("State"),
        meaning=Meaning(Sort.WORK_STATE),
    ),
    Option(
        "below",
        N_("Below which score? Points, a percentage, or full. Without an assignment, the total is compared."),
        _limit,
        label=N_("Score below"),
        meaning=Meaning(Sort.LIMIT),
    ),
    Option("above", N_("Above which score?"), _limit, label=N_("Score above"), meaning=Meaning(Sort.LIMIT)),
    Option(
        "atleast",
        N_("At least which score?"),
        _limit,
        label=N_("Score at least"),
        meaning=Meaning(Sort.LIMIT),
    ),
    Option(
        "atmost", N_("At most which score?"), _limit, label=N_("Score at most"), meaning=Meaning(Sort.LIMIT)
    ),
    Option(
        "totalbelow",
        N_("Below which total? A percentage."),
        _percentage,
        label=N_("Total below"),
        meaning=Meaning(Sort.LIMIT),
    ),
    Option(
        "totalabove",
        N_("Above which total? A percentage."),
        _percentage,
        label=N_("Total above"),
        meaning=Meaning(Sort.LIMIT),
    ),
    Option(
        "minimums",
        N_("Are the minimums met, such as for admission to the exam? met, unmet or unreachable."),
        _choice(MINIMUM_CHOICES),
        label=N_("Minimums"),
    ),
    arguments.yes_no_option("passed", N_("Passing the course? Type yes or no."), N_("Course result")),
    arguments.yes_no_option("extension", N_("With an extension? Type yes or no."), N_("Extension")),
    arguments.number_option(
        "missing",
        N_("At least how many missing assignments? 0 means none."),
        0,
        COUNT_MAX,
        N_("Missing work"),
    ),
    arguments.number_option(
        "absences", N_("At least how many absences? 0 means none."), 0, COUNT_MAX, N_("Absences")
    ),
    Option(
        "attendance", N_("Below which attendance? A percentage."), _percentage, label=N_("Attendance below")
    ),
    replace(REGISTER, label=N_("Attendance register")),
    replace(
        arguments.number_option(
            "inactive", N_("Inactive for at least how many days?"), 1, DAYS_MAX, N_("Days without activity")
        ),
        meaning=Meaning(Sort.NUMBER, Unit.DAYS),
    ),
    replace(
        arguments.number_option(
            "active", N_("Active within how many days?"), 1, DAYS_MAX, N_("Active within days")
        ),
        meaning=Meaning(Sort.NUMBER, Unit.DAYS),
    ),
    arguments.switch("behind", N_("Only those who are falling behind? Type yes."), N_("Falling behind")),
    PeopleArg(
        "team",
        N_("Whose team? Name one member."),
        people.person_name,
        people=People("students", harmless=True),
        label=N_("Team of"),
        required=False,
        named=True,
    ),
    arguments.list_arg(
        "names",
        N_("Which students? Separate the names with commas."),
        str,
        People("students", several=True, harmless=True),
    ),
    Option(
        "search",
        N_("Whom do you look for? A part of the name."),
        arguments.bounded(DISPLAY_NAME_CHARACTERS_MAX),
        label=N_("Search by name"),
        meaning=Meaning(Sort.SEARCH),
    ),
    Option(
        "sort",
        N_("In which order? name, lowest, highest, missing, absences or inactive."),
        _choice(ORDERS),
        label=N_("Order"),
    ),
)
"""The section is the usual option SECTION."""


class Conditions(TypedDict):
    assignment: str | None
    state: str | None
    below: Limit | None
    above: Limit | None
    atleast: Limit | None
    atmost: Limit | None
    totalbelow: Limit | None
    totalabove: Limit | None
    minimums: str | None
    passed: bool | None
    extension: bool | None
    missing: int | None
    absences: int | None
    attendance: Limit | None
    register: str | None
    inactive: int | None
    active: int | None
    behind: bool | None
    team: str | None
    names: str | None
    search: str | None
    sort: str | None


def parsed_conditions(typed: Mapping[str, str]) -> Conditions:
    """Takes the words of options, with usernames and ids. Raises BadArgument."""
    values = {}
    for option in CONDITIONS:
        with arguments.blaming(option.name):
            values[option.name] = option.parse(typed[option.name]) if typed.get(option.name) else None
    return cast(Conditions, values)


def typed_conditions(values: Conditions) -> dict[str, str]:
    """Returns the words from which `parsed_conditions` makes these values."""
    typed = {}
    for option in CONDITIONS:
        value = values.get(option.name)
        if isinstance(value, bool):
            typed[option.name] = "yes" if value else "no"
        elif value is not None:
            typed[option.name] = str(value)
    return typed


@dataclass(slots=True)
class Chosen:
    """A selection for the nodes, and what it means."""

    selection: Selection = field(default_factory=Selection)
    words: dict[str, str] = field(default_factory=dict)
    """Each condition in words, by the name of its option."""

    def add(self, option: str, words: str, /, **fields: Any) -> None:
        """`fields` are those of Selection."""
        self.words[option] = words
        self.selection = replace(self.selection, **fields)

    def bound(self, option: str, words: str, measure: str, side: str, limit: int) -> None:
        """`measure` is a field of Selection, and `side` one of Bounds. Of two limits, the stricter counts."""
        bounds = getattr(self.selection, measure) or Bounds()
        if (earlier := getattr(bounds, side)) is not None:
            limit = min(limit, earlier) if side in ("below", "at_most") else max(limit, earlier)
        self.add(option, words, **{measure: replace(bounds, **{side: limit})})


async def selection_of(chat: Chat, values: Conditions) -> Chosen:
    """Raises BadArgument."""
    chosen = Chosen()
    await _add_work(chat, chosen, values)
    _add_scores(chosen, values)
    await _add_attendance(chat, chosen, values)
    _add_activity(chosen, values)
    await _add_people(chat, chosen, values)
    if values["minimums"]:
        choice = MINIMUM_CHOICES[values["minimums"]]
        is_exam = values["assignment"] and values["assignment"] in await exams_with_admission(chat)
        chosen.add(
            "minimums", str(choice.for_exam if is_exam else choice.label), minimum_states=choice.states
        )
    if values["passed"] is not None:
        words = _("passing the course") if values["passed"] else _("failing the course")
        chosen.add("passed", words, passed=values["passed"], pass_mark=await _pass_mark(chat))
    if values["behind"]:
        chosen.add("behind", _("falling behind"), behind=BehindLimits())
    if values["sort"]:
        order = ORDERS[values["sort"]]
        sort_by = order.sort_by or ("score" if _is_about_score(values) else "total")
        chosen.add("sort", str(order.label), sort_by=sort_by, descending=order.descending)
    return chosen


async def _pass_mark(chat: Chat) -> str:
    """The lowest letter that passes. Raises BadArgument if the course does not say."""
    scale = scale_in_use(await chat.lms.get_only(CourseRules))
    with arguments.blaming("passed"):
        if not scale.letters:
            raise BadValue(
                _("This course has no pass mark. Add letter grades in Settings, or select by the total.")
            )
        return read_goal(PASS, scale).label


async def meeting_all(chat: Chat, selections: Sequence[Chosen]) -> StudentList:
    """The students who are in every selection, with the order and the figures of the first."""
    found, *others = [await chat.lms.get_only(StudentList, selection=each.selection) for each in selections]
    if not others:
        return found
    common = set.intersection(*({row.username for row in each.rows} for each in (found, *others)))
    if not common:
        return replace(found, rows=(), average_total=None, average_score=None)
    return await chat.lms.get_only(
        StudentList, selection=replace(selections[0].selection, usernames=tuple(sorted(common)))
    )


async def _add_work(chat: Chat, chosen: Chosen, values: Conditions) -> None:
    if assignment_id := values["assignment"]:
        chosen.add("assignment", await _assignment_label(chat, assignment_id), assignment_id=assignment_id)
    if (name := values["state"]) and assignment_id:
        chosen.add("state", str(STATES[name].label), states=STATES[name].cells)
    elif name:
        # Nearly everybody has outstanding work that is not due yet.
        state = STATES["missing" if name == "outstanding" else name]
        chosen.add("state", _("any work: {state}", state=state.label), states=state.cells)
    if values["extension"] is not None:
        words = _("with an extension") if values["extension"] else _("without an extension")
        chosen.add("extension", words, extension=values["extension"])
    if count := values["missing"]:
        words = ngettext("at least {count} missing assignment", "at least {count} missing assignments", count)
        chosen.bound("missing", words, "missing", "at_least", count)
    elif count == 0:
        chosen.bound("missing", _("no missing work"), "missing", "at_most", 0)


async def _assignment_label(chat: Chat, assignment_id: str) -> str:
    with ignoring("NOT_FOUND"):
        return (await chat.lms.get(Assignment, assignment_id)).label
    raise BadArgument(
        "assignment",
        _("There is no assignment {assignment}. See /assignments.", assignment=assignment_id),
    )


def _is_about_score(values: Conditions) -> bool:
    """Otherwise a limit is for the total, as in "the lab is missing, and below 60 %"."""
    return bool(values["assignment"]) and (not values["state"] or STATES[values["state"]].has_score)


def _add_scores(chosen: Chosen, values: Conditions) -> None:
    is_about_score = _is_about_score(values)
    for option, limit, side, is_score in (
        ("below", values["below"], "below", is_about_score),
        ("above", values["above"], "above", is_about_score),
        ("atleast", values["atleast"], "at_least", is_about_score),
        ("atmost", values["atmost"], "at_most", is_about_score),
        ("totalbelow", values["totalbelow"], "below", False),
        ("totalabove", values["totalabove"], "above", False),
    ):
        if limit is None:
            continue
        if is_score:
            measure, words = "score_percent" if limit.is_percent else "score", score_condition(side, limit)
        else:
            in_percent = _compared(side, exact_percent(limit.hundredths))
            measure, words = "total", _("total {percent}", percent=in_percent)
        chosen.bound(option, words, measure, side, limit.hundredths)


def score_condition(side: str, limit: Limit) -> str:
    if limit.is_percent:
        return _("score {limit}", limit=_compared(side, exact_percent(limit.hundredths)))
    return _("points {limit}", limit=_compared(side, phrases.format_points(limit.hundredths)))


def _compared(side: str, limit: str) -> str:
    return {
        "below": _("below {limit}", limit=limit),
        "above": _("above {limit}", limit=limit),
        "at_least": _("at least {limit}", limit=limit),
        "at_most": _("at most {limit}", limit=limit),
    }[side]


async def _add_attendance(chat: Chat, chosen: Chosen, values: Conditions) -> None:
    if values["register"]:
        with arguments.blaming("register"):
            register = await find_register(chat, values["register"])
        chosen.add("register", register_name(register), register_id=register.id)
    if count := values["absences"]:
        words = ngettext("at least {count} absence", "at least {count} absences", count)
        chosen.bound("absences", words, "absences", "at_least", count)
    elif count == 0:
        chosen.bound("absences", _("never absent"), "absences", "at_most", 0)
    if limit := values["attendance"]:
        words = _("attendance below {percent}", percent=exact_percent(limit.hundredths))
        chosen.bound("attendance", words, "attendance", "below", limit.hundredths)


def _add_activity(chosen: Chosen, values: Conditions) -> None:
    if days := values["inactive"]:
        words = ngettext("no activity for {count} day", "no activity for {count} days", days)
        chosen.bound("inactive", words, "inactive_days", "at_least", days)
    if days := values["active"]:
        words = ngettext("active within {count} day", "active within {count} days", days)
        chosen.bound("active", words, "inactive_days", "below", days)
        chosen.add("active", words, was_active=True)


async def _add_people(chat: Chat, chosen: Chosen, values: Conditions) -> None:
    if member := values["team"]:
        with arguments.blaming("team"):
            name = await people.student_name(chat, member)
        chosen.add("team", _("the team of {student}", student=name), teammate=member)
    if values["names"]:
        usernames = tuple(values["names"].replace(",", " ").split()) or (values["names"],)
        names = await people.student_names(chat.lms, usernames)
        with arguments.blaming("names"):
            listed = name_list(names[people.require_student(names, username)] for username in usernames)
        chosen.add("names", listed, usernames=usernames)
    if words := values["search"]:
        chosen.add("search", _("name like “{words}”", words=phrases.shorten(words)), words=words)
