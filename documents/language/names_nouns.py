"""The nouns for kinds of work and of materials, in English and German. All words are folded."""

from documents.language.words import words_of

_GENERAL = """
    homework hw hausaufgabe ha / hausaufgaben
    assignment assn assig coursework task aufgabe abgabe / aufgaben
    sheet worksheet blatt uebungsblatt aufgabenblatt / uebungsblaetter
    exercise uebung / uebungen
    pset ps set
"""
_SPECIAL = """
    lab praktikum
    project projekt / projekte
    essay aufsatz / aufsaetze
    report bericht laborbericht / berichte
    paper hausarbeit / hausarbeiten
    presentation praesentation referat vortrag
    exam examination klausur pruefung / klausuren pruefungen
    midterm zwischenpruefung
"""
_QUIZZES = """
    quiz quizz / quizzes
    test
"""
_READINGS = """
    week wk woche
    chapter ch chap kapitel
    lecture lec vorlesung vl
    unit einheit
    lesson lektion
    reading
    material
    module
"""
_EVERYDAY = words_of("set ps ha abgabe")
"""These are nouns of work only with a number: "set 2"."""


def _kinds(table: str, *, plurals: bool = False) -> dict[str, str]:
    """The words of a line mean the same kind, which is named by the first. Irregular plurals follow "/"."""
    kinds: dict[str, str] = {}
    for line in filter(str.strip, table.splitlines()):
        singular, _, plural = (part.split() for part in line.partition("/"))
        regular = [f"{word}s" for word in singular if word not in _EVERYDAY]
        kinds |= dict.fromkeys([*regular, *plural] if plurals else singular, singular[0])
    return kinds


WORK = frozenset(_kinds(_GENERAL + _SPECIAL))
QUIZZES = frozenset(_kinds(_QUIZZES))
READINGS = frozenset(_kinds(_READINGS))
GENERAL = frozenset(_kinds(_GENERAL).values())
"""Any assignment may be called so, unless it is a quiz or an exam."""
PLURALS = _kinds(_GENERAL + _SPECIAL + _QUIZZES, plurals=True)
KINDS = _kinds(_GENERAL + _SPECIAL + _QUIZZES + _READINGS) | PLURALS
"""The kind of each noun: "essay" for "aufsatz"."""
NOUNS = frozenset(KINDS) - READINGS - _EVERYDAY
"""The nouns for assignments and quizzes, with their plurals."""
TASK_NOUN = r"(?:exercise|problem|question|task|part|(?:teil)?aufgabe)"
"""A pattern for the word before the number of a task."""
