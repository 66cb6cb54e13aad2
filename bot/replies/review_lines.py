"""What other cards say about peer review, and their ways to it."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from bot.client import Assignment
from bot.core.blocks import Listing, Row
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, FileRef
from bot.replies import button
from documents.reviewed_files import is_closed_archive, may_keep_metadata


def reviews_button(item_id: str) -> Button:
    return button(_("Peer reviews"), "reviews", item_id)


def add_reviewer_button(submission_id: str) -> Button:
    return button(_("Add a reviewer"), "addreviewer", submission_id)


def with_add_reviewer(row: Row, submission_id: str) -> Row:
    """Adds the button to a row whose title names the authors."""
    label = _("Add a reviewer")
    action = button(f"{label}: {row.title}", "addreviewer", submission_id)
    return replace(row, actions=[action], action_label=label)


def review_buttons(assignment: Assignment) -> list[Button]:
    return [reviews_button(assignment.id)] if assignment.rules.reviews else []


def reviews_left(count: int) -> str:
    return ngettext("{count} peer review to write", "{count} peer reviews to write", count)


def review_row(assignment: Assignment, calendar: Calendar) -> Row:
    label = _("Peer reviews: {assignment}", assignment=assignment.label)
    return Row(
        assignment.label,
        [reviews_left(assignment.reviews_left)] if assignment.reviews_left else [],
        calendar.when_due(assignment.reviews_end, _("due")) if assignment.reviews_end else None,
        button=button(label, "reviews", assignment.id),
    )


def reviews_to_write(assignments: Iterable[Assignment], calendar: Calendar) -> Listing:
    return Listing(
        [review_row(each, calendar) for each in assignments if each.reviews_left], _("Peer reviews")
    )


def hand_in_notes(assignment: Assignment) -> list[str]:
    if not assignment.rules.reviews:
        return []
    if assignment.rules.review_names:
        return [_("Other students will review this work, and see your name.")]
    return [_("Other students will review this work anonymously. Do not write your name in it.")]


def metadata_warnings(assignment: Assignment, files: Sequence[FileRef]) -> list[str]:
    if not assignment.rules.reviews or assignment.rules.review_names:
        return []
    return [warning for file in files if (warning := _metadata_warning(file))]


def unwarned_authors(old: Assignment, new: Assignment) -> list[str]:
    """For the card that turns on anonymous reviews of work that was handed in without `hand_in_notes`."""
    was_anonymous, is_anonymous = (each.rules.reviews and not each.rules.review_names for each in (old, new))
    if was_anonymous or not (is_anonymous and old.submissions):
        return []
    return [
        _(
            "Students who have already handed in were not told to leave out their names. Reviewers may find "
            "them in the text."
        )
    ]


def _metadata_warning(file: FileRef) -> str:
    if is_closed_archive(file.name):
        return _("Reviewers cannot open {file}. Hand in a zip archive instead.", file=file.name)
    if may_keep_metadata(file.name, file.size):
        return _(
            "Reviewers may get {file} with its properties. Check that your name is not in them.",
            file=file.name,
        )
    return ""
