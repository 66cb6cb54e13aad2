"""Unpublished, withdrawn and returning items in a sync."""

import pytest

from bot.client import (
    Announcement,
    Assignment,
    Material,
    NewAnnouncement,
    NewPublication,
    Publication,
    PublicationState,
    Scheduled,
)
from tests.bot.commands.chatting import Chat
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.syncing import check_export, exported_contents, request_id, synced

pytestmark = pytest.mark.slow

BOTH = ["M1", "A1"]


def folder(more: str = "", notes: str = "Herons nest.", opens: str = "now") -> dict[str, str]:
    """`more` is added to both entries."""
    return {
        "course.toml": f"""start = 2026-11-02
[[material]]
file = "notes.md"
opens = "{opens}"
{more}
[[assignment]]
file = "task.md"
points = 5
due = "week 3 fri"
{more}
""",
        "notes.md": f"# Notes\n{notes}",
        "task.md": f"# Count\nCount all the birds on the lake and in the trees. {notes}",
    }


async def visible(student: Chat) -> list[str]:
    return [each.id for kind in (Material, Assignment) for each in await student.lms.get_all(kind)]


async def set_state(staff: Chat, state: PublicationState, *ids: str) -> None:
    await staff.lms.post(
        request_id(), NewPublication(items=[Publication(item_id=x, state=state) for x in ids])
    )


async def test_the_folder_prepares_publishes_and_unpublishes(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    assert "Save unpublished (2)" in await synced(grace, folder("published = false"))
    await check_export(grace)
    await synced(grace, folder("published = false", "Herons nest high."))
    assert (await synced(grace, folder("", "Herons nest high."))).count("write published = true") == 2
    assert await visible(ada) == []
    assert "Publish now (2)" in await synced(grace, folder("published = true", "Herons nest very high."))
    assert await visible(ada) == BOTH
    assert "very high" in (await ada.lms.get(Material, "M1")).text
    assert "Unpublish (2)" in await synced(grace, folder("published = false", "Herons nest very high up."))
    assert await visible(ada) == []
    await set_state(grace, PublicationState.PUBLISHED, *BOTH)
    shown = await synced(grace, folder("published = false", "Herons nest very high up."))
    assert shown.count("It stays published.") == 2
    assert "high up" in (await ada.lms.get(Material, "M1")).text


@pytest.mark.parametrize("more", ["", "published = true"])
@pytest.mark.parametrize("opens", ["now", "week 2"])
async def test_no_change_publishes_what_was_unpublished_in_the_chat(
    chat: Chats, more: str, opens: str
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, folder(more, opens=opens))
    await set_state(grace, PublicationState.UNPUBLISHED, "M1" if opens == "now" else "P1", "A1")
    await check_export(grace)
    for files in (
        folder(more, opens=opens),
        folder(more, "Herons nest high.", opens),
        folder(more, "Herons nest high.", "week 3"),
        folder(more, "Herons nest high.", "now"),
        {"course.toml": "start = 2026-11-02"},
        folder(more, "Herons nest high.", "now"),
    ):
        await synced(grace, files, withdraw=True)
        assert await visible(ada) == []
        assert all(each.awaits_week for each in await grace.lms.get_all(Scheduled))
    assert len(await grace.lms.get_all(Scheduled)) == 1
    assert [each.state for each in await grace.lms.get_all(Assignment)] == [PublicationState.UNPUBLISHED]


@pytest.mark.parametrize("notes", ["Herons nest.", "Herons nest high."])
async def test_a_returning_file_restores_its_item(chat: Chats, notes: str) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, folder())
    await ada.lms.submit(request_id(), "A1", "Seven.", ())
    await synced(grace, {"course.toml": "start = 2026-11-02"}, withdraw=True)
    assert await visible(ada) == []
    assert (await synced(grace, folder(notes=notes))).count("restored") == 2
    assert await visible(ada) == BOTH
    assert notes in (await ada.lms.get(Material, "M1")).text
    assignment = await ada.lms.get(Assignment, "A1")
    assert (assignment.submissions, notes in assignment.instructions) == (1, True)


async def test_only_the_key_restores_what_was_withdrawn_in_the_chat(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, folder())
    await set_state(grace, PublicationState.WITHDRAWN, *BOTH)
    assert (await synced(grace, folder())).count("It stays withdrawn.") == 2
    await synced(grace, folder("published = true"))
    assert await visible(ada) == BOTH


async def test_an_announcement_has_the_same_states(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")

    def files(at: str, more: str = "") -> dict[str, str]:
        return {"course.toml": f'start = 2026-11-02\n[[announcement]]\ntext = "Hi."\nat = "{at}"\n{more}'}

    await synced(grace, files("week 2"))
    await set_state(grace, PublicationState.UNPUBLISHED, "P1")
    await synced(grace, files("week 3"))
    assert (await grace.lms.get(Scheduled, "P1")).awaits_week
    await synced(grace, files("week 3", "published = true"))
    assert not (await grace.lms.get(Scheduled, "P1")).awaits_week

    await grace.lms.post(request_id(), NewAnnouncement(text="No lab."))
    await set_state(grace, PublicationState.UNPUBLISHED, "N1")
    exported = (await exported_contents(grace))["course.toml"].decode()
    assert exported.count("published = false") == 1
    await synced(grace, {"course.toml": exported})
    assert await ada.lms.get_all(Announcement) == []
    await synced(grace, {"course.toml": exported.replace("published = false", "published = true")})
    assert len(await ada.lms.get_all(Announcement)) == 1
