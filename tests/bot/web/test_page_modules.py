"""The structure of the page's modules."""

from __future__ import annotations

import re
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

import pytest

from bot.adapters.web.texts import PAGE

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
