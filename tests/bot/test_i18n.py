"""Texts are translated as they are shown, into the language of the chat."""

import ast
import asyncio
import re
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest
from babel.messages.catalog import Catalog
from babel.messages.pofile import read_po

import bot
from bot import arguments
from bot.arguments import total_rules
from bot.client import Recipient
from bot.commands.people import link_slips
from bot.content.tables import roster_statuses
from bot.core.bad_values import BadValue
from bot.core.chat_state import ChatState, Session, Settings, using_locale
from bot.core.errors import LmsError
from bot.core.i18n import LANGUAGES, N_, _, current_language, ngettext, translation, using_language
from bot.core.messages import Incoming, Reply, Role
from bot.core.registry import Registry
from bot.core.richtext import bold, lines, plain
from bot.core.turn.conversation import ChatConversation
from bot.tools import generate
from tests.bot.catalog import catalog, forms, placeholders
from tests.bot.place import Chatting, Place, as_shown

BOT = Path(bot.__file__).parent
TRANSLATED = [language for language in LANGUAGES if language != "en"]


CANCEL = N_("Cancel")


def test_a_phrase_is_said_in_the_language_spoken_when_it_is_read() -> None:
    with using_language("de"):
        assert str(CANCEL) == "Abbrechen"
    assert str(CANCEL) == "Cancel"


def test_a_phrase_keeps_its_values_until_it_is_said() -> None:
    prompt = N_("When is it due ({zone})? For example 30 nov 18:00, fri 18:00 or +7d.", zone="Europe/Berlin")
    assert str(prompt).startswith("When is it due (Europe/Berlin)?")
    with using_language("de"):
        assert "(Europe/Berlin)" in str(prompt)
        assert str(prompt) != prompt.message


def test_text_is_made_of_phrases_as_of_words() -> None:
    with using_language("de"):
        assert lines(bold(N_("Done")), CANCEL, "x").plain == "Fertig\nAbbrechen\nx"


def test_one_and_many_follow_the_language() -> None:
    assert [ngettext("{count} attempt", "{count} attempts", count) for count in (0, 1, 2)] == [
        "0 attempts",
        "1 attempt",
        "2 attempts",
    ]
    with using_language("de"):
        assert ngettext("{count} attempt", "{count} attempts", 1) == "1 Versuch"
        assert ngettext("{count} attempt", "{count} attempts", 2) == "2 Versuche"


@pytest.mark.parametrize(
    ("wanted", "found"),
    [
        (("de",), "de"),
        (("de-AT",), "de"),
        (("DE_ch",), "de"),
        (("", "de"), "de"),
        (("en", "de"), "en"),
        (("xx", "de"), "de"),
        (("xx",), "en"),
        ((), "en"),
        (("../../etc",), "en"),
    ],
)
def test_the_first_language_that_there_is_is_spoken(wanted: tuple[str, ...], found: str) -> None:
    with using_language(*wanted):
        assert current_language() == found


def test_what_somebody_typed_is_never_read_as_a_place_to_fill() -> None:
    assert _("Open {item}", item="{other} {0}") == "Open {other} {0}"


async def test_tasks_inherit_the_language_and_do_not_change_it_for_others() -> None:
    async def say(language: str) -> str:
        with using_language(language):
            await asyncio.sleep(0)
            return await asyncio.create_task(_cancel())

    assert list(await asyncio.gather(say("de"), say("en"))) == ["Abbrechen", "Cancel"]
    assert current_language() == "en"


async def _cancel() -> str:
    await asyncio.sleep(0)
    return str(CANCEL)


async def test_a_chat_is_spoken_to_in_the_language_that_its_place_tells(tmp_path: Path) -> None:
    chatting = Chatting(tmp_path)
    [english] = await chatting.say("/nothing")
    [german] = as_shown(await chatting.hear(replace(chatting.incoming("/nothing"), language="de-DE")))
    assert english != german
    # A tap or a line that tells none is answered in the language known of the chat.
    assert await chatting.say("/nothing") == [german]


async def test_a_chat_that_chooses_its_language_gets_its_menu_anew_and_keeps_to_its_choice() -> None:
    place = Place()
    incoming = Incoming("place", "c1", "1", language="en")
    conversation = ChatConversation(
        Registry(), place, incoming, ChatState(Session("token", "ada", Role.STUDENT))
    )
    with using_language("en"):
        conversation.change_settings(Settings(quiet_from="22:00", quiet_until="07:00"))
        await conversation.send(Reply(plain("Changed.")))
        conversation.change_settings(replace(conversation.settings, language="de"))
        await conversation.send(Reply(plain("Changed.")))
        assert [reply.menu for _, reply in place.said] == [None, {Role.STUDENT}]
        assert str(CANCEL) == "Abbrechen"
    with using_locale(replace(conversation.state, language="en")):
        assert current_language() == "de"


