"""/tests: gives an assignment tests, tries them on a solution, and tests all work again."""

import asyncio
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import (
    Assignment,
    Autograder,
    AutograderSettings,
    File,
    LmsError,
    NewAutograder,
    NewRerun,
    NewTrial,
    TestEnvironment,
    TestLayout,
    Trial,
)
from bot.commands.assignments.assignments import ASSIGNMENT, find_assignment
from bot.commands.autograder import router
from bot.content.autograder import exercises, options, overview, trials
from bot.content.autograder.options import NONE, NONE_WORDS, OPTIONS
from bot.content.autograder.overview import (
    ACCEPT,
    ACTIONS,
    CHANGES,
    COMMAND,
    DOWNLOAD,
    REMOVE,
    REPORT,
    RERUN,
    SET,
    TRY,
    action_button,
    rerun_button,
)
from bot.content.autograder.packing import (
    ARCHIVE_NAME,
    ZIP,
    missing_imports,
    packed,
    remarks_on_tests,
)
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.blocks import Listing
from bot.core.command import Present
from bot.core.declarations.arg_kinds import ButtonOption, OptionalFiles
from bot.core.declarations.args import Arg, Choice, Option
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.errors import BadArgument
from bot.core.i18n import N_, AnyText, LazyText, _, ngettext, unless_zero
from bot.core.messages import Awaited, Button, FileRef, Reply, file_too_large
from bot.core.richtext import Content
from bot.core.turn import repeatable
from bot.replies import PAGE, button, card, download_file, paginate, saved_card, upload_files
from protos.errors import FIELD_ERRORS
from protos.limits import DEFAULT_ENVIRONMENT, FILE_BYTES_MAX

EXAMPLE = "/tests A1 rerun"
CHANGES_ON_PAGE = 25

_TESTS_QUESTION = N_("Send the tests: a zip of their folder, or the files in one message.")
_SOLUTION_QUESTION = N_("Send a solution, as a student would hand it in.")
_ARCHIVE = re.compile(r"([0-9a-f]{64}) ([0-9]{1,9}) (.+)")


def _assignment_or_none(word: str) -> str:
    return NONE if word.strip().lower() in NONE_WORDS else ASSIGNMENT.parse(word)


async def _for_programs(chat: Chat) -> list[Assignment]:
    listed = await chat.lms.get_all(Assignment, without_counts=True)
    return [each for each in listed if not (each.withdrawn or each.questions or each.rules.on_paper)]


class TestsSoFar(TypedDict):
    action: str | None
    trial: str | None


async def _only_assignment(chat: Chat, values: TestsSoFar) -> str | None:
    """If it has tests already, or if tests are tried, they may be for one that is not published yet."""
    if values["action"] or values["trial"]:
        return None
    found = await _for_programs(chat)
    return found[0].id if len(found) == 1 and not found[0].autograded else None


async def _assignment_choices(chat: Chat, values: TestsSoFar) -> list[Choice]:
    """The newest assignments for which programs can be handed in."""
    choices = [Choice(each.id, each.label) for each in await _for_programs(chat)]
    if values["trial"] and not choices:
        raise BadValue(_("Publish the assignment with /newassignment. Then choose this button again."))
    return [*choices[1 - CHOICES_MAX :], *([] if values["trial"] else [Choice(NONE, _("Not published yet"))])]


async def _check_assignment(chat: Chat, assignment_id: str) -> None:
    if assignment_id != NONE:
        await find_assignment(chat, assignment_id)


def _uploaded(words: str) -> File:
    if not (found := _ARCHIVE.fullmatch(words)):
        raise BadValue(phrases.not_a_choice(words))
    return File(sha256=found[1], size=int(found[2]), name=found[3], media_type=ZIP)


class _TestFiles(OptionalFiles):
    @property
    def is_offered(self) -> bool:
        """Most uses of the command need no files, but files without a command may be tests."""
        return True


def _files_question(words: Mapping[str, str]) -> AnyText:
    action, is_unpublished = (
        words.get("action", "").lower(),
        words.get("assignment", "").lower() in NONE_WORDS,
    )
    if action == TRY and ("archive" in words or "trial" in words or not is_unpublished):
        return _SOLUTION_QUESTION
    return _TESTS_QUESTION if "trial" not in words and (action == SET or is_unpublished) else ""


class TestsArgs(TypedDict):
    """The settings are read through their table, with `options.given`."""

    assignment: str
    action: str | None
    trial: str | None
    archive: File | None
    page: int | None
    files: tuple[FileRef, ...]


