"""Translates a runner's description of a wrong output. What the program has printed stays as it is."""

import re

from bot.core.i18n import N_
from protos.rules import differences

_SENTENCES = {
    differences.LINE: N_("Line {number} differs.", number=""),
    differences.ERROR_LINE: N_("Line {number} of standard error differs.", number=""),
    differences.EXPECTED: N_("Expected: {text}", text=""),
    differences.GOT: N_("Got:      {text}", text=""),
    differences.TOO_LONG: N_("The output should end before this line."),
    differences.TOO_SHORT: N_("The output ends before this line."),
    differences.LACKS: N_("The output lacks {text}.", text=""),
    differences.NO_MATCH: N_("The output does not match {text}.", text=""),
    differences.STATUS: N_("The exit status is {number} instead of {text}.", number="", text=""),
    differences.TIMEOUT: N_("The test was stopped after {number} s.", number=""),
}
_HEADINGS = {
    differences.COMMAND: N_("── Command ──"),
    differences.INPUT: N_("── Input ──"),
    differences.EXPECTED_OUTPUT: N_("── Expected output ──"),
    differences.OUTPUT: N_("── Your output ──"),
    differences.ERRORS: N_("── Errors ──"),
}
_PATTERNS = {
    re.compile(
        re.escape(english).replace(r"\{number\}", r"(?P<number>[\d.]+)").replace(r"\{text\}", "(?P<text>.+)")
    ): text
    for english, text in _SENTENCES.items()
}


def translated_message(message: str) -> str:
    """The messages of test frameworks begin with no sentence of the runner, and stay as they are."""
    lines = message.split("\n")
    is_runners = any(each.fullmatch(line) for line in lines[:2] if line.endswith(".") for each in _PATTERNS)
    return "\n".join(map(_translated_line, lines)) if is_runners else message


def translated_output(output: str) -> str:
    return "\n".join(str(_HEADINGS.get(line, line)) for line in output.split("\n"))


def _translated_line(line: str) -> str:
    for pattern, text in _PATTERNS.items():
        if found := pattern.fullmatch(line):
            return str(text.with_values(**found.groupdict()))
    return line
