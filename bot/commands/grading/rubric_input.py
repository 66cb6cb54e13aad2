"""Points as a grader types them: one number, or a score for each criterion of the rubric."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypedDict

from bot import arguments
from bot.arguments.assignment_rules import typed_criterion
from bot.arguments.pass_or_fail import points_for_result, read_result
from bot.chat import Chat
from bot.client import (
    Assignment,
    File,
    GivenGrade,
    Grade,
    LmsError,
    Receipt,
    RubricLine,
    RubricScore,
    Submission,
)
from bot.commands.grading.grade_sentences import MARKS, stored_points
from bot.commands.grading.graded_work import submission_of_work
from bot.commands.submissions.submissions import essays_wait
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Arg, PartQuestion, Words
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _, decimal
from bot.core.parsing.grader_words import DEDUCTION, NUMBER_IN_WORDS, leaves_points_alone

LINES_MAX = 50

_NUMBER = r"\d{1,4}(?:\.\d{1,2})?(?:\+\d{1,4}(?:\.\d{1,2})?)?"
"""Points, and a bonus after a plus sign."""
_SCORE = re.compile(rf"(?:(?P<criterion>[^:,]+):)?\s*(?P<points>{_NUMBER})\s*", re.ASCII)
_BEGINS_WITH_POINTS = re.compile(rf"{_NUMBER}(?!\w)", re.ASCII)
_NUMBERS = re.compile(rf"({_NUMBER})\s+({_NUMBER}(?:,?\s+{_NUMBER}){{0,{LINES_MAX - 2}}},?)", re.ASCII)
_NAMED_AFTER_NAMED = re.compile(rf"[^,]*:\s*{_NUMBER} [^\W\d][^\s:,]*:(?:{_NUMBER},?)?", re.ASCII)
_NAMED_AND_A_WORD = re.compile(rf"(.*:\s*{_NUMBER})\s+([^\s:,]+:)", re.DOTALL)
_SPACE_AFTER_NAMED = re.compile(rf"(:\s*{_NUMBER})\s+(?=[^\s,])")
_COMMA_AFTER_NAMED = re.compile(r"(:\s*\d{1,4}),(?=\d{1,2}\s*(?:,|$))", re.ASCII)
"""A decimal comma: after a named score, another one would have a name too."""
_WITH_COMMA = re.compile(r"(?:\d{1,4}\+)?\d{1,4},\d{1,2}", re.ASCII)
"""One number with a decimal comma, or the scores for two criteria."""

_FRACTIONS = {"½": 50, "1/2": 50, "¼": 25, "1/4": 25, "¾": 75, "3/4": 75}
_FRACTION = re.compile(rf"(\d{{1,4}})\s?({'|'.join(_FRACTIONS)})(?!\d)", re.ASCII)
_SPLIT_NUMBER = re.compile(r"(\d{1,4})\s([.,]\d{1,2})", re.ASCII)
_SPLIT_BONUS = re.compile(r"(?<=\d)\s*\+\s*(?=\d)", re.ASCII)
_OUT_OF = r"(?:/|(?:out )?of\b|von\b)"
_UNIT = r"(?:points?|pts?|punkte?n?|pkte?|(?<=\d)p)\b"
_AFTER_POINTS = re.compile(
    rf"(?<=\d)\s*(?:{_OUT_OF}\s*(\d{{1,4}})\s*)?(?:{_UNIT},?)?[:;.!]?", re.ASCII | re.IGNORECASE
)
""" "points", "/20", "out of 20 points", and a mark before the feedback."""
_SUBTRACTION = re.compile(
    rf"[-−–]\s?{_NUMBER}\s|{_NUMBER} (?:minus|[-−–]) {_NUMBER}\s?(?:{_UNIT})?$", re.IGNORECASE
)
""" "-3 for style", "20 minus 3"."""
_DECIMAL_COMMA = re.compile(rf"(\d{{1,4}}),(?=\d{{1,2}}\s*(?:{_OUT_OF}|{_UNIT}))", re.ASCII | re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Marks:
    """Either `points`, or `scores` as (criterion, points), all in hundredths of a point. The criterion is
    empty if they are in the rubric's order."""

    points: int | None
    scores: tuple[tuple[str, int], ...] = ()
    rest: str = ""
    """Numbers after the points. The rubric decides whether they are scores or start the feedback
    (`split_by_rubric`)."""
    bonus: bool = False
    """Whether the points may exceed the maximum."""
    excused: bool = False
    """If the student is excused, `points` are 0."""
    out_of: int | None = None
    """The maximum, as in "17/20"."""
    one_number: int | None = field(default=None, compare=False)
    """The points if two `scores` can also be one number with a decimal comma, as in "8,5"."""
    passed: bool | None = None
    """The grader has typed "pass" or "fail", and `read_grade` finds the points."""


