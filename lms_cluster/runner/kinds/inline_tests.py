"""Finds tests that a shell command gives to an interpreter as text, as in `perl -MHw -e '…'`."""

from __future__ import annotations

import re
from typing import Final

from documents.exercises.trees import stem_of

_OPTIONS: Final = (
    rb"(?: +(?:-[rIlsfd]|--(?:require|import|load|path)) +[^\s;&|-][^\s;&|]*| +-[^\s;&|]+){0,12} +"
)
"""After the name of a script, an option belongs to that script."""
_REST: Final = rb"""(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^\n;&|'"\\])*"""
_NODE: Final = rb"node%s(?:-p?e|-p|--eval|--print)" % _OPTIONS
_STARTS: Final = {
    (".pl", ".pm"): rb"perl%s-[wlnpa]*[eE]|swipl [^\n;&|]{0,200}?-[gt](?! ['\"]?(?:main|halt)\b)" % _OPTIONS,
    (".js", ".cjs", ".mjs", ".ts"): _NODE,
    (".rb", ".lua", ".r", ".jl"): rb"(?:ruby|lua[\d.]*|R|Rscript|julia)%s-w?e" % _OPTIONS,
    (".m", ".lisp"): rb"(?:octave(?:-cli)?|sbcl)%s--eval" % _OPTIONS,
    (".hs", ".rkt", ".scm"): rb"(?:ghc|racket) [^\n;&|]{0,200}?-e|guile%s-c" % _OPTIONS,
}
"""These commands can load work with these suffixes without a statement that says so."""
PYTHON: Final = re.compile(rb"\bpython[\d.]*(?: -[uB])*(?= -c | (?:- )?<<)")
_WATCHABLE: Final = re.compile(
    rb"(?s)%s(?: -c %s| (?:- )?<<-? ?['\"]?(\w+)\b.*?\n\t*\1\b)|\b%s\b%s"
    % (PYTHON.pattern, _REST, _NODE, _REST)
)


def name_file(script: bytes, path: str) -> bool:
    """Tells whether a command with inline code in the file's language names the file."""
    name = rb"(?:\b|(?<= -[Mmrl]))%s\b" % re.escape(stem_of(path).encode())
    joined = re.sub(rb"\\\n\s*", b" ", script)
    return any(
        re.search(name, command)
        for suffixes, start in _STARTS.items()
        if path.lower().endswith(suffixes)
        for command in re.findall(rb"(?s)(?<![\w.])(?:%s)\b%s" % (start, _REST), joined)
    )


def without_watchable(script: bytes) -> bytes:
    """Returns the script without its inline code in Python and JavaScript."""
    return _WATCHABLE.sub(b"", script)
