"""The settings that only a quiz has. Their record is a Quiz."""

from bot.client import Quiz, QuizSettings
from bot.core.dates import Calendar
from bot.core.i18n import N_
from bot.settings import kinds
from bot.settings.setting import Setting
from bot.settings.table import SettingTable
from protos.limits import QUIZ_MINUTES_MAX

NO_QUIZ = Quiz(settings=QuizSettings())

_TAKING = N_("Taking the quiz")

QUIZ_SETTINGS = SettingTable(
    Setting(
        "practice",
        "practice",
        kinds.SWITCH,
        N_("For practice"),
        N_("Show the right answer after each question? Then attempts are unlimited by default."),
        example="yes",
        default=False,
        hint=N_("It shows the right answer after each question, and has unlimited attempts by default."),
        section=_TAKING,
    ),
    Setting(
        "minutes",
        "settings.limit_minutes",
        kinds.minutes(QUIZ_MINUTES_MAX),
        N_("Time limit in minutes"),
        N_("How many minutes does a student have from Start? 0 means no limit."),
        example="30",
        default=0,
        default_text=N_("no limit"),
        card_label=N_("Time limit"),
        section=_TAKING,
    ),
    Setting(
        "shuffle",
        "settings.shuffle_questions",
        kinds.SWITCH,
        N_("Shuffle the questions"),
        N_("Shuffle the questions for each student?"),
        example="yes",
        default=False,
        section=_TAKING,
    ),
    Setting(
        "shufflechoices",
        "settings.shuffle_choices",
        kinds.SWITCH,
        N_("Shuffle the choices"),
        N_("Shuffle the choices for each student?"),
        example="yes",
        default=False,
        section=_TAKING,
    ),
    Setting(
        "hold",
        "settings.hold_scores",
        kinds.YES_OR_NO,
        N_("Hold scores until the close"),
        N_("Hold scores until the quiz closes? That is the default with a time limit."),
        example="yes",
        hint=N_("That is the default with a time limit."),
        section=_TAKING,
    ),
    Setting(
        "tutor",
        "settings.tutor_allowed",
        kinds.SWITCH,
        N_("Allow the tutor while the time runs"),
        N_("May students use the tutor and practice while their time runs?"),
        example="yes",
        default=False,
        section=_TAKING,
    ),
)
ATTEMPT_SETTINGS = QUIZ_SETTINGS.without("practice")
"""The fields of QuizSettings. /changequiz and the file with the questions can set them too."""


def holds_scores(settings: QuizSettings) -> bool:
    return bool(settings.limit_minutes) if settings.hold_scores is None else settings.hold_scores


def describe_settings(quiz: Quiz, calendar: Calendar) -> list[str]:
    """A line for each setting of the attempts that is in effect."""
    quiz = QUIZ_SETTINGS["hold"].put(quiz, holds_scores(quiz.settings) or None)
    return [f"{label}: {value}" for label, value in ATTEMPT_SETTINGS.facts(quiz, calendar)]


def describe_changed_settings(before: Quiz, after: Quiz, calendar: Calendar) -> list[str]:
    """It also says if a new time limit holds the scores."""
    old, new = (QUIZ_SETTINGS["hold"].put(quiz, holds_scores(quiz.settings)) for quiz in (before, after))
    return QUIZ_SETTINGS.changes(old, new, calendar)
