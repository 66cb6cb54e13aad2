"""Removes comments and spaces from the page's own scripts and from its stylesheets, for the first load."""

import re

_STYLE_COMMENT = re.compile(rb"/\*.*?\*/", re.DOTALL)
_STYLE_SPACE = re.compile(rb" ?(\{)\n\s*|;?\n\s*(\})\s*|([;,])\n\s*")

_TOKEN = re.compile(
    rb"""(?P<gap>(?:\s|//[^\n]*|/\*.*?\*/)+)|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[\w$\x80-\xff]+|.""",
    re.DOTALL,
)
_TEMPLATE_TEXT = re.compile(rb"(?:[^`\\$]|\\.|\$(?!\{))*(?:`|\$\{)", re.DOTALL)
_PATTERN = re.compile(rb"(?:[^/\\\[\n]|\\.|\[(?:[^\]\\]|\\.)*\])+/\w*")
_ENDS_VALUE = re.compile(rb"(?!return$).*[\w$)\]\"'`\x80-\xff]$", re.DOTALL)
_NEEDS_SPACE = re.compile(rb"[\w$\x80-\xff]{2}|\+\+|--|/.|./")


def stylesheet(source: bytes) -> bytes:
    return _STYLE_SPACE.sub(rb"\1\2\3", _STYLE_COMMENT.sub(b"", source))


def script(source: bytes) -> bytes:
    """Each line keeps its number. Templates lose their indentation, which `html` ignores."""
    tokens, last, at = list[bytes](), b"", 0
    openers: list[bytes] = []
    """The open braces and substitutions."""
    while found := _TOKEN.match(source, at):
        token, at = found[0], found.end()
        if found["gap"]:
            needs_space = _NEEDS_SPACE.fullmatch(last[-1:] + source[at : at + 1])
            tokens.append(b"\n" * token.count(b"\n") or (b" " if needs_space else b""))
            continue
        rest = None
        if token == b"`" or (token == b"}" and openers.pop() == b"${"):
            rest = _TEMPLATE_TEXT.match(source, at)
        elif token == b"/" and not _ENDS_VALUE.match(last):
            rest = _PATTERN.match(source, at)
        if rest:
            token, at = token + re.sub(rb"\n +", b"\n", rest[0]), rest.end()
        if token == b"{" or (rest and token.endswith(b"${")):
            openers.append(token[-2:])
        tokens.append(last := token)
    return b"".join(tokens)
