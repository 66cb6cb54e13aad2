"""What the cards say about an exercise: to the instructor who sets it up, and to the student who hands in."""

import asyncio
import re
from collections.abc import Sequence

from bot.chat import Chat
from bot.client import Assignment, AutograderSettings, TestEnvironment, TestKind, TestLayout
from bot.core import phrases
from bot.core.i18n import N_, _
from bot.core.messages import FileRef, FileUnavailable
from bot.core.richtext import label
from documents.archives import ArchiveError, Fault
from documents.exercises.placing import place
from documents.exercises.trees import CODE, name_of

LINES_MAX = 5
FILES_MAX = 10
READ_BYTES_MAX = 2 * 1024 * 1024
SECONDS_MAX = 5.0

_CONFINED = N_(
    "A program can neither read the expected output nor forge a result. "
    "A visible test that fails shows its input and expected output."
)
_SEPARATED = N_("Hidden tests run separately. A student's program can forge all results.")
_MIXED = N_("Some hidden tests share a file with visible ones. What both use, such as setUp, stays readable.")
_OPEN = N_("A student's program can read and show all tests and their data, and forge results.")
_EARLY_EXIT = N_("Work that ends the tests early with status 0 can get all points.")
_STEP_NEEDS_REPORT = N_(
    "A step without an expected output must report that its tests have passed. "
    "If the status 0 is enough, as with assert or diff, set kind=classroom."
)
_TOOLS: dict[TestKind | None, str] = {TestKind.NBGRADER: "nbgrader", TestKind.OTTER: "otter"}
_SCORES = {
    TestKind.DOCTEST: N_("Each example in the docstrings of your files counts the same. No other tests run."),
    TestKind.JUNIT: N_(
        "Each test counts the same. If @GradedTest or several steps of GitHub Classroom give points, only "
        "these count. Maven and Gradle do not run."
    ),
    TestKind.CLASSROOM: N_("Each step gives all its points or none."),
    TestKind.OUTPUT: N_("Each test counts the same."),
    TestKind.XML: N_("Each test counts the same."),
    TestKind.REPORT: N_(
        "Points need a complete report: that of Jest, Catch2, Unity or TAP, or a total such as Score: 7/10. "
        "If your tests have only an exit status, as with assert or diff, set kind=script."
    ),
    TestKind.NBGRADER: N_(
        "Only test cells give points, which are not scaled up. Leave points for other cells with criterion=."
    ),
}


def setup_lines(settings: AutograderSettings) -> list[str]:
    """Says how the tests give points, and what a program can do to them."""
    if (exercise := settings.exercise) is None or exercise.kind is None:
        return [*weight_lines(settings), *access_lines(settings)]
    several = _(
        'All of these tests count: {files}. To choose, set command="pytest FILES", or send only one folder.',
        files=" ".join(
            [
                ", ".join(map(label, exercise.test_files[:FILES_MAX])),
                *phrases.and_more(len(exercise.test_files) - FILES_MAX),
            ]
        ),
    )
    return [
        *([several] if len(exercise.test_files) > 1 else []),
        *score_lines(settings),
        *([] if settings.hand_in else [_("If students write other files, name them all with hand_in=.")]),
        *access_lines(settings),
    ]


def weight_lines(settings: AutograderSettings) -> list[str]:
    """Tests for pytest that 0.5.0 has stored keep their scores, so they differ from the manual."""
    has_kind = settings.exercise and settings.exercise.kind
    if has_kind or settings.command or settings.layout is not TestLayout.JUNIT:
        return []
    return [_("These tests all count the same, even with @weight. To use weights, set hand_in= in /tests.")]


def kind_of(settings: AutograderSettings) -> TestKind | None:
    """Returns the kind by whose rules the tests give points. 0.6.0 has stored `script` without a choice."""
    kind = settings.exercise.kind if settings.exercise else None
    return TestKind.REPORT if kind is TestKind.SCRIPT and not settings.kind else kind


def counts_status(settings: AutograderSettings) -> bool:
    """Whether the instructor has chosen a kind in which an exit status alone earns points."""
    return settings.kind in (TestKind.SCRIPT, TestKind.CLASSROOM)


def score_lines(settings: AutograderSettings) -> list[str]:
    if (exercise := settings.exercise) is None or (kind := kind_of(settings)) is None:
        return []
    return [
        *_unread_lines(exercise.unread_file, kind),
        *([str(_SCORES[kind])] if kind in _SCORES else []),
        *([str(_EARLY_EXIT)] if counts_status(settings) else []),
        *([str(_STEP_NEEDS_REPORT)] if kind is TestKind.CLASSROOM and not counts_status(settings) else []),
        *(
            [_("Commands that install something, such as pip install, are skipped.")]
            * (exercise.kind is TestKind.CLASSROOM)
        ),
        *([_("Each test counts by its @weight. A test without one gives no points.")] * exercise.has_weights),
    ]