def parse_marks(word: str) -> Marks:
    """Reads "18", "8.5", "20+2", "8,9", "clarity:8,proof:9.5", also with spaces, "8," for the first scores of
    a rubric, "17 points", "17/20", "8 1/2", "pass", "fail" and "excused"."""
    if (passed := read_result(word)) is not None:
        return Marks(0, passed=passed)
    _refuse_deduction(word)
    typed, rest = _with_decimals(word.strip()), ""
    if (number := re.match(_NUMBER, typed, re.ASCII)) and (
        after := _AFTER_POINTS.fullmatch(typed, number.end())
    ):
        typed, out_of = number[0], after[1]
        if out_of:
            return Marks(_points(typed), bonus="+" in typed, out_of=int(out_of))
    bonus = "+" in typed
    if typed.lower() in arguments.EXCUSED_WORDS:
        return Marks(0, excused=True)
    if numbers := _NUMBERS.fullmatch(typed):
        return Marks(_points(numbers[1]), rest=numbers[2], bonus=bonus)
    typed = _COMMA_AFTER_NAMED.sub(r"\1.", typed)
    if named := _NAMED_AND_A_WORD.fullmatch(typed):
        typed, rest = named[1], named[2]
    typed = _SPACE_AFTER_NAMED.sub(r"\1,", typed)
    if "," not in typed and ":" not in typed:
        return Marks(_points(typed), bonus=bonus)
    pieces = typed.removesuffix(",").split(",")
    if len(pieces) > LINES_MAX:
        raise BadValue(_marks_not_understood(word))
    read = []
    for piece in pieces:
        if not (score := _SCORE.fullmatch(piece.strip())):
            raise BadValue(_marks_not_understood(word))
        read.append(((score["criterion"] or "").strip(), _points(score["points"])))
    if len({bool(criterion) for criterion, _ in read}) > 1:
        raise BadValue(_marks_not_understood(word))
    one_number = _points(typed) if _WITH_COMMA.fullmatch(typed) else None
    # The name of a criterion can contain a plus sign too.
    bonus = any("+" in piece.rpartition(":")[2] for piece in pieces)
    return Marks(None, tuple(read), rest, bonus=bonus, one_number=one_number)


def _is_deduction(words: str) -> bool:
    """A criterion can have a name such as "deduction", and then a colon follows it."""
    found = DEDUCTION.match(words.strip())
    return ":" not in found[0] if found else _SUBTRACTION.match(words.strip()) is not None


def _refuse_deduction(words: str) -> None:
    if _is_deduction(words):
        raise BadValue(
            _(
                "“{words}” sounds like a deduction, so I did not use it. Type the points that the "
                "student gets.",
                words=phrases.shorten(words),
            )
        )


def _with_decimals(words: str) -> str:
    """Writes "8 1/2" as "8.5", "5 .5" as "5.5", "8,5 points" as "8.5 points", and "8,5 9,5" as "8.5 9.5"."""
    words = _FRACTION.sub(lambda found: f"{found[1]}.{_FRACTIONS[found[2]]}", words)
    words = _SPLIT_NUMBER.sub(r"\1\2", re.sub(r"^(?=[.,]\d)", "0", words))
    words = _DECIMAL_COMMA.sub(r"\1.", _SPLIT_BONUS.sub("+", words))
    numbers = words.split()
    return words.replace(",", ".") if len(numbers) > 1 and all(map(_WITH_COMMA.fullmatch, numbers)) else words


def _points(word: str) -> int:
    """Reads "18" and "20+2", in hundredths of a point. Raises BadValue."""
    _refuse_deduction(word)
    if word.startswith("+"):
        raise BadValue(_marks_not_understood(word))
    return sum(map(arguments.points, word.split("+", 1)))


def _as_typed(hundredths: int, maximum: int) -> str:
    """Writes points as a grader types them, with the part above the maximum as a bonus."""
    if hundredths <= maximum:
        return phrases.plain_points(hundredths)
    return f"{phrases.plain_points(maximum)}+{phrases.plain_points(hundredths - maximum)}"


