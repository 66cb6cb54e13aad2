"""What a write would do, as the nodes preview it, and what the user has seen of that.

The client reports every preview here, and sends every write with the digest of its `Consent`. So a
command does nothing to get either.
"""

import base64
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, replace
from datetime import datetime

from cachetools import LRUCache

from bot.core.context import using
from bot.core.i18n import LazyText, _
from bot.core.messages import Button
from bot.core.previews.effect_values import PlannedAttempt
from bot.core.previews.findings import DoubtfulFile
from bot.core.previews.score_changes import ScoreChanges
from bot.core.previews.write_reports import WriteReport
from protos.effects import digest_of
from protos.effects.kind import EffectKind

SHOWN_MAX = 500
"""For so many cards and buttons, the bot can name what has changed since."""
STAMP = re.compile(r":~([\w-]{11})$", re.ASCII)
"""The end of the data of a button that carries a digest."""


@dataclass(frozen=True, slots=True)
class Effect:
    kind: EffectKind
    value: object
    """An instance of a class in effect_values.py, or None if the effect is only shown."""
    text: LazyText
    digest: int
    listed: bool

    def shown(self, hides_names: bool) -> LazyText:
        return self.text.with_values(student=_("Student"), students="…") if hides_names else self.text


@dataclass(frozen=True, slots=True)
class Preview:
    """The effects of one write, or those of several writes together."""

    effects: tuple[Effect, ...] = ()
    """Only the first ones of a very large write."""
    digests: frozenset[int] = frozenset()
    scores: tuple[ScoreChanges, ...] = ()
    pressed_at: datetime | None = None
    """The time of an earlier press, from which the work counts."""
    reports: tuple[WriteReport, ...] = ()
    """One for each write by staff."""
    doubtful_files: tuple[DoubtfulFile, ...] = ()
    planned_attempt: PlannedAttempt | None = None
    """For a hand-in, unless the nodes would refuse it."""

    @property
    def digest(self) -> int:
        return digest_of(self.digests)

    @property
    def unapproved_files(self) -> frozenset[str]:
        """The SHA-256 of the files without whose yes the nodes refuse the write."""
        return frozenset(each.sha256 for each in self.doubtful_files if not each.on_hold)

    @property
    def secrets(self) -> list[Effect]:
        """The effects that give something away, such as the solution of open work."""
        return [effect for effect in self.effects if effect.kind.is_secret]

    @property
    def reveals_secret(self) -> bool:
        return bool(self.unapproved_files or self.secrets)

    @property
    def is_late(self) -> bool:
        return any(effect.kind.is_lateness for effect in self.effects)

    @property
    def safe_digest(self) -> int:
        """The digest that an ordinary confirmation sends. It agrees to no secret."""
        return digest_of(self.digests - {secret.digest for secret in self.secrets})

    @property
    def digest_anyway(self) -> int:
        """The digest of the button that also gives away the secrets."""
        return digest_of([*self.digests, *(int(each[:16], 16) for each in self.unapproved_files)])

    @classmethod
    def sum_of(cls, previews: Iterable[Preview]) -> Preview:
        parts = list(previews)
        return cls(
            tuple({each.digest: each for part in parts for each in part.effects}.values()),
            frozenset(each for part in parts for each in part.digests),
            tuple(each for part in parts for each in part.scores),
            reports=tuple(each for part in parts for each in part.reports),
            doubtful_files=tuple(dict.fromkeys(each for part in parts for each in part.doubtful_files)),
        )

    def effect[V](self, value_class: type[V]) -> V | None:
        """Returns the value of the first effect of this class, such as ForTeam."""
        return next(iter(self.values_of(value_class)), None)

    def values_of[V](self, value_class: type[V]) -> list[V]:
        """Returns the values of all effects of this class."""
        return [effect.value for effect in self.effects if isinstance(effect.value, value_class)]

    def effects_of(self, *value_classes: type) -> list[Effect]:
        """Returns the effects of these classes, with their sentences and digests."""
        return [effect for effect in self.effects if isinstance(effect.value, value_classes)]


class EffectsChanged(Exception):
    """The write would do something that the user has not seen, and was not saved."""

    def __init__(self, preview: Preview) -> None:
        super().__init__()
        self.preview = preview


@dataclass(slots=True)
class Consent:
    """What the user has agreed to. A saved write uses up `digest` and `keeps_scores`, because the command
    cannot be cancelled afterwards."""

    digest: int | None = None
    """None for a command that was typed and has no card."""
    keeps_scores: bool = False
    """Without a digest, the write must not change a score, release a grade despite held work, or publish the
    solution of open work."""
    effects: frozenset[int] | None = None
    """For a card with several writes, instead of `digest`: each may have any of the effects with these
    digests."""
    refused_request: str = ""
    """The id under which the same input was refused with EffectsChanged."""
    only_time: bool = False
    """The user has not seen this work. The nodes note its time, and refuse it with EffectsChanged."""
    approved_files: frozenset[str] = frozenset()
    """The SHA-256 of the files that students may get despite their findings."""

    def approve_files_of(self, preview: Preview) -> bool:
        """Takes over the yes to its files, if the user has given that. Returns whether they have."""
        if not preview.unapproved_files or self.digest != preview.digest_anyway:
            return False
        self.digest, self.approved_files = preview.digest, preview.unapproved_files
        return True


PREVIEWS: ContextVar[list[Preview] | None] = ContextVar("previews", default=None)
_shown = LRUCache[int, frozenset[int]](SHOWN_MAX)


@contextmanager
def collecting_previews() -> Iterator[list[Preview]]:
    """The list gets the previews that are made inside. They reach the card only if they are passed to
    `report` afterwards."""
    found: list[Preview] = []
    with using(PREVIEWS, found):
        yield found


def report(preview: Preview) -> None:
    if (found := PREVIEWS.get()) is not None:
        found.append(preview)


@contextmanager
def several_writes(consent: Consent | None) -> Iterator[None]:
    """A command previews its writes in here, before it makes the first. Raises EffectsChanged
    if they have effects to which the user has not agreed."""
    with collecting_previews() as found:
        yield
    preview = Preview.sum_of(found)
    if consent is not None:
        if preview.unapproved_files and not consent.approve_files_of(preview):
            raise EffectsChanged(preview)
        needs_yes = preview.scores or preview.secrets
        if needs_yes if consent.digest is None else preview.digest != consent.digest:
            raise EffectsChanged(preview)
        consent.effects = preview.digests


def remember(preview: Preview) -> int:
    """Returns its digest. Only numbers are kept, so an erasure finds nothing here."""
    _shown[preview.digest] = _shown[preview.digest_anyway] = preview.digests
    return preview.digest


def shown_effects(digest: int) -> frozenset[int] | None:
    """The digests of the effects of a card or a button; None if they are forgotten."""
    return _shown.get(digest) if digest else frozenset()


def with_digest(button: Button, digest: int) -> Button:
    """A button that writes at once, if the write still has the effects that its message shows. Other buttons
    lead to a card if the write has any effect."""
    if not digest:
        return button
    stamp = base64.urlsafe_b64encode(digest.to_bytes(8)).decode().rstrip("=")
    return replace(button, data=f"{button.data}:~{stamp}")


def digest_in(data: str) -> int:
    stamp = STAMP.search(data)
    return int.from_bytes(base64.urlsafe_b64decode(f"{stamp[1]}=")) if stamp else 0
