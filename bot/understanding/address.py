"""Finds the address in a message for a person, as in "tell the instructor that ...".

The address is all that may be left out of what the person gets. So it consists of listed words in a fixed
order, and no model can add to it. None of these words is a negation.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import dropwhile, pairwise

from bot.understanding.sentence import Sentence
from protos.shared.words import words_of


def _any(listed: str) -> str:
    """The pattern for one of these folded words, with the space after it."""
    return f"(?:(?:{'|'.join(map(re.escape, listed.split()))}) )"


_VERB = _any("""
    tell ask let inform notify remind warn message msg write say send forward pass relay email mail dm text
    ping shoot drop post announce broadcast contact convey fwd
    sag sage frag frage schreib schreibe schick schicke sende richte teile teil gib leite informiere informier
    erinnere weiterleiten
""")
_NOUN = _any("""
    message msg mail question note notice announcement reminder psa reply answer
    nachricht frage ankuendigung durchsage mitteilung info hinweis antwort
""")
_STAFF = _any("""
    instructor instructors professor professors prof profs teacher teachers lecturer lecturers ta tas staff
    dozent dozenten dozentin professorin lehrer lehrerin lehrenden lehrkraft kursleitung
""")
_CLASS = _any("""
    everyone everybody all class student students course them
    alle allen kurs klasse studierenden studenten studis
""")
_ARTICLE = _any("the my our a an all whole course dem den der die meinem meiner meinen meine unserem unserer")
_MANNER = _any("privately anonymously private anonymous confidential privat anonym anonyme vertraulich")
_COURTESY = _any("hi hey hello ok okay so also and please pls plz kindly , hallo bitte mal und auch")
_TO = _any("to for an fuer")
_CLAUSE = _any("""
    i im ive id ill we my our the there theres it its " if whether when where why how what which who no
    ich wir mein meine ob wann wo warum wie was
""")
"""The words with which a text can begin directly after the recipient."""

_REQUEST = "|".join(
    (
        f"{_any('can could would will')}you ",
        f"{_any('i id')}{_any('would want need like have got to wanna gotta')}+",
        f"{_any('kannst koenntest')}du ",
        f"ich {_any('hab habe')}",
    )
)
_START = f"{_COURTESY}*(?:{_REQUEST})?{_COURTESY}*{_MANNER}?"
_MESSAGE = f"{_any('a an this quick new eine')}*{_MANNER}?{_NOUN}"
_SENDING = f"(?:{_VERB}{_COURTESY}*(?:{_MESSAGE}|{_any('this on along das')}*){_TO}?|{_MESSAGE}{_TO})"
_WHOM = rf"{_ARTICLE}*(?:{_STAFF}|{_CLASS}|{_any('section gruppe uebungsgruppe')}(?:\w|\d+) )"
_PARTICLES = f"(?:{_any('know please pls bitte mal aus mit bescheid weiter')}|{_MANNER}|{_MESSAGE})*"
_THAT = f"(?:that (?!{_any('is was isnt wasnt would will should could does doesnt one')})|dass )"
"""In "tell the prof that is wrong", the word belongs to the text."""
_LINK = f"(?:(?:{_any(': , -')}?saying |, (?=dass ))?{_THAT}(?:: )?|(?:saying )?{_any(': , -')}|saying )"
"""After a mark, "that" belongs to the text: "tell the prof: that link is broken"."""
_ANNOUNCE = f"(?:{_any('announce broadcast ankuendigen')}|{_any('kuendige kuendig')}an )"
_ADDRESSES = tuple(
    re.compile(_START + pattern)
    for pattern in (
        f"{_SENDING}{_WHOM}{_PARTICLES}(?:{_LINK}|(?={_CLAUSE}))",  # "let the prof know that"
        f"{_WHOM}{_any('fragen sagen ausrichten schreiben mitteilen')}{_LINK}",  # "kannst du dem Prof sagen,"
        f"(?:{_TO}{_WHOM}{_PARTICLES}|{_ARTICLE}*{_STAFF}|{_MESSAGE}): ",  # "for everybody:", "reminder:"
        f"{_any('tell remind')}{_ARTICLE}*{_CLASS}to ",
        f"{_ANNOUNCE}(?:{_LINK}|(?={_CLAUSE}))",
        f"{_any('send post make')}{_MESSAGE}{_LINK}",
    )
)

_BEFORE_VERB = words_of("hi hey ok please pls can could you i want need to would like bitte ,")
_ABOUT_ITEM = words_of("""
    give gets get earns scored receives grade mark score award enter record set change tell write say send
    answer reply respond response re regarding add leave feedback comment remark note question work submission
    one student essay lab homework assignment points point pts marks out of a an the his her on for in as at
    about with and him them that saying : , - . / "
    to gib vergib bekommt kriegt erhaelt bewerte benote trag trage ein schreib sag beantworte antworte
    antwort frage kommentar kommentiere rueckmeldung anmerkung punkte punkten von fuer auf bei zu mit als die
    der den das aufgabe dass