def split_by_rubric(rubric: Sequence[RubricLine], marks: Marks) -> Marks:
    """Takes as many numbers as the rubric has criteria. The others belong to the feedback."""
    if marks.one_number is not None and len(rubric) < 2:
        return Marks(marks.one_number, bonus=marks.bonus)
    if not rubric and len(marks.scores) == 1 and not marks.scores[0][0]:
        return Marks(marks.scores[0][1], rest=marks.rest, bonus=marks.bonus)  # "17," before the feedback
    if marks.points is None or not marks.rest or not rubric:
        return marks
    numbers = [phrases.plain_points(marks.points), *marks.rest.split()]
    scores = tuple(("", _points(number.removesuffix(","))) for number in numbers[: len(rubric)])
    return Marks(None, scores, " ".join(numbers[len(rubric) :]), bonus=marks.bonus)


def _is_grade_in_words(answer: str) -> bool:
    return answer.strip().lower() in arguments.EXCUSED_WORDS or read_result(answer) is not None


def parse_points(answer: str) -> str:
    """One number, or a word such as "excused", as the answer to a question."""
    if _is_grade_in_words(answer):
        return answer
    _points(answer)
    return answer


def marks_continue(so_far: str, word: str) -> bool:
    """Whether `word` continues the scores: "8, 9", "8 ,9", "8 9", "clarity: 8", "17 of 20". Several words in
    quotes are feedback."""
    together = f"{so_far} {word}"
    if read_result(together) is not None or read_result(so_far) is not None:
        return read_result(so_far) is None
    if _is_one_number(so_far) or _WITH_COMMA.fullmatch(so_far):
        if _is_one_number(together) or word.startswith("%") or _WITH_COMMA.fullmatch(word):
            return True
        if so_far[-1] in ":;.!":
            return False
    return " " not in word and _scores_continue(so_far, word)


def _is_one_number(words: str) -> bool:
    """True for "8 1/2", "5 .5", "17 points", "17 /20" and "17:"."""
    written = _with_decimals(words)
    number = re.match(_NUMBER, written, re.ASCII)
    return number is not None and _AFTER_POINTS.fullmatch(written, number.end()) is not None


def _scores_continue(so_far: str, word: str) -> bool:
    if so_far.endswith(":"):
        return _BEGINS_WITH_POINTS.match(word) is not None
    together = f"{so_far} {word}"
    if _NUMBERS.fullmatch(together) or _NAMED_AFTER_NAMED.fullmatch(together):
        return True
    if so_far.endswith(",") == word.startswith(","):
        return False
    score = word.removeprefix(",")
    return not score or _BEGINS_WITH_POINTS.match(score) is not None or ":" in score


def one_number_or_two(marks: Marks | None, rubric: Sequence[RubricLine]) -> PartQuestion | None:
    """The question what "8,5" means if there are two criteria."""
    if marks is None or marks.one_number is None or len(rubric) != 2 or marks.one_number % 25:
        return None
    total = phrases.format_points(marks.one_number)
    first, second = (phrases.format_points(points) for _, points in marks.scores)

    def keep(answer: str) -> str:
        if answer.strip() == total or not {",", " "} & set(answer.strip()):
            return phrases.plain_points(_points(answer))
        if _WITH_COMMA.fullmatch(answer.strip()):
            raise BadValue(_("“{word}” can mean both.", word=phrases.shorten(answer)))
        return " ".join(answer.replace(",", " ").split())

    return PartQuestion(
        _(
            "Is this {total} points in all, or {first} for {criterion} and {second} for {other}? "
            "Type {total}, or {first} {second}.",
            total=total,
            first=first,
            second=second,
            criterion=rubric[0].criterion,
            other=rubric[1].criterion,
        ),
        keep,
        whole=True,
    )


def next_criterion(marks: Marks | None, rubric: Sequence[RubricLine]) -> PartQuestion | None:
    """The question for the next criterion of the rubric; None if there is none to ask for."""
    given: tuple[tuple[str, int], ...] = () if marks is None else marks.scores
    by_name = any(criterion for criterion, _ in given)
    whole = marks is not None and marks.points is not None
    if not rubric or whole or by_name or len(given) >= len(rubric):
        return None
    line = rubric[len(given)]

    def keep(answer: str) -> str:
        if not given and _NUMBERS.fullmatch(answer.strip()):
            return ",".join(answer.replace(",", " ").split())
        one_number = decimal(".") == "," and _WITH_COMMA.fullmatch(answer.strip())
        if not given and not one_number and ("," in answer or ":" in answer):
            parse_marks(answer)
            return answer
        if not given and _is_grade_in_words(answer):
            return answer
        points = _points(answer)
        if points > 100 * line.points and "+" not in answer:
            raise BadValue(_line_out_of_range(line, points))
        scores = [*(points for _, points in given), points]
        return "".join(
            f"{_as_typed(score, 100 * line.points)}," for score, line in zip(scores, rubric, strict=False)
        )

    return PartQuestion(
        _(
            "{criterion}: how many points, 0 to {points_max}? ({number} of {count})",
            criterion=line.criterion,
            points_max=line.points,
            number=(len(given) + 1),
            count=len(rubric),
        ),
        keep,
        is_text=leaves_points_alone,
    )


