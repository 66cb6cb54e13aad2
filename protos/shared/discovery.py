"""Finds the modules of a package, so that a new module needs no entry in a list."""

from importlib import import_module
from pkgutil import iter_modules
from types import ModuleType
from typing import Any


def import_modules(package: str) -> list[ModuleType]:
    """Imports the modules of a package and of its sub-packages, in the order of their names."""
    modules = []
    for found in sorted(iter_modules(import_module(package).__path__), key=lambda found: found.name):
        name = f"{package}.{found.name}"
        modules += import_modules(name) if found.ispkg else [import_module(name)]
    return modules


def merged_table(package: str, table: str) -> dict[str, Any]:
    """Merges the dictionaries named `table` of a package's modules. Raises ValueError for a repeated key."""
    merged: dict[str, Any] = {}
    for module in import_modules(package):
        part = getattr(module, table, {})
        if repeated := merged.keys() & part.keys():
            raise ValueError(f"{module.__name__} repeats {sorted(repeated)} in {table}")
        merged |= part
    return merged
