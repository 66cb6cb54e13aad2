"""The declarations agree with the contract, the manual, and the origins that a release has stored."""

import json
from dataclasses import fields, replace
from pathlib import Path

import pytest

from bot.client import AssignmentRules, NewMaterial, Origin, QuizSettings
from bot.content.course_folder.origins import remembered
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.materials import MATERIAL_SETTINGS
from bot.settings.quizzes import QUIZ_SETTINGS
from bot.settings.table import SettingTable
from bot.tools.generate import full_registry
from bot.tools.settings_page import SETTINGS_PAGE, settings_page
from tests.bot.commands.assignments.assigning import Chats
from tests.bot.course_folder.syncing import synced

HERE = Path(__file__).parent
FOLDER = {
    "course.toml": (HERE / "released_folder.toml").read_text("utf-8"),
    "data.csv": "a,b\n1,2\n",
    **{
        f"{name}.md": f"# On {name}\n\nAbout {name}.\n"
        for name in ("plain", "full", "hall", "notes", "later")
    },
    **{f"{name}.txt": f"Is it {name}?\n* yes\n- no\n" for name in ("plain", "practice", "timed")},
}
NO_SETTINGS = {"file", "files", "captions", "awaited_week_id", "unpublished", "uncounted"}
"""An export writes the files, the week and the state of an item by itself, and `uncounted` as its group."""


@pytest.mark.parametrize(
    ("message", "table"),
    [(AssignmentRules, ASSIGNMENT_SETTINGS), (QuizSettings, QUIZ_SETTINGS), (NewMaterial, MATERIAL_SETTINGS)],
)
def test_every_field_of_the_contract_is_declared(message: type, table: SettingTable) -> None:
    """An export would lose one that is not."""
    declared = {setting.contract_name for setting in table}
    assert {field.name for field in fields(message)} - NO_SETTINGS <= declared


def test_the_reference_in_the_tree_is_current() -> None:
    assert SETTINGS_PAGE.read_text("utf-8") == settings_page(full_registry()), "run `./cluster.sh generate`"


@pytest.mark.slow
async def test_a_folder_has_the_digests_that_0_7_0_stored(chat: Chats) -> None:
    """Another digest would look like a change of the folder, and overwrite one from the chat."""
    grace = await chat("grace")
    await synced(grace, FOLDER)
    origins = {origin.path or origin.item_id: origin for origin in await grace.lms.get_all(Origin)}
    released = json.loads((HERE / "released_origins.json").read_text("utf-8"))
    earlier = [replace(origins[name], settings=settings) for name, settings in released.items()]
    for name, origin in zip(released, earlier, strict=True):
        assert remembered(origin).items() <= remembered(origins[name]).items(), name
    await grace.lms.record_sync(earlier)
    assert not await synced(grace, FOLDER)