""")
_MARKS = words_of(": , - .")
_INTRODUCING = words_of(
    "that saying say tell them him her and with the feedback comment remark note dass mit"
)
_POINTS = words_of("<number> points point pts marks out of / punkte punkten von")
_BEFORE_MAXIMUM = words_of("of / von")
_BEFORE_OTHER_NUMBER = _BEFORE_MAXIMUM | words_of(
    "question answer response work submission essay lab homework assignment frage antwort aufgabe"
)
_NO_COMMENT = _ABOUT_ITEM | words_of("<person> <submission> <number> und please pls thanks bitte danke ! ?")
"""These alone may be a courtesy, or the grade of another student: "give Ada 12 for hw1, and Bo 14"."""
_ASSIGNMENTS = words_of("<assignment> <quiz>")
_NOT_ITEMS = words_of("<material> <date> <time> <period>")
_CLEAR_ENDS = words_of("saying say with dass mit points punkte <number> <question>")
_SUBJECT = re.compile(r"\b(?:question (?:about|on)|frage (?:zu|nach|ueber)) (?:\S+ ){1,3}:$")


def end_of_address(sentence: Sentence) -> int:
    """The number of characters at the beginning that only say for whom the message is."""
    # A line break counts as a colon.
    line = "".join(f"{word.text.replace(' ', '') if word.text.strip() else ':'} " for word in sentence.words)
    found = next(filter(None, (pattern.match(line) for pattern in _ADDRESSES)), None)
    count = found[0].count(" ") if found else 0
    return sentence.words[count - 1].end if count and not _is_joined(sentence, count) else 0


def _is_joined(sentence: Sentence, at: int) -> bool:
    """Whether the mark before this word belongs to it, as in "-5", ".pdf" and ":-)"."""
    if at == len(sentence.words):
        return False
    mark, word = sentence.words[at - 1], sentence.words[at]
    is_prefix = mark.text in {"-", "."} or not word.text.isalnum()
    return mark.end == word.start and is_prefix and word.text != '"'


def latest_start_of_comment(sentence: Sentence, *, has_points: bool) -> int:
    """The first character after a complete address, such as "give S4 12 points,", and after words such as
    "feedback:". Later names and numbers belong to the comment. 0 if there is no such address or comment."""
    tokens = sentence.tokens
    for at, mark in enumerate(tokens):
        is_end = mark.text in _MARKS and _is_complete([each.text for each in tokens[:at]], has_points)
        if is_end and names_only_item(sentence, mark.end, has_points=has_points):
            rest = [each for each in tokens[at:] if each.text not in _MARKS | _INTRODUCING]
            return 0 if all(each.text in _NO_COMMENT | _ASSIGNMENTS for each in rest) else rest[0].start
    return 0


def has_no_comment(sentence: Sentence) -> bool:
    """Whether the sentence has a submission and its points, and no word for the student."""
    tokens = list(dropwhile(_BEFORE_VERB.__contains__, (each.text for each in sentence.tokens)))
    return _is_complete(tokens, True) and (_NO_COMMENT | _ASSIGNMENTS).issuperset(tokens)


def _is_complete(tokens: Sequence[str], has_points: bool) -> bool:
    """Whether the tokens identify a submission, and have the points if the command takes any."""
    names_work = "<submission>" in tokens or ("<person>" in tokens and not _ASSIGNMENTS.isdisjoint(tokens))
    before_numbers = {word for word, after in pairwise(["", *tokens]) if after == "<number>"}
    return names_work and (not has_points or bool(before_numbers - _BEFORE_OTHER_NUMBER))


def start_of_comment(sentence: Sentence, latest: int, *, has_points: bool) -> int:
    """The character at which a comment on an item begins: at `latest`, or else after an earlier mark. 0 if
    the words before it are no address."""
    after_marks = [
        token.end for token in reversed(sentence.tokens) if token.text in _MARKS and token.end < latest
    ]
    return next(
        (end for end in (latest, *after_marks) if names_only_item(sentence, end, has_points=has_points)), 0
    )


def names_only_item(sentence: Sentence, end: int, *, has_points: bool) -> bool:
    """Whether the first `end` characters only say what a comment is about, and end clearly: "give Ada 18 for
    hw1," or "answer the question about scans:"."""
    before = [token.text for token in sentence.tokens if token.start < end]
    without_subject = _SUBJECT.sub("question :", " ".join(before)).split()
    tokens = list(dropwhile(_BEFORE_VERB.__contains__, without_subject))
    names = [each for each in tokens if each[0] == "<" and each != "<number>"]
    maxima = sum(word in _BEFORE_MAXIMUM and after == "<number>" for word, after in pairwise(tokens))
    numbers_max = 1 + min(maxima, 1) if has_points else 0  # "17 out of 20"
    if not tokens or not _name_one_item(names, has_points) or tokens.count("<number>") > numbers_max:
        return False
    # After the last name or the first colon, any other word may belong to the comment.
    last_name = max((at for at, each in enumerate(tokens) if each in names), default=len(tokens))
    ending = tokens[min(last_name + 1, tokens.index(":") if ":" in tokens else len(tokens)) :]
    return (
        all(each in _ABOUT_ITEM or each[0] == "<" for each in tokens)
        and (_MARKS | _INTRODUCING | (_POINTS if has_points else set())).issuperset(ending)
        and _ends_clearly(tokens, ending)
        and not _is_joined(sentence, sum(word.start < end for word in sentence.words))
    )


def _name_one_item(names: Sequence[str], has_points: bool) -> bool:
    """Whether all these kinds of names serve to find the item. In "answer Q1 hw2: see page 3" and in "hw2:
    see page 3", the assignment belongs to the comment."""
    if "<question>" in names:
        return list(names) in (["<question>"], ["<person>", "<question>"]) and not has_points
    if len(names) == 1 and names[0] in _ASSIGNMENTS:
        return has_points
    return len(set(names)) == len(names) and _NOT_ITEMS.isdisjoint(names)


def _ends_clearly(tokens: Sequence[str], ending: Sequence[str]) -> bool:
    """Whether the address ends with a mark, the points, the id of the question, or a word such as "saying".
    After a mark, such a word belongs to the comment: "14 points for hw1, say why"."""
    if tokens[-1] in _MARKS:
        return tokens[-1] == ":" or _INTRODUCING.isdisjoint(tokens[-2:-1])
    is_marked = ":" in tokens or not _MARKS.isdisjoint(ending)
    return not is_marked and tokens[-1] in _CLEAR_ENDS
