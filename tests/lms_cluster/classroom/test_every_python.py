"""Apply gives the same result on every version of Python."""

from pathlib import Path

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.apply_code import Source
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

CLASSROOM = "lms_cluster.classroom"
REVIEWED = {
    # The least common multiple of integers is exact.
    f"{CLASSROOM}.polls.attendance_credit.records_at": {"math.lcm"},
    # It only counts integers.
    f"{CLASSROOM}.grading.team_changes.is_alone_by_default": {"statistics.multimode"},
    # These divide Fractions.
    "protos.rules.answer_keys.is_right_number": {"float"},
    "protos.rules.answer_keys._is_rounded": {"float"},
    f"{CLASSROOM}.old_logs.copied_grades._factor_in": {"float"},
    # Single operations on floats, which IEEE 754 defines exactly. None of them passes floats to `sum`, which
    # rounds differently since Python 3.12.
    f"{CLASSROOM}.materials.reextraction.Letters": {"float"},
    f"{CLASSROOM}.questions.questions.require_below_limit": {"float"},
    f"{CLASSROOM}.quiz_content.quiz_order.SIMILARITY_MIN": {"float"},
    f"{CLASSROOM}.quiz_content.quiz_order._similarity": {"float"},
    "lms_cluster.errors.LmsError": {"float"},
    "lms_cluster.errors.lms_error": {"float"},
    "storage.state.search.SIMILAR_SHARE": {"float"},
    # Only for characters of Unicode 3.2, and for ASCII digits.
    "protos.rules.answer_keys._folded": {"casefold"},
    f"{CLASSROOM}.quiz_content.typed_answers.stored_number": {"decimal.Decimal"},
    # With re.ASCII.
    f"{CLASSROOM}.questions.attachments._EXTENSION": {"IGNORECASE"},
    # These parts do not run in apply.
    "protos.shared.discovery.import_modules": {"importlib.import_module", "pkgutil.iter_modules"},
    "protos.errors.cluster.FIELD_ERRORS": {"repr"},
    "storage.state.events.Cursor": {"isdigit", "repr"},
    # `now` is a switch of the request here, not the clock.
    "lms_cluster.classroom.weeks.publication.publish_week_effects": {"now"},
    "lms_cluster.classroom.weeks.publication._requested": {"now"},
    "lms_cluster.classroom.weeks.publication.set_week_publication": {"now"},
}
NEW_LETTER = "\U00011f04"
"""Python 3.12 is the first that knows this letter of the Kawi script."""
NEW_CAPITAL, ITS_SMALL_LETTER = "\ua7cb", "\u0264"
"""Python 3.14 is the first that knows this pair."""


def test_apply_uses_nothing_that_differs_between_versions_of_python() -> None:
    """For text, use protos.shared.fixed_unicode or re.ASCII. For numbers, use integers or Fraction. If a use
    cannot differ, add it to REVIEWED with the reason."""
    assert Source.of_project(Path(__file__).parents[3]).dependences() == REVIEWED


@pytest.mark.parametrize(
    ("expression", "found"),
    [
        ("text.casefold()", "casefold"),
        ("map(str.isalpha, text)", "isalpha"),
        (r"re.findall(r'\w+', text)", "regular expression"),
        ("re.match('a', text, re.IGNORECASE)", "IGNORECASE"),
        ("unicodedata.category(text)", "unicodedata.category"),
        ("f'{text!r}'", "repr"),
        ("sum(len(each) / 10 for each in text)", "float"),
        ("shuffle(text)", "random.shuffle"),
    ],
)
def test_a_dependence_is_found_in_a_helper_of_a_new_command(expression: str, found: str) -> None:
    helpers = f"import re, unicodedata\nfrom random import shuffle\ndef tidy(text): return {expression}"
    for decorator, expected in (("command", {"protos.tips.tidy": {found}}), ("collection", {})):
        feature = (
            f"from {CLASSROOM}.operations import {decorator}\nfrom protos import tips\n"
            f"@{decorator}()\ndef tip(data): return tips.tidy(data.text)"
        )
        assert Source({f"{CLASSROOM}.tips": feature, "protos.tips": helpers}).dependences() == expected


def test_a_new_letter_beside_a_name_does_not_keep_it_from_being_erased(course: Course) -> None:
    course.add("ann.lee", lms.ROLE_STUDENT)
    announcement = course.announcement(f"{NEW_LETTER}Ann Lee")
    (card,) = course.get("root", lms.KIND_ERASURE, filter=lms.Filter(person="ann.lee")).items
    course.accepted("root", erase=card.erasure.request)
    (shown,) = course.get("bob", lms.KIND_ANNOUNCEMENT, id=announcement).items
    assert shown.announcement.text == f"{NEW_LETTER}[erased]"


def test_new_letters_do_not_change_the_passages_of_a_material(course: Course) -> None:
    material = course.material("Signs", f"{NEW_LETTER} " * 500)
    assert course.get("bob", lms.KIND_MATERIAL, id=material).items[0].material.passages == 1


def test_a_new_capital_does_not_make_two_names_equal(course: Course) -> None:
    groups = [
        lms.GradeGroup(name=name, weight=50, assignment_ids=[course.assignment()])
        for name in (NEW_CAPITAL, ITS_SMALL_LETTER)
    ]
    course.accepted("grace", set_grade_weights=lms.NewGradeWeights(groups=groups))
