"""Finds a section of solutions that every reader of a document sees, such as an answer key on its last page.

PDFs and many Word files do not mark their headings, so a heading is recognised by its words. Lectures
solve their own examples, so the words that count depend on the kind of document.
"""

import re
from collections.abc import Sequence
from enum import Enum, auto

from documents.hidden.conditions import SOLUTION
from documents.visible_lines import PICTURE, Line

TITLE_LINES = 6
HEADING_CHARACTERS_MAX = 100
NEAR_LINES = 3
OPENING_LINES = 20
"""A sheet has its first task within so many lines."""
LINES_PER_ANSWER_MAX = 30
"""The key of a quiz has its answers closer together than a lecture with a few polls."""
SPACE_LINES_MAX = 200
"""So many lines around a heading are read to find its tasks, and to tell an empty space from an answer."""

TASKS = (
    r"(?:hw|homeworks?|ps|psets?|problems?|problemset|prob|set|labs?|ex|exercises?|assignments?|assign|task"
    r"|(?:work)?sheets?|ws|quiz|exam|midterm|final|test|project|proj|disc|discussion|tutorial|tut|recitation"
    r"|practice|practical|questions?|\w*blatt|\w*aufgaben?|ue?bung(?:en)?|td|tp)"
)
EXERCISE = (
    r"(?:exerc[ií][sc]|challenge|(?:haus)?aufgabe|(?:ü|ue)bung|ejercicio|esercizi|opgave|oefening"
    r"|oppgave|zadani[ae]|упражнени|задач|练习|习题|演習)"
)
"""The beginning of the word in several languages."""
KEYS = (
    r"(?:answer|solution) ?keys?|(?:model|sample) ?answers?|(?:mark|marking) ?(?:scheme|guide)s?|corrig[eé]s?"
    r"|erwartungshorizont|gabarito|solucionario|musterl(?:ö|oe?)sung(?:en)?"
)
"""These words are never the subject of a lecture."""

_WORD = (
    rf"{KEYS}|{SOLUTION}|l(?:ö|oe?)sungs(?:vorschl|skizz|hinweis|blatt|teil|weg)\w*|lsg|corrections?"
    r"|(?:beispiel|kurz)l(?:ö|oe?)sung(?:en)?"
)
_MENTION = re.compile(_WORD)
_TASK = rf"(?:{EXERCISE}\w*|{TASKS}\d*|q\d+|chapter|week|unit|activity)"
_NUMBER = r"(?:\d+[a-z]?|[a-z]|[ivx]{2,4})"
_FILLER = (
    r"(?:appendix|annexe|anhang|part|section|suggested|model|sample|worked|selected|brief|detailed|full|odd"
    r"|numbered|review|hints|explanations|with|mit|(?:answers|solutions|hints) and)"
)
_HEADING = re.compile(
    rf"(?:(?:\w+ \d+ (?={_TASK} ))?(?>(?:{_NUMBER}|{_FILLER}|{_TASK}) ){{0,6}})(?P<word>{_WORD})"
    rf"(?:(?: \w{{1,5}}){{0,2}}(?> (?:{_FILLER}|{_TASK})\b){{1,4}})?(?P<number>(?: {_NUMBER}){{0,4}})"
)
"""Such as "Corrigés", "Lösung 2" or "Answers to the exercises", in lower case and without punctuation."""
_OPENING = re.compile(
    rf"(?:\w?\d[\d.]*+ )?(?:(?P<key>{KEYS}) (?:for|to|d[eu]s?|zu[mr]?) "
    rf"|(?P<one>solution|correction|lösung)(?: \([^()]*+\))? \w{{2,3}} (?:l\W)?{EXERCISE})",
    re.IGNORECASE,
)
"""A line that begins so is a heading however it goes on, such as "Answer key for fractions"."""
_SIGNED_AS_KEY = re.compile(
    rf"\b(?:Name|NAME)(?=:? ?_|: [A-Z])[: _]++(?i:key|answers|solutions?|lösung(?:en)?|{KEYS})"
    r"(?= ?_(?![^\W_])|$| (?:\| )?\w++ ?[:_])"
)
"""Teachers fill in their own sheet, and write "KEY" in the blank for the student's name."""
_NO_HEADING = re.compile(r"^[-+*•–] |[=|;?\[{\"$]|\(\)|\w_\w|\. ?\. ?\.[ .]*+\d")
"""An item, a row, a link, code, or an entry of a table of contents."""
_LABEL = re.compile(r"((?<=^Final )[Ss]olution|^Solution|^Lösung)\b(?! [a-z])(.*)")
"""A marked heading can go on with any title, as in "Solution Using Loops"."""
_OTHER_MEANING = re.compile(
    r"^(?:\w+ )?(?:answer (?!keys?\b|to\b|for\b)[a-z]{3}|solutions? sets?$"
    r"|(?:final|test) (?:answer|solution)$)"
)
"""Such as "Answer all questions" and "Answer sheet"."""
_PARTS = re.compile(r": | [-–—] |[–—]| \(|(?:(?<=\d)|(?<=^Solution))\. ")
_PLURAL = re.compile(r"(?:s|en|[ae]r(?<!answer)|ni|ste|nia|ы|ия|答案)$")
_NAMES_TASK = re.compile(rf"\b{_TASK}\b")
_SHEET = re.compile(
    r"(?<![a-z])(?:hw|homework|p?sheet|worksheet|pset|problem.?set|assignment|quiz|exam|lab|td|blatt"
    r"|(?:tut|tutorial|disc|discussion|recitation|practical|problems|ps)(?=[ _-]?\d)"
    rf"|(?<=\d[ _-])problems|instructions)(?![a-z])|{EXERCISE}|arbeitsblatt",
    re.IGNORECASE,
)
_LECTURE = re.compile(
    r"(?<![a-z])(?:lec|lect|lectures?|slides?|chap|chapter|lesson|vorlesung|folien|kapitel)(?![a-z])",
    re.IGNORECASE,
)
_EXERCISE_WORD = re.compile(rf"\b{EXERCISE}", re.IGNORECASE)
_EXERCISE = re.compile(
    rf"[\W\d_]*+(?:{EXERCISE}|(?:problem|question|task|q) ?\d|practice (?:problem|question))", re.I
)
_EXAMPLE = re.compile(r"\W*+(?:worked )?(?:ex[ae]mple|beispiel|ejemplo) \d", re.IGNORECASE)
_ITEM = re.compile(r"(?<!\S)\(?(\d{1,3}|[a-zA-Z]|[ivx]{2,4})[.):](?!\S)")
_REQUEST = re.compile(
    r"\?$|___|^\W*+(?:\w{1,3}[.)] )?(?:Solve|Find|Compute|Calculate|Evaluate|Simplify|Prove|Show that|Explain"
    r"|Determine|Describe|Differentiate|Integrate|Translate|Name |Write |Berechne|Bestimme|Zeige|Calcule)"
)
_PLACEHOLDER = re.compile(
    r"\W*+(?:.{0,40}\b(?:your (?:\w+ )?(?:answer|solution|code|work|response)s?|(?:answer|code|text) here"
    r"|(?:ihre|deine) (?:antwort|lösung)|enter text)\b(?! should be| is |: ?\w).{0,40}|todo"
    r"|\d+ (?:points?|marks?|punkte?)|(?:page|seite) \d+(?: \w+ \d+)?|raise NotImplementedError)\W*+",
    re.IGNORECASE,
)
_BARE_ANSWER = re.compile(r"(?i)(?:[ (]*(?:[^\W\d_]|-?\d+|true|false|wahr|falsch)\b[).,;]*){1,8}")
"""Such as "42" or "b, d". A lecture explains its answers, and a key only lists them."""
_LISTED = re.compile(r"answers: \(?[a1][.)] ")
_FIRST_ITEMS = frozenset("1aAiI")
_FILLED_BLANK = re.compile(r"_[^\W_][^_]*+_")
_BLANK = re.compile(r"___|\.{5}|……")


