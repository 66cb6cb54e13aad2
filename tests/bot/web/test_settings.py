"""The place Settings, for each role and term."""

import re

import pytest

from bot.settings.course import COURSE_GROUPS
from tests.bot.web.client import Json, Page, Refused, buttons_of, text_of
from tests.bot.web.forms import column, form_of
from tests.bot.web.panels import place
from tests.bot.web.room import set_assignment

pytestmark = pytest.mark.slow


async def rows_of(page: Page) -> dict[str, Json]:
    view = await place(page, "course")
    return {row["title"]: row for group in view["groups"] for row in group["rows"]}


async def commands_of(page: Page) -> set[str]:
    rows = (await rows_of(page)).values()
    return {action["data"].partition(":")[0] for row in rows for action in row["actions"]}


async def confirm_if_asked(page: Page) -> None:
    if any(button["label"] == "Confirm" for button in buttons_of(page.last)):
        await page.press("Confirm")
    assert page.last["kind"] == "saved", page.texts[-1]


async def save(page: Page, line: str) -> None:
    await page.say(line)
    await confirm_if_asked(page)


async def open_form(page: Page, title: str) -> Json:
    (change,) = (await rows_of(page))[title]["actions"]
    await page.post(press=change["data"])
    await page.poll()
    assert form_of(page.last)["stage"] == "asking"
    return page.last


async def send_form(page: Page, values: dict[str, str]) -> None:
    form = form_of(page.last)
    await page.post(line=f"/{form['command']}", pressedOn=page.last["id"], values=dict(form["kept"]) | values)
    await page.poll()


async def test_one_press_opens_the_filled_form_of_each_setting(room) -> None:
    grace = await room.open("grace")
    for setting in (setting for group in COURSE_GROUPS for setting in group.table):
        title = str(setting.short_label)
        before = (await rows_of(grace))[title]["details"]
        assert setting.name not in column(await open_form(grace, title), "isRare")
        await send_form(grace, {setting.name: setting.example})
        await confirm_if_asked(grace)
        assert (await rows_of(grace))[title]["details"] != before
        assert column(await open_form(grace, title), "value")[setting.name] == setting.example
    await set_assignment(grace)
    await open_form(grace, "Weights")
    await send_form(grace, {"groups": "Homework 100: A1", "rules": "minimum A1: 40%"})
    await confirm_if_asked(grace)
    rows = await rows_of(grace)
    assert rows["Weights"]["details"] == ["Homework 100%"]
    assert rows["Rules"]["details"][0].startswith("Essay: ")
    assert column(await open_form(grace, "Rules"), "value").keys() == {"groups", "rules"}


async def test_the_page_follows_a_new_title_and_time_zone_and_their_undoing(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    before = ada.chat["course"]

    async def shown() -> tuple[str, str, str]:
        snapshot, manifest = await ada.request("GET", "api/chat"), await ada.request("GET", "manifest.json")
        return snapshot["course"], manifest["name"], snapshot["zones"]["course"]

    assert column(await open_form(grace, "Title"), "value") == {"title": before, "zone": "UTC"}
    await send_form(grace, {"title": "Soils 2"})
    await confirm_if_asked(grace)
    await open_form(grace, "Time zone")
    await send_form(grace, {"zone": "Atlantis"})
    assert "no time zone “Atlantis”" in column(grace.last, "error")["zone"]
    await send_form(grace, {"zone": "new york"})
    assert "No deadline moves" in text_of(grace.last)
    await grace.press("Confirm")
    assert await shown() == ("Soils 2", "Soils 2", "America/New_York")
    await grace.press("Undo")
    assert await shown() == ("Soils 2", "Soils 2", "UTC")


async def test_a_bad_value_is_named_at_its_field_and_the_others_stay(room) -> None:
    grace = await room.open("grace")
    for values, wrong in (
        ({"days": "many", "max": "2"}, "days"),
        ({"days": "3", "max": "-2"}, "max"),
        ({"max": "2"}, "days"),
    ):
        await open_form(grace, "Late days")
        await send_form(grace, values)
        assert (column(grace.last, "error").keys(), column(grace.last, "value")) == ({wrong}, values)


async def test_each_role_gets_the_buttons_that_it_may_use(room) -> None:
    root, grace, tom = await room.open("root"), await room.open("grace"), await room.open()
    assert await commands_of(root) == {"course", "newterm", "contact", "tutor"}
    await root.say("/adduser tom assistant Tom")
    await root.say("purple walrus tom")
    await tom.sign_in("tom", "purple walrus tom")
    assert (await rows_of(tom)).keys() == (await rows_of(grace)).keys()
    assert await commands_of(tom) == set()
    await save(grace, "/assistants tom allow=assignments")
    tom = await room.open()
    await tom.sign_in("tom", "purple walrus tom")
    assert await commands_of(tom) == {"latedays", "regradewindow", "weights", "letters", "scale"}
    await open_form(tom, "Late days")
    await send_form(tom, {"days": "2"})
    await confirm_if_asked(tom)
    with pytest.raises(Refused):
        await place(await room.open("ada"), "course")


async def test_a_past_term_shows_its_own_rules_and_changes_none(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")

    async def header(page: Page) -> tuple[str, str]:
        screen = await page.request("GET", "api/overview?fresh=1")
        return screen["term"], screen["pastTerm"]

    assert await header(grace) == await header(ada) == ("", "")
    await save(grace, "/latedays 3")
    await save(grace, "/newterm Spring 2038-02-15 2037-09-14")
    await save(grace, "/latedays 5")
    assert await header(grace) == ("Spring", "")
    await grace.say("/term 1")
    rows = await rows_of(grace)
    (past,) = rows["Term"]["details"]
    assert (await header(grace), await header(ada)) == (("Spring", past), (past, ""))
    assert rows["Late days"]["details"] == ["3 days"]
    assert await commands_of(grace) == {"term"}
    students = await place(grace, "progress")
    assert {"latedays", "term:current"} <= {button["data"] for button in students["buttons"]}

    # A typed change is for the current term, and takes no value from the past one.
    await save(grace, "/latedays max=2")
    await grace.say("/term current")
    assert (await rows_of(grace))["Late days"]["details"] == ["5 days"]


async def test_my_settings_are_those_of_the_chat_for_staff_too(room) -> None:
    grace = await room.open("grace")
    await grace.say("settings")
    assert text_of(await grace.say("my settings")).startswith("Settings of this chat")


async def test_the_word_settings_means_those_in_the_bar_and_offers_the_others_once(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    for page, words, headline, offered in (
        (grace, "settings", "Course settings", ["Your notifications and language"]),
        (grace, "show my settings", "Settings of this chat", ["Course settings"]),
        (ada, "settings", "Settings of this chat", []),
    ):
        reply = await page.say(words)
        labels = [button["label"] for button in buttons_of(reply)]
        assert text_of(reply).startswith(headline), words
        assert [label for label in labels if re.search("[Ss]ettings|notifications", label)] == offered, words
