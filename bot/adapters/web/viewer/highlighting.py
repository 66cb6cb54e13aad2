"""Code as lines of tokens. It runs only in a worker, whose timer it uses."""

import signal
import time
from contextlib import suppress
from functools import cache
from typing import NoReturn

from pygments.lexer import Lexer
from pygments.lexers import get_lexer_by_name, get_lexer_for_filename
from pygments.token import Token
from pygments.util import ClassNotFound

from bot.adapters.web.viewer.elements import CHARACTERS_MAX
from documents.model import Element, element

LINES_MAX = 10_000
HIGHLIGHTED_LINES_MAX = 4_000
"""The tokens of longer code would leave no room for its lines."""
HIGHLIGHTING_SECONDS = 4
"""When a worker has used this CPU time, the remaining code has no colours. Some lexers hang on odd input."""

_NAMES = (
    (Token.Comment.Preproc, "keyword"),
    (Token.Comment, "comment"),
    (Token.Keyword, "keyword"),
    (Token.Operator.Word, "keyword"),
    (Token.Name.Tag, "keyword"),
    (Token.String, "string"),
    (Token.Number, "number"),
    (Token.Name.Builtin, "number"),
    (Token.Name.Function, "name"),
    (Token.Name.Class, "name"),
    (Token.Name.Decorator, "name"),
    (Token.Name.Attribute, "name"),
    (Token.Generic.Heading, "name"),
    (Token.Generic.Subheading, "name"),
    (Token.Generic.Inserted, "string"),
    (Token.Generic.Deleted, "keyword"),
)
_SAME_AS = {"ipython": "python", "ipython3": "python", "py": "python", "m": "matlab", "h": "cpp"}
"""Pygments lacks these, or takes them for a language that fewer courses use."""


def code_element(text: str, language: str) -> Element:
    """`language` is a name such as "python", or the ending of a file."""
    code = element("code", line := element("line"))
    for name, words in _tokens(text, language.lower()):
        for at, piece in enumerate(words.split("\n")):
            if at:
                code.children.append(line := element("line"))
            if not piece:
                continue
            if name:
                line.children.append(element("token", piece, name=name))
            elif line.children and isinstance(last := line.children[-1], str):
                line.children[-1] = last + piece
            else:
                line.children.append(piece)
    return code


def first_lines(text: str) -> str:
    return "\n".join(text[:CHARACTERS_MAX].split("\n", LINES_MAX)[:LINES_MAX])


def _tokens(text: str, language: str) -> list[tuple[str, str]]:
    seconds = HIGHLIGHTING_SECONDS - time.process_time()
    if seconds > 0 and text.count("\n") < HIGHLIGHTED_LINES_MAX and (lexer := lexer_of(language)):
        signal.signal(signal.SIGPROF, _stop)
        with suppress(TimeoutError):
            signal.setitimer(signal.ITIMER_PROF, seconds)
            try:
                tokens = [(_name(kind), words) for kind, words in lexer.get_tokens(f"{text}\n") if words]
            finally:
                signal.setitimer(signal.ITIMER_PROF, 0)
            if "".join(words for _kind, words in tokens) == f"{text}\n":  # a lexer must not change the code
                return [*tokens[:-1], (tokens[-1][0], tokens[-1][1].removesuffix("\n"))]
    return [("", text)]


@cache
def lexer_of(language: str) -> Lexer | None:
    language = _SAME_AS.get(language, language)
    with suppress(ClassNotFound):
        return get_lexer_by_name(language, stripnl=False)
    with suppress(ClassNotFound):
        return get_lexer_for_filename(f"file.{language}", stripnl=False) if language else None
    return None


@cache
def _name(kind: object) -> str:
    return next((name for parent, name in _NAMES if kind in parent), "")


def _stop(*_arguments: object) -> NoReturn:
    raise TimeoutError