class Genre(Enum):
    SHEET = auto()
    """Tasks for students."""
    LECTURE = auto()
    OTHER = auto()


def genre_of(name: str, lines: Sequence[Line] = ()) -> Genre:
    """The name of the file decides, then its title, then its folders, then whether it begins with a task."""
    titles = "\n".join(line.text for line in lines[:TITLE_LINES] if len(line.text.split()) < 10)
    folders, slash, name = name.rpartition("/")
    for words in (name, titles, (folders + slash).replace("s/", "/")):
        if _SHEET.search(words):
            return Genre.SHEET
        if _LECTURE.search(words):
            return Genre.LECTURE
    return Genre.SHEET if any(map(_is_exercise, lines[:OPENING_LINES])) else Genre.OTHER


def heading_of_solutions(genre: Genre, lines: Sequence[Line]) -> int | None:
    """The index of the first line that heads solutions, if there is one."""
    for at, line in enumerate(lines):
        if (at < TITLE_LINES or _BLANK.search(line.text)) and _SIGNED_AS_KEY.search(line.text):
            return at
    headings = {at: found for at, line in enumerate(lines) if (found := _as_heading(line))}
    bare = {at for at, (_, rest) in headings.items() if _BARE_ANSWER.fullmatch(rest)}
    is_quiz = len(bare) > max(1, len(lines) / LINES_PER_ANSWER_MAX)
    in_example = False
    for at, line in enumerate(lines if headings else ()):
        if at in headings:
            words, rest = headings[at]
            is_key = bool(re.fullmatch(KEYS, words["word"]))
            is_for_all = is_key or bool(_PLURAL.search(words["word"]))
            names_task = bool(_NAMES_TASK.search(words[0]) or _OPENING.match(line.text))
            if genre is Genre.SHEET:
                solves = is_for_all or line.level > 0 or not in_example
            elif is_for_all:
                solves = is_key or names_task or (genre is Genre.OTHER and _answers_tasks(lines, at, rest))
            else:
                solves = genre is Genre.OTHER and (names_task or (is_quiz and at in bare))
            if solves and _is_filled(lines, at, rest, is_for_all=is_for_all):
                return at
        in_example = bool(_EXAMPLE.match(line.text)) or (in_example and not _is_exercise(line))
    return None


