"""Finds the Python modules that programs and notebooks import."""

import ast
import json
import re
import sys
from collections.abc import Iterable, Iterator

from documents.exercises.hidden_tests import parsed
from documents.exercises.trees import Files, stem_of


def libraries_of(files: Files, own_paths: Iterable[str]) -> set[str]:
    """Returns the imports of these files that are neither in the standard library nor among the paths."""
    names = {name for path, content in files.items() for name in imports_of(path, content)}
    own = {stem_of(part) for path in own_paths for part in path.split("/")}
    return names - own - sys.stdlib_module_names - {"__main__"}


def imports_of(path: str, content: bytes) -> Iterator[str]:
    """Yields the imported packages. One in a try statement or for a type checker is optional."""
    sources = code_cells(content) if path.endswith(".ipynb") else [content] * path.endswith(".py")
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


def code_cells(notebook: bytes) -> list[bytes]:
    try:
        cells = [each for each in json.loads(notebook)["cells"] if each["cell_type"] == "code"]
        return [re.sub(r"(?m)^[%!].*", "", "".join(each["source"])).encode() for each in cells]
    except ValueError, LookupError, TypeError, RecursionError:
        return []
