"""The sessions of Telegram's Mini App. Each is opened from the session of a chat, and never outlasts it."""

from lms_cluster.errors import lms_error
from protos.command_pb2 import VerifiedLaunch
from storage.state.models.chats import Chat
from storage.state.models.people import Session

LAUNCH_MS = 5 * 60_000
"""How far the time of a launch may be from the nodes' time."""


def chat_session(launch: VerifiedLaunch) -> Session:
    """Only the chat's latest sign-in counts, because the end of an earlier session can still be on its way.
    Raises LmsError."""
    chats = Chat.select().where(Chat.telegram_sha256 == launch.telegram_sha256, Chat.telegram_sha256 != b"")
    latest = chats.order_by(Chat.number.desc()).first()
    session: Session | None = latest and Session.get_or_none(Session.token_sha256 == latest.token_sha256)
    if session is None:
        raise lms_error("CHAT_NOT_SIGNED_IN")
    return session


def was_opened_from(parent: Session, token_sha256: bytes) -> bool:
    return parent_of(token_sha256) == parent.token_sha256


def parent_of(token_sha256: bytes) -> bytes:
    """The token digest of the chat's session; empty unless this is a session of the Mini App."""
    session = Session.get_or_none(Session.token_sha256 == token_sha256)
    return bytes(session.parent_sha256) if session else b""


def require_fresh(launch: VerifiedLaunch, parent: Session, now_ms: int) -> None:
    """A launch from before the chat's sign-in was meant for another account. Raises LmsError."""
    is_superseded = launch.launched_ms <= max(parent.started_ms, parent.launches_after_ms)
    if is_superseded or abs(now_ms - launch.launched_ms) > LAUNCH_MS:
        raise lms_error("LAUNCH_EXPIRED")


def redeem_launch(launch: VerifiedLaunch, token_sha256: bytes, now_ms: int) -> str:
    """Opens the session, and returns its username. The same token gets it again. Raises LmsError."""
    parent = chat_session(launch)
    if not was_opened_from(parent, token_sha256):
        require_fresh(launch, parent, now_ms)
        used = Session.update(launches_after_ms=launch.launched_ms)
        used.where(Session.token_sha256 == parent.token_sha256).execute()
        Session.insert(
            token_sha256=token_sha256,
            user=parent.user_id,
            started_ms=now_ms,
            is_added_device=True,
            parent_sha256=parent.token_sha256,
        ).on_conflict_ignore().execute()
    return parent.user_id


def end_mini_apps(username: str, parent_sha256: bytes) -> None:
    Session.delete().where(Session.user == username, Session.parent_sha256 == parent_sha256).execute()


def revoke_launches(username: str, now_ms: int) -> None:
    """Those of the current second too, since Telegram names no milliseconds."""
    until_ms = now_ms - now_ms % 1000 + 999
    revoked = Session.update(launches_after_ms=until_ms)
    revoked.where(Session.user == username, Session.launches_after_ms < until_ms).execute()
