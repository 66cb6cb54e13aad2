"""What the bot, the nodes and the tutor recognise in a typed question: shorthand, code and repetitions."""

import re

from documents import fences
from documents.language.words import common_beginning

SHORTHAND = {
    "ur": "your",
    "ppl": "people",
    "wat": "what",
    "wut": "what",
    "wats": "what's",
    "pls": "please",
    "plz": "please",
    "cuz": "because",
    "coz": "because",
    "b4": "before",
    "b/w": "between",
    "w/": "with",
    "w/o": "without",
    "abt": "about",
    "msg": "message",
    "msgs": "messages",
    "smth": "something",
    "thru": "through",
}
"""The tutor expands it, so the nodes must not take it for typing errors."""
CODE_LINES_MIN = 2

_CODE_LINE = re.compile(
    r"[{};]$|^[{}]|^(?:def|class|for|while|if|elif|else|try|except|with)\b.*:$"
    r"|^(?:import [\w.]+(?: as \w+)?$|from [\w.]+ import |return\b|#include\b)"
    r"|^(?:\w+ )?[\w.\[\]]+ ?(?:[-+*/:]?=|<-) ?\S|^(?:await )?[\w.]+\(.*\)$"
)
_DEFINITION = re.compile(r"\b(?:def|func|fn|function) \w+\([^()]*\) ?(?::|\{|->)")
_TRACEBACK = re.compile(r'^Traceback \(|^[^\S\n]*File ".*", line \d|^\s[^\S\n]*at \S+\(', re.MULTILINE)
_FACTORIAL = re.compile(r"(?:[\d)]|\b\w)!")
_CLOSING = ".?!…。？！؟ "
_GREEK_WORD = re.compile("[Ά-ώ]{3}")
HANDS_IN = re.compile(
    r"\b(?:(?:re)?submi[ts]\w*|upload\w*|(?:hand|turn)(?:ed|ing)?[ -](?:\w+ )?in|e-?mail (?:\w+ ){0,2}to"
    r"|abgabe\w*|abgeben|hochladen)\b",
    re.IGNORECASE,
)


def ends_with_question_mark(text: str) -> bool:
    """Whether the text ends with the question mark of any script. That of Greek is a semicolon."""
    last = text.rstrip()[-1:]
    if last in {";", "\u037e"}:
        return _GREEK_WORD.search(text) is not None and not has_code(text)
    return last in {"?", "？", "؟"}


def has_traceback(text: str) -> bool:
    return _TRACEBACK.search(text) is not None


def has_code(text: str) -> bool:
    """Whether the text has source code. The lines that a traceback cites do not count."""
    if has_traceback(text):
        return False
    lines = (line.strip() for line in text.splitlines())
    is_code = (_CODE_LINE.search(line) is not None for line in lines)
    return fences.has_fence(text) or _DEFINITION.search(text) is not None or sum(is_code) >= CODE_LINES_MIN


def question_key(text: str) -> str:
    """Returns the same key for questions that differ only in case, white space and closing punctuation. In
    code all of these matter, and so does the mark of "n!"."""
    if has_code(text):
        return text
    line = " ".join(text.lower().split())
    words = line.rstrip(_CLOSING)
    return f"{words}!" if words and _FACTORIAL.match(line, len(words) - 1) else words or line


def split_selection(message: str) -> tuple[str, str]:
    """Returns the student's own words, and the text that they have selected in the reader, if any. The page
    sends that as the last line, in quotation marks."""
    words, _, last = message.strip().rpartition("\n")
    return (words, last[1:-1]) if words and last.startswith("“") and last.endswith("”") else (message, "")


def dedent(text: str) -> str:
    """Removes the spaces and tabs that all lines begin with. textwrap would take other spaces too."""
    text = re.sub(r"(?m)^[ \t]+$", "", text)
    margins = re.findall(r"(?m)^[ \t]*+(?=.)", text)
    width = common_beginning(min(margins, default=""), max(margins, default=""))
    return "\n".join(line[width:] for line in text.split("\n"))