def chosen_action(values: TestsArgs) -> str:
    """Files and options alone set the tests. Without an assignment, tests are sent before their solution."""
    has_tests = values["assignment"] != NONE or values["archive"] or values["trial"]
    if values["action"] == TRY and not has_tests:
        return SET
    is_option_given = bool(options.given(values))
    has_settings = values["files"] or is_option_given or values["trial"]
    action = values["action"] or (SET if has_settings else "")
    if action not in {SET, TRY} and (values["files"] or is_option_given):
        raise BadValue(_("Change the tests first. {action} takes no files and no settings.", action=action))
    return action


async def _present(chat: Chat, values: TestsArgs) -> Present | None:
    """Only setting the tests has a form. It leaves out "set", which would ask for new files."""
    if (action := chosen_action(values)) not in {SET, ""}:
        return None
    _current, base = await _stored_settings(chat, values)
    if not (base or action or chat.incoming.form or values["assignment"] == NONE):
        return None
    words = {name: each.typed(base) if base else "" for name, each in OPTIONS.items()}
    return Present(words | {"files": base.tests.name if base else ""}, implied=("action",))


async def preview_tests(chat: Chat, values: TestsArgs) -> Reply | None:
    action = chosen_action(values)
    if action == TRY:
        return await _trial_question(chat, values)
    if action == SET and values["assignment"] != NONE:
        return await _settings_question(chat, values)
    if action == ACCEPT:
        return await _accept_question(chat, values["assignment"])
    if action not in {RERUN, REMOVE}:
        return None
    tests = await existing_tests(chat, values["assignment"])
    if action == RERUN:
        return None
    return card(
        _("Remove the tests of {assignment}?", assignment=overview.title(tests)),
        _("Their reports are deleted. Grades stay."),
    ).dangerous


@router.command(
    COMMAND,
    N_("test the programs that students hand in"),
    EXAMPLE,
    MAY_ASSIGN,
    replace(
        ASSIGNMENT,
        parse=_assignment_or_none,
        choices=_assignment_choices,
        known=_only_assignment,
        check=_check_assignment,
    ),
    Arg(
        "action",
        N_("What do you want to do? set, try, accept, rerun, changes, report, download or remove."),
        parse=arguments.one_of(*ACTIONS),
        required=False,
    ),
    *(
        Option(
            name,
            each.prompt,
            parse=each.parse,
            label=each.label,
            hint=each.hint,
            input=each.input,
            none_word=NONE,
        )
        for name, each in OPTIONS.items()
    ),
    ButtonOption("trial", arguments.item_id("V")),
    ButtonOption("archive", _uploaded),
    PAGE,
    _TestFiles(
        "files",
        _TESTS_QUESTION,
        sent_together=True,
        unasked=True,
        asked_for=_files_question,
        label=N_("Files"),
        hint=N_("A zip of the tests' folder, or their files."),
    ),
    present=_present,
    confirm=Confirmation(preview_tests, when=N_("Asks for confirmation before it changes or tries tests.")),
    lists=("assignments",),
    label=N_("Tests"),
    only_shows=lambda chat, values: chosen_action(values) not in {SET, TRY, ACCEPT, RERUN, REMOVE},
)
async def manage_tests(chat: Chat, values: TestsArgs) -> Reply:  # noqa: PLR0911 -- one for each action
    action, assignment_id = chosen_action(values), values["assignment"]
    if action == SET:
        return await (_offer_trial if assignment_id == NONE else _save)(chat, values)
    if action == TRY:
        return await _start_trial(chat, values)
    if action == ACCEPT:
        return await _accept(chat, assignment_id)
    if action == REPORT:
        return await _trial_report(chat, values["trial"])
    if action == RERUN:
        return await _rerun(chat, assignment_id, chat.request_id)
    if action == REMOVE:
        receipt = await chat.lms.remove_autograder(chat.request_id, assignment_id)
        headline = _("Removed the tests of {assignment}", assignment=phrases.item_label(assignment_id))
        return saved_card(receipt, headline)
    if not action:
        return await _overview(chat, await find_assignment(chat, assignment_id))
    tests = await existing_tests(chat, assignment_id)
    if action == CHANGES:
        return _changes(tests, values["page"])
    file = await download_file(chat, tests.id, tests.settings.tests)
    return card(_("Tests of {assignment}", assignment=overview.title(tests)), files=[file])


