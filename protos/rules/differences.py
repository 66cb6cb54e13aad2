"""The lines with which a runner describes a wrong output. Reports store them, and the bot translates them."""

from typing import Final

LINE: Final = "Line {number} differs."
ERROR_LINE: Final = "Line {number} of standard error differs."
EXPECTED: Final = "Expected: {text}"
GOT: Final = "Got:      {text}"
TOO_LONG: Final = "The output should end before this line."
TOO_SHORT: Final = "The output ends before this line."
LACKS: Final = "The output lacks {text}."
NO_MATCH: Final = "The output does not match {text}."
STATUS: Final = "The exit status is {number} instead of {text}."
TIMEOUT: Final = "The test was stopped after {number} s."

COMMAND: Final = "── Command ──"
INPUT: Final = "── Input ──"
EXPECTED_OUTPUT: Final = "── Expected output ──"
OUTPUT: Final = "── Your output ──"
ERRORS: Final = "── Errors ──"
