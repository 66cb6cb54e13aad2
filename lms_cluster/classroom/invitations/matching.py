"""Finds the student whom an introduction means. It only makes suggestions to staff: apply never uses it."""

import re
from collections import defaultdict
from collections.abc import Callable, Sequence
from typing import NamedTuple

from documents.language.person_names import Resemblance, Similarity, SimilarNames, name_words
from lms_cluster.classroom.invitations.introductions import Introduction, read_introduction
from lms_cluster.classroom.invitations.proofs import Student
from protos.limits import JOIN_REQUESTS_MAX
from protos.shared.text_caches import text_cache

CANDIDATES_MAX = 4
_PREFIXED_NUMBER = re.compile(r"[a-z]{0,2}0*(\d{3,})")


class IntroductionMatch(NamedTuple):
    fit: Similarity
    usernames: tuple[str, ...]
    """The students who fit best."""
    named: tuple[str, ...] = ()
    """The students whose name it has, whatever its numbers and addresses say."""


class ClassIndex:
    def __init__(self, students: Sequence[Student]) -> None:
        self._names = SimilarNames({student.username: student.name for student in students})
        self._by_id: defaultdict[str, set[str]] = defaultdict(set)
        for student in students:
            for id_ in (student.username, student.sourced_id, student.email):
                if id_:
                    self._by_id[_plain_id(id_)].add(student.username)

    def match(self, typed: str) -> IntroductionMatch:
        introduction = self._read(typed)
        fit, named, _ = resemblance = self._names.resembling(introduction.name)
        match = self._best_fit(typed, introduction, resemblance)
        return match._replace(named=tuple(named) if fit >= Similarity.SIMILAR else ())

    def _best_fit(
        self, typed: str, introduction: Introduction, resemblance: Resemblance
    ) -> IntroductionMatch:
        words = name_words(introduction.name)
        fit, named, sharing = resemblance
        has_id = bool(introduction.ids or introduction.emails)
        if len(words) == 1 and not has_id and self._by_id.get(_plain_id(introduction.name), set()) & sharing:
            # "ben" is a username, but any Ben could have typed it.
            return IntroductionMatch(
                Similarity.SIMILAR if len(named) == 1 else Similarity.PARTIAL, tuple(named[:CANDIDATES_MAX])
            )
        if with_id := self._by_id.get(_plain_id(typed.strip())):
            return IntroductionMatch(Similarity.EXACT, tuple(sorted(with_id)))
        if owners := self._owners(introduction):
            agreeing = [
                each for each in owners if each in sharing and (each in named or fit < Similarity.SIMILAR)
            ]
            if len(owners) == 1 and (agreeing or not words):
                return IntroductionMatch(Similarity.EXACT, tuple(owners))
            fit, named = Similarity.PARTIAL, [*owners, *(each for each in named if each not in owners)]
        elif fit is Similarity.EXACT and has_id:
            fit = Similarity.SIMILAR  # the number may be that of somebody else with this name
        return IntroductionMatch(fit, tuple(named[:CANDIDATES_MAX]))

    def _read(self, typed: str) -> Introduction:
        """A word with a digit can be part of a name, as in "Student 7"."""
        introduction = read_introduction(typed)
        in_name = [id_ for id_ in introduction.ids if introduction.name and self._names.has_word(id_)]
        ids = tuple(id_ for id_ in introduction.ids if id_ not in in_name)
        return Introduction(" ".join([introduction.name, *in_name]), introduction.emails, ids)

    def _owners(self, introduction: Introduction) -> list[str]:
        """The students who have one of the introduction's numbers, usernames or addresses."""
        ids = [*introduction.ids]
        for email in introduction.emails:
            ids.append(email if email in self._by_id else email.partition("@")[0])
        return sorted({username for id_ in ids for username in self._by_id.get(_plain_id(id_), ())})


@text_cache(1)
def matcher_for(
    current: tuple[Student, ...], former: tuple[Student, ...]
) -> Callable[[str], IntroductionMatch]:
    """Returns a function that matches an introduction. It remembers its results while the students stay the
    same, because every page of the list needs the matches of all requests."""
    of_class, of_former = ClassIndex(current), ClassIndex(former)

    @text_cache(2 * JOIN_REQUESTS_MAX)
    def match(typed: str) -> IntroductionMatch:
        in_class = of_class.match(typed)
        if in_class.fit is Similarity.EXACT or not former:
            return in_class
        earlier = of_former.match(typed)
        return earlier if earlier.fit > max(in_class.fit, Similarity.PARTIAL) else in_class

    return match


def _plain_id(id_: str) -> str:
    """People leave out the zeros and the letter before a student number, and its hyphens."""
    plain = id_.casefold()
    number = _PREFIXED_NUMBER.fullmatch(re.sub(r"[ .-]", "", plain))
    return number[1] if number else plain
