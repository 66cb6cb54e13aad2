"""Whether a new assignment or quiz is published at once, saved unpublished, or added to a week."""

from collections.abc import Collection
from typing import NotRequired, TypedDict

from bot import arguments
from bot.arguments.weeks import parse_week_id
from bot.client import Assignment, AssignmentRules
from bot.core import phrases
from bot.core.declarations.arg_kinds import ButtonOption, SubmitOption
from bot.core.declarations.args import Words
from bot.core.declarations.confirmation import AMENDMENTS, amendment_button
from bot.core.i18n import N_, LazyText, _
from bot.core.messages import Button
from bot.replies import button
from bot.replies.publication import only_for_staff, publish_button
from bot.replies.scheduled import waits_for_week

IN_WEEK = ButtonOption("week", parse_week_id)
"""Adds the new assignment or quiz to this week, unpublished."""
_PUBLISHED, _UNPUBLISHED = "published", "unpublished"
"""The amendments of the card. A typed "yes" or "no" answers it instead."""


class _Published(SubmitOption):
    def submit_labels(self, words: Words) -> list[tuple[str, str]]:
        if IN_WEEK.name in words:
            return []
        unpublished = _("Save unpublished"), "no"
        if not _is_unpublished(self.parse(words.get(self.name, "yes")), words.get(AMENDMENTS)):
            return [("", "yes"), unpublished]
        return [unpublished, (_("Publish"), "yes")]


PUBLISHED = _Published(
    "published", N_("Publish it now? With no, only staff see it until you publish it."), arguments.yes_or_no
)


class FirstState(TypedDict):
    week: str | None
    published: bool | None
    amendments: NotRequired[str]


def first_rules(values: FirstState) -> AssignmentRules:
    """The rules that say only when students get it."""
    if values["week"]:
        return AssignmentRules(awaited_week_id=values["week"])
    return AssignmentRules(unpublished=_is_unpublished(values["published"], values.get(AMENDMENTS)))


def _is_unpublished(option: bool | None, amendment: str | None) -> bool:
    return option is False if amendment is None else amendment == _UNPUBLISHED


def label_in_week(given: Collection[str]) -> LazyText | None:
    """The label of the form's button if IN_WEEK is among the given arguments."""
    return N_("Add to the week") if IN_WEEK.name in given else None


def saving_question(title: str, rules: AssignmentRules) -> str:
    """The headline of the card. Empty if it is published at once."""
    if rules.awaited_week_id:
        return _("Add “{title}” to the week?", title=title)
    return _("Save “{title}” unpublished?", title=title) if rules.unpublished else ""


def state_buttons(rules: AssignmentRules) -> list[Button]:
    """They change the card."""
    if rules.awaited_week_id:
        return []
    if rules.unpublished:
        return [amendment_button(_("Publish it instead"), _PUBLISHED)]
    return [amendment_button(_("Keep it unpublished"), _UNPUBLISHED)]


def choose_state(values: object, line: str) -> str | None:
    return line if line in {_PUBLISHED, _UNPUBLISHED} else None


def created_lines(assignment: Assignment) -> list[str]:
    """The headline of the result, and a note if it is unpublished."""
    if assignment.rules.awaited_week_id:
        return [_("Added “{title}” to the week", title=assignment.title), waits_for_week()]
    if not assignment.is_published:
        return [_("Saved “{title}” unpublished", title=assignment.title), only_for_staff()]
    return [phrases.published(assignment.id, assignment.title)]


def next_button(assignment: Assignment) -> Button | None:
    """Leads to its publication. None if it is published."""
    if week := assignment.rules.awaited_week_id:
        return button(_("Open the week"), "week", week)
    return None if assignment.is_published else publish_button(assignment.id)