def _answers_tasks(lines: Sequence[Line], at: int, rest: str) -> bool:
    """Whether a heading in the plural belongs to tasks, unlike the "Solutions" of chemistry or of a problem.
    The bare word must follow its task directly, or head a numbered list."""
    heading = lines[at].text.lower()
    below = [Line(rest, 0, ""), *lines[at + 1 : at + 1 + NEAR_LINES]]
    is_list = any(_ITEM.match(each.text) or _is_exercise(each) for each in below)
    if "answers" in heading:
        return is_list or rest[:1].isdigit() or ":" not in heading
    is_bare = heading.partition(":")[0].strip("0123456789. ") == "solutions"
    above = lines[max(0, at - (NEAR_LINES if is_bare and not is_list else SPACE_LINES_MAX)) : at]
    return any(
        _is_exercise(each) or (_ITEM.match(each.text) and _REQUEST.search(each.text)) for each in above
    )


def _is_exercise(line: Line) -> bool:
    return bool(_EXERCISE.match(line.text) or (line.level and _EXERCISE_WORD.search(line.text)))


def _as_heading(line: Line) -> tuple[re.Match[str], str] | None:
    """The words that announce solutions, and the rest of a line such as "Answers: 1 a, 2 c"."""
    text = line.text
    if text.startswith("`"):  # the name of a function
        return None
    if not _MENTION.search(text.lower()) or (text[0].islower() and not (line.level or _LISTED.match(text))):
        return None
    breaks = list(_PARTS.finditer(text))[:3]
    readings = [(text[: each.start()], text[each.end() :]) for each in breaks] + [(text, "")]
    if breaks and not _NO_HEADING.search(text) and text[breaks[-1].end() :][:1].isupper():
        readings.append((text[breaks[-1].end() :], ""))  # as in "Fractions: Answer key"
    if (opening := _OPENING.match(text)) and ". . ." not in text:
        readings.append((opening["key"] or opening["one"], ""))
    is_marked = line.level > 0 and not text[0].islower()  # unlike most comments in code
    if is_marked and (label := _LABEL.search(text)):
        readings.append((label[1], label[2]))
    for heading, rest in readings:
        if len(heading) <= HEADING_CHARACTERS_MAX and (is_marked or not _NO_HEADING.search(heading)):
            words = " ".join(re.findall(r"[^\W_]+", heading.lower()))
            if not _OTHER_MEANING.match(words) and (found := _HEADING.fullmatch(words)):
                return found, rest
    return None


def _is_filled(lines: Sequence[Line], at: int, rest: str, *, is_for_all: bool) -> bool:
    """Whether more than a space for the student's own answer follows the heading at this index."""
    heading = lines[at]
    if _BLANK.search(heading.text) or _says_something(rest):
        return _says_something(rest)
    following = lines[at + 1 : at + 1 + SPACE_LINES_MAX]
    alone = _ITEM.fullmatch(following[0].text) if following and heading.level else None
    if alone and alone[1] not in _FIRST_ITEMS:
        return True  # "42." and "b)" begin no empty list
    is_space = False
    for line in following:
        is_next_section = 0 < line.level <= heading.level
        if (is_space and is_next_section) or (not is_for_all and _begins_next_task(heading, line)):
            return False
        is_page_number = line.place == f"page {line.text}"
        is_label = _EXERCISE.match(line.text) and len(line.text.split()) <= 2
        if not (is_page_number or is_label) and _says_something(line.text):
            return True
        is_space = is_space or bool(_BLANK.search(line.text) or _PLACEHOLDER.fullmatch(line.text))
        is_space = is_space or bool(_ITEM.fullmatch(line.text))
    # The text of a page or a slide does not show a picture of handwritten solutions.
    may_be_picture = heading.place.startswith(("page", "slide")) and heading.text.lower()[:7] != "answers"
    return len(following) == SPACE_LINES_MAX or (is_for_all and may_be_picture and not is_space)


def _begins_next_task(heading: Line, line: Line) -> bool:
    """A solution has items too, but they begin with the first."""
    if heading.level and not 0 < line.level <= heading.level:
        return False
    if line.place != heading.place and heading.text.endswith(":"):
        return True
    is_solution = heading.text.lower().startswith("solution")
    if line.level and not heading.level and not is_solution:
        return True  # a field for the student's answer ends with its section
    if _is_exercise(line):
        return not re.match(r"\D++1\b(?!\.\d|[b-z])", line.text)
    item = _ITEM.match(line.text)
    is_question = _REQUEST.search(line.text) and not is_solution
    return bool(is_question or (item and item[1] not in _FIRST_ITEMS))


def _says_something(text: str) -> bool:
    is_gap = _BLANK.search(text) and not _FILLED_BLANK.search(text) and len(_ITEM.sub("", text).split()) <= 4
    if is_gap or _PLACEHOLDER.fullmatch(text):
        return False
    rest = _ITEM.sub("", text, count=0 if _BLANK.search(text) else 1)
    return bool(re.search(rf"[^\W_]|[∀-⋿✓✔{PICTURE}]", rest))
