"""Tells from a file's name and text whether it is code, loads another file, or may exit with status 0.

The lists name what is understood. Any other file counts as code that may exit.
"""

from __future__ import annotations

import re
from pathlib import PurePosixPath
from typing import Final

from documents.exercises.trees import CODE, name_of, stem_of

DATA: Final = "data"
SHELL: Final = ".sh"
MAKE: Final = ".mk"
_DATA_NAME: Final = re.compile(
    r"\.(?:txt|md|rst|tex|pdf|[ct]sv|jsonl?|xml|ya?ml|toml|ini|cfg|conf|properties|lock|mod|sum|html|css"
    r"|in|input|out|output|ans|expected|golden|err|args|rc|desc|log|dat|data|db|\d+"
    r"|png|jpe?g|gif|svg|bmp|p[bgp]m|wav|zip|gz|tar|jar)$"
    r"|^(?:readme|license|(?:in|out)(?:put)?|expected|data|\d)(?:[\d_-][^.]*)?$"
)
_SHELL_NAME: Final = re.compile(r"\.(?:(?:ba|da|k|z)?sh|bats|run|pre|post)$")
_INTERPRETER: Final = re.compile(rb"#! ?\S{0,80}/(?:env (?:-S )?)?([a-z]+)")
_SUFFIXES: Final = {"python": "py", "node": "js", "perl": "pl", "ruby": "rb"}
_COMMON_EXITS: Final = (
    rb"\b(?:(?:_|quick_|pthread_|thrd_|System)?[Ee]xit(?:Process|With|Success)?|quit|halt|syscall"
    rb"|exec(?:[lv]p?e?)?|(?:v?errx?|error|die)(?= ?\( ?[0)]))\b(?![ (]{1,2}(?:-?[1-9]|EXIT_FAILURE))"
)
_EXITS: Final = {
    **dict.fromkeys((*CODE, SHELL, ".mjs", ".cjs", ".awk", ".rb", ".pl", ".pm", ".lua"), _COMMON_EXITS),
    **dict.fromkeys((".tcl", ".jl", ".m", ".cs", ".fs", ".swift", ".dart", ".scala"), _COMMON_EXITS),
    **dict.fromkeys((".groovy", ".clj", ".hs", ".ml", ".rkt", ".scm"), _COMMON_EXITS),
    ".php": rb"(?i)\b(?:exit|die|pcntl_exec)\b",
    ".r": rb"\bquit\b|\bq ?\(",
    ".sql": rb"(?i)\b(?:exit|quit)\b|(?<!\w)[.\\](?:q|ex)",
}
_PROSE: Final = re.compile(rb"""(?m)'\\?"'|"(?:[^"\\\n]|\\.){0,300}"|^[ \t]*(?://|/?\*+ |# (?!define)).*""")
"""This finds strings, and lines of comments."""
MAIN: Final = re.compile(rb"\bmain ?\(")
_LOADS: Final = (
    rb"(?:(?<!-I )\b(?:import(?: [\w.]{1,80},){0,20}|import_module|__import__|run_path|exec\(open"
    rb"|require\w{0,9}|include|use|load|source|consult|dofile"
    rb"|from(?= \S{1,200} import| \\?['\"]))|\.read"
    rb"|(?:^|[\n;&({'\"@!]|if|then|else|do)[ \t]{0,40}\.(?= ))"
    rb"[ ('\"\\]{1,4}(?:\S{0,200}[/.:])?%s\b"
)
_STARTS: Final = (
    rb"(?<![\w.])(?:(?:ba)?(sh)|(perl|ruby|lua|php)|g?(awk)(?: -f \S{1,200}){0,9} -f) "
    rb"(?:\S{0,200}/)?%s(?![\w./])"
)
_REMARKS: Final = re.compile(
    rb"""(?m)^[ \t]*# .*| # [^'"\n]{0,300}$|\becho "[^"$`\n]{0,300}"(?= ?(?:;|$|>&2|&&))"""
)
"""This finds comments, and the messages of a script."""


def language_of(path: str, source: bytes) -> str:
    """Returns DATA, SHELL, MAKE, or a suffix, which can be empty. A #! line replaces a missing suffix."""
    name = name_of(path).lower()
    if "." not in name and (line := _INTERPRETER.match(source)):
        name += "." + _SUFFIXES.get(line[1].decode(), line[1].decode())
    if name.startswith(("makefile", "gnumakefile")):
        return MAKE
    if _SHELL_NAME.search(name):
        return SHELL
    return DATA if _DATA_NAME.search(name) else PurePosixPath(name).suffix


def language_in_use(path: str, reader: bytes, language_of_reader: str) -> str:
    """Returns the language in which the reader runs or loads the file, or nothing if it does neither."""
    if (name := name_of(path).encode()) not in reader:
        return ""
    if started := re.search(_STARTS % re.escape(name), reader):
        interpreter = b"".join(started.groups(b"")).decode()
        return "." + _SUFFIXES.get(interpreter, interpreter)
    if not _loads_name(reader, name):
        return ""
    return language_of_reader if language_of_reader in _EXITS else SHELL


def may_be_shell(language: str) -> bool:
    return language == SHELL or language not in _EXITS


def may_exit(language: str, source: bytes) -> bool:
    if language in _EXITS:
        return bool(re.search(_EXITS[language], _PROSE.sub(b"", source)))
    return language not in (DATA, MAKE)


def loads(source: bytes, path: str) -> bool:
    """Tells whether the source has a statement that loads this file into its own process."""
    return _loads_name(source, (stem_of(path) or name_of(path)).encode())


def _loads_name(source: bytes, name: bytes) -> bool:
    return name in source and bool(re.search(_LOADS % re.escape(name), _REMARKS.sub(b"", source)))
