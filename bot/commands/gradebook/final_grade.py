"""/finalgrade: a letter or a total that an instructor sets by hand, with a reason."""

from typing import TypedDict

from bot import arguments
from bot.arguments.goals import letter_called
from bot.arguments.letter_scales import scale_in_use
from bot.arguments.people import person_name, student_name
from bot.arguments.total_rules import letter_or_percent, letter_or_percent_text
from bot.chat import Chat
from bot.client import CourseRules, CourseTotal, Event, FinalGrade, NewFinalGrade
from bot.commands.gradebook import router
from bot.commands.gradebook.course_total import progress_of
from bot.commands.routing import Notice, menu_button
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.command import Present
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.roles import INSTRUCTORS
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.richtext import lines
from bot.replies import button, card, saved_card
from bot.replies.grade_lines import total_and_letter
from bot.replies.rule_lines import final_grade_text, set_by_hand
from protos import lms_pb2 as lms
from protos.limits import FINAL_REASON_CHARACTERS_MAX, LETTER_CHARACTERS_MAX

EXAMPLE = "/finalgrade ada B+ The oral exam replaces the final."
_CALCULATED = FinalGrade()


class _Student(TypedDict):
    student: str


class FinalGradeArgs(_Student):
    grade: str | None
    reason: str | None


async def _total(chat: Chat, values: _Student) -> tuple[str, CourseTotal]:
    """Returns the student's name, and their total with drafts. Raises BadValue."""
    progress = await progress_of(chat, values["student"])
    if progress.draft_total is None:
        raise BadValue(_("A final grade needs a course total. Set it up in /weights."))
    return progress.student_name, progress.draft_total


async def _new_grade(chat: Chat, values: FinalGradeArgs, total: CourseTotal) -> FinalGrade:
    """A form sends only what has changed, so the other part stays. Raises BadArgument."""
    stored = total.final_grade or _CALCULATED
    word = values["grade"] or letter_or_percent_text(stored.letter, stored.percent_hundredths)
    if word.lower() in arguments.NONE_WORDS:
        return _CALCULATED
    if not word:
        raise BadArgument("grade", _("This is required."))
    with arguments.blaming("grade"):
        letter, percent = letter_or_percent(word)
    if not (reason := values["reason"] or stored.reason):
        raise BadArgument("reason", _("A final grade by hand needs a reason."))
    letter = letter_called(letter, scale_in_use(await chat.lms.get_only(CourseRules))) or letter
    return FinalGrade(letter=letter, percent_hundredths=percent, reason=reason)


async def _preview(chat: Chat, values: FinalGradeArgs) -> Reply | None:
    if not (values["grade"] or values["reason"]):
        return None
    name, total = await _total(chat, values)
    grade, scale = await _new_grade(chat, values, total), scale_in_use(await chat.lms.get_only(CourseRules))
    if grade == _CALCULATED:
        return card(_("Calculate the final grade of {student} again?", student=name))
    is_foreign = grade.letter and all(each.name != grade.letter for each in scale.letters)
    foreign = _("“{letter}” is not in the scale. A total needs the sign, as in 85%.", letter=grade.letter)
    return card(
        _("Set the final grade of {student} to {grade}?", student=name, grade=final_grade_text(grade)),
        facts((_("Before"), total_and_letter(total)), (_("Reason"), grade.reason)),
        *([foreign] if is_foreign else []),
        _("The student sees it at once, with the reason. Later scores do not change it."),
    )


async def _present(chat: Chat, values: _Student) -> Present:
    grade = (await _total(chat, values))[1].final_grade or _CALCULATED
    word = letter_or_percent_text(grade.letter, grade.percent_hundredths)
    return Present({"grade": word, "reason": grade.reason}, opens=True)


@router.command(
    "finalgrade",
    N_("set a student's final grade by hand"),
    EXAMPLE,
    INSTRUCTORS,
    PeopleArg(
        "student",
        N_("Which student?"),
        parse=person_name,
        check=student_name,
        people=People("students"),
        label=N_("Student"),
    ),
    Arg(
        "grade",
        N_("Which letter, or which total, such as 85%? “none” brings back the calculated grade."),
        parse=arguments.bounded(LETTER_CHARACTERS_MAX),
        required=False,
        label=N_("Final grade"),
        hint=N_("A grade, or a total such as 85%. If it is empty, the calculated grade counts."),
        none_word="none",
        meaning=Meaning(Sort.GRADE),
    ),
    arguments.text_arg(
        "reason",
        N_("What is the reason? The student reads it."),
        FINAL_REASON_CHARACTERS_MAX,
        required=False,
        label=N_("Reason"),
    ),
    present=_present,
    label=N_("Set the final grade"),
    confirm=Confirmation(_preview, when=N_("Asks for confirmation before it changes the grade.")),
    title=N_("Final grade"),
)
async def set_final_grade(chat: Chat, values: FinalGradeArgs) -> Reply:
    name, total = await _total(chat, values)
    buttons = [button(_("Gradebook"), "gradebook")]
    if not (values["grade"] or values["reason"]):
        how = [] if chat.incoming.draws_blocks else [_("Example: {example}", example=EXAMPLE)]
        return card(
            f"{name}: {total_and_letter(total)}", *set_by_hand(total.final_grade), *how, buttons=buttons
        )
    grade = await _new_grade(chat, values, total)
    receipt = await chat.lms.post(chat.request_id, NewFinalGrade(student=values["student"], grade=grade))
    if grade == _CALCULATED:
        return saved_card(
            receipt, _("The final grade of {student} is calculated again", student=name), buttons=buttons
        )
    headline = _("Saved the final grade of {student}: {grade}", student=name, grade=final_grade_text(grade))
    return saved_card(receipt, headline, buttons=buttons)


@router.notification(FinalGrade, lms.EVENT_KIND_FINAL_GRADE_SET)
def final_grade_set(event: Event, grade: FinalGrade, calendar: Calendar) -> Notice:
    if grade == _CALCULATED:
        return Notice(_("Your final grade is calculated from your scores again"), "", menu_button("grades"))
    return Notice(_("Your final grade"), lines(*set_by_hand(grade)), menu_button("grades"))