async def _overview(chat: Chat, assignment: Assignment) -> Reply:
    if not assignment.autograded:
        add = action_button(_("Add tests"), assignment.id, SET).primary
        reply = card(
            _("{assignment} has no tests.", assignment=assignment.label),
            _("Send a zip of the exercise's repository as it is, or only the files of its tests."),
            buttons=[add, action_button(_("For an unpublished assignment"), NONE)],
        )
        return replace(reply, awaits=Awaited.FILES, on_files=add.data)
    tests = await chat.lms.get(Autograder, assignment.id)
    changes = [action_button(_("Changes of the last rerun"), tests.id, CHANGES)] if tests.rerun else []
    return card(
        _("Tests of {assignment}", assignment=assignment.label),
        *await _described(chat, tests, (_("Tested"), str(tests.tested)), (_("Waiting"), str(tests.waiting))),
        *overview.outdated_lines(tests),
        *overview.blocked_lines(tests),
        *exercises.weight_lines(tests.settings),
        buttons=[
            *overview.blocked_buttons(tests),
            overview.try_button(tests.id),
            action_button(_("Replace the tests"), tests.id, SET),
            *([rerun_button(tests.id)] if tests.tested or tests.failed else []),
            *changes,
            action_button(_("Download the tests"), tests.id, DOWNLOAD),
        ],
    )


async def _settings_question(chat: Chat, values: TestsArgs) -> Reply | None:
    """None if nothing changes."""
    current, settings = await _settings(chat, values, values["files"])
    if current and options.comparable(current) == options.comparable(settings):
        return None
    tests = await _set(chat, values, settings)
    if "environment" not in options.given(values) and (
        why := exercises.unfit_environment(tests.settings, await chat.lms.get_all(TestEnvironment))
    ):
        raise BadArgument("environment", why)
    question = (
        _("Change the tests of {assignment}?", assignment=overview.title(tests))
        if current
        else _("Test all work for {assignment} with these tests?", assignment=overview.title(tests))
    )
    return card(
        question,
        *await _described(chat, tests),
        *await _remarks_on_files(chat, tests.settings, values["files"] or ()),
        *_criterion_hint(await find_assignment(chat, tests.id), settings),
        *exercises.setup_lines(tests.settings),
        *([] if current and not values["files"] else exercises.check_lines(tests.settings)),
        *overview.outdated_lines(tests),
        *([_("All work is tested again.")] if _needs_rerun(current, tests) else []),
        buttons=[] if values["trial"] else [_try_first(chat, values, settings, _("Try them first"))],
    )


async def _remarks_on_files(chat: Chat, settings: AutograderSettings, files: Sequence[FileRef]) -> list[str]:
    if not files:
        return []
    environments = {each.id: each.modules for each in await chat.lms.get_all(TestEnvironment)}
    modules = environments.get(settings.environment or DEFAULT_ENVIRONMENT, ())
    async with chat.lms.room_for(sum(file.size for file in files)):
        contents = {file.name: await chat.fetch(file) for file in files}
        return [
            *await asyncio.to_thread(remarks_on_tests, settings, contents),
            *await asyncio.to_thread(missing_imports, settings, contents, modules),
        ]


def _criterion_hint(assignment: Assignment, settings: AutograderSettings) -> list[str]:
    names = ", ".join(line.criterion for line in assignment.rules.rubric)
    if settings.criterion or not names:
        return []
    return [_("With criterion= they fill only one part of the rubric: {names}", names=names)]


def _needs_rerun(before: AutograderSettings | None, tests: Autograder) -> bool:
    """The nodes repeat failed runs when the exercise changes. Choosing the kind that 0.6.0 has proposed
    leaves it as it is. Results of earlier tests are replaced only if the instructor asks for that."""
    has_other_rules = before and exercises.counts_status(before) != exercises.counts_status(tests.settings)
    return bool(has_other_rules and tests.failed and not tests.outdated)


async def _save(chat: Chat, values: TestsArgs) -> Reply:
    current, settings = await _settings(chat, values, values["files"])
    receipt = await chat.lms.post(
        chat.request_id, NewAutograder(assignment_id=values["assignment"], settings=settings)
    )
    tests = receipt.item
    if _needs_rerun(current, tests):
        return await _rerun(chat, tests.id, f"{chat.request_id}-rerun")
    return saved_card(
        receipt,
        _("Saved the tests of {assignment}", assignment=overview.title(tests)),
        _("Work is tested when it is handed in."),
        *overview.outdated_lines(tests),
        buttons=[
            *([rerun_button(tests.id).primary] if tests.outdated else []),
            overview.try_button(tests.id),
        ],
    )


