"""What a runner has found out about a submission, in the reader's language."""

from bot.client import RunFinding, RunFindingKind
from bot.core.i18n import _
from bot.core.richtext import label


def sentence(finding: RunFinding) -> str:
    name, text = label(finding.name), label(finding.text)
    sentences = {
        RunFindingKind.MISSING_FILE: _("The tests need {name}. Handed in: {files}", name=name, files=text),
        RunFindingKind.RENAMED_FILE: _(
            "The tests need {name}, but the file is named {other}.", name=name, other=text
        ),
        RunFindingKind.REPLACED_FILES: _(
            "The tests have their own {files}, which was used instead.", files=text
        ),
        RunFindingKind.ERROR_IN_LINE: _("{name} has an error in line {line}.", name=name, line=text),
        RunFindingKind.CRASHED: _("The program crashed, which ended the tests: {signal}.", signal=text),
        RunFindingKind.EXITED: _("The program exited, which ended the tests."),
        RunFindingKind.NOT_RUN: _("Tests that did not run after this error count as failed."),
        RunFindingKind.STOPPED: _("Stopped in {name}.", name=name),
        RunFindingKind.RUNS_ON_IMPORT: _(
            "The program reads input or exits when the tests import it. Indent that code below {line}",
            line='if __name__ == "__main__":',
        ),
        RunFindingKind.UNREADABLE_ARCHIVE: _("The zip archive is damaged or has a password."),
        RunFindingKind.LARGE_ARCHIVE: _("The zip archive is too large when unpacked, or has too many files."),
    }
    return sentences[finding.kind]