@pytest.mark.parametrize(
    ("failure", "said"),
    [
        (
            LmsError("UNAVAILABLE", "NO_QUORUM", ""),
            "Die Kursserver sind gerade nicht verfügbar. Nichts wurde gespeichert.",
        ),
        (LmsError("UNKNOWN", "OUTCOME_UNKNOWN", ""), "Ich konnte nicht bestätigen, dass es gespeichert ist."),
        (LmsError("UNAUTHENTICATED", "SESSION_ENDED", ""), "Deine Sitzung ist zu Ende."),
        (LmsError("INTERNAL", "", "disk on fire"), "Bei uns ist etwas schiefgegangen"),
        (
            LmsError("RESOURCE_EXHAUSTED", "", N_("Too many questions"), retry_after=360.0),
            "Zu viele Fragen; versuch es in 6 min wieder.",
        ),
        (LmsError("NOT_FOUND", "", "Nobody foresaw {this}."), "Nobody foresaw {this}."),
        (
            LmsError("INVALID_ARGUMENT", "", "", {"assignment": N_("must not be empty")}),
            "Assignment: darf nicht leer sein",
        ),
    ],
    ids=lambda value: value.code if isinstance(value, LmsError) else "",
)
async def test_what_fails_is_told_in_german(tmp_path: Path, failure: LmsError, said: str) -> None:
    chatting = Chatting(tmp_path)
    await chatting.sign_in("ada")
    await chatting.hear(replace(chatting.incoming("/submit A1 Ein Text."), language="de"))
    chatting.classroom.failures.append(failure)
    assert (await chatting.press("Bestätigen"))[0].startswith(said)


async def test_answers_can_be_typed_in_every_language(tmp_path: Path) -> None:
    chatting = Chatting(tmp_path)
    await chatting.sign_in("ada")
    await chatting.say("/submit A1")
    await chatting.say("", "essay.txt")
    await chatting.say("fertig")
    assert await chatting.say("bestätigen") == ["Done: submit A1 None essay.txt"]


# --- the catalogs ---


@pytest.fixture(scope="module")
def texts(tmp_path_factory: pytest.TempPathFactory) -> Catalog:
    """Every text of the code."""
    template = tmp_path_factory.mktemp("catalogs") / "homeroom.pot"
    generate.extract_texts(template)
    with template.open("rb") as opened:
        return read_po(opened)


@pytest.mark.slow
@pytest.mark.parametrize("language", TRANSLATED)
def test_every_text_is_translated_and_no_other(language: str, texts: Catalog) -> None:
    translated = {message.id for message in catalog(language) if all(forms(message.string))}
    assert translated == {message.id for message in texts if message.id}, "run `python -m bot.tools.generate`"


@pytest.mark.parametrize("language", TRANSLATED)
def test_the_bot_shows_every_translation_of_the_catalog(language: str) -> None:
    simple = {each.id: each.string for each in catalog(language) if each.id and not each.pluralizable}
    with using_language(language):
        assert {text: translation(text) for text in simple} == simple


@pytest.mark.parametrize("language", TRANSLATED)
def test_a_translation_has_the_placeholders_of_its_text(language: str) -> None:
    for message in catalog(language):
        originals, translations = forms(message.id), forms(message.string)
        # The singular may leave the number out.
        assert placeholders(translations[-1]) == placeholders(originals[-1]), originals
        assert all(placeholders(each) <= placeholders(originals[-1]) for each in translations), originals


@pytest.mark.slow
def test_every_placeholder_is_given_a_value() -> None:
    for place, call in _calls():
        given = {keyword.arg for keyword in call.keywords}
        if None in given:
            continue
        for text in (arg.value for arg in call.args if isinstance(arg, ast.Constant)):
            assert isinstance(text, str), place
            assert placeholders(text) <= given | {"count"}, f"{place}: {text}"
        assert "count" not in given or (isinstance(call.func, ast.Name) and call.func.id == "_"), place


@pytest.mark.slow
def test_no_text_is_an_f_string_which_has_no_translation() -> None:
    for place, call in _calls():
        assert not any(isinstance(arg, ast.JoinedStr) for arg in call.args), place


