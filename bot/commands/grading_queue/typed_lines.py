"""What a grader types while a piece is open: points with feedback, or a comment with its points."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from bot import arguments
from bot.arguments.assignment_rules import typed_criterion
from bot.arguments.pass_or_fail import read_result
from bot.arguments.places import IN_A_LINE
from bot.client import Assignment, Comment, Deduction, GivenGrade, PiecePart, RubricLine
from bot.commands.grading.rubric_input import (
    Marks,
    one_number_or_two,
    parse_marks,
    points_arg,
    read_grade,
    split_by_rubric,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.parsing.grader_words import DEDUCTION
from bot.core.parsing.parser import BadLine, split_answer
from protos.limits import COMMENT_CHARACTERS_MAX

Meaning = GivenGrade | Comment


@dataclass(frozen=True, slots=True)
class Doubt:
    """A line that is applied only after the grader has chosen one of its meanings."""

    question: str
    meanings: tuple[Meaning, ...]
    about_criterion: bool = False
    """The meanings are the same comment, each with another criterion."""


_PLACES = re.compile(rf"(?>(?:{IN_A_LINE}[\s:,;]*+)+)")
_FRACTIONS = {"½": 50, "1/2": 50, "¼": 25, "1/4": 25, "¾": 75, "3/4": 75}
_MINUS = r"(?:[-−–—‐‑]|minus)\s?"
_DECIMAL = r"(?:\d{1,4}(?:[.,]\d{1,2})?|[.,]\d{1,2})"
_BEFORE_UNIT = rf"\s?(?!{IN_A_LINE})"
"""Point.java:7 is no unit."""
_PERCENT = rf"{_BEFORE_UNIT}(?:%|percent\b|prozent\b)"
_AMOUNT = (
    rf"(?>(?:(?P<whole>\d{{1,4}})(?: |(?=[½¼¾])))?(?P<fraction>{'|'.join(_FRACTIONS)})(?!\d)"
    rf"|(?P<number>{_DECIMAL})(?:(?P<percent>{_PERCENT})|\s?/\s?(?P<out_of>\d{{1,4}}))?)"
    rf"(?:{_BEFORE_UNIT}(?:points?|pts?|punkte?|pkte?|p)\b)?"
)
_FLAGS = re.DOTALL | re.IGNORECASE
_WITH_SIGN = re.compile(
    rf"(?P<before>[^\n]{{0,101}}?)[:\s]{{0,9}}(?<![\w.,])(?:(?P<plus>\+\s?)|{_MINUS}){_AMOUNT}"
    r"(?=$|\s|[:,;.!](?!\d))[\s:,;.!]*(?P<after>.*)",
    _FLAGS,
)
_IN_BRACKETS = re.compile(r"(?P<text>.*\S)\s+\((?P<deduction>[^()]+)\)\.?", re.DOTALL)
"""As students see it: "Say why. (proof −2)"."""
_AT_THE_END = re.compile(rf"(?P<text>.*[\w.!?)])[:,;]?\s+{_MINUS}{_AMOUNT}\.?", _FLAGS)
"""As in "Off by one -1.5", but not in "Try n = -1"."""
_IN_WORDS = re.compile(
    rf"(?P<verb>(?:deduct|subtract|take off|abzug):?\s+)?{_AMOUNT}"
    r"(?(verb)(?=$|\s|[:,;.!](?!\d))|\s+(?:off|deducted|deduction|abzug|abgezogen|abziehen)\b)",
    _FLAGS,
)
"""A deduction without a sign, as in "5 off for style" and "deduct 2 for style"."""
_SIGNED = re.compile(rf"\(?(?:(?P<plus>\+\s?)|{_MINUS})[.,]?[\d¼-¾⅐-⅞]", _FLAGS)
_FURTHER_POINTS = re.compile(
    rf"(?:^|\n|[;,.:!] )(?:\+|{_MINUS}){_AMOUNT}:?\s+[^\W\d]|[\w.!:] \(?\+{_DECIMAL}[^\W\d]*%?\)?\.?$"
    rf"|\w (?:\+|{_MINUS}){_DECIMAL}(?:{_PERCENT}|{_BEFORE_UNIT}(?:points?|pts?|punkte?|for|für|bonus)\b)",
    _FLAGS,
)
"""Points within a text, as in "no tests, -1 no names" and "Lovely (+2)"."""
_AFTER_LEAD_IN = re.compile(
    r"(?:adjust|anpass)\w*:? (?:by |um )?[-−–+]?\d|(?P<bonus>bonus):? (?:of )?\+?\d"
    r"|(?:page|seite|cell|zelle|lines?|zeilen?) [\d–-]{1,13},? [-−–+]\.?\d",
    _FLAGS,
)
"""Points that follow a word for their kind or their place, as in "line 3 -2 off by one"."""
_SHARE = re.compile(rf"(?P<number>{_DECIMAL}){_PERCENT}[\s:,;.!]*(?P<feedback>.*)", _FLAGS)
_SEPARATOR = re.compile(r"\s*[:,;–—-]\s*|\s+|$")
_OPENERS = words_in_all_languages(
    N_("well good very great nice fine excellent perfect correct thanks please you your the this say see")
)
"""With a capital, they begin a sentence. Any other word can be what the number counts: "3 tests fail"."""


def read_line(line: str, assignment: Assignment, *, may_be_grade: bool = True) -> Meaning | Doubt:
    """Raises BadValue with the reason if the line cannot be applied."""
    line = line.strip()
    if not (places := _PLACES.match(line)):
        read = _read(line, assignment, may_be_grade=may_be_grade)
        if isinstance(read, GivenGrade) and _PLACES.search(line.removesuffix(read.feedback)):
            comment = [Comment(text=line)] if len(line) <= COMMENT_CHARACTERS_MAX else []
            return Doubt(_("Which do you mean?"), (read, *comment))
        return read
    rest = line[places.end() :]
    read = _read(rest, assignment, may_be_grade=False) if rest else Comment(text="")
    meanings = read.meanings if isinstance(read, Doubt) else (read,)
    comments = tuple(
        replace(each, text=_comment(places[0] + each.text).text)
        for each in meanings
        if isinstance(each, Comment)
    )
    if may_be_grade and (grade := _scores_by_name(line, assignment)):
        return Doubt(_("Which do you mean?"), (grade, *comments))
    return replace(read, meanings=comments) if isinstance(read, Doubt) else comments[0]


def read_line_for_part(
    line: str, assignment: Assignment, part: PiecePart, *, may_be_grade: bool = True
) -> Meaning | Doubt:
    """Reads all points as those of the part. Raises BadValue, also if the line names another one."""
    other_part = BadValue(_("You are grading only {part} now.", part=part.name))
    if criterion_with_points(line, assignment.rules.rubric) not in {"", part.name}:
        raise other_part
    rubric = tuple(each for each in assignment.rules.rubric if each.criterion == part.name)
    points, hundredths = divmod(part.maximum, 100)
    rules = replace(assignment.rules, rubric=rubric, pass_percent=0)
    alone = replace(assignment, points=points, hundredths=hundredths, rules=rules, test_criterion="")

    def of_part(meaning: Meaning) -> Meaning:
        if isinstance(meaning, GivenGrade):
            return replace(meaning, scores=())
        return replace(
            meaning,
            deductions=tuple(replace(each, criterion=part.name) for each in meaning.deductions),
            bonuses=tuple(replace(each, criterion=part.name) for each in meaning.bonuses),
        )

    read = read_line(line, alone, may_be_grade=may_be_grade)
    if isinstance(read, GivenGrade) and re.fullmatch(r"\d[\d\s.,+]*", read.feedback):
        raise other_part  # "10 7" are the scores of a whole rubric.
    return (
        replace(read, meanings=tuple(map(of_part, read.meanings)))
        if isinstance(read, Doubt)
        else of_part(read)
    )


def criterion_with_points(line: str, rubric: Sequence[RubricLine]) -> str:
    """Returns the criterion that a line names beside points, whether or not it has so many."""
    line = line.strip()
    line = line[places.end() :] if (places := _PLACES.match(line)) else line
    if signed := _signed_amount(line, rubric):
        return signed.criterion
    name, _colon, rest = _at_colon(line, rubric)
    return criterion_called(name, rubric) if rest.lstrip()[:1].isdigit() else ""


def _scores_by_name(line: str, assignment: Assignment) -> GivenGrade | None:
    """A criterion can have the name of a file, and then sort.py:12 can be its score."""
    try:
        return _grade(line, assignment)
    except BadValue:
        return None


def _read(line: str, assignment: Assignment, *, may_be_grade: bool) -> Meaning | Doubt:
    if signed := _with_sign(line, assignment):
        return signed
    read = (_with_points(line, assignment) if may_be_grade else None) or _plain_comment(line, assignment)
    if deductions := _deductions_in_words(line, assignment):
        others = read.meanings if isinstance(read, Doubt) else (read,)
        return Doubt(_("Which do you mean?"), (*deductions, *others))
    return read


def _deductions_in_words(line: str, assignment: Assignment) -> list[Comment]:
    """What a line such as "5 off for style" can deduct. It is never certain: "5 off by one errors"."""
    found = _IN_WORDS.match(line)
    words = DEDUCTION.search(line)
    # After a grade, as in "12, lost 3 points", the words only explain it.
    if not found and words and not re.search(r"\d", line[: words.start()]):
        found = re.search(_AMOUNT, line[words.start() :], _FLAGS) if re.search(r"\d", words[0]) else None
    try:
        comments = _deductions(line, "", found, assignment) if found else ()
    except BadValue:
        return []
    return [each for each in comments if each.deductions]


class _SignedAmount(NamedTuple):
    text: str
    criterion: str
    amount: re.Match[str]


def _signed_amount(line: str, rubric: Sequence[RubricLine]) -> _SignedAmount | None:
    """Reads "-2 proof: Say why", "proof +2 Elegant" and "Say why (proof -2)". In "Try n = -1" there is
    none."""
    end = None if _SIGNED.match(line) else _IN_BRACKETS.fullmatch(line)
    found = _WITH_SIGN.fullmatch(end["deduction"].strip()) if end else None
    if end and found and not (found["after"] or found["plus"]):
        criterion = criterion_called(found["before"], rubric)
        if criterion or not found["before"]:
            return _SignedAmount(end["text"], criterion, found)
    found = _WITH_SIGN.fullmatch(line)
    if found and not found["before"]:
        criterion, text = _split_criterion(found["after"], rubric)
        return _SignedAmount(text, criterion, found)
    # "Proof + 2 examples are missing" has no bonus.
    if found and found["plus"] in {None, "+"} and (criterion := criterion_called(found["before"], rubric)):
        return _SignedAmount(found["after"], criterion, found)
    return None


def _with_sign(line: str, assignment: Assignment) -> Comment | Doubt | None:
    if found := _signed_amount(line, assignment.rules.rubric):
        return _bonus(*found, assignment) if found.amount["plus"] else _deduct(*found, assignment)
    if signed := _SIGNED.match(line):
        raise BadValue(_how_to_give_a_bonus() if signed["plus"] else _how_to_deduct())
    return None


def _bonus(text: str, criterion: str, amount: re.Match[str], assignment: Assignment) -> Comment | Doubt:
    """A bonus is read as a deduction is."""
    if not text:
        raise BadValue(_how_to_give_a_bonus())
    try:
        read = _deduct(text, criterion, amount, assignment)
    except BadValue:
        _comment(text)
        raise BadValue(_("That bonus is larger than the maximum, or I cannot read it.")) from None
    bonuses = tuple(
        Comment(text=each.text, bonuses=each.deductions)
        for each in (read.meanings if isinstance(read, Doubt) else (read,))
        if isinstance(each, Comment)
    )
    if not isinstance(read, Doubt):
        return bonuses[0]
    question = _("Which criterion?") if read.about_criterion else _("Which do you mean?")
    return replace(read, question=question, meanings=bonuses)


def _deduct(text: str, criterion: str, amount: re.Match[str], assignment: Assignment) -> Comment | Doubt:
    if not text:
        raise BadValue(_("Say what the points are deducted for, as in: -2 The base case is missing."))
    comments = _deductions(text, criterion, amount, assignment)
    if _FURTHER_POINTS.search(text):
        return Doubt(_("A comment has one deduction. Send each one in its own message, or choose:"), comments)
    criteria = [each.criterion for comment in comments for each in comment.deductions]
    if len(assignment.rules.rubric) > 1 and not criterion and any(criteria):
        if all(criteria) and len(set(criteria)) == len(comments):
            question = _("A deduction is from one of these: {criteria}.", criteria=", ".join(criteria))
            return Doubt(f"{question} {_('Which criterion?')}", comments, about_criterion=True)
    elif len(comments) == 1:
        return comments[0]
    return Doubt(_("Which do you mean?"), comments)


def _deductions(
    text: str, criterion: str, amount: re.Match[str], assignment: Assignment
) -> tuple[Comment, ...]:
    """A comment for each amount and criterion that can be meant. If the line names no criterion and none has
    enough points, the deduction is from the total. Raises BadValue."""
    maximums = {line.criterion: 100 * line.points for line in assignment.rules.rubric}
    most = maximums.get(criterion, assignment.maximum)
    comments: list[Comment] = []
    for hundredths in dict.fromkeys(_amounts(amount, (most, assignment.maximum))):
        if not hundredths:
            comments.append(_comment(text))
        elif hundredths <= most:
            names = [criterion] if criterion else [name for name in maximums if hundredths <= maximums[name]]
            comments += [
                _comment(text, Deduction(criterion=name, amount=hundredths)) for name in names or [""]
            ]
    if not comments:
        raise BadValue(_("You can deduct at most {points} here.", points=phrases.format_points(most)))
    return tuple(comments)


def _amounts(amount: re.Match[str], maximums: Sequence[int]) -> list[int]:
    """What the amount can mean, in hundredths of a point. `maximums`: what it can be a share of. Raises
    BadValue."""
    if fraction := amount["fraction"]:
        above, _slash, below = fraction.partition("/")
        is_out_of = below and not amount["whole"] and 100 * int(below) in maximums
        hundredths = 100 * int(amount["whole"] or 0) + _FRACTIONS[fraction]
        return [hundredths, 100 * int(above)] if is_out_of else [hundredths]
    if amount["percent"]:
        return [_share(amount["number"], most) for most in maximums]
    if amount["out_of"] and 100 * int(amount["out_of"]) not in maximums:
        raise BadValue(_how_to_deduct())
    return [arguments.points(amount["number"])]


def _share(percent: str, maximum: int) -> int:
    """Rounded to a hundredth of a point."""
    return (arguments.points(percent) * maximum + 5000) // 10000


def _comment(text: str, *deductions: Deduction) -> Comment:
    if len(text) > COMMENT_CHARACTERS_MAX:
        raise BadValue(
            _(
                "A comment has at most {count} characters. For longer feedback, type the points before it.",
                count=COMMENT_CHARACTERS_MAX,
            )
        )
    return Comment(text=text, deductions=deductions)


def _plain_comment(line: str, assignment: Assignment) -> Comment | Doubt:
    """A comment that does not begin with a number. It is doubtful if it seems to name points later."""
    comment, question = _comment(line), _("To deduct points, begin with them, as in: -2 Say why.")
    if end := _AT_THE_END.fullmatch(line):
        try:
            return Doubt(_("Which do you mean?"), (*_deductions(end["text"], "", end, assignment), comment))
        except BadValue:
            return Doubt(question, (comment,))
    if further := _FURTHER_POINTS.search(line) or _AFTER_LEAD_IN.match(line):
        adds = "+" in further[0] or further.lastgroup == "bonus"
        return Doubt(_how_to_give_a_bonus() if adds else question, (comment,))
    return Doubt(question, (comment,)) if DEDUCTION.search(line) else comment


def criterion_called(words: str, rubric: Sequence[RubricLine]) -> str:
    """The criterion with this name, or with a word that starts with these three or more letters. Empty unless
    exactly one fits."""
    wanted = " ".join(words.casefold().split())
    names = [line.criterion for line in rubric]
    found = [name for name in names if name == words] or [name for name in names if name.casefold() == wanted]
    found = found or [name for name in names if typed_criterion(name).casefold() == wanted]
    if not found and len(wanted) >= 3:
        found = [name for name in names if f" {wanted}" in f" {name.casefold()}"]
    return found[0] if len(found) == 1 else ""


def _at_colon(text: str, rubric: Sequence[RubricLine]) -> tuple[str, str, str]:
    """Splits the text at the first colon that is no part of a criterion's name."""
    names = (line.criterion for line in rubric if text.lower().startswith(line.criterion.lower()))
    start = max(map(len, names), default=0)
    before, colon, rest = text[start:].partition(":")
    return text[:start] + before, colon, rest


