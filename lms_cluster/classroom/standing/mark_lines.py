"""The marks of a grade as lines of its feedback, for spreadsheets and for clients that know no marks."""

import re
from collections.abc import Iterable, Sequence

from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.standing.mark_points import amounts
from protos import lms_pb2 as lms

_MISSED, _WAIVED, _ADJUSTMENT = "Graded automatically", "Deductions stop at 0 points", "Adjustment"
_WITH_POINTS = re.compile(r"(.*) (\((?:[^()]* )?[−+?-][0-9]{1,6}(?:[.,][0-9]{1,2})?\))")
_TWO_IN_UTF_16 = re.compile("[\U00010000-\U0010ffff]")


def _line(text: str, points: Iterable[tuple[str, int]]) -> str:
    parts = [f"{name} {'−' if each < 0 else '+'}{points_text(abs(each))}".strip() for name, each in points]
    return f"{text} ({', '.join(parts)})" if parts else text


def feedback_line(comment: lms.Comment) -> str:
    """Returns the comment as students read it: "Say why. (proof −2)"."""
    return _line(comment.text, amounts(comment))


def _lines(grade: lms.Grade) -> list[str]:
    others = (
        (_MISSED, -grade.missed),
        (_WAIVED, grade.waived),
        ("Rounding", grade.rounding),
        (_ADJUSTMENT, grade.adjustment - grade.rounding),
    )
    lines = [feedback_line(mark.comment) for mark in grade.marks]
    return lines + [_line(text, [("", amount)]) for text, amount in others if amount]


def whole_feedback(grade: lms.Grade) -> str:
    """Returns lines whose points lead from the maximum to the grade, and then the grader's own feedback."""
    return "\n".join(filter(None, [*_lines(grade), grade.own_feedback]))


def own_part(feedback: str, grade: lms.Grade) -> str:
    """Removes the lines of `grade` from feedback that somebody sends back, since the marks stay."""
    if not grade.marks:
        return feedback
    rest, missing = "\n{}\n".format(feedback.replace("\r\n", "\n")), []
    known = _lines(grade)
    # A field for a single line joins them all.
    joined = "\n{} ".format(" ".join(known).replace("\n", " "))
    if any(line.endswith(")") for line in known) and f"{rest[:-1]} ".startswith(joined):
        return rest[len(joined) :].strip("\n")
    for line in known:
        copies = [line, *windows_1252_copies(line)]
        forms = [f"\n{each}\n" for each in copies]
        if line.endswith(")"):
            forms += [f"\n{each} " for each in copies]
        if _WITH_POINTS.fullmatch(line.rpartition("\n")[2]):
            # Stored logs have the words alone, without the points.
            forms.append(f"\n{line.rpartition(' (')[0]}\n")
        if found := next((form for form in forms if form in rest), None):
            rest = rest.replace(found, "\n", 1)
        else:
            missing += [each.rpartition("\n")[2] for each in copies]
    own = set(grade.own_feedback.split("\n"))
    edited = [match.groups() for match in map(_WITH_POINTS.fullmatch, missing) if match]
    lines = (line if line in own else _new_words(line, edited) for line in rest.split("\n"))
    return "\n".join(line for line in lines if line is not None).strip("\n")


def _new_words(line: str, edited: Sequence[Sequence[str]]) -> str | None:
    """Returns what a line adds to the marks. `edited` has the words and the points of the lines that did not
    come back. New words stay, but their points would count twice for a reader."""
    if not (match := _WITH_POINTS.fullmatch(line.rstrip(" "))):
        return line
    if match[1] in (_MISSED, _WAIVED, _ADJUSTMENT, *(words for words, _ in edited)):
        return None
    return match[1] if any(match[2] == points for _, points in edited) else line


def windows_1252_copies(text: str) -> list[str]:
    """Returns the text as spreadsheets save it in Windows-1252, which replaces other characters by "?". An
    emoji becomes one or two of them."""
    return [
        each.encode("cp1252", "replace").decode("cp1252") for each in (text, _TWO_IN_UTF_16.sub("??", text))
    ]
