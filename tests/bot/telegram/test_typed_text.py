"""What the apps turn into formatting reaches the bot as it was typed."""

import re
from random import Random

import pytest
from telegram import Message

from bot.adapters.telegram.typed_text import typed_text
from bot.client import LmsClient, LmsError, NewPassword
from tests.bot.telegram.apps import APPS, App, android, delivered, desktop, tdlib
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.course import enter, set_assignment, submissions
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Json, chat_json
from tests.bot.telegram.running import Listener
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

CODE = "x**2 + y**2; def __init__(self)"


def message(text: str, entities: list[Json]) -> Message:
    document = {"message_id": 1, "date": 1, "chat": chat_json(1), "text": text, "entities": entities}
    return Message.de_json(document, None)


def entity(kind: str, offset: int, length: int, **details: str) -> Json:
    return {"type": kind, "offset": offset, "length": length, **details}


def test_the_apps_of_the_tests_remove_markers_each_in_its_own_way() -> None:
    assert delivered(f"🙂 {CODE}", android) == (
        "🙂 x2 + y2; def init(self)",
        [entity("bold", 4, 5), entity("italic", 16, 4)],
    )
    assert delivered(CODE, desktop)[0] == "x**2 + y**2; def init(self)"
    assert delivered("a\n```c\n\tb\n```\nd", android) == ("a\n b\nd", [entity("pre", 2, 2, language="c")])
    assert delivered("a\n```c\nb\n```\nd", tdlib) == ("a\nb\n\nd", [entity("pre", 2, 2, language="c")])
    pieces = [entity("bold", 0, 2), entity("code", 2, 1), entity("bold", 3, 2)]
    assert delivered("**a `b` c**", tdlib) == ("a b c", pieces)


@pytest.mark.parametrize("app", APPS)
@pytest.mark.parametrize(
    "typed",
    [
        CODE,
        "if (a || b || c) return ~~x + ~~y;",
        "👩‍🔬 **𝒳** and 🙂 __é__, `ls` 🙂",
        "**a __b__ c** and **__d__** and ||**e** f||",
        "**a __b** c__",
        "**Call `f()` twice**, **`g` first** and **then `h`**",
        "x**2 + `y` + z**2",
        "**see https://example.org/a and /help now**",
        "`a**b**c` and ``d`` and 2 ** 3",
        "`/submit` fails",
        "* A\n  ```c\n  b;\n  ```\n- ```\n  d;\n  ```\n- E",
        "Why?\n```python\ndef f(*a, **b):\n    return a ** 2 ** b\n```\nThanks",
        "```\n/* a */\n  b\n```\n\n```\nc\n```",
    ],
)
def test_markers_are_restored(app: App, typed: str) -> None:
    assert typed_text([message(*delivered(typed, app))]) == typed


@pytest.mark.parametrize("app", APPS)
def test_no_mixture_of_markers_changes_the_other_characters(app: App) -> None:
    random = Random(1)
    pieces = ("**", "__", "||", "~~", "`", "```", "```py\n", "\n", " ", " ", "a", "é", "🙂", "/x")
    for _ in range(300):
        typed = "a" + "".join(random.choices(pieces, k=12)) + "a"
        restored = typed_text([message(*delivered(typed, app))])
        assert re.sub(r"[\s*_|~`]", "", restored) == re.sub(r"[\s*_|~`]", "", typed)


@pytest.mark.parametrize("kind", ["bold", "code", "pre"])
def test_a_command_that_was_copied_with_its_formatting_is_a_command(kind: str) -> None:
    assert typed_text([message("/grades A1", [entity(kind, 0, 10)])]) == "/grades A1"


def test_invalid_entities_are_ignored() -> None:
    invalid = [entity("bold", 1, 2), entity("code", -1, 3), entity("pre", 2, 99), entity("italic", 2, 0)]
    assert typed_text([message("🙂ab", invalid)]) == "🙂ab"


def test_code_that_an_app_has_split_is_one_block() -> None:
    first = message("See\na = 1", [entity("pre", 4, 5, language="py")])
    second = message("b = 2\nEnd", [entity("pre", 0, 5, language="py")])
    assert typed_text([first, second]) == "See\n```py\na = 1\nb = 2\n```\nEnd"


async def test_captions_and_edits_are_restored(listener: Listener, ada: Person) -> None:
    sent = ada.send_photo(b"photo", caption=CODE)
    await ada.hears(f"heard {CODE}")
    ada.edit(sent, "a || b || c")
    await ada.hears("heard a || b || c")


async def test_an_edited_draft_is_handed_in_as_typed(
    chatting: Chatting, client: LmsClient, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    ada.say("/submit A987")
    await ada.hears("Which assignment?")
    ada.say(f"`{assignment}`")
    sent = ada.say("x**2 + y**3")
    await chatting.handled(ada.edit(sent, CODE))
    await chatting.handled(ada.tap(ada.messages()[-1], "Hand in"))
    assert await submissions(client) == [CODE]


@pytest.mark.usefixtures("chatting")
async def test_a_password_with_markers_is_the_same_everywhere(client: LmsClient, ada: Person) -> None:
    password = "my__long__pass**word**"
    await enter(ada, "ada")
    ada.say("/password")
    ada.say(PEOPLE["ada"].password)
    ada.say(password)
    await ada.hears("That password has formatting")
    await ada.hears("Password changed")
    await client.login("ada", password)
    with pytest.raises(LmsError):
        await client.login("ada", "mylongpassword")
    ada.say("/login ada")
    ada.say(password)
    await ada.hears("Welcome")


@pytest.mark.usefixtures("chatting")
async def test_a_password_that_was_stored_without_its_markers_still_works(
    client: LmsClient, ada: Person
) -> None:
    await client.as_user(await sign_in(client, "ada")).post(
        "0" * 32, NewPassword(old_password=PEOPLE["ada"].password, new_password="mylongsecret")
    )
    ada.say("/login `ada`")
    ada.say("my__wrong__secret")
    await ada.hears("Wrong user name or password")
    ada.say("my__long__secret")
    await ada.hears("Welcome")
    ada.say("/password")
    ada.say("my__long__secret")
    ada.say("another long secret")
    await ada.hears("Password changed")
    await client.login("ada", "another long secret")
