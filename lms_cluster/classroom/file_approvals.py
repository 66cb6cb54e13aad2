"""Stores the yes of staff to files that the class may get despite their findings."""

from collections.abc import Iterable

from storage.state.models.file_approvals import FileApproval
from storage.state.sets import among, values


def approve(digests: Iterable[str]) -> None:
    for digest in digests:
        FileApproval.insert(sha256=digest).on_conflict_ignore().execute()


def approved_among(digests: Iterable[str]) -> set[str]:
    return set(values(FileApproval.select(FileApproval.sha256).where(among(FileApproval.sha256, [*digests]))))


def end_approvals(digests: Iterable[str]) -> None:
    FileApproval.delete().where(among(FileApproval.sha256, [*digests])).execute()


def end_all_approvals() -> None:
    FileApproval.delete().execute()