async def _set(chat: Chat, values: TestsArgs, settings: AutograderSettings) -> Autograder:
    """What the nodes would make of the settings. The bot asks again for what they refuse."""
    try:
        return (
            await chat.lms.previewing.post(
                chat.request_id, NewAutograder(assignment_id=values["assignment"], settings=settings)
            )
        ).item
    except LmsError as error:
        raise _about_argument(error, values) from error


def _about_argument(error: LmsError, values: TestsArgs) -> Exception:
    names = {each.field: name for name, each in OPTIONS.items()}
    for field, why in error.violations.items():
        if "tests" in field.split(".") and values["files"] and chosen_action(values) == SET:
            not_found = FIELD_ERRORS["NO_TESTS_FOUND"], FIELD_ERRORS["NO_KNOWN_TESTS"]
            lacks_command = isinstance(why, LazyText) and why.message in not_found
            hint = [_('To give one, begin again and add command="…".')] if lacks_command else []
            names_sent = ", ".join(file.name for file in values["files"])
            return BadFiles(" ".join([f"{names_sent} {why}.", *hint]))
        if name := names.get(field.rpartition(".")[2]):
            return BadArgument(name, f"{name}: {why}")
    return error


async def _offer_trial(chat: Chat, values: TestsArgs) -> Reply:
    _current, settings = await _settings(chat, values, values["files"])
    return card(
        _("Got {name}. Nothing is published.", name=settings.tests.name),
        buttons=[_try_first(chat, values, settings, _("Try them on a solution")).primary],
    )


def _try_first(chat: Chat, values: TestsArgs, settings: AutograderSettings, label: str) -> Button:
    """A button that tries settings which are not saved."""
    words = {name: str(OPTIONS[name].written(value) or NONE) for name, value in options.given(values).items()}
    archive = f"{settings.tests.sha256} {settings.tests.size} {settings.tests.name}"
    words |= {"assignment": values["assignment"], "action": TRY, "archive": archive}
    return repeatable.instead(chat, label, COMMAND, words, with_files=False)


async def _trial_question(chat: Chat, values: TestsArgs) -> Reply:
    if not values["files"]:
        raise BadFiles(_("There is no new file yet."))
    _current, settings = await _settings(chat, values, ())
    return card(
        _("Try {tests} on this solution?", tests=settings.tests.name),
        *(phrases.file_line(file.name, file.size) for file in values["files"]),
        _("Students never see it."),
    )


async def _start_trial(chat: Chat, values: TestsArgs) -> Reply:
    _current, settings = await _settings(chat, values, ())
    assignment_id = "" if values["assignment"] == NONE else values["assignment"]
    solution = await upload_files(chat, values["files"])
    try:
        receipt = await chat.lms.post(
            chat.request_id, NewTrial(assignment_id=assignment_id, settings=settings, files=solution)
        )
    except LmsError as error:
        raise _about_argument(error, values) from error
    unsaved = [_("These tests count only after you choose “Use these tests”.")] if values["archive"] else []
    headline = _("The solution is being tested. The result follows here.")
    return saved_card(receipt, headline, *await _how(chat, receipt.item), *unsaved)


async def _trial_report(chat: Chat, trial_id: str | None) -> Reply:
    if trial_id is None:
        raise BadValue(_("Choose “Whole report” below the result of a trial."))
    trial = await chat.lms.get(Trial, trial_id)
    if trial.report is None:
        return card(trials.trial_title(trial), _("The work waits for its tests."))
    return trials.trial_card(trial, trial.report)


async def _undecided(chat: Chat, assignment_id: str) -> Autograder:
    tests = await existing_tests(chat, assignment_id)
    if not tests.failed_checks:
        raise BadValue(_("No check of these tests waits for a decision."))
    return tests


async def _accept_question(chat: Chat, assignment_id: str) -> Reply:
    tests = await _undecided(chat, assignment_id)
    question = _("Let the tests of {assignment} count?", assignment=overview.title(tests))
    return card(question, *overview.failed_check_lines(tests))


async def _accept(chat: Chat, assignment_id: str) -> Reply:
    tests = await _undecided(chat, assignment_id)
    receipt = await chat.lms.post(
        chat.request_id,
        NewAutograder(
            assignment_id=assignment_id, settings=tests.settings, accepted_checks=tests.failed_checks
        ),
    )
    tests = receipt.item
    return saved_card(
        receipt,
        _("Saved the tests of {assignment}", assignment=overview.title(tests)),
        *(overview.blocked_lines(tests) or [overview.points_line(tests)]),
        buttons=overview.blocked_buttons(tests),
    )


