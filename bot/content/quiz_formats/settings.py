"""The settings of a quiz. Commands, course.toml and our own format have the same names for them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot import arguments
from bot.client import QuizSettings
from bot.core.command import Option
from bot.core.i18n import N_, _, ngettext
from protos.limits import QUIZ_MINUTES_MAX

SETTINGS = {
    "limit_minutes": arguments.number_option(
        "minutes",
        N_("How many minutes does a student have from Start? 0 means no limit."),
        0,
        QUIZ_MINUTES_MAX,
        N_("Time limit in minutes"),
    ),
    "shuffle_questions": arguments.switch(
        "shuffle", N_("Shuffle the questions for each student?"), N_("Shuffle the questions")
    ),
    "shuffle_choices": arguments.switch(
        "shufflechoices", N_("Shuffle the choices for each student?"), N_("Shuffle the choices")
    ),
    "hold_scores": Option(
        "hold",
        N_("Hold scores until the quiz closes? That is the default with a time limit."),
        arguments.yes_or_no,
        label=N_("Hold scores until the close"),
    ),
    "tutor_allowed": arguments.switch(
        "tutor",
        N_("May students use the tutor and practice while their time runs?"),
        N_("Allow the tutor while the time runs"),
    ),
}
"""By the field of QuizSettings."""
OPTIONS = {option.name: option for option in SETTINGS.values()}


def with_options(settings: QuizSettings, values: Mapping[str, Any]) -> QuizSettings:
    """Applies those of the options that have a value."""
    given = {field: values.get(option.name) for field, option in SETTINGS.items()}
    changes: dict[str, Any] = {field: value for field, value in given.items() if value is not None}
    return replace(settings, **changes)


def options_of(settings: QuizSettings) -> dict[str, int]:
    """The options that differ from their defaults."""
    return {
        option.name: getattr(settings, field)
        for field, option in SETTINGS.items()
        if getattr(settings, field) != getattr(QuizSettings(), field)
    }


def holds_scores(settings: QuizSettings) -> bool:
    return bool(settings.limit_minutes) if settings.hold_scores is None else settings.hold_scores


def describe_settings(settings: QuizSettings, before: QuizSettings | None = None) -> list[str]:
    """A line for each setting that differs from `before`, or else from its default."""
    old = _in_words(before or QuizSettings())
    return [
        f"{label}: {old[label]} → {words}" if before else f"{label}: {words}"
        for label, words in _in_words(settings).items()
        if words != old[label]
    ]


def _in_words(settings: QuizSettings) -> dict[str, str]:
    minutes, settings = settings.limit_minutes, replace(settings, hold_scores=holds_scores(settings))
    limit = ngettext("{count} minute", "{count} minutes", minutes) if minutes else _("no limit")
    return {_("Time limit"): limit} | {
        str(option.label): _("yes") if getattr(settings, field) else _("no")
        for field, option in SETTINGS.items()
        if field != "limit_minutes"
    }
