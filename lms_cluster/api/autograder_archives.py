"""Finds out what an archive of tests contains, so that apply need not open it."""

from pathlib import PurePosixPath

from documents.archives import Archive, ArchiveError
from documents.exercises.proposal import propose
from documents.exercises.pytest_files import PYTEST_FILE
from documents.exercises.trees import unpacked
from lms_cluster.classroom import ids
from protos import lms_pb2 as lms
from protos.command_pb2 import TestArchive
from storage.state.models.autograding import Autograder, Trial

UNPACKED_BYTES_MAX = 200 * 1024 * 1024
READ_BYTES_MAX = 16 * 1024 * 1024
"""A proposal knows only the names of further files."""


def stored_archive(request: lms.NewAutograder | lms.NewTrial, content: bytes) -> TestArchive:
    settings = lms.AutograderSettings()
    settings.CopyFrom(request.settings)
    archive, stored = archive_of(content), _stored_exercise(request)
    if not (settings.HasField("exercise") or settings.hand_in or settings.kind or settings.folder):
        if stored is None:
            return archive
        # A request without these fields keeps the stored choices.
        settings.hand_in, settings.kind, settings.folder = stored.hand_in, stored.kind, stored.folder
    archive.hand_in, archive.kind, archive.folder = settings.hand_in, settings.kind, settings.folder
    if stored is not None and _choices(stored) == _choices(settings):
        archive.exercise.CopyFrom(stored.exercise)  # a later release may propose something else
        return archive
    try:
        archive.exercise.CopyFrom(propose(unpacked(content, UNPACKED_BYTES_MAX, READ_BYTES_MAX), settings))
    except ArchiveError:
        return TestArchive()
    return archive


def _stored_exercise(request: lms.NewAutograder | lms.NewTrial) -> lms.AutograderSettings | None:
    """Returns the settings of the exercise that the request changes, or copies from elsewhere."""
    digest = request.settings.tests.sha256
    own = Autograder.get_or_none(Autograder.assignment == (ids.ASSIGNMENT.number(request.assignment_id) or 0))
    rows: list[Autograder | Trial] = [own] if own else []
    if not own or own.tests_id != digest:
        rows.extend(Autograder.select().where(Autograder.tests == digest))
        rows.extend(Trial.select().where(Trial.tests == digest).order_by(Trial.number.desc()))
    return next((row.settings for row in rows if row.exercise), None)


def _choices(settings: lms.AutograderSettings) -> tuple[object, ...]:
    return settings.tests.sha256, settings.hand_in, settings.kind, settings.command, settings.folder


def archive_of(content: bytes) -> TestArchive:
    """Reads only the names of the files."""
    try:
        members = Archive(content, UNPACKED_BYTES_MAX).members
    except ArchiveError:
        return TestArchive()
    paths = [PurePosixPath(each.path).parts for each in members if not each.is_folder]
    paths = [parts for parts in paths if parts and parts[0] != "__MACOSX" and parts[-1] != ".DS_Store"]
    if len({parts[0] for parts in paths}) == 1 and all(len(parts) > 1 for parts in paths):
        paths = [parts[1:] for parts in paths]
    return TestArchive(
        is_readable=True,
        has_run_autograder=("run_autograder",) in paths,
        has_setup_script=("setup.sh",) in paths,
        has_pytest_files=any(PYTEST_FILE.fullmatch(parts[-1]) for parts in paths),
    )