@cache
def _calls() -> list[tuple[str, ast.Call]]:
    """Every text that is marked for translation."""
    calls = []
    for path in BOT.rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text("utf-8"))):
            match node:
                case ast.Call(func=ast.Name(id="_" | "ngettext" | "unless_zero" | "N_")) if (
                    path.name != "i18n.py"
                ):
                    calls.append((f"{path.name}:{node.lineno}", node))
    return calls


def test_a_lazy_text_shows_itself_in_english_to_programmers() -> None:
    assert repr(N_("Done")) == "N_('Done')"


# --- nothing is said in English alone ---

NOT_SHOWN = {
    *("field limit", "end of data", "nobody is signed in", "words alone", "The course says otherwise:"),
    *("today evening ", "jumbled sentence", "img svg math video audio object embed iframe"),
    *("this week", "next week", "this weekend", "this month"),
    *("diese woche", "nächste woche", "am wochenende", "diesen monat"),
    "the my for der die das mein meine fuer",
    "a an the it is are",
    *("upper center", "first name", "last name"),
    "remove|delete|drop|discard|leave out|take out|entferne|entfernen|lösche?|löschen",
    "(correct|right|richtig|korrekt|lösung|solution|key$|answer key|answers?$|antwort$)",
}
"""Compared with what libraries, servers and people say."""
OF_EXCEPTIONS = {"ambiguous number", "more than two decimals"}
"""Their callers word the problem for people."""
OF_CANVAS = {
    "SIS User ID",
    "SIS Login ID",
    "Points Possible",
    "Current Score",
    "Current Grade",
    "Homeroom total",
}
IN_GAPS = {"does not change", "equally fast"}
"""Choices for a gap in an English sentence of the materials."""
IN_FILES = {
    "(read only)",
    "Current Points at export",
    '<meta charset="utf-8">\n',
    link_slips.HEAD,
    *roster_statuses.WORDS.values(),
    "ID number",
    "Mac Roman",
    "Email address",
    "Full name",
    "course.toml, late_days",
    "course.toml, letters",
    *("[end group]", "[fixed order]", "[as written]", "% at once"),
    *total_rules.EXAMPLES.values(),
    *total_rules.SHORT_FORMS.values(),
}
"""The same in every language."""


@pytest.mark.slow
def test_every_text_in_the_commands_is_marked_for_translation() -> None:
    content = "files reading tables quiz_formats course_folder autograder submission_archives"
    packages = ["commands", "core", "arguments", *(f"content/{each}" for each in content.split())]
    assert all((BOT / each).is_dir() for each in packages)
    sources = {path for each in packages for path in (BOT / each).rglob("*.py")}
    sources |= {*(BOT / "replies").glob("*.py"), BOT / "notifications/event_messages.py", BOT / "chat.py"}
    exempt = NOT_SHOWN | OF_EXCEPTIONS | OF_CANVAS | IN_GAPS | IN_FILES
    for path in sources:
        for line, words in _unmarked(ast.parse(path.read_text("utf-8"))):
            if words not in exempt and not words.startswith("/"):
                assert not re.search(r"[a-z]{2,},? [a-z]{2,}", words, re.IGNORECASE), (
                    f"{path.name}:{line} does not mark “{words}” for translation"
                )


def _unmarked(tree: ast.Module) -> Iterator[tuple[int, str]]:
    """Literals but for those that programmers read: docstrings, logs, messages of errors, patterns, tags."""
    passed_over: set[ast.AST] = set()
    for node in ast.walk(tree):
        match node:
            case ast.Expr(value=ast.Constant()):
                passed_over.add(node.value)
            case ast.Call(func=ast.Name(id="_" | "N_" | "ngettext" | "unless_zero")):
                passed_over.update(node.args)
            case ast.Call(
                func=ast.Name(
                    id="ValueError" | "RuntimeError" | "TypeError" | "any_of" | "words_of" | "Reader"
                )
                | ast.Attribute(value=ast.Name(id="re"), attr="compile")
                | ast.Attribute(value=ast.Name(id="log"))
                | ast.Attribute(attr="xpath")
            ):
                passed_over.update(part for arg in node.args for part in ast.walk(arg))
    for node in ast.walk(tree):
        match node:
            case ast.Constant(value=str(words)) if node not in passed_over:
                yield node.lineno, words


@pytest.mark.parametrize("word", ["instructor", "Lehrkraft", " LEHRKRAFT "])
def test_values_can_be_typed_in_every_language(word: str) -> None:
    assert arguments.recipient(word) is Recipient.INSTRUCTOR
    assert arguments.yes_or_no("ja")
    assert not arguments.yes_or_no("no")
    with pytest.raises(BadValue):
        arguments.yes_or_no("jein")
