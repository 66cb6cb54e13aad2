"""Tells a student which of their own imports are not installed."""

import ast
import json
import re
import shlex
import sys
from collections.abc import Iterator
from typing import Final

from documents.exercises.hidden_tests import parsed
from documents.exercises.trees import stem_of
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import case, plain
from protos import lms_pb2 as lms

_NAMES_MAX: Final = 50
_PROBE: Final = (
    "import sys, importlib.util as u; [print('No', n) for n in sys.argv[1:] if not u.find_spec(n)]"
)


def show_missing(report: lms.TestReport, space: Workspace) -> None:
    """Adds a visible result without points. It does not depend on the run, so it reveals no hidden test.
    Raises Stopped."""
    names = {name for path, content in space.work.items() for name in _imports(path, content)}
    names -= {name for path, content in space.starter.items() for name in _imports(path, content)}
    paths = (*space.provided, *space.work, *space.settings.exercise.student_files)
    names -= {stem_of(part) for path in paths for part in path.split("/")} | sys.stdlib_module_names
    if not (names := names - {"__main__"}):
        return
    command = shlex.join(["python3", "-c", _PROBE, *sorted(names)[:_NAMES_MAX]])
    printed = plain(space.with_work({}).shell(command, {"empty": b""}).output)
    if missing := re.findall(r"(?m)^No (\w+)$", printed):
        text = (
            f"Your work imports {', '.join(missing)}, which is not installed here. Tests that need it fail. "
            "Remove the import, or ask your instructor."
        )
        step = case("Imports of your files", lms.TEST_STATUS_FAILED, text, text)
        step.max_score, step.visibility = 0, lms.TEST_VISIBILITY_VISIBLE
        report.tests.insert(0, step)


def _imports(path: str, content: bytes) -> Iterator[str]:
    """Yields the imported packages. One in a try statement or for a type checker is optional."""
    sources = _cells(content) if path.endswith(".ipynb") else [content] * path.endswith(".py")
    waiting: list[ast.AST] = [parsed(each) for each in sources if b"import" in each]
    while waiting:
        match node := waiting.pop():
            case ast.Import(names=names):
                yield from (each.name.partition(".")[0] for each in names)
            case ast.ImportFrom(module=str(module), level=0):
                yield module.partition(".")[0]
            case ast.Try() | ast.If(test=ast.Name(id="TYPE_CHECKING") | ast.Attribute(attr="TYPE_CHECKING")):
                pass
            case _:
                waiting += ast.iter_child_nodes(node)


def _cells(notebook: bytes) -> list[bytes]:
    try:
        cells = [each for each in json.loads(notebook)["cells"] if each["cell_type"] == "code"]
        return [re.sub(r"(?m)^[%!].*", "", "".join(each["source"])).encode() for each in cells]
    except ValueError, LookupError, TypeError, RecursionError:
        return []