def _graded_by_hand(assignment: Assignment) -> tuple[RubricLine, ...]:
    return tuple(line for line in assignment.rules.rubric if line.criterion != assignment.test_criterion)


def _next_beside_tests(marks: Marks | None, assignment: Assignment) -> PartQuestion | None:
    """The question for the next criterion that the tests do not fill. The answers are kept by name."""
    rubric = _graded_by_hand(assignment)
    given = marks.scores if marks else ()
    if [name for name, _points in given] != [
        typed_criterion(line.criterion) for line in rubric[: len(given)]
    ]:
        return None
    question = next_criterion(Marks(None, tuple(("", points) for _name, points in given)), rubric)
    if question is None:
        return None

    def keep(answer: str) -> str:
        kept = question.keep(answer)
        marks = parse_marks(kept)
        if marks.points is not None or marks.scores[0][0] or len(marks.scores) > len(rubric):
            return kept
        return ",".join(
            f"{typed_criterion(line.criterion)}:{_as_typed(points, 100 * line.points)}"
            for line, (_name, points) in zip(rubric, marks.scores, strict=False)
        )

    return PartQuestion(question.prompt, keep, is_text=leaves_points_alone)


def apply_rubric(marks: Marks, assignment: Assignment) -> tuple[int, tuple[RubricScore, ...]]:
    """The total in hundredths of a point, and the score of each criterion, if there is a rubric.

    Raises BadValue if the scores do not fit the rubric.
    """
    if marks.passed is not None:
        return points_for_result(assignment, passed=marks.passed), ()
    if marks.points is not None:
        return marks.points, ()
    rubric = assignment.rules.rubric
    if not rubric:
        raise BadValue(
            _("{assignment} has no rubric: enter the points as one number.", assignment=assignment.label)
        )
    if len(marks.scores) == len(rubric) - 1 and marks.scores[0][0] and assignment.test_criterion:
        # The nodes add the points from the tests.
        rubric = _graded_by_hand(assignment)
    given = _by_criterion(marks, rubric)
    if given is None:
        raise BadValue(
            _(
                "The rubric of {assignment} has these criteria: {lines}. Enter a score for each.",
                assignment=assignment.label,
                lines=", ".join(
                    [f"{typed_criterion(line.criterion)}:{line.points}" for line in assignment.rules.rubric]
                ),
            )
        )
    for line in rubric:
        if given[line.criterion] > 100 * line.points and not marks.bonus:
            raise BadValue(_line_out_of_range(line, given[line.criterion]))
    scores = tuple(RubricScore.of(line.criterion, given[line.criterion]) for line in rubric)
    return sum(score.earned for score in scores), scores


def _by_criterion(marks: Marks, rubric: Sequence[RubricLine]) -> dict[str, int] | None:
    """The score of each criterion, or None unless each has exactly one."""
    if len(marks.scores) != len(rubric):
        return None
    if not marks.scores[0][0]:
        return {line.criterion: points for line, (_, points) in zip(rubric, marks.scores, strict=True)}
    # Exact names first: criteria can differ only in upper and lower case.
    for alike in (str, typed_criterion, lambda name: typed_criterion(name).casefold()):
        written = {alike(criterion): points for criterion, points in marks.scores}
        lines = {alike(line.criterion): line.criterion for line in rubric}
        if len(written) == len(lines) == len(rubric) and written.keys() == lines.keys():
            return {criterion: written[key] for key, criterion in lines.items()}
    return None


def _marks_not_understood(word: str) -> str:
    return _(
        "“{word}” is not a number. With a rubric, enter a score for each criterion: 8,9 or "
        "clarity:8,proof:9.",
        word=phrases.shorten(word),
    )


def _line_out_of_range(line: RubricLine, hundredths: int) -> str:
    return _(
        "{criterion} must be 0 to {points_max}, you sent {points}. For a bonus, type {example}.",
        criterion=line.criterion,
        points_max=line.points,
        points=phrases.format_points(hundredths),
        example=_as_typed(hundredths, 100 * line.points),
    )


class _PointsArg(Arg):
    def takes_all(self, rest_of_line: str) -> bool:
        """In "3 off for style", the words after the number are no feedback."""
        return _is_deduction(rest_of_line) or NUMBER_IN_WORDS.match(rest_of_line) is not None

    async def replaced(self, chat: Chat, words: Words) -> str:
        return await stored_points(chat, words.get("submission", ""))

    @property
    def is_asked_last(self) -> bool:
        return False


