"""What a call to the nodes takes from its client, besides its arguments and the session."""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any, Protocol, Self

from bot.core.errors import LmsError
from bot.core.i18n import _
from bot.core.long_work import LongWork
from bot.core.previews.effects import Consent


class Uploaded(Protocol):
    @property
    def name(self) -> str: ...

    @property
    def sha256(self) -> str: ...


@dataclass(frozen=True, slots=True)
class PressTimes:
    """When the user made a request, in seconds since the epoch. 0 is unknown."""

    made_at: float = 0.0
    """The time from which work with a deadline counts."""
    first_sent: float = 0.0
    """When a request that is now repeated was first sent. The nodes refuse it if they no longer know the
    outcomes of that time."""
    work: tuple[float, float] | None = None
    """For a draft: when its last part arrived, and when its card was first shown."""


@dataclass(frozen=True, slots=True)
class ReadAhead:
    """Reads that are made before their turn, so that each needs no call and no round of Raft of its own."""

    wanted: Sequence[tuple[type, str]] = ()
    """They travel with each post."""
    responses: dict[object, Any] = field(default_factory=dict)
    """Those that came with the last post, or at the beginning of a page. There may be none."""
    asked: dict[bytes, None] = field(default_factory=dict)
    """The requests that were made with this option, in their order."""


class SharedReads:
    """The responses to the reads for one message, until a command runs or anything is posted. The reading of
    a sentence, the checks of arguments and the card often need the same items."""

    def __init__(self) -> None:
        self._responses: dict[object, Any] = {}
        self._is_stopped = False

    def get(self, key: object) -> Any:
        return self._responses.get(key)

    def keep(self, key: object, response: object) -> None:
        if not self._is_stopped:
            self._responses[key] = response

    def clear(self) -> None:
        self._responses.clear()

    def stop(self) -> None:
        """Makes every further read a call."""
        self._is_stopped = True
        self.clear()


NOT_SHARED = SharedReads()
NOT_SHARED.stop()


@dataclass(frozen=True, slots=True)
class CallOptions:
    past_term: int = 0
    """The number of the past term that lists show; 0 for the current one."""
    sections: tuple[str, ...] = ()
    """The sections to which lists of students and of their work are limited; empty for the whole class."""
    times: PressTimes = PressTimes()
    consent: Consent | None = None
    """None for writes that need no confirmation."""
    sent_with: tuple[Uploaded, ...] = ()
    read_ahead: ReadAhead | None = None
    shared_reads: SharedReads = NOT_SHARED
    long_work: LongWork | None = None


class Caller(ABC):
    """A client, or a chat, which gives its options to `chat.lms`.

    Each method returns a caller with other options, and leaves this one as it is. Change the client for one
    call, and the chat for a function that takes a chat."""

    options: CallOptions

    @abstractmethod
    def with_options(self, options: CallOptions) -> Self: ...

    def in_term(self, past_term: int) -> Self:
        """Lists the items of this past term, or for 0 those of the current one."""
        return self.with_options(replace(self.options, past_term=past_term))

    def in_current_term(self) -> Self:
        """Lists the items of the current term, even if the chat shows a past one."""
        return self.in_term(0)

    def in_sections(self, names: Iterable[str]) -> Self:
        """Limits lists of students and of their work, and releases, to these sections. Without names, they
        have the whole class."""
        return self.with_options(replace(self.options, sections=tuple(names)))

    def with_times(self, times: PressTimes) -> Self:
        """Sends these times with each write."""
        return self.with_options(replace(self.options, times=times))

    def made_at(self, seconds: float) -> Self:
        """Lets work with a deadline count from this time."""
        return self.with_times(replace(self.options.times, made_at=seconds))

    def with_consent(self, consent: Consent | None) -> Self:
        """Has a write raise EffectsChanged if it would do more than the user has agreed to."""
        return self.with_options(replace(self.options, consent=consent))

    def agreed_to(self, digest: int) -> Self:
        """Saves a write only if it still has this digest. For effects that the command has shown itself."""
        return self.with_consent(Consent(digest))

    def approving(self, files: Iterable[str]) -> Self:
        """Adds the user's yes to the findings in the files with these digests."""
        consent = self.options.consent or Consent()
        return self.with_consent(replace(consent, approved_files=frozenset(files)))

    def unconfirmed(self) -> Self:
        """Writes without a confirmation, and leaves the user's consent to the command's main write."""
        return self.with_consent(None)

    def sent_together(self, files: Iterable[Uploaded]) -> Self:
        """Has the nodes compare the file of each write with these, which become items of their own."""
        uploaded = tuple(file for file in files if file.sha256)
        return self.with_options(replace(self.options, sent_with=uploaded))

    def reading_ahead(self, *wanted: tuple[type, str]) -> Self:
        """Has each post also read these items, or for an empty id the first page of `get_all`. Asking the
        same caller for them after the post then needs no call. At most two."""
        return self.with_options(replace(self.options, read_ahead=ReadAhead(wanted)))


@contextmanager
def sharing_reads[C: Caller](caller: C) -> Iterator[C]:
    """Yields a caller that answers a repeated read from memory, until the block ends."""
    shared = SharedReads()
    try:
        yield caller.with_options(replace(caller.options, shared_reads=shared))
    finally:
        shared.stop()


@contextmanager
def long_work[C: Caller](caller: C) -> Iterator[C]:
    """Yields a caller whose calls wait for slow nodes. An inner block is part of the outer one."""
    work = caller.options.long_work or LongWork()
    try:
        yield caller.with_options(replace(caller.options, long_work=work))
    except LmsError as error:
        if error.reason == "NO_QUORUM" and work.has_saved:  # its message says that nothing was saved
            message = _("The course servers have stopped answering. A part is saved; try again for the rest.")
            raise LmsError("UNAVAILABLE", "INTERRUPTED", message) from error
        raise
    finally:
        work.progress = ""
        work.show("")
