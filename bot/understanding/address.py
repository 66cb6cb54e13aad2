"""Finds the address in a message for a person, as in "tell the instructor that ...".

The address is all that may be left out of what the person gets. So it consists of listed words in a fixed
order, and no model can add to it. None of these words is a negation.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from bot.understanding.sentence import Sentence
from protos.words import words_of


def _any(listed: str) -> str:
    return f"(?:(?:{'|'.join(map(re.escape, listed.split()))}) )"


_COURTESY = _any("hi hey hello ok okay so also and please pls plz kindly , hallo bitte mal und auch")
_REQUEST = (
    f"(?:{_any('can could would will')}you |{_any('kannst koenntest')}du "
    f"|{_any('i id ich')}{_any('would want need like have got to wanna gotta will moechte muss hab habe')}*)"
)
_VERBS = """
    tell ask let inform notify remind warn message msg write say send forward pass relay email mail dm text ping
    shoot drop post put make announce broadcast contact check convey fwd
    sag sage frag frage schreib schreibe schick schicke sende richte teile teil gib leite informiere informier
    erinnere kuendige kuendig weiterleiten
"""
_NOUNS = (
    "question note notice announcement reminder psa nachricht ankuendigung durchsage mitteilung info hinweis"
)
_MANNER = "privately anonymously private anonymous confidential privat anonym private anonyme vertraulich"
_BETWEEN = _any(f"a an this on along out quick new to for with eine das an fuer {_NOUNS} message {_MANNER}")
_ARTICLE = _any("the my our a an all whole dem den der die meinem meiner meinen meine unserem unserer ganzen")
_RECIPIENT = _any("""
    instructor instructors professor professors prof profs teacher teachers lecturer lecturers ta tas staff human
    everyone everybody all class students course them
    dozent dozenten dozentin professorin lehrer lehrerin lehrenden lehrkraft kursleitung
    alle allen kurs klasse studierenden studenten studis
""")
_TITLE = _any("dr prof professor mr mrs ms frau herr herrn")
_SECTION = rf"{_any('section gruppe uebungsgruppe')}(?:\w|<number>) "
_WHOM = f"{_ARTICLE}*{_any('course teaching')}?(?:{_RECIPIENT}|{_SECTION})"
_NAMED = rf"(?:{_TITLE}(?:\. )?){{1,2}}(?:<person>|[^\W\d]+) "
_PARTICLE = _any(
    f"know please pls bitte mal aus mit bescheid weiter fragen sagen ausrichten schreiben {_MANNER}"
)
_MARK = _any(": , -")
_THAT = f"(?:that (?!{_any('is was isnt wasnt s would will should could does doesnt one')})|dass )"
_LINK = f"(?:{_MARK}?(?:saying )?{_THAT}{_MARK}?|(?:saying )?{_MARK}|saying )"
_CLAUSE = _any("""
    i im ive id ill we my our the there theres it its " if whether when where why how what which who no
    ich wir mein meine ob wann wo warum wie was
""")
_START = f"{_COURTESY}*{_REQUEST}?{_COURTESY}*{_any(_MANNER)}?"
_HEAD = f"(?:{_any(_VERBS)}|{_BETWEEN}){_COURTESY}*{_BETWEEN}*"
_TO_PEOPLE = tuple(
    re.compile(pattern)
    for pattern in (
        f"{_START}{_HEAD}{_WHOM}(?:{_PARTICLE}|{_BETWEEN})*{_LINK}",
        f"{_START}{_any(_VERBS)}{_COURTESY}*{_BETWEEN}*{_WHOM}{_PARTICLE}*(?={_CLAUSE})",
        f"{_START}{_any(_VERBS)}{_BETWEEN}*(?!{_TITLE}{_CLAUSE}){_NAMED}{_PARTICLE}*(?:{_any(':')}|{_THAT})",
        f"{_START}{_any('kannst koenntest')}du {_WHOM}{_PARTICLE}+{_LINK}",
        f"{_START}(?:{_WHOM}|{_any(_VERBS)}?{_BETWEEN}*{_any(_NOUNS)}): ",
        f"{_START}(?:{_any('announce broadcast ankuendigen')}|{_any(_VERBS)}{_BETWEEN}*announcement "
        f"|{_any('kuendige kuendig')}an ){_LINK}",
        f"{_START}{_any('announce broadcast')}(?={_CLAUSE})",
    )
)
_ABOUT_ITEM = words_of(f"""
    {_VERBS} {_NOUNS} hi hey ok please pls can could you i want need to would like
    give gets get earns scored receives grade mark score award enter record set change regrade recheck request
    answer reply respond response re add leave feedback comment remark work submission one student essay lab
    homework assignment points point pts marks out of a an the my his her on for in as at about with and him them
    that because saying : , - . / "
    bitte vergib bekommt kriegt erhaelt bewerte benote trag trage ein beantworte antworte antwort kommentar
    kommentiere rueckmeldung anmerkung punkte punkten von fuer auf bei zu mit als die der den das aufgabe dass weil
""")
_BEFORE_TEXT = words_of(': , - . " that because saying say with points pts punkte punkten dass weil mit')
_POINTS = words_of("<number> points pts punkte , - . :")


def end_of_address(sentence: Sentence) -> int:
    """The number of characters that only say for whom the message is; 0 if it does not begin with such words."""
    words = [word.text for word in sentence.words]
    line = "".join(f"{'<number>' if word.isdecimal() else word.strip() or ':'} " for word in words)
    found = next(filter(None, (pattern.match(line) for pattern in _TO_PEOPLE)), None)
    count = found[0].count(" ") if found else 0
    if not count or (count < len(words) and _is_joined(sentence, count)):
        return 0
    return sentence.words[count - 1].end


def _is_joined(sentence: Sentence, at: int) -> bool:
    """Whether the mark before this word belongs to it, as in "-5" and ":-)"."""
    mark, word = sentence.words[at - 1], sentence.words[at]
    return mark.end == word.start and (mark.text == "-" or not word.text.isalpha()) and word.text != '"'


def names_only_item(sentence: Sentence, end: int) -> bool:
    """Whether the first `end` characters only say what the rest is for, and end clearly: "give Ada 18 for hw1,"
    or "answer the question about scans:"."""
    tokens = [token.text for token in sentence.tokens if token.start < end]
    if not tokens or not (tokens[-1] in _BEFORE_TEXT or tokens[-1] in {"<number>", "<question>"}):
        return False
    if tokens[-1] == ":":
        tokens = _without_subject(tokens)
    is_plain = all(token in _ABOUT_ITEM or token.startswith("<") for token in tokens)
    # Only points may follow a colon, as in "Ada, hw1: 18 points, well done".
    after_colon = tokens[tokens.index(":") + 1 :] if ":" in tokens else []
    return is_plain and _POINTS.issuperset(after_colon)


def _without_subject(tokens: Sequence[str]) -> list[str]:
    """Without the words that name a question by its subject."""
    line = " ".join(tokens)
    return re.sub(
        r"\b(question (?:about|on)|frage (?:zu|nach|ueber)) (?:\S+ ){1,3}:$", r"frage :", line
    ).split()