def points_arg(*, required: bool) -> Arg:
    """The argument for points. If it is optional, the bot asks for it only when it turns out to be needed."""
    return _PointsArg(
        "points",
        N_("How many points?"),
        parse=parse_marks,
        required=required,
        named=not required,
        goes_on=marks_continue,
        parts=_next_question,
        meaning=MARKS,
    )


async def scored(chat: Chat, work: str, given: Marks, feedback: str) -> GivenGrade:
    """Numbers that were typed after the scores belong to the feedback.

    Raises LmsError with the field `points` if the scores do not fit the rubric.
    """
    if given.points is not None and not given.rest and given.out_of is None and given.passed is None:
        return GivenGrade(given.points, (), feedback, given.bonus, given.excused)
    with arguments.blaming("points"):
        return read_grade(await _assignment(chat, work), given, feedback)


def read_grade(assignment: Assignment, given: Marks, feedback: str) -> GivenGrade:
    """Checks the marks against the assignment. Numbers after the scores join the feedback. Raises
    BadValue."""
    given = split_by_rubric(assignment.rules.rubric, given)
    if given.out_of not in {None, assignment.maximum / 100}:
        raise BadValue(
            _(
                "{assignment} has {points_max} points, not {sent}.",
                assignment=assignment.label,
                points_max=phrases.format_points(assignment.maximum),
                sent=given.out_of,
            )
        )
    points, scores = apply_rubric(given, assignment)
    return GivenGrade(points, scores, f"{given.rest} {feedback}".strip(), given.bonus, given.excused)


async def put_grade(
    chat: Chat,
    work: str,
    given: GivenGrade,
    version: int,
    files: Sequence[File],
    replaced: Mapping[str, int] | None,
) -> Receipt[Grade]:
    """`work` and `replaced`: as in LmsClient.put_grade. Raises LmsError."""
    try:
        return await chat.lms.put_grade(
            chat.request_id,
            work,
            given.earned // 100,
            given.feedback,
            version,
            rubric=given.scores,
            files=files,
            hundredths=given.earned % 100,
            bonus=given.bonus,
            excused=given.excused,
            replaced=replaced,
        )
    except LmsError as error:
        if "points" not in error.violations:
            raise
        maximum = (await _assignment(chat, work)).maximum
        if given.earned <= maximum or given.bonus:
            raise  # the nodes have another reason, and name it
        why = _(
            "The maximum is {points_max}. To give {points} with a bonus, type {example}.",
            points_max=phrases.format_points(maximum),
            points=phrases.format_points(given.earned),
            example=_as_typed(given.earned, maximum),
        )
        raise BadArgument("points", why) from error


class PointsSoFar(TypedDict):
    submission: str
    points: Marks | None


async def _next_question(chat: Chat, values: PointsSoFar) -> PartQuestion | None:
    given = values["points"]
    if given is not None and given.points is not None and not given.rest:
        return None
    assignment = await _assignment(chat, values["submission"])
    rubric = assignment.rules.rubric
    if given is None and not rubric:
        prompt = await _how_many_points(chat, values["submission"], assignment)
        return PartQuestion(prompt, parse_points, whole=True, is_text=leaves_points_alone)
    if question := one_number_or_two(given, rubric):
        return question
    is_by_name = given is None or (given.scores and given.scores[0][0])
    if assignment.test_criterion and len(rubric) > 1 and is_by_name:
        return _next_beside_tests(given, assignment)
    return next_criterion(None if given is None else split_by_rubric(rubric, given), rubric)


async def _how_many_points(chat: Chat, work: str, assignment: Assignment) -> str:
    """For an attempt at a quiz, the question says what has been earned already."""
    attempt = await submission_of_work(chat, work) if assignment.questions else None
    if attempt is not None and (essays := essays_wait(attempt, for_staff=True)):
        return " ".join(reversed(essays))
    if assignment.rules.pass_percent:
        return _(
            "Pass or fail? You can also type points, 0 to {points_max}.",
            points_max=phrases.format_points(assignment.maximum),
        )
    return _("How many points, 0 to {points_max}?", points_max=phrases.format_points(assignment.maximum))


async def _assignment(chat: Chat, work: str) -> Assignment:
    item_id = work.partition(" ")[0]
    if item_id.startswith("S"):
        item_id = (await chat.lms.get(Submission, item_id)).assignment_id
    return await chat.lms.get(Assignment, item_id)
