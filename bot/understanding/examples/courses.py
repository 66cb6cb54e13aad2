"""Made-up courses, and the ways in which people name their parts."""

import tomllib
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from random import Random

from bot.understanding.course_words import CourseWords, NameKind
from documents.language.words import folded

FOLDER = Path(__file__).with_name("courses")
CLASS_SIZES = (8, 20, 20, 60, 200)
FOREIGN_SHARE = 0.04
"""So often a name is not in the course. It is still the value, and the command says that it is unknown."""
INVENTED_SHARE = 0.35
"""So many titles are random words. The tagger cannot memorise those, and must use the course's names."""
_SECTION_WORDS = ("Lab", "Lab", "Seminar", "Tutorial", "Group", "Section", "Class", "Practical", "Workshop")
_SECTION_LABELS = ("AB", "ABCD", "123", ("North", "South"), ("Mon", "Wed", "Fri"))
_KINDS = {
    "sections": NameKind.SECTION,
    "groups": NameKind.GROUP,
    "weeks": NameKind.WEEK,
    "assignments": NameKind.ASSIGNMENT,
    "quizzes": NameKind.QUIZ,
    "materials": NameKind.MATERIAL,
}

Subject = Mapping[str, Sequence[str]]
"""Lists of names. Each is followed by what people call it: "Problem set 3: Limits | ps3 | limits one"."""


@cache
def subjects() -> list[Subject]:
    files = sorted(FOLDER.glob("*.toml"))
    return [each for path in files for each in tomllib.loads(path.read_text(encoding="utf-8")).values()]


@cache
def _names(kind: str) -> list[str]:
    return (
        (FOLDER / f"{kind}_names.txt").read_text(encoding="utf-8").replace("\n", ", ").strip(", ").split(", ")
    )


@cache
def _title_words() -> list[list[str]]:
    """Words that begin a title, and nouns."""
    return [line.split(", ") for line in (FOLDER / "title_words.txt").read_text("utf-8").splitlines()]


def _forms(entry: str) -> list[str]:
    return entry.split(" | ")


class MadeUpCourse:
    def __init__(self, random: Random) -> None:
        self._random = random
        self._lists = dict(random.choice(subjects()))
        for key in ("sections", "teams"):
            self._lists[key] = random.choice(subjects())[key]
        for key in ("assignments", "quizzes"):
            self._lists[key] = [
                self._invented_entry() if random.random() < INVENTED_SHARE else entry
                for entry in self._lists[key]
            ]
        if random.random() < INVENTED_SHARE:
            kind, labels = random.choice(_SECTION_WORDS), random.choice(_SECTION_LABELS)
            form = random.choice(("{0} {1} | {0} {1} | section {1}", "{1} | section {1} | {0} {1}"))
            self._lists["sections"] = [form.format(kind, label) for label in labels]
        self._people = [self.new_person() for _number in range(random.choice(CLASS_SIZES))]
        self._usernames = [self._username(*person) for person in self._people]
        names = {kind: [_forms(entry)[0] for entry in self._lists[key]] for key, kind in _KINDS.items()}
        people = [*map(" ".join, self._people), *self._usernames]
        self.words_for_staff = CourseWords({**names, NameKind.PERSON: people})
        self.words_for_students = CourseWords({**names, NameKind.SECTION: (), NameKind.GROUP: ()})

    def new_person(self) -> tuple[str, str]:
        return self._random.choice(_names("given")), self._random.choice(_names("family"))

    def new_title(self) -> str:
        key = self._random.choice(("assignments", "assignments", "quizzes", "materials", "weeks"))
        subject = self._lists if self._random.random() < 0.2 else self._random.choice(subjects())
        return _forms(self._random.choice(subject[key]))[0]

    def username(self) -> str:
        return self._random.choice(self._usernames)

    def student(self) -> str:
        is_foreign = self._random.random() < FOREIGN_SHARE
        given, family = self.new_person() if is_foreign else self._random.choice(self._people)
        forms = (given, f"{given} {family}", family, self.username(), given[:4], f"{given} {family[0]}")
        return self._random.choices(forms, (60, 24, 7, 4, 3, 2))[0]

    def called(self, key: str) -> str:
        """One item of a list, by its name or by what people call it."""
        subject = self._random.choice(subjects()) if self._random.random() < FOREIGN_SHARE else self._lists
        return self._random.choice(_forms(self._random.choice(subject[key])))

    def _invented_entry(self) -> str:
        """A title, mostly said in full, and what people call it."""
        choose = self._random.choice
        openers, nouns = _title_words()
        opener, noun, other = choose(openers), choose(nouns), choose(nouns).capitalize()
        topic = _forms(choose(choose(subjects())["topics"]))[0]
        kind = choose(("lab", "essay", "report", "homework", "project", "sheet", "paper", "exercise"))
        link = choose(("and", "of", "in", "on", "for", "without", "to"))
        title, short = choose(
            (
                (f"{opener} {noun}", noun),
                (f"{opener} {noun}", noun),
                (f"{opener} {choose(('a', 'the'))} {noun.removesuffix('s')}", noun.removesuffix("s")),
                (f"{other} {link} {noun}", other.lower()),
                (f"{other} {kind}", other.lower()),
                (topic, max(topic.split(), key=len)),
                (topic, max(topic.split(), key=len)),
            )
        )
        return " | ".join((title, title, title.lower(), f"{short} {choose((kind, kind, 'one'))}"))

    def _username(self, given: str, family: str) -> str:
        form = self._random.choice((given, given[0] + family, f"{given}.{family}"))
        return folded(form).replace(" ", "")
