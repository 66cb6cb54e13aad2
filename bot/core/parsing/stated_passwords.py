"""Hides a password that a text itself calls one. The form of a word is not enough: "sha256sum" is an answer.
Nothing between backticks is hidden."""

import re

from bot.core.memory.known_passwords import MASK
from documents import fences

_CLEAR_NAME = r"(?:passwor[dt]|pw|kennwort)"
_NAME = rf"(?:{_CLEAR_NAME}|pass|passwd|pwd)"
"""The last three are also commands, which an answer can explain."""
_MINE = rf"\b(?:my|mein) (?:new |neues )?{_NAME}"
_IS = r"(?: (?:is|to|ist|lautet|zu|auf):? |: ?| = )"
_ODD_WORD = r"(?=[^\s`]{0,64}[\d@#$%^&*+~])[^\s`]{6,64}"
_LAST_WORDS = r"[^\s`]+(?: [^\s`]+){0,4}$"
_SIGN_IN = r"^(?:(?:log|sign) ?(?:me )?in|anmelden|user(?:name)?) (?:al?s )?"
_CODE = r"`[^`\n]*`"
_IN_ANY_SENTENCE = (
    rf"{_MINE}(?:{_IS}| )({_ODD_WORD})",
    rf"(?<!\S)({_ODD_WORD}) ist? {_MINE}\b",
)
_STATEMENTS = (
    rf"(?:^(?:change |set |ändere )?{_MINE}{_IS}|^{_CLEAR_NAME}: )({_LAST_WORDS})",
    *_IN_ANY_SENTENCE,
    rf"^{_NAME}:? ({_ODD_WORD})$",
    rf"{_SIGN_IN}\S+ (?:with )?(?:{_NAME} )?({_ODD_WORD})$",
)
"""The group of each is the password."""


def names_password(text: str) -> bool:
    return re.search(rf"\b{_NAME}\b|{_SIGN_IN}", text, re.IGNORECASE) is not None


def states_password(text: str) -> bool:
    """False for "my password is not working"."""
    return (
        re.search("|".join(_IN_ANY_SENTENCE), re.sub(_CODE, "", _blocks_as_spans(text)), re.IGNORECASE)
        is not None
    )


def without_stated_passwords(text: str, username: str) -> str:
    own_sign_in = rf"{_SIGN_IN}{re.escape(username)} ({_LAST_WORDS})"
    pattern = re.compile("|".join([_CODE, *_STATEMENTS, own_sign_in]), re.IGNORECASE)
    kept, done = [], 0
    for found in pattern.finditer(_blocks_as_spans(text)):
        if found.lastindex:
            kept.append(text[done : found.start(found.lastindex)])
            done = found.end(found.lastindex)
    return MASK.join([*kept, text[done:]])


def _blocks_as_spans(text: str) -> str:
    """Puts inline code of the same length in the place of each block."""
    blocks = fences.closed(fences.typed_blocks(text))
    return fences.replaced(text, blocks, lambda block: f"`{' ' * (block.end - block.start - 2)}`")