def _split_criterion(text: str, rubric: Sequence[RubricLine]) -> tuple[str, str]:
    """Returns the criterion at the start of the text, and the comment. A name without a colon stays in the
    comment, as in "proof is incomplete"."""
    name, colon, rest = _at_colon(text, rubric)
    if _PLACES.match(text):
        return next(
            (line.criterion for line in rubric if line.criterion.casefold() == name.casefold()), ""
        ), text
    if colon and (criterion := criterion_called(name.strip(), rubric)):
        return criterion, rest.strip()
    for line in sorted(rubric, key=lambda line: -len(line.criterion)):
        end = len(line.criterion)
        if text[:end].casefold() == line.criterion.casefold() and _SEPARATOR.match(text, end):
            return line.criterion, text
    return "", text


def _with_points(line: str, assignment: Assignment) -> GivenGrade | Doubt | None:
    """Reads a line that begins with a number, or returns None. With words after it, it can be a comment."""
    has_words = re.search(r"\s[^\W\d]", line) and len(line) <= COMMENT_CHARACTERS_MAX
    try:
        given = _grade(line, assignment)
    except BadValue as bad:
        if not has_words:
            raise
        return Doubt(str(bad), (Comment(text=line),))
    if given is None or read_result(line.partition(":")[0]) is not None:
        return given
    if not given.bonus and _names_a_bonus(given.feedback):
        return Doubt(_how_to_give_a_bonus(), (given,))
    if _are_clearly_points(line, given, assignment.rules.rubric) or not (
        has_words or _SIGNED.match(given.feedback)
    ):
        return given
    most = phrases.format_points(assignment.maximum)
    question = _(
        "Is the number the grade, or a part of a comment? Next time, “{points}: …” saves at once.",
        points=f"{phrases.format_points(given.earned)}/{most}",
    )
    return Doubt(question, (given, Comment(text=line)))


