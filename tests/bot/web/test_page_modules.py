"""The structure and the types of the page's modules."""

import json
import re
import shutil
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from graphlib import CycleError, TopologicalSorter
from pathlib import Path
from types import ModuleType

import pytest

from bot.adapters.web.texts import PAGE
from bot.chat import Chat
from bot.client import Announcement
from bot.commands.routing import Router, actions
from bot.commands.topics import TOPICS
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import SIGNED_IN
from bot.tools.generate_actions import TYPES_FILE, page_types
from tests.bot.web.browser.tabs import require

ROOT = Path(__file__).parents[3]
_TYPES = re.compile(r"/\*\*.*?\*/", re.DOTALL)
_IMPORT = re.compile(r'\b(?:from |import |import\(\s*)"(\.[^"]+)"')


def check_imports(folder: Path) -> None:
    """Raises CycleError. Modules that are loaded on demand count too."""
    graph = TopologicalSorter[Path]()
    for path in folder.resolve().rglob("*.js"):
        names = _IMPORT.findall(_TYPES.sub("", path.read_text("utf-8")))
        graph.add(path, *((path.parent / name).resolve() for name in names))
    graph.prepare()


def test_the_modules_have_no_circle():
    check_imports(PAGE)


@pytest.mark.parametrize("line", ['import { a } from "./a.js"', 'import "./a.js"', '() => import("./a.js")'])
def test_each_kind_of_import_can_close_a_circle(tmp_path, line):
    (tmp_path / "a.js").write_text('export { b } from "./b.js";')
    (tmp_path / "b.js").write_text(line)
    with pytest.raises(CycleError):
        check_imports(tmp_path)


def type_errors(page: Path, files: Sequence[str]) -> str:
    tools = ROOT / ".ci/page"
    has_compiler = (tools / "node_modules/typescript").exists() and shutil.which("node")
    require(has_compiler, "TypeScript is missing. Run `npm ci` in .ci/page.")
    settings = {"extends": str(tools / "tsconfig.json"), "compilerOptions": {"skipLibCheck": True}}
    (page / "tsconfig.json").write_text(json.dumps({**settings, "include": files}))
    command = ["node", tools / "check_types.mjs"]
    checked = subprocess.run(command, cwd=page, capture_output=True, text=True, timeout=300, check=False)
    assert (checked.returncode, checked.stderr) == (1, "")
    return checked.stdout


COMPONENTS = """
import { html } from "./ui.js";
/** @param {{title: string, count?: number, isNew?: boolean, children?: unknown}} props */
const Row = ({ title }) => title;
const Rule = () => html`<hr />`;
const shared = { title: "Lab" };
export const rows = html`
  <${Row} key="1" title="Week ${1}" count=${2} isNew><b class="any">${shared.title}</b><//>
  <${Row} ...${shared} /><${Rule} />
  <${Row} title="Lab" cuont=${2} /> wrong
  <${Row} ...${shared} isNwe /> wrong
  <${Row} count=${2} /> wrong
  <${Row} title="Lab" count="2" /> wrong
  <${Rule} title="Lab" /> wrong
  <p title=${shared.titel}> wrong
    ${[1].map((count) => html`<${Row} title="Lab" count=${count} />`)}
    ${[1].map((count) => html`<${Row} title=${count} />`)} wrong
  </p>`;
shared.count; // wrong
"""


MISTAKES = {
    "field.js": ("announcedAt", "date"),
    "data.js": ("{})", "{ week: 1 })"),
    "name.js": ('"news"', '"hints"'),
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


@pytest.fixture(scope="module")
def errors(tmp_path_factory: pytest.TempPathFactory) -> str:
    """One check for all samples, because it takes seconds."""
    page = shutil.copytree(PAGE, tmp_path_factory.mktemp("types") / "page")
    types, script = worked_example()
    (page / TYPES_FILE.name).write_text(types, "utf-8")
    samples = {"rows.js": COMPONENTS, "news.js": script}
    samples |= {name: script.replace(*mistake) for name, mistake in MISTAKES.items()}
    for name, text in samples.items():
        (page / name).write_text(text)
    return type_errors(page, list(samples))


@pytest.mark.slow
def test_a_wrong_property_of_a_component_fails_the_type_check_at_its_line(errors: str):
    wrong = [str(number) for number, line in enumerate(COMPONENTS.split("\n"), 1) if line.endswith("wrong")]
    assert re.findall(r"^rows\.js\((\d+),", errors, re.MULTILINE) == wrong, errors


@pytest.mark.slow
def test_the_worked_example_passes_the_type_check_and_a_wrong_name_fails_it(errors: str):
    assert set(re.findall(r"^(\S+)\(\d", errors, re.MULTILINE)) == {*MISTAKES, "rows.js"}, errors
    assert "'date' does not exist on type 'Announcement'" in errors
