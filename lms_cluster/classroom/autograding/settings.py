"""The settings of an autograder or a trial: their checks, their defaults, and the points that they fill."""

from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.files import attached, check_description
from lms_cluster.classroom.points import rubric_of
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import limits
from protos import lms_pb2 as lms
from protos.command_pb2 import TestArchive
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder

_autograder = CompiledSelect(Autograder.select().where(Autograder.assignment == PARAMETER))


class TestedPart(NamedTuple):
    """What the tests give points for."""

    points: int
    place: int | None = None
    """That of the rubric's line, if a person grades the other lines."""


def autograder_of(assignment: Assignment) -> Autograder | None:
    return _autograder.row(assignment.number)


def existing_autograder(assignment: Assignment) -> Autograder:
    """Raises LmsError NO_AUTOGRADER."""
    if (autograder := autograder_of(assignment)) is None:
        raise lms_error("NO_AUTOGRADER", assignment=ids.ASSIGNMENT.id(assignment.number))
    return autograder


def part_of(assignment: Assignment, settings: lms.AutograderSettings) -> TestedPart:
    rubric = rubric_of(assignment) if settings.criterion else []
    for line in rubric:
        if line.criterion == settings.criterion and len(rubric) > 1:
            return TestedPart(line.points, line.place)
    return TestedPart(assignment.points)


def have_same_tests(one: lms.AutograderSettings, other: lms.AutograderSettings) -> bool:
    names = "layout", "command", "exercise"
    is_same_file = one.tests.sha256 == other.tests.sha256
    return is_same_file and all(getattr(one, name) == getattr(other, name) for name in names)


def give_same_results(one: lms.AutograderSettings, other: lms.AutograderSettings) -> bool:
    names = "environment", "limits", "hand_in"
    return have_same_tests(one, other) and all(getattr(one, name) == getattr(other, name) for name in names)


def settings_for_runner(autograder: Autograder) -> lms.AutograderSettings:
    """With a full score, pytest goes on after a file that does not load."""
    settings = autograder.settings
    settings.full_score = settings.full_score or autograder.tried_score
    return settings


def checked_settings(
    data: lms.AutograderSettings, archive: TestArchive, assignment: Assignment | None, context: ApplyContext
) -> lms.AutograderSettings:
    """The settings with the layout, the environment and all limits. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    settings = lms.AutograderSettings()
    settings.CopyFrom(data)
    current = None if assignment is None else autograder_of(assignment)
    if current is not None and current.tests_id == data.tests.sha256:
        # Another instructor may have uploaded it.
        check_description("tests", data.tests, fields)
        settings.tests.size = current.settings.tests.size
    else:
        settings.tests.CopyFrom(attached("tests", data.tests, context, fields))
    fields.done()
    if archive.HasField("exercise"):
        _set_exercise(settings, archive, fields)
    else:
        settings.layout = _checked_layout(data, archive, fields)
    fields.text("command", data.command, limits.TEST_COMMAND_CHARACTERS_MAX, optional=True)
    settings.environment = data.environment or limits.DEFAULT_ENVIRONMENT
    check_short_name("environment", settings.environment, fields)
    for name, default in limits.RUN_LIMITS_DEFAULT.items():
        fields.points(f"limits.{name}", getattr(data.limits, name), limits.RUN_LIMITS_MAX[name])
        setattr(settings.limits, name, getattr(data.limits, name) or default)
    fields.points("runs_per_day", data.runs_per_day, limits.RUNS_PER_DAY_MAX)
    fields.points("full_score", data.full_score, limits.SCORE_MAX)
    fields.one_of("visibility", data.visibility, lms.TestVisibility.values(), "NOT_A_KNOWN_VALUE")
    criteria = None if assignment is None else ["", *(line.criterion for line in rubric_of(assignment))]
    if criteria is not None and data.criterion not in criteria:
        criterion = data.criterion[: limits.CRITERION_CHARACTERS_MAX]
        fields.wrong("criterion", "NO_SUCH_CRITERION", criterion=criterion)
    fields.done()
    return settings


def _set_exercise(settings: lms.AutograderSettings, archive: TestArchive, fields: Fields) -> None:
    exercise = archive.exercise
    is_gradescope = exercise.kind == lms.TEST_KIND_GRADESCOPE
    settings.exercise.CopyFrom(exercise)
    settings.hand_in, settings.kind, settings.folder = archive.hand_in, archive.kind, archive.folder
    settings.layout = lms.TEST_LAYOUT_GRADESCOPE if is_gradescope else lms.TEST_LAYOUT_JUNIT
    least = 0 if is_gradescope and not settings.hand_in else 1
    needs_command = exercise.kind == lms.TEST_KIND_OUTPUT and not exercise.command
    if exercise.folders:
        fields.wrong("folder", "CHOOSE_FOLDER", folders=", ".join(exercise.folders))
    elif not exercise.kind and settings.kind:
        fields.wrong("kind", "NOT_THIS_KIND")
    elif not exercise.kind:
        fields.wrong("tests", "NO_KNOWN_TESTS")
    elif not least <= len(exercise.student_files) <= limits.STUDENT_FILES_MAX:
        fields.wrong("hand_in", "NO_STUDENT_FILES")
    elif needs_command or len(exercise.command) > limits.TEST_COMMAND_CHARACTERS_MAX:
        fields.wrong("command", "NO_PROGRAM_COMMAND")


def _checked_layout(
    data: lms.AutograderSettings, archive: TestArchive, fields: Fields
) -> lms.TestLayout.ValueType:
    is_gradescope = archive.has_run_autograder and not data.command.strip()
    layout = data.layout or (lms.TEST_LAYOUT_GRADESCOPE if is_gradescope else lms.TEST_LAYOUT_JUNIT)
    fields.one_of("layout", layout, lms.TestLayout.values(), "NOT_A_KNOWN_VALUE")
    if not archive.is_readable:
        fields.wrong("tests", "NOT_A_TEST_ARCHIVE")
    elif layout != lms.TEST_LAYOUT_GRADESCOPE:
        if not (data.command.strip() or archive.has_pytest_files):
            fields.wrong("tests", "NO_TESTS_FOUND")
    elif not archive.has_run_autograder:
        fields.wrong("tests", "NO_RUN_AUTOGRADER")
    elif data.command:
        fields.wrong("command", "COMMAND_WITH_GRADESCOPE")
    return layout


def check_short_name(field: str, name: str, fields: Fields) -> None:
    """The name of an environment or a runner."""
    if not limits.ENVIRONMENT_NAME.fullmatch(name):
        fields.wrong(field, "NOT_A_SHORT_NAME")
