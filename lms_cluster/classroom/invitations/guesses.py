"""Limits the guessing of student numbers.

Nobody learns whether a number was right until staff approve. So it is enough to limit the guesses that wait
at the same time: one for each student, and few wrong ones in the whole class.
"""

from collections.abc import Mapping

from lms_cluster.classroom.invitations.matching import IntroductionMatch
from lms_cluster.classroom.invitations.proofs import Student, has_number_of, secret_number, typed_number
from storage.state.sets import grouped

RIVALS_MAX = 5
WRONG_GUESSES_MAX = 20
"""No number is a proof while the wrong ones are more than this, and more than the right ones."""


class Guesses:
    """`requests` has the introduction and the match by the request's number. `unused` is by username."""

    def __init__(
        self, requests: Mapping[int, tuple[str, IntroductionMatch]], unused: Mapping[str, Student]
    ) -> None:
        self._right: dict[int, str] = {}
        wrong: list[tuple[str, int]] = []
        for number, (typed, match) in requests.items():
            named = [unused[each] for each in match.named if each in unused and secret_number(unused[each])]
            if owner := next((each for each in named if has_number_of(typed, each)), None):
                self._right[number] = owner.username
            else:
                wrong += [(each.username, number) for each in named if typed_number(typed, each)]
        self._by_student = grouped([*wrong, *((name, number) for number, name in self._right.items())])
        if len({number for _, number in wrong}) > max(WRONG_GUESSES_MAX, len(self._right)):
            self._right.clear()

    def owner(self, number: int) -> str:
        """Returns the username of the student whose name and number the request has, or ""."""
        return self._right.get(number, "")

    def rivals(self, number: int) -> list[int]:
        """Returns the first other requests with a number for the same owner."""
        guesses = self._by_student.get(self.owner(number), [])[: RIVALS_MAX + 1]
        return sorted(other for other in guesses if other != number)[:RIVALS_MAX]
