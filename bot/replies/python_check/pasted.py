"""Finds Python code and tracebacks in a message."""

import keyword
import re
from dataclasses import dataclass

from documents import fences

_PYTHON_TAGS = frozenset({"py", "python", "python3"})
_STRING_OR_COMMENT = re.compile(r'''(?s:""".*?"""|\'\'\'.*?\'\'\')|"[^"\n]*"?|(?<!\w)[fr]?'[^'\n]*'?|#.*''')
_ONLY_PYTHON = re.compile(
    r"def \w+ ?\(|elif\b|from [\w.]+ import [\w*]|import [a-z_]+(?:[\w.]* as \w+)?$"
    r"|for [\w, ]+ in (?:range\(|\S+ ?:$)|while True\b|(?:if|while)\b[^=<>]*[=<>].*:$"
    r"|\w+ ?= ?(?:int\(|float\()input\("
)
_MAYBE_PYTHON = re.compile(r"print(?: ?\(| \")|\w+ ?= ?input\(")
_UNQUOTED_TEXT = re.compile(r"print\((?:[A-Z][a-z]*|hello)(?:,? \w+)+[.!]?\)")
"""It must begin like a sentence: Haskell allows `print(sum xs)`, and prose has "print (both sides)"."""
_OTHER_LANGUAGE = re.compile(
    r"^(?:end(?: ?(?:if|for|while))?|fi|done|begin)$|^(?://|/\*|>>>|[%!$]|In \[)|(?:\)|else) ?\{$"
    r"|^(?:let|var|val|const|local|func|fun|fn|function|proc|procedure|public|void|package|puts|cdef) \w"
    r"|^(?:if|for|while|def|class|object)\b.*(?:\{|\bthen|\bdo)$|^def .*\)(?:: \S+)? =|^for each \w+ in\b"
    r"| <- |←|\d\.\.\w|\bprintln\b|=>| :: |\$\w|\bc\(|^\w+ := |^def .* end$",
    re.IGNORECASE,
)
_CODE_LINE = re.compile(
    r"[\s#@)\]}\"']|(?:async|def|class|import|from|for|while|if|elif|else|try|except|with|return|print)\b"
    r"|[\w.]+(?:, ?[\w.]+)*(?:: \S+ =|\(|\[| *[-+*/%:]*=)"
)
_CONTINUES = re.compile(r"\s+\S|.*(?:\"{3}|'{3})")
"""Such a line belongs to the code even if it is a sentence, as in a docstring."""
_BRACKETS = r"(?:\((?:[^()\n]|\([^()\n]*\))*\)|\[[^\[\]\n]*\])"
_VALUE = rf"""(?:[\w.]+{_BRACKETS}?|{_BRACKETS}|"[^"\n]*"|'[^'\n]*')"""
_HEADER = (
    rf"(?:def \w+{_BRACKETS}|for \w+(?:, ?\w+)? in {_VALUE}"
    rf"|(?:if|while) {_VALUE}(?: ?[-+*/%] ?{_VALUE})? ?(?:[<>]=?|[=!]=) ?{_VALUE})"
)
_BODY = r"(?:print ?\([^`\n]*\)|(?:return|print)\b[^`?\n]*)"
_BLOCK_IN_SENTENCE = re.compile(
    rf"\A[\w ,'’.!:?]*?`?\b(?=def |for \w+ in range\(|{_HEADER}\s+print\()(?P<code>{_HEADER}\s+{_BODY})`? *"
)
"""Only a block without its colon. Other code within a sentence may have lost its line breaks. "For each in
turn print it" is prose, so most blocks need the brackets of `print`."""
_CODE_MARK = re.compile(r"[=()\[\]{}]|\b(?:import|def|class)\b")
_WORD = re.compile(r"[^\W\d_]+(?:['’][a-z]+)?[.:!]?")
_ENDS_IN_REMARK = re.compile(r"[)\]\d] \S+ \S+$")
"""Two words after a complete value, as in "print(i) whats wrong"."""
_FRAME = re.compile(r'Traceback \(most recent call last\)|File "[^"\n]*", line \d|(?m:line \d+, in \S+$)')
_EXCEPTION = re.compile(
    r"^[ `]*([\w.]*(?:Error|Exception|Interrupt|Iteration)(?::[^`\n]*)?)[ `]*$", re.MULTILINE
)


@dataclass(frozen=True, slots=True)
class Pasted:
    code: str
    is_certain: bool
    """False if other languages have such lines, too."""
    is_cut: bool
    """The rest of the message may have more of the code."""


def last_line_of_traceback(message: str) -> str:
    """The error line, such as "KeyError: 'a'". Empty if the message has no traceback of Python."""
    found = _EXCEPTION.findall(message) if _FRAME.search(message) else []
    return found[-1].strip() if found else ""


def find_python(message: str) -> Pasted | None:
    """The first block between backticks, or else the lines from the first to the last that look like code."""
    # Chat apps indent with non-breaking spaces.
    message = message.replace("\N{NO-BREAK SPACE}", " ")
    message, blocks = _BLOCK_IN_SENTENCE.subn(r"\g<code>\n", message)
    if fenced := next(fences.closed(fences.typed_blocks(message)), None):
        tag, code = fenced.info.lower(), fenced.body
    else:
        tag, code = "", _without_prose(message)
    lines = [line.strip() for line in bare_code(code if fenced else message).split("\n")]
    if (tag and tag not in _PYTHON_TAGS) or _is_other_language(lines) or _FRAME.search(code):
        return None
    statements = [line for line in lines if not is_prose(line)]
    is_certain = bool(tag or blocks) or any(map(_ONLY_PYTHON.match, statements))
    if not (is_certain or any(map(_MAYBE_PYTHON.match, statements))):
        return None
    return Pasted(code, is_certain, is_cut=bool(_CODE_MARK.search(message.replace(code, "", 1))))


def is_prose(line: str) -> bool:
    """Whether it has a question mark, or more words in a row than a statement can have."""
    if prints_unquoted_text(line):
        return False
    bare = bare_code(line)
    in_a_row = 0
    for word in bare.split():
        in_a_row = in_a_row + 1 if _WORD.fullmatch(word) and not keyword.iskeyword(word) else 0
        if in_a_row == 3:
            return True
    return "?" in bare or (in_a_row == 2 and _ENDS_IN_REMARK.search(bare) is not None)


def is_statement(line: str) -> bool:
    """Whether the line looks like code, and like nothing else."""
    return bool(line.strip() and _CODE_LINE.match(line)) and not is_prose(line)


def prints_unquoted_text(line: str) -> bool:
    return bool(_UNQUOTED_TEXT.fullmatch(line.strip()))


def _without_prose(message: str) -> str:
    lines = message.split("\n")
    places = [place for place, line in enumerate(lines) if is_statement(line) or _CONTINUES.match(line)]
    return "\n".join(lines[places[0] : places[-1] + 1]) if places else ""


def _is_other_language(lines: list[str]) -> bool:
    return any(map(_OTHER_LANGUAGE.search, lines)) or sum(line.endswith(";") for line in lines) > 1


def bare_code(code: str) -> str:
    """The code with empty strings, and without comments."""
    return _STRING_OR_COMMENT.sub(lambda found: "" if found[0].startswith("#") else '""', code)
