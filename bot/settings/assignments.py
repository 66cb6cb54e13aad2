"""The settings of an assignment. Their record is an AssignmentContent."""

from dataclasses import replace

from bot.arguments import assignment_rules
from bot.arguments.pass_or_fail import parse_pass_percent
from bot.client import AssignmentContent
from bot.core.blocks import FactPair
from bot.core.dates import Calendar
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.i18n import N_, _, ngettext, percentage
from bot.settings import kinds
from bot.settings.setting import Setting, no_line
from bot.settings.table import SettingTable
from protos.limits import (
    ATTEMPTS_MAX,
    GROUP_NAME_MAX,
    LATE_DAYS_MAX,
    POINTS_MAX,
    REVIEWS_MAX,
    TEXT_CHARACTERS_MAX,
    TITLE_CHARACTERS_MAX,
)
from protos.rules.team_ratings import CRITERIA_CHARACTERS_MAX

_AVAILABILITY = N_("Availability")
_LATE_WORK = N_("Late work")
_ATTEMPTS = N_("Attempts and grading")
_PEER_REVIEW = N_("Peer review")
_TEAMS = N_("Teams")


def _late_work_line(content: AssignmentContent, calendar: Calendar) -> FactPair:
    if content.rules.on_paper:
        return _("On paper"), _("nothing is handed in here")
    return _("Late work"), assignment_rules.late_work(content.rules, content.due, calendar)


def _late_days_line(content: AssignmentContent, calendar: Calendar) -> FactPair:
    days = content.rules.late_days_max
    limit = _("at most {count}", count=days) if days else _("cannot be spent on it")
    return _("Free late days"), None if days is None else limit


def _attempts_line(content: AssignmentContent, calendar: Calendar) -> FactPair:
    attempts = str(content.rules.attempts_max or "")
    if content.rules.best_attempt:
        attempts = _("{attempts}; the best one counts", attempts=attempts or _("any number"))
    return _("Attempts"), attempts


def _pass_mark(percent: int) -> str:
    return _("a pass needs {percent} of the points", percent=percentage(percent))


def _reviews_line(content: AssignmentContent, calendar: Calendar) -> FactPair:
    count = content.rules.reviews
    line = ngettext(
        "{count} review each, after the due date", "{count} reviews each, after the due date", count
    )
    return _("Peer review"), line if count else None


def _final_grade_line(content: AssignmentContent, calendar: Calendar) -> FactPair:
    return _("After the grade"), _("no new attempt") if content.rules.final_grade else None


