"""Which slow tests `.ci/run` leaves to the long tier, so that it keeps its limit of time."""

from collections import Counter
from collections.abc import Iterable
from typing import NamedTuple


class Sampled(NamedTuple):
    path: str
    """The beginning of the paths of its files."""
    whole: str = ""
    """What follows that in the paths of the files that keep all their tests, such as those of secrecy and of
    grades, with spaces between them."""
    first: int = 3
    """So many slow tests of each other file stay."""

    def whole_paths(self) -> tuple[str, ...]:
        return tuple(self.path + each for each in self.whole.split())


SAMPLED = (
    Sampled(
        "tests/bot/web/browser/test_",
        "desk_decisions desk_regrades end_of_term first_screen grid hand_in main_buttons own_device "
        "retractions sessions timed_quiz",
        first=0,
    ),
    Sampled(
        "tests/bot/web/test_",
        "desk_actions download_links erased_classmate guards hand_in locations missing_work outside_scores "
        "retractions reviewed_files sessions short_sessions student_page_secrecy unpublishing",
    ),
    Sampled("tests/bot/telegram/test_", "token_in_repr undo webhook_guarded"),
    Sampled("tests/bot/commands/", "gradebook/ grading/ grading_queue/ quizzes/ submissions/"),
    Sampled("tests/bot/course_folder/test_", "as_made decisions finished_work holds"),
    Sampled("tests/bot/ended/"),
    Sampled("tests/bot/test_", "erased_people i18n migrations scripts secrets store"),
    Sampled("tests/cards/test_every_card"),
    Sampled("tests/undo/test_every_reversible_write"),
    Sampled("tests/understanding/test_", "formulas goals grader_words recipients"),
    Sampled("tests/tutor/", "test_saying_less"),
)


def beyond_the_sample(slow_tests: Iterable[str]) -> set[str]:
    """Returns those of these ids that belong to the long tier. They must be in the order of their files."""
    beyond, seen = set(), Counter[str]()
    for test in slow_tests:
        file = test.partition("::")[0]
        seen[file] += 1
        for area in SAMPLED:
            is_sampled = file.startswith(area.path) and not file.startswith(area.whole_paths())
            if is_sampled and seen[file] > area.first:
                beyond.add(test)
    return beyond
