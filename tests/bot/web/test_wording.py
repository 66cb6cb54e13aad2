"""The page names buttons and titles. It shows no command, no id of an item, and no operator."""

import re
from collections.abc import Container, Iterator

import pytest

from bot.adapters.web import drawing
from bot.core.bad_values import BadValue
from bot.core.i18n import N_, _, using_language
from bot.core.richtext import bold, lines, plain, quote
from bot.core.sentences import CommandName, joined
from tests.bot.web.client import Json, Page
from tests.bot.web.panels import hand_in, overview
from tests.bot.web.room import announce, set_assignment

pytestmark = pytest.mark.slow

INTERNAL = re.compile(r"(?<![^\s(“„])/[a-z]{2,}\b|\b[ACEMNPQRST]\d+\b(?!-)|\bentry \d|operator|Betreiber")
"""The number of a receipt begins with an id."""
READ = {"text", "label", "title", "heading", "details", "note", "facts", "words", "hint", "prompt"}
"""The fields that have words for the user."""
NOT_PRESSED = ("help", "logout", "undo", "audit", "settings:language")
"""The help teaches commands, and the audit log is a list of entries."""
DEPTH = 3


def words_in(value: object, key: str = "") -> Iterator[str]:
    if isinstance(value, str) and key in READ:
        yield value
    elif isinstance(value, list):
        for each in value:
            yield from words_in(each, key)
    elif isinstance(value, dict) and value.get("style") in {"code", "link", "quote"}:
        return  # a line for somebody else to type, an address, or what a user wrote
    elif isinstance(value, dict) and "style" in value:
        titled = value.get("commands", ())
        yield re.sub("/[a-z]+", lambda found: "" if found[0] in titled else found[0], value["text"])
    elif isinstance(value, dict):
        for name, each in value.items():
            if name != "spans" or not value.get("blocks"):
                yield from words_in(each, name)


def buttons_in(value: object) -> Iterator[str]:
    if isinstance(value, dict) and "label" in value and isinstance(value.get("data"), str):
        yield value["data"]
    elif isinstance(value, dict | list):
        for each in value.values() if isinstance(value, dict) else value:
            yield from buttons_in(each)


async def screens(page: Page, queries: Container[str]) -> list[Json]:
    """The overview, and the reply or the place behind each kind of button. No dialog is finished."""
    found, pressed = [await overview(page)], set()
    for _step in range(DEPTH):
        for data in dict.fromkeys(buttons_in(found)):
            kind = re.sub(r"\d+", "", data)
            if kind in pressed or data.startswith((*NOT_PRESSED, "confirm", "pick", "done", "cancel")):
                continue
            pressed.add(kind)
            await page.say(press=data, blocks=True)
            name, _slash, item = (page.last["place"] or {"address": ""})["address"].partition("/")
            if name in queries:
                found.append((await page.act(name, {"item": item} if item else {}))["result"])
            else:
                found.append(page.last)
    return found


@pytest.mark.parametrize("language", ["english", "german"])
async def test_ordinary_replies_and_places_name_nothing_internal(room, language) -> None:
    grace, ada, linus = [await room.open(name) for name in ("grace", "ada", "linus")]
    await announce(grace, "No lecture today.")
    await grace.say("/upload Clocks notify=yes", files=[await grace.upload("clocks.md", b"They tick.")])
    for title in ("Essay", "Talk"):
        await set_assignment(grace, title)
    for student in (ada, linus):
        await hand_in(student)
    await ada.say("/ask instructor Which room?")
    await grace.say("/grade S1 8")
    await grace.say("/release S1")
    found = set()
    for page in (ada, grace):
        await page.say(f"/settings language={language}")
        shown = await screens(page, room.served.adapter.registry.actions)
        assert len(shown) > 25
        notifications = [each for each in page.messages.values() if each["kind"] == "notification"]
        found |= set(filter(INTERNAL.search, words_in([*shown, *notifications])))
    assert not found, "\n".join(found)


def titled(text) -> list[str]:
    return [span["text"] for span in drawing.spans(text) if span.get("commands")]


@pytest.mark.parametrize("language", ["en", "de"])
def test_a_command_has_its_title_only_in_a_sentence_of_the_bot(language) -> None:
    with using_language(language):
        sentence = _("Only {people} can use {command}.", people="…", command=CommandName("/grade"))
        assert titled(plain(sentence)) == ["/grade"]
        assert titled(quote(sentence)) == []
        assert titled(plain(_("Choose the poll in /polls."))) == ["/polls"]
        assert titled(plain(_("Published {item}", item="Implement /login, then /polls."))) == []
        assert titled(plain(_("Start a new round with /quiz practice."))) == []


def test_a_users_words_name_no_command_even_if_they_repeat_a_sentence_of_the_bot() -> None:
    sentence = _("Choose the poll in /polls.")
    typed = sentence.encode().decode()
    assert titled(plain(typed)) == []
    assert titled(plain(_("Published {item}", item=typed))) == []
    assert titled(plain(_("Only {people} can use {command}.", people="…", command="/grade"))) == []


def test_a_command_keeps_its_title_on_the_way_into_a_reply() -> None:
    error = BadValue(N_("Choose the poll in /polls."))
    text = lines(bold(joined((error, "Try /polls."), " ")), _("Published {item}", item=error))
    assert text.plain == "Choose the poll in /polls. Try /polls.\nPublished Choose the poll in /polls."
    assert titled(text) == ["/polls", "/polls"]