def _names_a_bonus(feedback: str) -> bool:
    """Whether the feedback adds points, as "+2 for the sketch" and "Lovely (+2)" do."""
    found = (_SIGNED.match(feedback), *_FURTHER_POINTS.finditer(feedback))
    return any(each and "+" in each[0] for each in found)


def _are_clearly_points(line: str, given: GivenGrade, rubric: Sequence[RubricLine]) -> bool:
    """True for "17/20: fine" and "17 Well done", but not for "17/20 Tests pass", "1. Good start" or
    "18/20 -2 late"."""
    if not given.feedback or given.excused:
        return True
    points = line.removesuffix(given.feedback).strip()
    is_set_apart = points[-1] in ":;,.!"
    if _SIGNED.match(given.feedback) and not is_set_apart:
        return False
    if given.scores and len(rubric) > 1:
        return True
    word = re.split(r"\W", given.feedback)[0]
    is_opener = word.lower() in _OPENERS
    if given.bonus:
        return is_opener or is_set_apart or not word[:1].islower()
    if "/" in points:
        return is_opener or is_set_apart or not word[:1].isalpha()
    return is_opener and word[0].isupper() and not points.endswith(".")


def _grade(line: str, assignment: Assignment) -> GivenGrade | None:
    """Reads points and feedback. Returns None if the line does not begin with points."""
    rubric = assignment.rules.rubric
    if share := _SHARE.fullmatch(line):
        if arguments.points(share["number"]) > 100 * 100:
            raise BadValue(_how_to_type_points(assignment))
        return GivenGrade(_share(share["number"], assignment.maximum), (), share["feedback"])
    # With a number for each criterion, commas are decimal commas.
    if len(rubric) > 1 and (scores := re.match(rf"(?:\d+(?:,\d+)?(?:\s+|$)){{{len(rubric)}}}", line)):
        line = scores[0].replace(",", ".") + line[scores.end() :]
    try:
        points, feedback = split_answer(points_arg(required=True), line)
        marks = parse_marks(points)
    except BadLine, BadValue:
        if re.match(r"[\d¼-¾][\d.,+/%]*(\s|$)", line):
            raise BadValue(_how_to_type_points(assignment)) from None
        return None
    if marks.passed is not None:
        # "Pass the list as an argument" is a comment.
        is_result = assignment.rules.pass_percent and (not feedback or points.endswith(":"))
        return read_grade(assignment, marks, feedback) if is_result else None
    if marks.scores and marks.scores[0][0] and not criterion_called(marks.scores[0][0], rubric):
        return None  # "Line:12 never runs"
    is_unclear = one_number_or_two(marks, rubric) is not None
    if is_unclear or (len(rubric) > 1 and not _is_complete(split_by_rubric(rubric, marks), assignment)):
        raise BadValue(_how_to_type_points(assignment))
    given = read_grade(assignment, marks, feedback)
    if given.earned > assignment.maximum and not given.bonus:
        raise BadValue(_how_to_type_points(assignment))
    return given


def _is_complete(marks: Marks, assignment: Assignment) -> bool:
    """Whether the marks are a whole grade for a rubric. A single number is not: it could be the score of the
    first criterion, or the first word of a comment."""
    if marks.points is None:
        missing = len(assignment.rules.rubric) - len(marks.scores)
        return not missing or (missing == 1 and bool(assignment.test_criterion and marks.scores[0][0]))
    return marks.excused or marks.out_of is not None


def _how_to_deduct() -> str:
    return _("I cannot read that deduction. Type it as -2, -0.5, -1/2 or -10%, and then your comment.")


def _how_to_give_a_bonus() -> str:
    return _("For a bonus, send a comment that begins with its points, as in: +1 Elegant.")


def _how_to_type_points(assignment: Assignment) -> str:
    rubric, most = assignment.rules.rubric, phrases.format_points(assignment.maximum)
    if len(rubric) < 2:
        return _("Type 0 to {points_max} points, or {points_max}+1 for a bonus.", points_max=most)
    return _(
        "Type a score for each criterion ({criteria}), as in {example}. For the total alone, type {total}.",
        criteria=", ".join(line.criterion for line in rubric),
        example=" ".join(str(line.points) for line in rubric),
        total=f"{most}/{most}",
    )