async def _rerun(chat: Chat, assignment_id: str, request_id: str) -> Reply:
    receipt = await chat.lms.post(request_id, NewRerun(assignment_id=assignment_id))
    tests = receipt.item
    if not (count := tests.rerun.waiting if tests.rerun else 0):
        return saved_card(receipt, _("No submissions yet."))
    return saved_card(
        receipt,
        ngettext("Testing {count} submission again", "Testing {count} submissions again", count),
        _("I will tell you whose points change."),
        _("New points are draft grades: a released grade stays until you release it again."),
        _("A grade that a person gave stays."),
    )


def _changes(tests: Autograder, page: int | None) -> Reply:
    rerun = tests.rerun
    if rerun is None:
        return card(_("The work was not tested again yet."), buttons=[rerun_button(tests.id)])
    rows = overview.changes_by_name(rerun)
    shown = paginate(rows, page, COMMAND, tests.id, CHANGES, size=CHANGES_ON_PAGE)
    is_last = not rows or shown.items[-1] is rows[-1]
    return card(
        f"{overview.title(tests)}: {overview.changed_line(rerun)}",
        Listing(shown.items),
        *(phrases.and_more(rerun.changed - len(rerun.changes)) if is_last else []),
        *shown.place,
        *unless_zero("{count} run has not finished.", "{count} runs have not finished.", rerun.waiting),
        buttons=[*overview.next_buttons(tests), button(_("Gradebook"), "gradebook")],
        pager=shown.pager,
    )


async def _stored_settings(
    chat: Chat, values: TestsArgs
) -> tuple[AutograderSettings | None, AutograderSettings | None]:
    """Returns the settings of the assignment, and those that the arguments change, which a trial can give."""
    current = None
    if values["assignment"] != NONE and (await find_assignment(chat, values["assignment"])).autograded:
        current = (await chat.lms.get(Autograder, values["assignment"])).settings
    return current, (await chat.lms.get(Trial, values["trial"])).settings if values["trial"] else current


async def _settings(
    chat: Chat, values: TestsArgs, files: Sequence[FileRef]
) -> tuple[AutograderSettings | None, AutograderSettings]:
    """The settings that the assignment has, and those that the arguments ask for. `files` are new tests."""
    current, base = await _stored_settings(chat, values)
    if tests := await _upload_tests(chat, files) if files else values["archive"]:
        base = options.with_tests(base, tests)
    if base is None:
        if chosen_action(values) == SET:
            raise BadFiles(_("There are no tests yet."))
        raise _without_tests(values["assignment"])
    return current, options.changed(base, values)


async def _upload_tests(chat: Chat, files: Sequence[FileRef]) -> File:
    if (size := sum(file.size for file in files)) > FILE_BYTES_MAX:
        raise BadFiles(file_too_large(files[0].name if len(files) == 1 else ARCHIVE_NAME, FILE_BYTES_MAX))
    if len(files) == 1 and files[0].name.lower().endswith(".zip"):
        return (await upload_files(chat, files))[0]
    if len({file.name for file in files}) < len(files) or any(f.name.lower().endswith(".zip") for f in files):
        raise BadFiles(_("Send one zip, or files with different names."))
    async with chat.lms.room_for(size):
        contents = {PurePosixPath(file.name): await chat.fetch(file) for file in files}
        return await chat.lms.upload(ARCHIVE_NAME, ZIP, await asyncio.to_thread(packed, contents))


async def existing_tests(chat: Chat, assignment_id: str) -> Autograder:
    if assignment_id == NONE or not (await find_assignment(chat, assignment_id)).autograded:
        raise _without_tests(assignment_id)
    return await chat.lms.get(Autograder, assignment_id)


def _without_tests(assignment_id: str) -> BadValue:
    if assignment_id == NONE:
        return BadValue(_("There are no tests yet."))
    return BadValue(_("{assignment} has no tests.", assignment=phrases.item_label(assignment_id)))


async def _how(chat: Chat, tests: Autograder | Trial, *more: tuple[str, str | None]) -> list[Content]:
    environments = await chat.lms.get_all(TestEnvironment)
    return options.describe(tests.settings, environments, *more, has_setup_script=tests.has_setup_script)


async def _described(chat: Chat, tests: Autograder, *more: tuple[str, str]) -> list[Content]:
    settings = tests.settings
    file = (_("File"), phrases.file_line(settings.tests.name, settings.tests.size))
    details = await _how(chat, tests, file, *options.rule_facts(settings, tests.full_score), *more)
    if settings.layout is TestLayout.GRADESCOPE and not tests.full_score:
        details.append(_("Scores count as points. If their maximum is lower, set full_score= to it."))
    return [*details, overview.points_line(tests)]
