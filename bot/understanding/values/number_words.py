"""Numbers and periods as sentences have them, in English and German: "forty-five", "half an hour"."""

import re
from datetime import timedelta
from decimal import Decimal

from bot.core.numbers import parse_decimal
from documents.language.words import folded, is_typo, number, ordinal


def _counted(start: int, step: int, *lists: str) -> dict[str, int]:
    return {word: start + step * at for words in lists for at, word in enumerate(words.split())}


_TENS = _counted(
    20,
    10,
    "twenty thirty forty fifty sixty seventy eighty ninety hundred",
    "zwanzig dreissig vierzig fuenfzig sechzig siebzig achtzig neunzig hundert",
)
_NUMBERS = {
    **_TENS,
    **_counted(
        13,
        1,
        "thirteen fourteen fifteen sixteen seventeen eighteen nineteen",
        "dreizehn vierzehn fuenfzehn sechzehn siebzehn achtzehn neunzehn",
    ),
    **_counted(0, 1, "zero once twice thrice", "null einmal zweimal dreimal", "nil single couple"),
}
_ONE = r"(?:an?|another|ein(?:e[nmrs]?)?)"
_MORE = r"more|extra|additional|further|noch|mehr|weitere\w?|zusaetzliche\w?"
_BESIDE_AMOUNT = re.compile(rf"\b(?:{_MORE}|full|whole|of)\b")
_ALL = re.compile(r"\b(?:all|both|every|allen?|beiden?) (?:of )?(?:the )?$", re.IGNORECASE)
_FRACTIONS = {
    "half": "50%",
    "haelfte": "50%",
    "third": "33%",
    "drittel": "33%",
    "quarter": "25%",
    "viertel": "25%",
}
_SECONDS = {
    word: seconds
    for seconds, words in (
        (1, "s sec secs second seconds sekunde sekunden"),
        (60, "m min mins minute minutes minuten"),
        (3600, "h hr hrs hour hours std stunde stunden"),
        (86_400, "d day days tag tage tagen"),
        (7 * 86_400, "w wk wks week weeks woche wochen"),
        (14 * 86_400, "fortnight"),
        (30 * 86_400, "month months monat monate monaten"),
    )
    for word in words.split()
}
NUMBER = r"[0-9]{1,6}(?:[.,][0-9]{1,3})?"
BY_AMOUNT = re.compile(r"\b(?:by|um) (?:up to |bis zu )?$", re.IGNORECASE)
"""The words before a difference."""
POINTS = r"(?:points?|pts?|marks?|punkten?|punkt|pkt|p)\b"
_AROUND_PERIOD = re.compile(
    r"^(?:(?:by|for|to|um|auf|plus) |\+ ?)| (?:later?|longer|extension|for|on|to|spaeter|laenger|fuer)$"
)
_PERIOD = re.compile(rf"(?:({NUMBER})[ -]*)?([a-z]+)\.?( and a half)?(?:,? (?:and |und )?|$)")


def in_figures(words: str) -> str:
    """Returns "45%" for "Forty-five per cent". Other words are only folded."""
    text = " ".join(folded(re.sub(r" ?½|(?<=\d) 1/2\b", ".5", words)).split())
    text = re.sub(r"\b(?:an? |one |ein)(?=hund|couple|single)", "", text)
    text = re.sub(rf"(?:(?:{'|'.join(_TENS)})[ -])?[a-z]+", lambda found: _figure(found[0]), text)
    text = re.sub(r"(?<=\d) and a half", ".5", re.sub("anderthalb|eineinhalb", "1.5", text))
    text = re.sub(r"(?<=\d) (?:point|komma) (?=\d)", ".", text)
    text = re.sub(rf"(?<=\d) ?(?:{POINTS} )?(?:out of|of|von|/) ?(?=\d)", "/", text)
    return re.sub(r" ?(?:%|per ?cent\b|pct\b|prozent\b)", "%", text)


def _figure(word: str) -> str:
    tens, _space, ones = word.replace("-", " ").partition(" ")
    if ones:
        return str(_TENS[tens] + count) if (count := number(ones)) else f"{_TENS[tens]} {ones}"
    ones, _and, tens = word.partition("und")
    if tens in _TENS and (count := number(ones) or number(f"{ones}s")):
        return str(_TENS[tens] + count)
    return str(_NUMBERS.get(word, number(word) or word))