ASSIGNMENT_SETTINGS = SettingTable(
    Setting(
        "title",
        "title",
        kinds.line(TITLE_CHARACTERS_MAX),
        N_("Title"),
        N_("What is the title?"),
        example="Elections",
        required=True,
        card_line=no_line,
    ),
    Setting(
        "points",
        "points",
        kinds.number(0, POINTS_MAX),
        N_("Points"),
        N_("How many points is it worth?"),
        example="20",
        required=True,
        card_line=no_line,
    ),
    Setting(
        "due",
        "due",
        kinds.DEADLINE,
        N_("Due date"),
        assignment_rules.due_question,
        example="week 3 fri 18:00",
        required=True,
        card_label=N_("Due"),
        card_line=no_line,
    ),
    Setting(
        "group",
        "rules.group",
        replace(
            kinds.line(GROUP_NAME_MAX, may_be_empty=True),
            input=Input(Kind.LINE, meaning=Meaning(Sort.OFFERED)),
        ),
        N_("Group in the course total"),
        N_("In which group of the course total does it count?"),
        example="Labs",
        default="",
        default_text=N_("no group"),
        is_prominent=True,
        card_label=N_("Counts in"),
    ),
    Setting(
        "opens",
        "rules.opens",
        kinds.OPENING,
        N_("Opens"),
        N_("When does it open? Until then, students see only its dates."),
        example="week 2 mon 9:00",
        default_text=N_("immediately"),
        hint=N_("Until then, students see only its dates."),
        card_line=no_line,
        section=_AVAILABILITY,
    ),
    Setting(
        "cutoff",
        "rules.cutoff",
        kinds.LATER_DEADLINE,
        N_("Late work accepted until"),
        N_("Until when is late work accepted?"),
        example="week 4 mon 18:00",
        default_text=N_("no limit"),
        card_line=_late_work_line,
        section=_LATE_WORK,
    ),
    Setting(
        "late",
        "rules.late",
        kinds.LATE_PENALTY,
        N_("Late penalty"),
        N_('What is the late penalty? For example 10%/day, 5%/hour or "10% at once, 30% after 1 day".'),
        example="10% at once, 30% after 1 day",
        section=_LATE_WORK,
    ),
    Setting(
        "min",
        "rules.late.minimum_percent",
        kinds.PERCENT,
        N_("Minimum score after the penalty"),
        N_("What is the minimum score after late penalties? For example 40%."),
        example="40%",
        default=0,
        needs="late",
        card_line=no_line,
        section=_LATE_WORK,
    ),
    Setting(
        "latedays",
        "rules.late_days_max",
        kinds.number(0, LATE_DAYS_MAX),
        N_("Free late days for it"),
        N_("How many free late days can a student spend on it? 0 allows none."),
        example="0",
        default_text=N_("as in the course"),
        card_label=N_("Late days"),
        card_line=_late_days_line,
        released_key="late_days",
        section=_LATE_WORK,
    ),
    Setting(
        "attempts",
        "rules.attempts_max",
        kinds.number(1, ATTEMPTS_MAX),
        N_("Attempts"),
        N_("How many attempts does a student have?"),
        example="3",
        default=0,
        default_text=N_("no limit"),
        card_line=_attempts_line,
        section=_ATTEMPTS,
    ),
    Setting(
        "best",
        "rules.best_attempt",
        kinds.SWITCH,
        N_("The best attempt counts"),
        N_("Does the best attempt count, instead of the newest? Type yes or no."),
        example="yes",
        default=False,
        hint=N_("Otherwise the newest one counts."),
        card_line=no_line,
        section=_ATTEMPTS,
    ),
    Setting(
        "final",
        "rules.final_grade",
        kinds.SWITCH,
        N_("No new attempt after the grade is released"),
        N_("Does a released grade end the student's attempts? Type yes or no."),
        example="yes",
        default=False,
        hint=N_("Otherwise students can read your comments and hand in again."),
        card_line=_final_grade_line,
        section=_ATTEMPTS,
    ),
    Setting(
        "passfail",
        "rules.pass_percent",
        replace(kinds.PERCENT, parse=parse_pass_percent, shown=_pass_mark),
        N_("Pass or fail, with this pass mark"),
        N_("Is it pass or fail? Type the share of the points that passes, such as 60%, or yes for half."),
        example="60%",
        default=0,
        default_text=N_("no"),
        hint=N_("A share of the points, such as 50%. You can then grade with “pass” and “fail”."),
        card_label=N_("Pass or fail"),
        section=_ATTEMPTS,
    ),
    Setting(
        "rubric",
        "rules.rubric",
        kinds.RUBRIC,
        N_("Rubric"),
        N_("What is the rubric? For example clarity:8,proof:12."),
        example="clarity:8,proof:12",
        default=(),
        card_line=lambda content, _calendar: assignment_rules.rubric_fact(content.rules),
        is_prominent=True,
    ),
    Setting(
        "reviews",
        "rules.reviews",
        kinds.number(0, REVIEWS_MAX),
        N_("Peer reviews by each student"),
        N_("How many peer reviews does each student write? 0 turns peer review off."),
        example="2",
        default=0,
        hint=N_("After the due date, students review each other's work with the rubric."),
        card_label=N_("Peer reviews"),
        card_line=_reviews_line,
        section=_PEER_REVIEW,
    ),
    Setting(
        "reviewsuntil",
        "rules.reviews_until",
        kinds.LATER_DEADLINE,
        N_("Peer reviews until"),
        N_("Until when can students write their peer reviews?"),
        example="week 5 fri 18:00",
        default_text=N_("a week after the due date"),
        hint=N_("Without a date: a week after the due date."),
        needs="reviews",
        section=_PEER_REVIEW,
    ),
    Setting(
        "reviewnames",
        "rules.review_names",
        kinds.SWITCH,
        N_("Peer reviews show names"),
        N_("Do authors and reviewers see each other's names? Type yes or no."),
        example="yes",
        default=False,
        hint=N_("Otherwise only staff see who has reviewed whom."),
        needs="reviews",
        section=_PEER_REVIEW,
    ),
    Setting(
        "ratings",
        "rules.ratings_due",
        kinds.LATER_DEADLINE,
        N_("Teammates rate each other until"),
        N_("Until when do teammates rate each other?"),
        example="week 4 fri 18:00",
        default_text=N_("no ratings"),
        section=_TEAMS,
    ),
    Setting(
        "ratingcriteria",
        "rules.rating_criteria",
        kinds.line(CRITERIA_CHARACTERS_MAX),
        N_("Criteria for rating teammates"),
        N_("What do teammates rate? Up to five criteria, with commas between them."),
        example="Effort, Reliability",
        default="",
        default_text=N_("Contribution"),
        needs="ratings",
        section=_TEAMS,
    ),
    Setting(
        "paper",
        "rules.on_paper",
        kinds.SWITCH,
        N_("Exam on paper"),
        N_("Is it an exam on paper, for which nothing is handed in? Type yes or no."),
        example="yes",
        default=False,
        hint=N_("You enter its grades or upload its scans. Its date can be in the past."),
        card_label=N_("On paper"),
        card_line=no_line,
        is_prominent=True,
    ),
    Setting(
        "instructions",
        "instructions",
        kinds.text(TEXT_CHARACTERS_MAX),
        N_("Instructions"),
        N_("What are the instructions?"),
        example="Explain your steps.",
        default="",
        card_line=no_line,
    ),
)
SHARED_WITH_QUIZZES = ASSIGNMENT_SETTINGS.without(
    "points",
    "rubric",
    "paper",
    "final",
    "reviews",
    "reviewsuntil",
    "reviewnames",
    "ratings",
    "ratingcriteria",
)