def _unread_lines(path: str, kind: TestKind) -> list[str]:
    if not path:
        return []
    unread = _("I do not read {name}, so its points and its choice of tests do not apply.", name=label(path))
    if not path.startswith(".github/") or kind not in (TestKind.PYTEST, TestKind.JUNIT):
        return [unread]
    by_test = _("Work that passes some tests gets part of the points, even if GitHub Classroom gives none.")
    if kind is TestKind.JUNIT:
        return [unread, by_test]
    return [by_test, _("For the steps and points of {name}, set kind=classroom.", name=label(path))]


def access_lines(settings: AutograderSettings) -> list[str]:
    """Says what a student's program can read and forge."""
    if (exercise := settings.exercise) is None:
        return [str(_OPEN)]
    is_confined = exercise.kind is TestKind.OUTPUT
    lines = [str(_CONFINED if is_confined else _SEPARATED if exercise.has_hidden_tests else _OPEN)]
    if files := exercise.readable_files:
        names = " ".join(
            [", ".join(map(label, files)), *phrases.and_more(exercise.readable_count - len(files))]
        )
        lines.append(_("A program can read and show these files: {files}", files=names))
    if exercise.has_mixed_file:
        lines.append(str(_MIXED))
    if name := exercise.readable_solution:
        lines.append(_("Warning: a program can read, show and use your solution {name}.", name=label(name)))
    return lines


def unfit_environment(settings: AutograderSettings, existing: Sequence[TestEnvironment]) -> str:
    """Names the environments that have the tool for these tests, if the chosen one is not among them."""
    tool = _TOOLS.get(settings.exercise.kind if settings.exercise else None)
    if settings.exercise and re.match(r"(?:npx )?jest\b|npm\s+test$", settings.exercise.command):
        tool = "jest"
    fitting = [each.id for each in existing if tool and tool in each.description]
    if not fitting or settings.environment in fitting:
        return ""
    return _("The tests need {tool}, which is installed in: {names}", tool=tool, names=", ".join(fitting))


def check_lines(settings: AutograderSettings) -> list[str]:
    exercise = settings.exercise
    if exercise and exercise.solution_files and exercise.has_starter:
        return [_("Before any work is tested, I check the tests with your starter files and your solution.")]
    if exercise and exercise.solution_files:
        return [_("Before any work is tested, I check the tests with your solution.")]
    if exercise and exercise.has_starter:
        return [_("Before any work is tested, I check the tests with your starter files.")]
    return []


async def hand_in_lines(chat: Chat, assignment: Assignment, files: Sequence[FileRef], text: str) -> list[str]:
    """Names the files that the tests will miss, find under another name, or ignore. Code can be a helper."""
    if not assignment.student_files:
        return []
    try:
        async with asyncio.timeout(SECONDS_MAX):  # a longer wait could make the work late
            zips = [file for file in files if file.name.lower().endswith(".zip")]
            async with chat.lms.room_for(sum(file.size for file in zips)):
                # Other files are not fetched: they count as different versions.
                sent = [
                    (file.name, await chat.fetch(file) if file in zips else b"%d" % number)
                    for number, file in enumerate(files)
                ]
                work = await asyncio.to_thread(place, sent, text, assignment.student_files, READ_BYTES_MAX)
    except FileUnavailable, TimeoutError:
        return [_("The tests need {files}.", files=label(", ".join(assignment.student_files)))]
    except ArchiveError as error:
        if error.fault in (Fault.TOO_LARGE, Fault.TOO_MANY_MEMBERS):
            return [_("The zip archive is too large when unpacked, or has too many files.")]
        return [_("The zip archive is damaged or has a password.")]
    lines = [
        _("Warning: {name} is missing, and the tests need it.", name=label(path)) for path in work.missing
    ]
    lines += [
        _("Warning: there are several versions of {name}. Hand in only one.", name=label(path))
        for path in work.repeated
    ]
    lines += [
        _("{other} is tested as {name}.", other=label(origin), name=label(path))
        for path, origin in work.origins.items()
        if origin != path
    ]
    lines = [*lines[:LINES_MAX], *phrases.and_more(len(lines) - LINES_MAX)]
    if others := sorted({name_of(path) for path in work.others if not path.endswith(CODE)}):
        names = [", ".join(map(label, others[:LINES_MAX])), *phrases.and_more(len(others) - LINES_MAX)]
        lines.append(_("Not among the files that the tests ask for: {files}", files=" ".join(names)))
    return lines
