"""The scores that a command changes. The client collects them from every response, and they are added to the
card and the reply of any command."""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, replace

from bot.core import phrases
from bot.core.context import using
from bot.core.i18n import _, ngettext, unless_zero
from bot.core.messages import Reply
from bot.core.richtext import lines

CHANGES_SHOWN = 20


@dataclass(frozen=True, slots=True)
class ScoreChange:
    """The numbers are in hundredths of a point."""

    student_name: str
    assignment_id: str
    assignment_title: str
    released: bool
    score_before: int
    maximum_before: int
    score: int
    maximum: int
    student: str = ""
    """The username."""
    ends_zero: bool = False
    """A zero for missing work ends, and there is no score afterwards."""


@dataclass(frozen=True, slots=True)
class ScoreChanges:
    changes: tuple[ScoreChange, ...]
    """The first changes only. `released` and `drafts` count all of them."""
    released: int
    drafts: int
    earlier_work: int = 0
    """After an upgrade: the number of submissions, graded or not, that become less late."""

    @property
    def count(self) -> int:
        return self.released + self.drafts


_saved: ContextVar[list[ScoreChanges] | None] = ContextVar("saved_score_changes", default=None)


@contextmanager
def collecting_scores() -> Iterator[list[ScoreChanges]]:
    """The list gets the changes that the writes inside have saved."""
    found: list[ScoreChanges] = []
    with using(_saved, found):
        yield found


def collect(changes: ScoreChanges) -> None:
    if (found := _saved.get()) is not None:
        found.append(changes)


def with_score_changes(reply: Reply, found: Sequence[ScoreChanges], *, for_staff: bool = True) -> Reply:
    described = describe_score_changes(found, for_staff=for_staff)
    return replace(reply, text=lines(reply.text, *described), brief=None) if described else reply


def describe_score_changes(found: Sequence[ScoreChanges], *, for_staff: bool = True) -> list[str]:
    """The lines that list the changes; none if nothing changes."""
    merged = _merged(found)
    earlier_work = unless_zero(
        "{count} submission from before the upgrade becomes less late.",
        "{count} submissions from before the upgrade become less late.",
        merged.earlier_work,
    )
    if not merged.count:
        return earlier_work
    heading = ngettext("{count} score changes:", "{count} scores change:", merged.count)
    notified = (
        [_("Students are notified of new scores that are released.")] if merged.released and for_staff else []
    )
    return [heading, *change_lines(merged), *notified, *earlier_work]


def _merged(responses: Sequence[ScoreChanges]) -> ScoreChanges:
    """Several previews can name the same change, for example one preview for each member of a team."""
    times_named = Counter(change for each in responses for change in each.changes)
    released, drafts = sum(each.released for each in responses), sum(each.drafts for each in responses)
    for change, times in times_named.items():
        if change.released:
            released -= times - 1
        else:
            drafts -= times - 1
    return ScoreChanges(tuple(times_named), released, drafts, sum(each.earlier_work for each in responses))


def change_lines(scores: ScoreChanges) -> list[str]:
    shown = scores.changes[:CHANGES_SHOWN]
    return [*map(_line, shown), *phrases.and_more(scores.count - len(shown))]


def _line(change: ScoreChange) -> str:
    points = phrases.format_points
    after = f"{points(change.score)} / {points(change.maximum)}"
    if change.ends_zero:
        after = _("no grade, because the work is no longer missing")
    line = (
        f"{change.student_name}, {phrases.item_label(change.assignment_id, change.assignment_title)}: "
        f"{points(change.score_before)} / {points(change.maximum_before)} → {after}"
    )
    return line if change.released else f"{line} ({_('draft')})"
