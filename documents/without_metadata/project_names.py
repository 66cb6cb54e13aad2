"""Neutral names for the folders and files of a project, and for the places where its code refers to them."""

import re
import unicodedata
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

ROOT: Final = "project"

_WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+|[^\W\d_A-Za-z]+|\d+")
"""Also splits AdaLovelace and hw1."""
_LONG_NAME = 6
"""Such a name counts even within a word, as in "alovelace"."""
_TRANSCRIBED = str.maketrans({"ä": "ae", "ö": "oe", "ü": "ue", "Ä": "Ae", "Ö": "Oe", "Ü": "Ue"})
_PLAIN = str.maketrans({"ß": "ss", "ø": "o", "Ø": "O", "ł": "l", "Ł": "L", "đ": "d", "Đ": "D"})
_BRANCH = re.compile(r"-(?:main|master)$")
_REPOSITORY = re.compile(r"[^\W\d]\w*+(?:-\w++)+")
"""With a hyphen it is no identifier, so it can be replaced in any text."""
_CODE_FOLDERS = frozenset({"src", "lib", "app", "test", "tests"})


class Authors:
    """Recognises the usernames and names of the authors, however they are joined."""

    def __init__(self, names: Iterable[str]) -> None:
        self._names = {form for name in names for form in _forms(name)}
        self._long_names = [name for name in self._names if len(name) >= _LONG_NAME or not name.isascii()]

    def are_in(self, text: str) -> bool:
        words = _words(text)
        runs = {"".join(words[at : at + count]) for at in range(len(words)) for count in (1, 2, 3)}
        return bool(runs & self._names) or any(name in "".join(words) for name in self._long_names)

    def are_in_bytes(self, content: bytes) -> bool:
        """Short names are not searched for, because they occur by chance."""
        lower = content.lower()
        return any(name.encode() in lower for name in self._names if len(name.encode()) >= _LONG_NAME)


def _forms(name: str) -> Iterator[str]:
    """Short forms such as "de" or "lib", for Bo Li, are left out: they are mostly something else."""
    for spelling in (name, unicodedata.normalize("NFC", name).translate(_TRANSCRIBED)):
        words = ["".join(_words(each)) for each in re.split(r"[\s,._-]+", spelling.strip())]
        first, last = words[0], words[-1]
        whole = first, last, "".join(words), *(word for word in words if len(word) > 3)
        yield from (form for form in whole if len(form) > 1 and not form.isdigit())
        joined = first + last, last + first, first[:1] + last, last + first[:1]
        yield from (form for form in (*whole, *joined) if len(form) >= _LONG_NAME)


def _words(text: str) -> list[str]:
    letters = unicodedata.normalize("NFKD", text.translate(_PLAIN))
    plain = "".join(each for each in letters if not unicodedata.combining(each))
    return [word.lower() for word in _WORD.findall(plain)]


class Renaming:
    """The folders around a project become one with the name ROOT, whatever they were called: a GitHub account
    or a nickname is in no roster. Within the project, a name changes only if it has an author in it."""

    def __init__(
        self, paths: Sequence[str], texts: Sequence[bytes], authors: Authors, clones: Iterable[str]
    ) -> None:
        """`clones` are the names of the folders that had a Git history."""
        self._outer = _outer_folders(paths, texts)
        parts = {part for path in paths for part in path.split("/")[len(self._outer) :]}
        stems = {stem for part in parts for stem in part.split(".") if authors.are_in(stem)}
        # Editors name their own files after the repository, and a README begins with it.
        repositories = {*self._outer, *clones, *filter(_BRANCH.search, parts)}
        repositories |= {_BRANCH.sub("", name) for name in repositories}
        stems |= set(filter(_REPOSITORY.fullmatch, repositories))
        self._new = {
            stem: f"{'Unnamed' if stem[0].isupper() else 'unnamed'}{number}"
            for number, stem in enumerate(sorted(stems), 1)
        }
        classes = {part.removesuffix(".java") for part in parts if part.endswith(".java")}
        longest_first = sorted(self._new, key=lambda stem: (-len(stem), stem))
        references = [_reference(stem, is_class=stem in classes) for stem in longest_first]
        self._references = re.compile("|".join(references).encode()) if references else None

    def path(self, old: str) -> str:
        """Returns nothing for a folder around the project."""
        parts = old.split("/")[len(self._outer) :]
        inner = "/".join(".".join(self._new.get(stem, stem) for stem in part.split(".")) for part in parts)
        return inner and f"{ROOT}/{inner}"

    def text(self, content: bytes) -> bytes:
        """Changes imports, includes and paths, so that the project still runs."""
        if self._references is None:
            return content
        return self._references.sub(lambda found: self._new[found[0].decode()].encode(), content)


def _reference(stem: str, *, is_class: bool) -> str:
    """A single word, such as "max" or "long", may also be part of the language. So it counts only in a path
    or an import."""
    word = rf"(?<!\w){re.escape(stem)}(?!\w)"
    if is_class or len(_words(stem)) > 1 or len(stem) >= _LONG_NAME or not stem.isascii():
        return word
    before = r"(?<=import )|(?<=from )|(?<=package )|(?<=mod )|(?<=[^<]/)|(?<=from \.)"
    return rf"(?:{before}){word}|{word}(?=/|::|\.[A-Za-z_])|(?<=\.){word}(?=;| import)"


def _outer_folders(paths: Sequence[str], texts: Sequence[bytes]) -> list[str]:
    """The folders that contain all files, up to the first that the code needs, such as a package."""
    outer: list[str] = []
    files = [path.split("/") for path in paths if not path.endswith("/")]
    while files and all(len(parts) > 1 and parts[0] == files[0][0] for parts in files):
        folder, files = files[0][0], [parts[1:] for parts in files]
        if folder in _CODE_FOLDERS or (folder.isidentifier() and _is_package(folder, files, texts)):
            break
        outer.append(folder)
    return outer


def _is_package(folder: str, files: Sequence[list[str]], texts: Sequence[bytes]) -> bool:
    statement = re.compile(rf"(?m)^[ \t]*+(?:import|from|package) {folder}(?:[.;]| import)".encode())
    has_module = [f"{folder}.py"] in files
    return ["__init__.py"] in files or (not has_module and any(map(statement.search, texts)))
