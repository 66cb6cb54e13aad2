"""Finds tests that start a program and compare what it prints."""

import re
from dataclasses import dataclass
from typing import Final

from documents.exercises.trees import CODE, OF_A_TOOL, Files, folder_of, text_of, unix_text

_ROLES: Final = {
    "expected": r"expected(?:[_-]?(?:outputs?|out|stdout))?|exp|ans|answers?|correct|cmp|gold(?:en)?",
    "output": r"outputs?|out|stdout",
    "input": r"inputs?|in|stdin",
}
_WORDS: Final = {role: re.compile(rf"(?<![a-z])(?:{words})(?![a-z])") for role, words in _ROLES.items()}
_EXTRAS: Final = ("args", "run", "cmd", "pre", "post", "rc", "err", "desc")


@dataclass(frozen=True, slots=True)
class Case:
    name: str
    stdin: bytes = b""
    expected: bytes | None = None
    comparison: str = "lines"
    """It is "lines", "bytes", or one of GitHub Classroom: "exact", "included" or "regex"."""
    command: str = ""
    """It replaces the command of the exercise."""
    arguments: str = ""
    before: str = ""
    after: str = ""
    status: int | None = None
    errors: bytes | None = None
    weight: float = 1
    seconds: float = 0
    """The test fails if it takes longer. With 0, only the limit of the run applies."""
    answer_files: tuple[str, ...] = ()
    """These files stay outside the sandbox."""
    input_files: tuple[str, ...] = ()


def file_cases(tree: Files) -> list[Case]:
    """Pairs files whose paths differ only in words for input and output, as 1.in and 1.out do."""
    groups: dict[tuple[str, ...], dict[str, str]] = {}
    for path in sorted(tree):
        if path.endswith((*CODE, ".md", ".sh")) or OF_A_TOOL.search(path) or tree[path][:4] == b"\x7fELF":
            continue
        rest = re.sub(r"(?<=[a-z])(?=[A-Z])", "_", path).lower().removesuffix(".txt")
        ends = {role: each.end() for role, words in _WORDS.items() for each in words.finditer(rest)}
        role = max(ends, key=ends.__getitem__, default="plain")
        if (suffix := rest.rpartition(".")[2]) in _EXTRAS:
            rest, role = rest.removesuffix(suffix), suffix
        elif role == "output" and "expected" in ends:
            role = "expected"
        for words in _WORDS.values():
            rest = words.sub("", rest)
        key = tuple(f"{each:0>9}" if each.isdigit() else each for each in re.findall(r"\d+|[^\W\d_]+", rest))
        group = groups.setdefault(key, {})
        if role in group:  # two cases differ only in such a word, as in 1.in and 1_correct.in
            group = groups.setdefault((*key, path.rpartition(".")[0]), {})
        group[role] = path
    return [
        _case(group, tree)
        for _key, group in sorted(groups.items())
        if group.keys() & {"expected", "output"} and group.keys() & {"input", "plain", "args", "run", "cmd"}
    ]


def unpaired_files(tree: Files) -> list[str]:
    """Returns the files that are in the folders of the cases and have their suffixes, but belong to none."""

    def kind(path: str) -> tuple[str, str]:
        return folder_of(path), path.rpartition(".")[2]

    found = file_cases(tree)
    paired = {path for each in found for path in each.answer_files + each.input_files}
    kinds, commands = set(map(kind, paired)), " ".join(each.command + each.arguments for each in found)
    return [path for path in tree if kind(path) in kinds and path not in paired and path not in commands]


def _case(paths: dict[str, str], tree: Files) -> Case:
    texts = {role: text_of(tree[paths[role]]).strip() if role in paths else "" for role in _EXTRAS}
    answer, source = paths.get("expected") or paths["output"], paths.get("input") or paths.get("plain")
    answers = [paths[role] for role in ("expected", "output", "rc", "err") if role in paths]
    command = texts["run"] or texts["cmd"]
    name = paths.get("run") or source or answer
    return Case(
        name=f"{name}: {texts['desc']}" if texts["desc"] else name,
        stdin=unix_text(tree[source]) if source and source not in command else b"",
        expected=tree[answer],
        comparison="bytes" if command else "lines",
        command=command,
        arguments=texts["args"],
        before=texts["pre"],
        after=texts["post"],
        status=int(texts["rc"]) if re.fullmatch(r"[0-9]{1,3}", texts["rc"]) else None,
        errors=tree[paths["err"]] if "err" in paths else None,
        answer_files=tuple(answers),
        input_files=tuple(path for path in paths.values() if path not in answers),
    )
