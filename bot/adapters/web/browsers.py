"""Which chat a cookie stands for, and whose history it shows.

A cookie is random, and only its digest is stored. The session's token never leaves the server. When a user
signs out, their history, drafts, settings and position in the notifications move to a chat that no cookie
opens, and from there to the next browser in which they sign in.
"""

import secrets
from collections.abc import Callable
from dataclasses import dataclass, replace
from hashlib import sha256

from bot.adapters.web.limits import (
    SESSION_SECONDS_MAX,
    SHORT_SESSION_SECONDS,
    UNUSED_SECONDS_MAX,
    VISITOR_SECONDS_MAX,
)
from bot.adapters.web.timelines import NEWEST, Timelines
from bot.core.chat_state import ChatState, Dialog, Session, Settings, StoredDraft, with_username
from bot.core.messages import Role
from bot.core.turn.repeatable import REPEATABLE_MAX
from bot.state.store import BotStore

ADAPTER = "web"
AWAY = "away:"
"""With a user name after it: the chat of what that user has left behind."""
COOKIE_BYTES = 32
WITH_RECORD = "s."
"""The beginning of a cookie whose chat another process can find in the cluster."""
USE_SECONDS = 3600.0
"""The time of the last use is updated at most this often."""
RENEWAL_SECONDS = 30.0
"""For so long after a sign-in, only the page that signed in can get the new cookie."""

NO_END = 0.0

_COLUMNS = "chat, username, issued_for, issued_at, used_at, ends_at"


@dataclass(frozen=True, slots=True)
class Browser:
    chat: str
    username: str
    """The user whose history is here. Empty after the classroom has ended the chat's session."""
    issued_for: str
    """The digest of the session's token when the cookie was issued."""
    issued_at: float
    used_at: float
    ends_at: float | None = NO_END
    """When a short session ends: one of staff, on a device that they have not called their own. None for a
    session of an earlier release, until `retention.py` has decided."""


def digest(secret: str) -> str:
    return sha256(secret.encode(errors="replace")).hexdigest()


def access_of(state: ChatState) -> str:
    return digest(state.access)


def is_staff(session: Session | None) -> bool:
    return session is not None and session.role is not Role.STUDENT


def _with_dialogs(state: ChatState, is_kept: Callable[[Dialog | StoredDraft], bool]) -> ChatState:
    return replace(
        state,
        dialog=state.dialog if state.dialog and is_kept(state.dialog) else None,
        drafts=tuple(filter(is_kept, state.drafts)),
        stored_drafts=tuple(filter(is_kept, state.stored_drafts)),
        repeatable=tuple(filter(is_kept, state.repeatable)),
    )


def _merged(state: ChatState, added: ChatState) -> ChatState:
    """The state with the drafts and the buttons of another, and with its settings unless those are older. An
    open question is not taken over: the user would not expect it."""
    drafts = sorted((*state.drafts, *added.drafts), key=lambda each: each.expires_at)
    kept = {each.origin: each for each in drafts}
    stored = {
        each.origin: each
        for source in (state, added)
        for each in source.stored_drafts
        if each.origin not in kept or kept[each.origin] in source.drafts
    }
    newer = max(added.settings, state.settings, key=lambda each: each.changed_ms)
    return replace(
        state,
        drafts=tuple(kept.values()),
        stored_drafts=tuple(stored.values()),
        repeatable=(*state.repeatable, *added.repeatable)[-REPEATABLE_MAX:],
        settings=replace(newer, language=newer.language or state.settings.language),
        pages_read=state.pages_read | added.pages_read,
        looked_at=dict(
            sorted([*state.looked_at.items(), *added.looked_at.items()], key=lambda each: each[1])
        ),
    )


