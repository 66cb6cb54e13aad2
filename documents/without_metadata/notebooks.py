"""A notebook with only its cells and their outputs. Colab, for example, notes who has run each cell."""

import json
import re
from base64 import b64decode, b64encode
from typing import Any

from documents.without_metadata.pictures import bare_embedded

_OF_CELL = ("cell_type", "source", "execution_count")
_OF_OUTPUT = ("output_type", "name", "text", "execution_count", "ename", "evalue", "traceback")
_HOME = re.compile(r"(/home/|/Users/)[\w.@-]+|(:\\+[Uu]sers\\+)[\w.@~ -]+")
"""Warnings and tracebacks have paths with the user's name."""
_KERNELS = {"python": "python3", "R": "ir"}
"""The name of the student's own kernel is often that of a folder."""


def bare_notebook(text: str) -> bytes:
    """Raises ValueError and LookupError."""
    try:
        notebook = json.loads(text)
        cells, metadata = [*map(_bare_cell, notebook["cells"])], _language(notebook.get("metadata", {}))
    except (TypeError, AttributeError) as error:
        raise ValueError("no notebook") from error
    bare = {"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 4}  # 4.5 needs ids
    return json.dumps(bare).encode()


def _language(metadata: dict[str, Any]) -> dict[str, Any]:
    name = metadata.get("language_info", {}).get("name") or metadata.get("kernelspec", {}).get("language")
    kernel = {"name": _KERNELS.get(name, name), "display_name": name, "language": name}
    return {"language_info": {"name": name}, "kernelspec": kernel} if name else {}


def _bare_cell(cell: dict[str, Any]) -> dict[str, Any]:
    bare: dict[str, Any] = {key: cell[key] for key in _OF_CELL if key in cell} | {"metadata": {}}
    if "outputs" in cell:
        bare["outputs"] = [*map(_bare_output, cell["outputs"])]
    if attached := cell.get("attachments"):
        bare["attachments"] = {name: _bare_data(data) for name, data in attached.items()}
    return bare


def _bare_output(output: dict[str, Any]) -> dict[str, Any]:
    bare = {key: _without_home(output[key]) for key in _OF_OUTPUT if key in output}
    return bare | {"data": _bare_data(output["data"]), "metadata": {}} if "data" in output else bare


def _without_home(value: object) -> object:
    if isinstance(value, list):
        return [*map(_without_home, value)]
    return _HOME.sub(r"\1\2user", value) if isinstance(value, str) else value


def _bare_data(by_type: dict[str, Any]) -> dict[str, Any]:
    bare: dict[str, Any] = {
        kind: _without_home(data) if kind == "text/plain" else data for kind, data in by_type.items()
    }
    for kind in bare.keys() & {"image/png", "image/jpeg"}:
        bare[kind] = b64encode(bare_embedded(b64decode("".join(bare[kind])))).decode()
    return bare
