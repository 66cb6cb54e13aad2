"""What is particular to /adduser in a sentence, which can name many people."""

import re

from bot import arguments
from bot.chat import Chat
from bot.core.parsing.stated_passwords import names_password
from protos.texts import search_words, without_umlauts
lazy from bot.understanding.tags import Span
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.values.slot import Job, Row

_ADDRESS = re.compile(r"(?<![\w.+-])[\w.+-]+@[\w-]+(?:\.[\w-]+)+")
_LABELLED = re.compile(
    r"(?<!\ba )(?<!\bno )\b(?i:user ?name|login|netid|benutzername|account(?= \S+ for ))(?: is|:)? "
    r"(?!(?:links?|codes?|details|data|info|credentials|too|please)\b)"
    r"([a-z][\w.-]*\w)(?=[,;)]|\.?$| for | and )"
)
_NAME = re.compile(r"\b(?!and |und )\w(?:(?! (?:and|und|&) )[^,;\n<(|])*(?<=[\w.])")
_TITLES = frozenset({"dr", "prof", "professor", "mr", "mrs", "ms"})


async def with_each_person(probe: Probe, spans: list[Span]) -> list[Span]:
    """Finds the addresses and labelled user names, which a proposal must not replace. Divides a list."""
    text = "" if names_password(probe.source.text) else probe.source.free_text(())
    places = [each.span() for each in _ADDRESS.finditer(text)]
    places += (each.span(1) for each in _LABELLED.finditer(text))
    logins = [Span("username", *place) for place in places]
    found, free = list(logins), probe.source.free_text(logins)
    for span in spans:
        if span.tag == "display_name":
            names = list(_NAME.finditer(free, span.start, span.end))
            is_inverted = len(names) == 2 and " " not in names[0][0] and free[names[0].end()] == ","
            found += [span] if is_inverted else [Span(span.tag, *name.span()) for name in names]
        elif all(span.end <= each.start or each.end <= span.start for each in logins):
            found.append(span)
    return sorted(found, key=lambda span: span.start)


def _logins_of(job: Job, name: str) -> list[str]:
    """The user names and addresses after the name, or before it if the sentence begins with one. If there
    are as many as names, they are in the same order."""
    spans = [span for span in job.spans if span.tag in {"username", "display_name"}]
    names, logins = (
        [job.source.typed(span) for span in spans if span.tag == tag] for tag in ("display_name", "username")
    )
    if len(names) < 2:
        return logins
    if len(names) == len(logins) and len({"@" in login for login in logins}) == 1:
        return [login for owner, login in zip(names, logins, strict=True) if owner == name]
    owner, found = "", []
    for span in reversed(spans) if spans[0].tag == "username" else spans:
        if span.tag == "display_name":
            owner = job.source.typed(span)
        elif owner == name:
            found.append(job.source.typed(span))
    return found


def _proposed_username(job: Job, name: str) -> str:
    """One such as "ada.lovelace", as for an invitation. Somebody with an account gets no second one."""
    words = [word for word in search_words(without_umlauts(name)) if word not in _TITLES]
    namesakes = (user for user in job.source.course.users if user.display_name.lower() == name.lower())
    return next((user.username for user in namesakes), ".".join(words))


def _keeps_username(job: Job, name: str) -> bool:
    """Whether a correction is about the same person, whose user name was given."""
    before, username = (job.source.words.get(each, "") for each in ("display_name", "username"))
    is_same = not before or not set(before.split()).isdisjoint(name.split())
    return bool(username) and is_same and username != _proposed_username(job, before)


async def add_username(job: Job, row: Row) -> None:
    """As in a roster, the user name is by default the beginning of the address. The card shows it."""
    name = row.get("display_name", "")
    if name.islower():
        row["display_name"] = name.title()
    logins = sorted(_logins_of(job, name), key=lambda login: "@" in login)
    if sum("@" in login for login in logins) > 1:  # somebody else could sign in with a wrong one
        logins = []
    if not logins and (_keeps_username(job, name) or name == job.source.words.get("display_name")):
        return
    if not logins:
        row.pop("email", None)
    elif "@" in logins[-1]:
        row["email"] = logins[-1]
    row.pop("username", None)
    usernames = (each.lower().partition("@")[0] for each in (*logins, _proposed_username(job, name)))
    if username := next(filter(arguments.USERNAME.fullmatch, usernames), ""):
        row["username"] = username


async def link_after_sentence(chat: Chat, values: object) -> str | None:
    """A sentence can name many people, so they get sign-in links instead of first passwords."""
    return arguments.NONE if chat.began_plainly else None
