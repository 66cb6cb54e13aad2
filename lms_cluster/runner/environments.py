"""What a run sees of the machine: the system's programs, and the folders of its environment."""

import os
import sys
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Self

_SYSTEM: Final = ("usr", "bin", "sbin", "lib", "lib32", "lib64")
_SYSTEM_SETTINGS: Final = ("alternatives", "fonts", "java*", "ld.so.cache", "maven", "R")
"""The parts of /etc without which compilers and interpreters do not start."""
_SYSTEM_PATH: Final = ("/usr/local/bin", "/usr/bin", "/bin")


@dataclass(frozen=True, slots=True)
class Environment:
    folders: Sequence[Path] = ()
    """Visible and read-only. The `bin` of each one is on the PATH."""
    variables: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def own(cls) -> Self:
        """The runner's Python, without the pytest plugins that its installation happens to have."""
        return cls([Path(sys.prefix)], {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"})

    @property
    def search_path(self) -> str:
        of_npm = [str(self.node_modules / ".bin")] if self.node_modules else []
        return ":".join([*(str(folder / "bin") for folder in self.folders), *of_npm, *_SYSTEM_PATH])

    @property
    def node_modules(self) -> Path | None:
        """Returns the packages of the first folder in which npm has installed any."""
        return next((path for folder in self.folders if (path := folder / "node_modules").is_dir()), None)

    @property
    def pythons(self) -> list[Path]:
        return [python for folder in self.folders if os.path.lexists(python := folder / "bin" / "python3")]

    def jars(self) -> Iterator[bytes]:
        """Yields the libraries that the operator has added for JUnit."""
        paths = (path for folder in self.folders for path in folder.glob("*.jar"))
        yield from (path.read_bytes() for path in paths if path.is_file() and os.access(path, os.R_OK))

    def visible(self) -> list[Path]:
        """All that a run can read. No path is within another."""
        paths = {*system_paths(), *self.folders}
        for python in self.pythons:
            paths.update(_installation_of(python))
        return sorted(path for path in paths if paths.isdisjoint(path.parents))

    def shows(self, path: Path) -> bool:
        return any(path.resolve().is_relative_to(folder.resolve()) for folder in self.visible())


def system_paths() -> list[Path]:
    settings = [path for pattern in _SYSTEM_SETTINGS for path in Path("/etc").glob(pattern)]
    return [path for path in (*(Path("/", name) for name in _SYSTEM), *settings) if path.exists()]


def _installation_of(python: Path) -> Iterator[Path]:
    """The Python of a virtual environment is a chain of links to an installation elsewhere."""
    while python.exists():
        prefix = python.parent.parent
        yield prefix if prefix != prefix.parent and any(prefix.glob("lib*/python3*/os.py")) else python
        if not python.is_symlink():
            return
        python = Path(os.path.normpath(python.parent / python.readlink()))
