"""Says why a file needs a yes before students get it."""

from collections.abc import Sequence

from bot.core.i18n import N_, _, ngettext
from bot.core.phrases import and_more, shorten
from documents.doubts import Cause, Doubt, doubts_between, doubts_in
from documents.hidden.findings import RemovedPart, Unseen
from documents.neighbours import Files

DOUBTS_SHOWN = 3
QUOTE_CHARACTERS_MAX = 60
_UNSEEN = {
    Unseen.NOTES: N_("speaker notes"),
    Unseen.SLIDES: N_("hidden slides"),
    Unseen.COMMENTS: N_("comments in the margin"),
    Unseen.CHANGES: N_("tracked changes"),
    Unseen.TEXT: N_("hidden text"),
    Unseen.SHEETS: N_("hidden sheets"),
    Unseen.ROWS: N_("hidden rows or columns"),
    Unseen.OBJECTS: N_("hidden objects"),
    Unseen.EMBEDDED: N_("embedded files"),
    Unseen.DATA: N_("all the data behind a chart or table"),
    Unseen.STYLED: N_("text in a style for solutions"),
    Unseen.REVISIONS: N_("earlier versions of the file"),
}


def doubt_inside(name: str, content: bytes) -> str:
    """Why the file needs a yes before students get it, in a few sentences; empty if it needs none. Call it
    in a thread."""
    return explained(doubts_in(name, content))


def explained(doubts: Sequence[Doubt]) -> str:
    """Names solutions first, because only the first doubts are shown."""
    doubts = sorted(doubts, key=lambda doubt: doubt.cause is not Cause.SOLUTIONS)
    sentences = [
        ": ".join([*(shorten(path, QUOTE_CHARACTERS_MAX) for path in doubt.members), _sentence(doubt)])
        for doubt in doubts[:DOUBTS_SHOWN]
    ]
    return " ".join([*sentences, *and_more(len(doubts) - DOUBTS_SHOWN)])


def hidden_by_other_files(files: Files) -> dict[str, str]:
    """A sentence for each file with a part that another of the files hides. Call it in a thread."""
    return {doubt.members[0]: _sentence(doubt) for doubt in doubts_between(files)}


def counted_part(part: RemovedPart, count: int) -> str:
    return {
        RemovedPart.SOLUTION: ngettext("{count} solution", "{count} solutions", count),
        RemovedPart.TEST: ngettext("{count} hidden test", "{count} hidden tests", count),
        RemovedPart.CELL: ngettext("{count} hidden cell", "{count} hidden cells", count),
        RemovedPart.BLOCK: ngettext("{count} hidden block", "{count} hidden blocks", count),
        RemovedPart.COMMENT: ngettext("{count} comment", "{count} comments", count),
        RemovedPart.UNCLEAR: ngettext("{count} unclear part", "{count} unclear parts", count),
    }[part]


def _about_solutions(doubt: Doubt, words: str) -> str:
    if not words:
        return _("Its answers seem to be filled in.")
    if doubt.is_question:
        return _("It seems to show the right answer to “{words}”.", words=words)
    kind, _blank, number = doubt.place.partition(" ")
    if kind == "page":
        return _("Its section “{words}” on page {number} may have solutions.", words=words, number=number)
    if kind == "slide":
        return _("Its section “{words}” on slide {number} may have solutions.", words=words, number=number)
    if line := shorten(doubt.after, QUOTE_CHARACTERS_MAX):
        return _("Its section “{words}” below “{line}” may have solutions.", words=words, line=line)
    return _("Its first section, “{words}”, may have solutions.", words=words)


def _sentence(doubt: Doubt) -> str:  # noqa: PLR0911, PLR0912 -- one for each cause
    words = shorten(doubt.quote, QUOTE_CHARACTERS_MAX)
    match doubt.cause:
        case Cause.UNCHECKED:
            return _("I cannot check it for notes, comments and solutions.")
        case Cause.UNSEEN:
            names = _UNSEEN | ({Unseen.TEXT: _("hidden text (“{words}”)", words=words)} if words else {})
            parts = ", ".join(str(name) for part, name in names.items() if part in doubt.unseen)
            if doubt.is_note:
                return _("Students also get: {parts}.", parts=parts)
            return _("Students would also get: {parts}.", parts=parts)
        case Cause.MARKER:
            return _("Students would get the part that is marked with “{words}”.", words=words)
        case Cause.UNCLEAR:
            return _(
                "I cannot tell whether students may see the part at “{words}”. They would get the file "
                "without it.",
                words=words,
            )
        case Cause.NEIGHBOUR:
            return _(
                "Students would get its “{name}” blocks, which {other} hides.",
                name=words,
                other=doubt.neighbour,
            )
        case Cause.SOLUTIONS:
            return _about_solutions(doubt, words)
        case Cause.HISTORY:
            return _("Students would also get its folder .git, with all earlier versions of the files.")
        case Cause.NAME:
            return _("Its name suggests a solution.")
        case Cause.QUIZ:
            return _("It looks like a quiz with its answers.")
        case Cause.MEMBER_NAME:
            return _("It contains “{words}”.", words=words)
        case Cause.SOLVES:
            return _("It may be the solution of {task}.", task=doubt.quote)
        case Cause.SHOWS_ALL:
            return _("It has the comment “homeroom: show all”, so this class would get its solutions.")
        case Cause.PRIVATE:
            return _("It is a copy of {path}, which you keep private.", path=doubt.quote)
        case Cause.MARKED:
            parts = ", ".join(counted_part(part, count) for part, count in doubt.marked)
            return _("Students would also get: {parts}.", parts=parts)