class Browsers:
    def __init__(self, store: BotStore, timelines: Timelines, clock: Callable[[], float]) -> None:
        self._store = store
        self._database = store.database
        self._timelines = timelines
        self._clock = clock

    # --- cookies ---

    def create(self) -> tuple[Browser, str]:
        """A new chat, and its cookie."""
        cookie, now = secrets.token_urlsafe(COOKIE_BYTES), self._clock()
        browser = Browser(secrets.token_hex(12), "", access_of(ChatState()), now, now)
        self._database.execute(
            f"INSERT INTO browser (adapter, cookie, {_COLUMNS}) VALUES (?, ?, ?, '', ?, ?, ?, ?)",  # noqa: S608
            (ADAPTER, digest(cookie), browser.chat, browser.issued_for, now, now, NO_END),
        )
        return browser, cookie

    def find(self, cookie: str) -> Browser | None:
        """None for an unknown or expired cookie. The first use of a renewed cookie ends the earlier one."""
        key = digest(cookie)
        found = self._select("cookie = ?", key)
        if not found and (found := self._select("next_cookie = ?", key)):
            chat = found[0].chat
            replaced = "cookie = next_cookie, next_cookie = NULL, issued_for = ?, issued_at = ?"
            self._update(chat, replaced, access_of(self._store.load(chat)), self._clock())
            return self.find(cookie)
        return found[0] if found and not self._has_expired(found[0]) else None

    def renew(self, chat: str, *, is_own: bool = False) -> str:
        """A new cookie if somebody has signed in or out, so that a copy of the earlier one is useless.
        Otherwise empty. The earlier one works until the new one is used, because the response can be lost."""
        browser, state = self.of(chat), self._store.load(chat)
        if browser is None or browser.issued_for == access_of(state):
            return ""
        cookie = (WITH_RECORD if state.access else "") + secrets.token_urlsafe(COOKIE_BYTES)
        self._update(chat, "next_cookie = ?", digest(cookie))
        self.set_end(chat, NO_END if is_own else self.end_of(state.session))
        return cookie

    def end_of(self, session: Session | None) -> float:
        """Returns `ends_at` for a session that begins now."""
        return self._clock() + SHORT_SESSION_SECONDS if is_staff(session) else NO_END

    def set_end(self, chat: str, ends_at: float | None) -> None:
        self._update(chat, "ends_at = ?", ends_at)

    def is_short(self, chat: str) -> bool:
        browser = self.of(chat)
        return bool(browser and browser.ends_at)

    def has_reached_end(self, chat: str) -> bool:
        browser = self.of(chat)
        return bool(browser and browser.ends_at and self._clock() >= browser.ends_at)

    def undecided(self) -> list[str]:
        """The chats whose `ends_at` is None."""
        return [each.chat for each in self._select("adapter = ? AND ends_at IS NULL", ADAPTER)]

    def adopt(self, chat: str, cookie: str, issued_at: float) -> None:
        """Accepts the cookie that another process has issued for the chat's current session."""
        self._database.execute(
            f"REPLACE INTO browser (adapter, cookie, {_COLUMNS}) VALUES (?, ?, ?, '', ?, ?, ?, NULL)",  # noqa: S608
            (ADAPTER, digest(cookie), chat, access_of(self._store.load(chat)), issued_at, self._clock()),
        )

    def may_be_copy(self, browser: Browser, state: ChatState, request_id: str) -> bool:
        """Whether the request has the cookie from before a sign-in that another request has just made."""
        is_outdated = bool(state.access) and browser.issued_for != access_of(state)
        is_recent = self._clock() < state.active_at + RENEWAL_SECONDS
        return is_outdated and is_recent and state.handled[-1:] != (request_id,)

    def note_use(self, browser: Browser) -> None:
        if self._clock() - browser.used_at > USE_SECONDS:
            self.set_last_use(browser.chat, self._clock())

    def set_last_use(self, chat: str, seconds: float) -> None:
        self._update(chat, "used_at = max(used_at, ?)", seconds)
        self._store.on_change(chat, None)

    def of(self, chat: str) -> Browser | None:
        return next(iter(self._select("adapter = ? AND chat = ?", ADAPTER, chat)), None)

    def abandoned(self) -> list[str]:
        """The chats that can be deleted."""
        with_cookie = [each.chat for each in self._select("adapter = ?", ADAPTER)]
        return [chat for chat in {*with_cookie, *self._store.chats()} if self.is_abandoned(chat)]

    def is_abandoned(self, chat: str) -> bool:
        browser = self.of(chat)
        if browser is None:
            left_at = self._store.load(chat).active_at if chat.startswith(AWAY) else 0.0
            return left_at < self._clock() - SESSION_SECONDS_MAX
        if self._has_expired(browser):
            return True
        if browser.username or browser.used_at > self._clock() - VISITOR_SECONDS_MAX:
            return False
        state = self._store.load(chat)
        return not (state.session or state.join_token or state.ended_token or state.drafts)

    def _has_expired(self, browser: Browser) -> bool:
        ends = min(browser.used_at + UNUSED_SECONDS_MAX, browser.issued_at + SESSION_SECONDS_MAX)
        return self._clock() >= min(ends, browser.ends_at or ends)

    # --- the user's history ---

    def reader(self, chat: str, username: str) -> str:
        """To whom a message of or for this user belongs. After their session has ended, it is a visitor's."""
        browser = self.of(chat)
        has_ended = browser is not None and not browser.username and username == self._store.username(chat)
        return "" if has_ended else username

    def follow(self, chat: str, session: Session | None, first_id: int = NEWEST) -> None:
        """Gives the chat the history of this user, or of nobody. Idempotent; call it in the chat's turn.

        `first_id` is that of the message that signs the user in. What a visitor has said before is deleted:
        on a shared computer it can be somebody else's.
        """
        browser, username = self.of(chat), session.username if session else ""
        if browser is not None and browser.username != username:
            with self._store.transaction():
                if browser.username:
                    self._put_away(chat, browser.username)
                if session is not None:
                    self._store.history.forget_visitor(chat, first_id)
                    self._store.history.move([""], chat, chat, username)
                    self._take_back(chat, session)
                if not browser.username:  # also if the response with the new cookie is never sent
                    self.set_end(chat, self.end_of(session))
                self._update(chat, "username = ?", username)
            self._timelines.forget_transient(chat)
        self._timelines.reset(chat)

    def _put_away(self, chat: str, username: str) -> None:
        """The language stays, because the next person may not read another. So does a command that waits for
        its user to sign in again, which the core shows to nobody else."""
        state, away = self._store.load(chat), AWAY + username
        waiting = state.waiting.origin if state.waiting else None

        def is_theirs(dialog: Dialog | StoredDraft) -> bool:
            return dialog.username == username and not (dialog.origin and dialog.origin == waiting)

        theirs = _with_dialogs(state, is_theirs)
        self._store.save(away, replace(_merged(self._store.load(away), theirs), active_at=self._clock()))
        left = _with_dialogs(state, lambda dialog: not is_theirs(dialog))
        settings = Settings(state.settings.language)
        self._store.save(chat, replace(left, settings=settings, pages_read={}, looked_at={}))
        self._store.history.move([username], chat, away, username)
        self._store.move_attachments(chat, away)
        self._store.save_notified(away, username, self._store.notified(chat, username))
        self._store.forget_notified(chat, username)

    def _take_back(self, chat: str, session: Session) -> None:
        names = [*session.former_usernames, session.username]
        for other in self._store.history.chats_of(names):
            if other == chat or (browser := self.of(other)) is None or browser.username not in names:
                self._store.history.move(names, other, chat, session.username)
        for name in names:
            away = AWAY + name
            if (left := self._store.load(away)).active_at:
                self._store.save(chat, _merged(self._store.load(chat), with_username(left, session.username)))
                self._store.move_attachments(away, chat)
                if (notified := self._store.notified(away, name)).cursor:
                    self._store.save_notified(chat, session.username, notified)
                self._store.forget_chat(away)

    def _select(self, condition: str, *values: object) -> list[Browser]:
        rows = self._database.execute(f"SELECT {_COLUMNS} FROM browser WHERE {condition}", values)  # noqa: S608
        return [Browser(*row) for row in rows]

    def _update(self, chat: str, assignments: str, *values: object) -> None:
        statement = f"UPDATE browser SET {assignments} WHERE adapter = ? AND chat = ?"  # noqa: S608
        self._database.execute(statement, (*values, ADAPTER, chat))
