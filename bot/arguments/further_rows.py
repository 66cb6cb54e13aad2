"""The option by which a sentence gives a command values for more than one assignment, for one answer."""

from collections.abc import Iterable, Mapping
from urllib.parse import parse_qsl, urlencode

from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.phrases import not_a_choice

FURTHER_ROWS_MAX = 10


def rows_word(rows: Iterable[Mapping[str, str]]) -> str:
    return ";".join(map(urlencode, rows))


def further_rows(word: str | None) -> list[dict[str, str]]:
    """Each row has words by argument."""
    return [dict(parse_qsl(row)) for row in word.split(";")] if word else []


def _checked(word: str) -> str:
    rows = further_rows(word)
    if len(rows) > FURTHER_ROWS_MAX or not all(rows):
        raise BadValue(not_a_choice(word))
    return word


ALSO = ButtonOption("also", _checked)
