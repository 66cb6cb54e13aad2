"""The page's committed bundle, and its types."""

import re
import shutil
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType

import pytest

from bot.adapters.web.offline_files import offline_files
from bot.adapters.web.static import BUNDLE
from bot.adapters.web.texts import PAGE
from bot.chat import Chat
from bot.client import Announcement
from bot.commands.routing import Router, actions
from bot.commands.topics import TOPICS
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import SIGNED_IN
from bot.tools.generate_actions import TYPES_FILE, page_types
from tests.bot.web.browser.tabs import script_of
from tests.bot.web.page.tools import PACKAGES, ROOT, build_page, run_tool


def files_in(folder: Path) -> dict[Path, bytes]:
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.slow
def test_the_bundle_is_built_from_the_source(tmp_path: Path):
    built, committed = files_in(build_page(tmp_path)), files_in(BUNDLE)
    outdated = [str(path) for path in built | committed if built.get(path) != committed.get(path)]
    assert not outdated, "Run `npm run build`."


def test_the_offline_page_has_the_reader_on_request_and_never_the_chat():
    """The chat's script would start by itself, and talk to the server."""
    chat, reader = (Path(script_of(module)).name for module in ("index.html", "viewer/panel.tsx"))
    assert {chat, reader} & offline_files(with_reader=False).keys() == set()
    assert {chat, reader} & offline_files(with_reader=True).keys() == {reader}


MISTAKES = {
    "field.ts": ("announcedAt", "date"),
    "data.ts": ("{})", "{ week: 1 })"),
    "name.ts": ('"news"', '"hints"'),
}
"""Replacements in the script of the worked example."""


def worked_example() -> tuple[str, str]:
    """The page's types with the query of the web chat's DESIGN.md, and the script that calls it."""
    example = (PAGE.parent / "DESIGN.md").read_text("utf-8").partition("\n## Actions\n")[2]
    python, script = re.findall(r"```\w+\n(.*?)```", example, re.DOTALL)[:2]
    module, router = ModuleType("news"), Router(TOPICS[0])
    vars(module).update(dataclass=dataclass, Sequence=Sequence, Chat=Chat, Nothing=Nothing)
    vars(module).update(Announcement=Announcement, router=router, SIGNED_IN=SIGNED_IN)
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(sys.modules, "news", module)
        exec(python, vars(module))
        return page_types([*actions().values(), *router.actions]), script


@pytest.mark.slow
def test_the_worked_example_passes_the_type_check_and_a_wrong_name_fails_it(tmp_path: Path):
    page = shutil.copytree(PAGE, tmp_path / PAGE.relative_to(ROOT))
    shutil.copy(ROOT / "tsconfig.json", tmp_path)
    (tmp_path / PACKAGES.name).symlink_to(PACKAGES)
    types, script = worked_example()
    samples = {name: script.replace(*mistake) for name, mistake in MISTAKES.items()}
    for name, text in {TYPES_FILE.name: types, "news.ts": script, **samples}.items():
        (page / name).write_text(text, "utf-8")

    errors = run_tool("tsc", folder=tmp_path).stdout
    assert set(re.findall(r"^\S+/(\S+)\(\d", errors, re.MULTILINE)) == set(MISTAKES), errors
    assert "'date' does not exist on type 'Announcement'" in errors
