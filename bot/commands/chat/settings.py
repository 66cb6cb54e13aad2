"""/settings for one chat, which the bot stores."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.time_zones import zone_named
from bot.chat import Chat
from bot.client import LmsError, NewMailSetting
from bot.commands.chat import router
from bot.commands.chat.session import ACCOUNT_SECONDS
from bot.core.bad_values import BadValue
from bot.core.blocks import Facts, Listing, Row, facts, rearranged
from bot.core.chat_state import Settings
from bot.core.command import Present
from bot.core.date_reader import read_clock_time
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Arg, Option
from bot.core.declarations.inputs import Column, Input, Kind, Rows
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS, EVERYONE, STAFF
from bot.core.i18n import (
    LANGUAGES,
    N_,
    _,
    current_language,
    knows_browser_zone,
    words_in_all_languages,
)
from bot.core.messages import Button, Reply
from bot.core.phrases import shorten
from bot.replies import button, card
from protos.errors import ERRORS
from protos.rules.mail_addresses import is_mailable

_TOPICS = {
    "materials": N_("new materials"),
    "assignments": N_("new assignments and extensions"),
    "grades": N_("grades and regrades"),
    "answers": N_("answers to my questions"),
    "announcements": N_("announcements to everyone"),
    "reminders": N_("due date reminders"),
    "polls": N_("polls in lectures"),
    "submissions": N_("submissions and regrade requests"),
    "questions": N_("questions to instructors"),
}
TOPIC_NAMES = {
    "materials": N_("materials"),
    "assignments": N_("assignments"),
    "grades": N_("grades"),
    "answers": N_("answers"),
    "announcements": N_("announcements"),
    "reminders": N_("reminders"),
    "polls": N_("polls"),
    "submissions": N_("submissions"),
    "questions": N_("questions"),
}
"""The single words that users type."""

_ALL_WORDS = words_in_all_languages(N_("all"))
_OFF_WORDS = words_in_all_languages(N_("off"))
_COURSE = "course"
_COURSE_WORDS = words_in_all_languages(N_("course"))
_AUTO_WORDS = words_in_all_languages(N_("auto"))
_LANGUAGE_WORDS = {"en": words_in_all_languages(N_("english")), "de": words_in_all_languages(N_("german"))}
"""The names of each language in all languages, by tag."""

TOPIC_OF = {word: topic for topic, name in TOPIC_NAMES.items() for word in words_in_all_languages(name)}
_LANGUAGE_OF = {word: tag for tag, words in _LANGUAGE_WORDS.items() for word in words}


def _topics(word: str) -> tuple[str, ...]:
    found = word.lower().replace(",", " ").split()
    if len(found) == 1 and found[0] in _ALL_WORDS:
        return tuple(_TOPICS)
    if len(found) == 1 and found[0] in arguments.NONE_WORDS:
        return ()
    for name in found:
        if name not in TOPIC_OF:
            raise BadValue(
                _(
                    "“{word}” is not a topic. Choose all, none, or topics from this list: {topics}.",
                    word=shorten(name),
                    topics=", ".join(str(name) for name in TOPIC_NAMES.values()),
                )
            )
    meant = {TOPIC_OF[name] for name in found}
    return tuple(topic for topic in _TOPICS if topic in meant)


def _continues_topics(_: str, word: str) -> bool:
    """Whether `word` continues `mute=grades, answers`."""
    return all(name in TOPIC_OF for name in word.lower().replace(",", " ").split())


def _hours(word: str) -> tuple[str, str]:
    """Reads `22:00-07:00` and `22-7`; off gives two empty strings."""
    if word.strip().lower() in _OFF_WORDS:
        return "", ""
    begin, end = (*word.strip().split("-", 1), "")[:2]
    found = _time_of_day(begin), _time_of_day(end)
    if not all(found) or found[0] == found[1]:
        raise BadValue(_("“{word}” is not a time range. Use 22:00-07:00, or off.", word=shorten(word)))
    return found


def _continues_hours(begin: str, word: str) -> bool:
    """Whether `word` continues `quiet=22:00 - 07:00`."""
    return word.startswith("-") or (begin.endswith("-") and bool(_time_of_day(word)))


def _digest(word: str) -> str:
    if word.strip().lower() in _OFF_WORDS:
        return ""
    at = _time_of_day(word)
    if not at:
        raise BadValue(_("“{word}” is not a time of day. Use 18:00, or off.", word=shorten(word)))
    return at


def _zone(word: str) -> str:
    """A name of the tz database, _COURSE, or empty for automatic."""
    wanted = word.strip()
    if wanted.lower() in _COURSE_WORDS:
        return _COURSE
    if wanted.lower() in _AUTO_WORDS:
        return ""
    return zone_named(word)


def _language(word: str) -> str:
    """A language tag, or empty for automatic."""
    typed = word.strip().lower()
    if typed in _AUTO_WORDS:
        return ""
    tag = _LANGUAGE_OF.get(typed, typed)
    if tag not in LANGUAGES:
        raise BadValue(
            _(
                "“{word}” is not an available language. Choose {known}, or auto.",
                word=shorten(word),
                known=", ".join(LANGUAGES),
            )
        )
    return tag


_MUTED_ROW = Rows(
    (Column(N_("Muted notifications"), Kind.SEVERAL, _topics, tuple(_TOPICS.items())),),
    lambda word: [[" ".join(_topics(word))]],
    lambda rows: rows[0][0],
)
_QUIET_ROW = Rows(
    (Column(N_("Start time"), Kind.TIME, _digest), Column(N_("End time"), Kind.TIME, _digest)),
    lambda word: [_hours(word)],
    lambda rows: "-".join(rows[0]),
)
_DIGEST_ROW = Rows(
    (Column(N_("Daily digest"), Kind.TIME, _digest),), lambda word: [[_digest(word)]], lambda rows: rows[0][0]
)


async def _present(chat: Chat, values: object) -> Present:
    settings = chat.settings
    return Present(
        {
            "mute": ", ".join(str(TOPIC_NAMES[topic]) for topic in settings.muted),
            "quiet": f"{settings.quiet_from}-{settings.quiet_until}" if settings.quiet_from else "",
            "zone": settings.time_zone,
            "language": settings.language or "auto",
            "digest": settings.digest_at,
            "weekly": "yes" if settings.weekly else "",
        }
    )


class SettingsArgs(TypedDict):
    mute: tuple[str, ...] | None
    quiet: tuple[str, str] | None
    zone: str | None
    language: str | None
    digest: str | None
    weekly: bool | None
    mail: bool | None
    device: str | None


@router.command(
    "settings",
    N_("notifications, time zone and language of this chat"),
    "/settings quiet=22:00-07:00 zone=Europe/Berlin",
    EVERYONE,
    Arg(
        "mute",
        N_("Which notifications do you want to mute? all, none, or topics separated by commas."),
        parse=_topics,
        goes_on=_continues_topics,
        required=False,
        label=N_("Muted notifications"),
        input=Input(Kind.LINE, rows=_MUTED_ROW),
        hint=N_("Topics separated by commas, such as materials, reminders. Or all."),
        none_word="none",
        meaning=Meaning(Sort.LIST, separator=","),
    ),
    Arg(
        "quiet",
        N_("When are your quiet hours? For example 22:00-07:00, or off."),
        parse=_hours,
        goes_on=_continues_hours,
        required=False,
        label=N_("Quiet hours"),
        input=Input(Kind.LINE, rows=_QUIET_ROW),
        none_word="off",
        meaning=Meaning(Sort.HOURS),
    ),
    Arg(
        "zone",
        N_("Which time zone? For example Europe/Berlin, course, or auto."),
        parse=_zone,
        required=False,
        label=N_("Time zone"),
        hint=N_("For example Europe/Berlin. Leave it empty for that of this browser."),
        none_word="auto",
        meaning=Meaning(Sort.ZONE),
    ),
    Arg(
        "language",
        N_("Which language? en, de, or auto."),
        parse=_language,
        required=False,
        label=N_("Language"),
        input=Input(Kind.CHOICE, (("auto", N_("Automatic")), *LANGUAGES.items())),
    ),
    Arg(
        "digest",
        N_("When do you want a daily digest? For example 18:00, or off."),
        parse=_digest,
        required=False,
        label=N_("Daily digest"),
        input=Input(Kind.LINE, rows=_DIGEST_ROW),
        none_word="off",
        meaning=Meaning(Sort.TIME),
    ),
    replace(
        arguments.switch(
            "weekly",
            N_("Do you want an overview of what is due, every Monday? yes or no."),
            N_("Overview on Mondays"),
        ),
        named=False,
    ),
    Option("mail", N_("Do you want unseen notifications by e-mail? on or off."), parse=arguments.on_or_off),
    ButtonOption("device"),  # a page opens its place instead
    aside=True,
    present=_present,
    only_shows=lambda chat, values: values["mail"] is None and _changed(chat, values) == chat.settings,
    title=N_("Your settings"),
)
async def change_settings(chat: Chat, values: SettingsArgs) -> Reply:
    if values["mail"] is not None:
        if not chat.ways.mail:
            raise BadValue(_(ERRORS["MAIL_OFF"][1]))
        if not chat.signed_in:
            raise BadValue(_("Please sign in first."))
        await chat.lms.post(chat.request_id, NewMailSetting(on=values["mail"]))
    before = chat.settings
    changed = _changed(chat, values)
    if changed.time_zone == _COURSE:
        changed = replace(changed, time_zone=chat.calendar.course_zone.key if knows_browser_zone() else "")
    # First, because the reply has to be in the new language.
    chat.change_settings(changed)
    headline = _("Settings of this chat") if changed == before else _("Changed the settings of this chat")
    mail_lines, mail_buttons = await _mail_setting(chat)
    shown, steps = _facts(chat, changed), _next_steps(changed)
    rows = [
        Row(fact.label, [fact.value.plain], actions=[step] if step else [], action_label=verb)
        for fact, step, verb in zip(shown.facts, steps, _verbs(changed), strict=True)
    ]
    device_lines, device_rows = _ways_to_device(chat)
    content = rearranged(shown, in_page=[Listing([*device_rows, *rows])])
    course = [button(_("Course settings"), "course")] if chat.roles & (STAFF | ADMINISTRATORS) else []
    buttons = [*steps, *mail_buttons, *course, *(row.button for row in device_rows)]
    return card(headline, content, *mail_lines, *device_lines, buttons=[*filter(None, buttons)])


def _ways_to_device(chat: Chat) -> tuple[list[str], list[Row]]:
    """A page gets a row that opens the place "This device", and any other chat a line with its address."""
    if not chat.signed_in:
        return [], []
    if chat.incoming.draws_blocks:
        title, details = _("This device"), _("Install the app, get notifications, read offline")
        return [], [Row(title, [details], button=button(title, "settings", "device=yes"))]
    line = _(
        "For the app, its notifications and offline reading, open this on your phone: {url}",
        url=f"{chat.services.web_url}#device",
    )
    return [line] if chat.services.web_url else [], []


async def _mail_setting(chat: Chat) -> tuple[list[str], list[Button]]:
    """It belongs to the person, so the nodes have it. The other settings work without them."""
    if not (chat.ways.mail and chat.signed_in):
        return [], []
    try:
        async with asyncio.timeout(ACCOUNT_SECONDS):
            user = await chat.lms.account()
    except LmsError, TimeoutError:
        return [], []
    if not is_mailable(user.email):
        return [_("No e-mail: the class list has no usable address for you. Ask an administrator.")], []
    if user.email_unproved:
        return [_("No e-mail: your address is not confirmed. Ask an administrator for an invitation.")], []
    if user.unsubscribed:
        return [_("No notifications by e-mail.")], [button(_("Notify me by e-mail"), "settings", "mail=on")]
    line = _("Notifications that you have not seen are mailed to {address}.", address=user.email)
    follows = _("E-mail follows only the chat whose settings you changed last.")
    off = button(_("Turn off e-mail"), "settings", "mail=off")
    return [line, follows], [off.in_page, replace(off, label=_("No e-mail")).outside_page]


def _facts(chat: Chat, settings: Settings) -> Facts:
    zone, now = chat.calendar.zone.key, chat.calendar.absolute(chat.calendar.now())
    language = LANGUAGES[current_language()]
    muted = ", ".join(str(_TOPICS[topic]) for topic in settings.muted)
    quiet = _(
        "{begin} to {end}; notifications are sent afterwards",
        begin=settings.quiet_from,
        end=settings.quiet_until,
    )
    digest = _("at {at}; due date reminders are still sent immediately", at=settings.digest_time)
    return facts(
        (_("Language"), language if settings.language else _("{name} (automatic)", name=language)),
        (
            _("Time zone"),
            _("{name} (now {now})", name=zone, now=now)
            if settings.time_zone
            else _("{name}, as in this browser (now {now})", name=zone, now=now)
            if knows_browser_zone()
            else _("{name}, as for the course (now {now})", name=zone, now=now),
        ),
        (_("Muted"), muted) if muted else (_("Notifications"), _("all are on")),
        (_("Quiet hours"), quiet if settings.quiet_from else _("off")),
        (_("Daily digest"), digest if settings.digest_at else _("off")),
        (_("Weekly overview"), _("Mondays at 8:00") if settings.weekly else _("off")),
    )


def _changed(chat: Chat, values: SettingsArgs) -> Settings:
    """The settings with the new values. None keeps the old value, as does a sentence that asks for the
    language which the chat has automatically."""
    settings, language = chat.settings, values["language"]
    if language is None or (chat.began_plainly and language == current_language()):
        language = settings.language
    quiet_from, quiet_until = values["quiet"] or (settings.quiet_from, settings.quiet_until)
    return replace(
        settings,
        quiet_from=quiet_from,
        quiet_until=quiet_until,
        muted=settings.muted if values["mute"] is None else values["mute"],
        time_zone=settings.time_zone if values["zone"] is None else values["zone"],
        language=language,
        digest_at=settings.digest_at if values["digest"] is None else values["digest"],
        weekly=settings.weekly if values["weekly"] is None else values["weekly"],
    )


def _next_steps(settings: Settings) -> Sequence[Button | None]:
    """One for each of `_facts`. Another time zone has to be typed."""
    other = _other_language()
    switches = [
        (LANGUAGES[other], f"language={other}"),
        (_("Unmute"), "mute=none") if settings.muted else (_("Mute"), "mute=all"),
        (_("No quiet hours"), "quiet=off")
        if settings.quiet_from
        else (_("Quiet from 22:00 to 7:00"), "quiet=22-7"),
        (_("No daily digest"), "digest=off")
        if settings.digest_at
        else (_("Daily digest at 18:00"), "digest=18"),
        (_("No weekly overview"), "weekly=no")
        if settings.weekly
        else (_("Overview on Mondays"), "weekly=yes"),
    ]
    language, *others = (button(label, "settings", option) for label, option in switches)
    to_browser = button(_("Use this browser's time zone"), "settings", "zone=auto")
    return [language, to_browser if settings.time_zone and knows_browser_zone() else None, *others]


def _verbs(settings: Settings) -> list[str]:
    """Says what each of `_next_steps` does. Beside a setting, its label would read like the state."""
    switches = settings.quiet_from, settings.digest_at, settings.weekly
    language = _("Switch to {language}", language=LANGUAGES[_other_language()])
    return [language, "", "", *(_("Turn off") if is_on else _("Turn on") for is_on in switches)]


def _other_language() -> str:
    return next(tag for tag in LANGUAGES if tag != current_language())


def _time_of_day(word: str) -> str:
    """Returns the time as "HH:MM", or an empty text if it is invalid."""
    at = read_clock_time(word)
    return "" if at is None else f"{at:%H:%M}"
