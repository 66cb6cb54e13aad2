"""The settings of an assignment's tests, as the chat and course.toml write them."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from bot import arguments
from bot.client import (
    AutograderSettings,
    Exercise,
    File,
    RunLimits,
    TestEnvironment,
    TestKind,
    TestLayout,
    TestVisibility,
)
from bot.content.autograder.exercises import kind_of
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.declarations.args import Parse
from bot.core.declarations.inputs import Column, Input, Kind, Parser, Rows
from bot.core.declarations.meanings import Meaning, Sort, Unit
from bot.core.i18n import N_, AnyText, LazyText, _, decimal, words_in_all_languages
from bot.core.richtext import Content, label
from protos.limits import (
    CRITERION_CHARACTERS_MAX,
    DEFAULT_ENVIRONMENT,
    ENVIRONMENT_NAME,
    HAND_IN_CHARACTERS_MAX,
    RUN_LIMITS_DEFAULT,
    RUN_LIMITS_MAX,
    RUNS_PER_DAY_MAX,
    SCORE_MAX,
    SCORE_UNIT,
    TEST_COMMAND_CHARACTERS_MAX,
)

NONE = "none"
NONE_WORDS = words_in_all_languages(N_("none")) | {NONE, "-"}
VISIBILITIES = {
    TestVisibility.AFTER_DUE_DATE: N_(
        "visible after the cut-off, or without one after the due date and the release"
    ),
    TestVisibility.AFTER_PUBLISHED: N_("visible after the release"),
    TestVisibility.HIDDEN: N_("hidden"),
}
_KINDS: Mapping[TestKind, AnyText] = {
    TestKind.PYTEST: "pytest",
    TestKind.DOCTEST: "doctest",
    TestKind.OUTPUT: N_("input and expected output"),
    TestKind.JUNIT: "JUnit",
    TestKind.XML: N_("a command that writes JUnit XML"),
    TestKind.REPORT: N_("a command that reports its results"),
    TestKind.SCRIPT: N_("a command's results, or else its exit status"),
    TestKind.CLASSROOM: "autograding.json",
    TestKind.GRADESCOPE: N_("Gradescope, with run_autograder"),
    TestKind.NBGRADER: "nbgrader",
    TestKind.OTTER: "Otter",
}
_FILE_ROWS = Rows(
    (Column(N_("File"), Kind.LINE),),
    lambda words: [[name.strip()] for name in words.split("," if "," in words else None) if name.strip()],
    # Without a comma, spaces separate the names.
    lambda rows: ", ".join(name for (name,) in rows) + "," * (len(rows) == 1 and " " in rows[0][0]),
    N_("Add a file name"),
    HAND_IN_CHARACTERS_MAX // 2,
    N_("A name such as sort.py, a folder, or a pattern such as src/*.c."),
)
_VISIBILITY_CHOICES = tuple((each.value, VISIBILITIES.get(each, N_("visible"))) for each in TestVisibility)


@dataclass(frozen=True, slots=True)
class Option:
    field: str
    """Its name in AutograderSettings or RunLimits."""
    label: LazyText
    prompt: LazyText
    read: Parse
    default: Any
    written: Callable[[Any], object] = lambda value: value
    """The value for course.toml."""
    hint: LazyText | None = None

    @property
    def input(self) -> Input | None:
        """A command can be long, but has only one line."""
        if self.field == "hand_in":
            return Input(Kind.LINE, rows=_FILE_ROWS, meaning=Meaning(Sort.LIST, separator=", "))
        return (
            self.read.input
            if isinstance(self.read, Parser) and self.field not in {"command", "folder"}
            else None
        )

    def typed(self, settings: AutograderSettings) -> str:
        """Returns the value as one would type it, or nothing if it is not set."""
        value = self.written(self.of(settings)) or ""
        return str(value).removesuffix(".0") if isinstance(value, float) else str(value)

    def parse(self, word: str) -> Any:
        """Reads "none" as the default. Raises BadValue."""
        return self.default if word.strip().lower() in NONE_WORDS else self.read(word)

    def of(self, settings: AutograderSettings) -> Any:
        owner = settings.limits if self.field in RUN_LIMITS_MAX else settings
        return getattr(owner, self.field) or self.default


def _environment(word: str) -> str:
    if not ENVIRONMENT_NAME.fullmatch(name := word.strip().lower()):
        raise BadValue(phrases.not_a_choice(word))
    return name


def _visibility(word: str) -> TestVisibility:
    return TestVisibility(arguments.one_of(*(each.value for each in TestVisibility))(word))


def _kind(word: str) -> TestKind:
    return TestKind(arguments.one_of(*(each.value for each in TestKind))(word))


def _score(word: str) -> int:
    try:
        score = round(float(word.replace(",", ".")) * SCORE_UNIT)
    except ValueError, OverflowError:
        score = -1
    if not 0 <= score <= SCORE_MAX:
        raise BadValue(phrases.out_of_range(word, 0, SCORE_MAX // SCORE_UNIT))
    return score


def _limit(field: str, label: LazyText, prompt: LazyText, unit: Unit | None = None) -> Option:
    return Option(
        field,
        label,
        prompt,
        arguments.whole_number(1, RUN_LIMITS_MAX[field], unit),
        RUN_LIMITS_DEFAULT[field],
    )


OPTIONS = {
    "hand_in": Option(
        "hand_in",
        N_("Students hand in"),
        N_("Which files do students hand in? For example: sort.py, or src/*.c, src/*.h"),
        arguments.bounded(HAND_IN_CHARACTERS_MAX),
        "",
    ),
    "folder": Option(
        "folder",
        N_("Folder of the exercise"),
        N_("Which folder of the zip has the exercise?"),
        arguments.bounded(HAND_IN_CHARACTERS_MAX),
        "",
    ),
    "kind": Option(
        "kind",
        N_("Kind of tests"),
        N_("Which kind of tests are they? With none, I propose one."),
        Parser(_kind, Input(Kind.CHOICE, tuple((each.value, name) for each, name in _KINDS.items()))),
        "",
        lambda kind: kind and kind.value,
    ),
    "environment": Option(
        "environment",
        N_("Environment"),
        N_("In which environment do the tests run?"),
        _environment,
        DEFAULT_ENVIRONMENT,
    ),
    "command": Option(
        "command",
        N_("Command"),
        N_("Which command runs the tests, or builds and starts the program?"),
        arguments.bounded(TEST_COMMAND_CHARACTERS_MAX),
        "",
    ),
    "criterion": Option(
        "criterion",
        N_("Criterion of the rubric"),
        N_("Which criterion of the rubric do the tests fill? With none, they give all points."),
        arguments.bounded(CRITERION_CHARACTERS_MAX),
        "",
    ),
    "runs_per_day": Option(
        "runs_per_day",
        N_("Test runs a day"),
        N_("How many attempts of a student are tested within 24 hours?"),
        arguments.whole_number(0, RUNS_PER_DAY_MAX),
        0,
    ),
    "visibility": Option(
        "visibility",
        N_("Tests without a rule of their own"),
        N_("When do students see the tests? visible, after_due_date, after_published or hidden."),
        Parser(_visibility, Input(Kind.CHOICE, _VISIBILITY_CHOICES)),
        TestVisibility.VISIBLE,
        lambda visibility: visibility.value,
    ),
    "full_score": Option(
        "full_score",
        N_("Score for all points"),
        N_("Which score earns all points? For JUnit XML, it is the number of tests."),
        Parser(_score, Input(Kind.DECIMAL)),
        0,
        lambda score: score / SCORE_UNIT,
        hint=N_("For JUnit XML, it is the number of tests. New tests reset it unless you change it too."),
    ),
    "seconds": _limit(
        "seconds", N_("Time limit in seconds"), N_("How many seconds may a run take?"), Unit.SECONDS
    ),
    "memory": _limit(
        "memory_megabytes",
        N_("Memory in MB"),
        N_("How many megabytes of memory may a run use?"),
        Unit.MEGABYTES,
    ),
    "processes": _limit("processes", N_("Processes"), N_("How many processes may a run have?")),
    "disk": _limit(
        "disk_megabytes", N_("Disk space in MB"), N_("How many megabytes may a run write?"), Unit.MEGABYTES
    ),
}


def with_tests(settings: AutograderSettings | None, tests: File) -> AutograderSettings:
    """A full score ends with the tests for which it was set. New tests become an exercise."""
    if settings is None:
        return AutograderSettings(tests=tests, limits=RunLimits(), exercise=Exercise())
    if tests.sha256 == settings.tests.sha256:
        return settings
    return replace(settings, tests=tests, full_score=0, exercise=Exercise())


def given(values: Mapping[str, object]) -> dict[str, object]:
    return {name: values[name] for name in OPTIONS if values[name] is not None}


def changed(settings: AutograderSettings, values: Mapping[str, Any]) -> AutograderSettings:
    """The settings with the options that are not None. The nodes find the layout again."""
    fields = {each.field: values[name] for name, each in OPTIONS.items() if values.get(name) is not None}
    fields["kind"] = fields.get("kind", settings.kind) or None
    limits = {name: fields.pop(name) for name in RUN_LIMITS_MAX if name in fields}
    return replace(settings, layout=None, limits=replace(settings.limits, **limits), **fields)


def comparable(settings: AutograderSettings) -> dict[str, Any]:
    """The value of each option, and the digest of the tests."""
    return {"tests": settings.tests.sha256} | {name: each.of(settings) for name, each in OPTIONS.items()}


def format_score(score: int) -> str:
    return decimal(f"{score / SCORE_UNIT:.2f}".rstrip("0").rstrip("."))


def describe_layout(settings: AutograderSettings, *, has_setup_script: bool) -> list[str]:
    rows = [f"{label}: {value}" for label, value in _layout(settings) if value]
    return [*rows, *_setup_notes(has_setup_script)]


def describe_environment(name: str, existing: Sequence[TestEnvironment]) -> str:
    return facts(_environment_called(name, existing)).text.plain or _environment_notes(name, existing)[0]


def describe(
    settings: AutograderSettings,
    environments: Sequence[TestEnvironment],
    *more: tuple[str, str | None],
    has_setup_script: bool,
) -> list[Content]:
    """The layout, the environment and `more` facts, followed by the notes on them."""
    return [
        facts(*_layout(settings), _environment_called(settings.environment, environments), *more),
        *_setup_notes(has_setup_script),
        *_environment_notes(settings.environment, environments),
    ]


def _layout(settings: AutograderSettings) -> list[tuple[str, str]]:
    if (exercise := settings.exercise) and (kind := kind_of(settings)):
        rows = [
            (_("Layout"), str(_KINDS[kind])),
            (_("Folder of the exercise"), settings.folder),
            (_("Students hand in"), ", ".join(exercise.student_files)),
            (_("Command"), exercise.command),
            (_("Solution"), ", ".join(exercise.solution_files)),
            (_("Hidden tests, such as"), ", ".join(exercise.hidden_files)),
        ]
        return [(name, label(value)) for name, value in rows if value]
    layout = "pytest"
    if settings.layout is TestLayout.GRADESCOPE:
        layout = _("Gradescope, with run_autograder")
    elif settings.command:
        layout = _("JUnit XML from {command}", command=phrases.quoted(settings.command))
    return [(_("Layout"), layout)]


def _setup_notes(has_setup_script: bool) -> list[str]:
    not_run = _("setup.sh is not run: the environment must already have what it installs.")
    return [not_run] if has_setup_script else []


def _environment_names(existing: Sequence[TestEnvironment]) -> dict[str, str]:
    return {each.id: f"{each.id} ({each.description})" if each.description else each.id for each in existing}


def _environment_called(name: str, existing: Sequence[TestEnvironment]) -> tuple[str, str | None]:
    return _("Environment"), _environment_names(existing).get(name)


def _environment_notes(name: str, existing: Sequence[TestEnvironment]) -> list[str]:
    """Whether the environment with this name is missing, and the others."""
    if not existing:
        return [
            _(
                "Tests cannot run yet, because no test runner is connected. "
                "Run ./cluster.sh runner on the server, or ask your IT support."
            )
        ]
    names, notes = _environment_names(existing), []
    if not names.pop(name, ""):
        notes.append(_("There is no environment {name}, so no test can run.", name=phrases.quoted(name)))
    if names:
        notes.append(_("With environment= you can choose: {names}", names="; ".join(names.values())))
    return notes


def rule_facts(settings: AutograderSettings, full_score: int) -> list[tuple[str, str | None]]:
    """The limits, and the other options that differ from their defaults."""
    values = comparable(settings)
    limits = _(
        "{seconds} s, {memory} MB of memory, {processes} processes, {disk} MB of disk",
        **{name: values[name] for name in ("seconds", "memory", "processes", "disk")},
    )
    visibility = VISIBILITIES.get(values["visibility"])
    return [
        (_("Limits"), limits),
        (_("Score for all points"), format_score(full_score) if full_score else None),
        (_("Test runs a day"), str(settings.runs_per_day) if settings.runs_per_day else None),
        (_("Tests without a rule of their own"), str(visibility) if visibility else None),
    ]