def _as_amount(words: str) -> str:
    text = " ".join(_BESIDE_AMOUNT.sub("", in_figures(words)).split())
    text = re.sub(rf"^(?:{_ONE} )?(?:half(?: an?)?|halben?) ", "0.5 ", text)
    text = re.sub(rf"^(?:{_ONE} )?(?:quarter(?: an?)? |viertel ?)", "0.25 ", text)
    return re.sub(rf"^{_ONE}\b", "1", re.sub(rf"^{_ONE} (?=\d)", "", text))


def read_number(words: str) -> Decimal | None:
    """Reads "2,5", "twice", "an extra", "the third" and "5 points"."""
    text = _as_amount(words)
    if found := re.fullmatch(rf"[a-z #]*({NUMBER})[a-z .+-]*", text):
        try:
            return parse_decimal(found[1])
        except ValueError:
            return None
    places = [place[0] for word in text.split() if (place := ordinal([word]))]
    return Decimal(places[0]) if len(places) == 1 else None


def read_score(words: str) -> str:
    """Returns "17/20" for "a 17 out of 20", and "14,5" for "14,5 Punkte". Empty for other words."""
    found = re.fullmatch(
        rf"(?:(?:{_ONE}|gets|got|to|of|with|mit|auf) )*(-?{NUMBER}(?:/{NUMBER}|%)?)"
        rf"(?: ?{POINTS})?(?: (?:each|on|for|in|fuer|auf))?",
        in_figures(words),
    )
    return found[1] if found else ""


def start_of_all(text: str, noun_start: int) -> int | None:
    """Where the "all the" or "both" before a noun begins."""
    found = _ALL.search(text, max(0, noun_start - 20), noun_start)
    return found.start() if found else None


def read_position(words: str, count: int) -> int | None:
    places = read_positions(words, count)
    return places[0] if len(places) == 1 else None


def read_positions(words: str, count: int) -> range:
    """Returns the indexes of "the second", "the last" or "the first three" in a list of this length."""
    said, place = set(folded(words).split()), read_number(re.sub(r"(?<!number) one$", "", words))
    from_end = any(word.startswith(("last", "bottom", "final", "letzt", "unterst")) for word in said)
    if place is None and (from_end or any(word.startswith(("top", "oberst")) for word in said)):
        place = Decimal(1)
    if place is None or not 1 <= place <= count:
        return range(0)
    from_start = any(word.startswith(("first", "top", "erst", "oberst")) for word in said)
    places = range(count - int(place), count) if from_end else range(int(place))
    if (from_start or from_end) and any(map(str.isdecimal, in_figures(words).split())):
        return places
    return places[:1] if from_end else places[-1:]


def read_percent(words: str) -> Decimal | None:
    """Reads "25 per cent" and "a quarter"."""
    text = in_figures(words)
    text = _FRACTIONS.get(re.sub(rf"^(?:{_ONE}|1|die) ", "", text), text)
    return read_number(text[:-1]) if text.endswith("%") else None


def plain_number(words: str) -> str:
    """Returns "25" for "25 per cent", "a quarter" and "25 points". Other words stay as they are."""
    number = read_percent(words) or read_number(in_figures(words).removesuffix("%"))
    return words if number is None else written(number)


def says_more(words: str) -> bool:
    """Whether an amount adds to another: "two more days", "another week"."""
    return re.search(rf"\b(?:{_MORE}|another|longer|laenger)\b", in_figures(words)) is not None


def read_period(words: str) -> timedelta | None:
    """Reads "two more days", "another week", "48h" and "an hour and a half"."""
    text, total = _as_amount(_AROUND_PERIOD.sub("", in_figures(words))), Decimal()
    if not text or _PERIOD.sub("", text):
        return None
    for figures, unit, half in _PERIOD.findall(text):
        alike = (seconds for word, seconds in _SECONDS.items() if is_typo(unit, word))
        seconds, count = _SECONDS.get(unit) or next(alike, 0), read_number(figures or "1")
        if not seconds or count is None or (unit.endswith("s") and not figures):
            return None
        total += (count + Decimal("0.5") * bool(half)) * seconds
    return timedelta(seconds=int(total)) if total < 10**9 else None


def read_megabytes(words: str) -> Decimal | None:
    found = re.fullmatch(rf"({NUMBER}) ?(?:(g)[a-z]*|m[a-z]*)?", _as_amount(words))
    count = read_number(found[1]) if found else None
    return count * 1024 if count and found and found[2] else count


def written(count: Decimal) -> str:
    return f"{count.normalize():f}"
