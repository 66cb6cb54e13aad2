"""The settings of the course as a whole. The weights are not here, because they refer to assignments."""

from dataclasses import dataclass, replace

from bot.client import (
    CourseRules,
    Forum,
    ForumMode,
    LateDayBudget,
    LatePolicy,
    LetterScale,
    LmsClient,
    NewForumMode,
    NewSupportContact,
    NewTutoring,
    NumberScale,
    Tutoring,
    TutorPolicy,
)
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS, INSTRUCTORS, MAY_ASSIGN
from bot.core.i18n import N_
from bot.settings import course_kinds, kinds
from bot.settings.groups import SettingGroup, Source
from bot.settings.setting import Setting, no_line
from bot.settings.table import SettingTable
from protos.limits import (
    LATE_DAYS_MAX,
    LETTER_CHARACTERS_MAX,
    REGRADE_DAYS_MAX,
    SUPPORT_CONTACT_CHARACTERS_MAX,
)


@dataclass(frozen=True, slots=True)
class SupportContact:
    text: str = ""


async def _read_contact(lms: LmsClient) -> SupportContact:
    return SupportContact(await lms.read_support_contact())


_RULES = Source(
    CourseRules(late_days=LateDayBudget(), letters=LetterScale(), late=LatePolicy(), numbers=NumberScale()),
    lambda lms: lms.get_only(CourseRules),
    lambda lms, request_id, parts: lms.set_course_rules(request_id, **parts),
    MAY_ASSIGN,
    is_per_term=True,
)

CONTACT = SettingGroup(
    "contact",
    N_("Course and term"),
    Source(
        SupportContact(),
        _read_contact,
        lambda lms, request_id, parts: lms.post(request_id, NewSupportContact(**parts)),
        INSTRUCTORS | ADMINISTRATORS,
    ),
    SettingTable(
        Setting(
            "text",
            "text",
            replace(kinds.text(SUPPORT_CONTACT_CHARACTERS_MAX), shown=None),  # whole, with the phone number
            N_("Contact for students in distress"),
            N_("Whom can students in distress contact? A hyphen (-) removes the contact."),
            example="Student counselling, 0123 456789",
            default="",
            hint=N_("Such as a name, a phone number and the hours. Anybody can read it."),
            released_key="contact",
        ),
    ),
)

LATE_WORK = SettingGroup(
    "latedays",
    N_("Late work"),
    _RULES,
    SettingTable(
        Setting(
            "days",
            "late_days.days",
            kinds.days(LATE_DAYS_MAX),
            N_("Free late days of each student"),
            N_("How many free late days does each student have? With a student: how many more?"),
            example="5",
            default=0,
            default_text=N_("none"),
            hint=N_("For the whole term."),
            card_label=N_("Late days"),
            released_key="late_days",
        ),
        Setting(
            "max",
            "late_days.per_assignment",
            kinds.days(LATE_DAYS_MAX),
            N_("At most on one assignment"),
            N_("How many can be spent on one assignment? 0 means all."),
            example="2",
            default=0,
            default_text=N_("no limit"),
            needs="days",
            released_key="late_days_per_assignment",
        ),
        Setting(
            "late",
            "late",
            kinds.LATE_PENALTY,
            N_("Default late penalty"),
            N_(
                "Which late penalty do new assignments get? For example 10%/day, 5%/hour, "
                '"10% at once, 30% after 1 day" or none.'
            ),
            example="10% at once, 30% after 1 day",
            default=LatePolicy(),
            default_text=N_("none"),
            released_key="late_penalty",
        ),
        Setting(
            "min",
            "late.minimum_percent",
            kinds.PERCENT,
            N_("Minimum score after the penalty"),
            N_("What is the minimum score after late penalties? For example 40%."),
            example="40%",
            default=0,
            default_text=N_("none"),
            needs="late",
            card_line=no_line,
            released_key="late_penalty_min",
        ),
    ),
)

REGRADES = SettingGroup(
    "regradewindow",
    N_("Regrades"),
    _RULES,
    SettingTable(
        Setting(
            "days",
            "regrade_days",
            kinds.days(REGRADE_DAYS_MAX),
            N_("Days after each release"),
            N_("For how many days after a release can students request a regrade? 0 means no limit."),
            example="7",
            default=0,
            default_text=N_("until the term ends"),
            card_label=N_("Regrade window"),
            released_key="regrade_days",
        ),
    ),
)

FORUM = SettingGroup(
    "forum",
    N_("Forum"),
    Source(
        Forum(mode=ForumMode.OPEN),
        lambda lms: lms.get_only(Forum),
        lambda lms, request_id, parts: lms.post(request_id, NewForumMode(**parts)),
        INSTRUCTORS,
    ),
    SettingTable(
        Setting(
            "mode",
            "mode",
            course_kinds.FORUM_MODE,
            N_("Posts to the class"),
            N_("Posts to the class: open, held or off?"),
            example="held",
            default=ForumMode.OPEN,
            released_key="forum",
        ),
    ),
)

TUTOR = SettingGroup(
    "tutor",
    N_("Tutor"),
    Source(
        Tutoring(policy=TutorPolicy.QUOTE),
        lambda lms: lms.get_only(Tutoring),
        lambda lms, request_id, parts: lms.post(request_id, NewTutoring(**parts)),
        INSTRUCTORS | ADMINISTRATORS,
    ),
    SettingTable(
        Setting(
            "policy",
            "policy",
            course_kinds.TUTOR_POLICY,
            N_("Answers"),
            N_("Quote, hint or off?"),
            example="hint",
            default=TutorPolicy.QUOTE,
            released_key="tutor_policy",
        ),
        Setting(
            "code",
            "code_check_off",
            course_kinds.ON_OR_OFF,
            N_("Check Python code for errors"),
            N_("Point out errors in students' Python code: on or off?"),
            example="off",
            default=True,
            hint=N_("The code is not run."),
            is_negated=True,
            released_key="tutor_code",
        ),
        Setting(
            "reuse",
            "reuses_questions",
            course_kinds.ON_OR_OFF,
            N_("Practice uses closed quizzes and polls"),
            N_("Use the questions of closed quizzes and polls for practice: on or off?"),
            example="on",
            default=False,
            hint=N_("Only questions whose right answers the student can already see."),
            released_key="tutor_reuse",
        ),
        Setting(
            "protect",
            "protection_off",
            course_kinds.ON_OR_OFF,
            N_("A language model gives only hints for open assignments"),
            N_("Tell a language model to give only hints for open assignments: on or off?"),
            example="off",
            default=True,
            hint=N_("Only if the course has a model that explains. It may not always obey."),
            is_negated=True,
            released_key="tutor_protect",
        ),
    ),
)

LETTERS = SettingGroup(
    "letters",
    N_("Total and letters"),
    _RULES,
    SettingTable(
        Setting(
            "scale",
            "letters.letters",
            course_kinds.SCALE,
            N_("Letters"),
            N_(
                "Each letter with the lowest total that gets it. "
                "“standard” is A 93, A- 90 and so on; “none” removes them."
            ),
            example="A 90; B 80; C 70; F 0",
            default=(),
            hint=N_("For example: A 90; B 80; C 70; D 60; F 0"),
            card_label=N_("Letter grades"),
            released_key="letters",
        ),
        Setting(
            "round",
            "letters.rounded",
            kinds.SWITCH,
            N_("Round the total to a whole percent"),
            N_("Round the total to a whole percent first? Type yes or no."),
            hint=N_("Then 89.5% counts as 90%."),
            example="yes",
            default=False,
            needs="scale",
        ),
        Setting(
            "exact",
            "letters.exact",
            kinds.SWITCH,
            N_("Skip the usual rounding to two decimals"),
            N_("Use all decimals of the total, instead of two? Type yes or no."),
            hint=N_("That rounding turns 89.999% into 90%."),
            example="yes",
            default=False,
            needs="scale",
        ),
        Setting(
            "passmark",
            "letters.pass_mark",
            replace(kinds.line(LETTER_CHARACTERS_MAX), input=Input(Kind.LINE, meaning=Meaning(Sort.GRADE))),
            N_("Pass mark"),
            N_("Which letter of the scale is the lowest that passes?"),
            hint=N_("The lowest letter that passes."),
            example="C",
            default="",
            needs="scale",
        ),
    ),
)

NUMBERS = SettingGroup(
    "scale",
    N_("Numbers instead of letters"),
    _RULES,
    SettingTable(
        Setting(
            "numbers",
            "numbers",
            course_kinds.NUMBERS,
            N_("Number grades"),
            N_(
                "The worst grade, the best, the step and the pass mark: 1 to 7 step 0.1 pass 4. "
                "With “pass 4 at 60%”, that total passes. “none” removes them."
            ),
            example="1 to 7 step 0.1 pass 4",
            default=NumberScale(),
            default_text=N_("none"),
        ),
    ),
)

COURSE_GROUPS = (CONTACT, LATE_WORK, REGRADES, FORUM, TUTOR, LETTERS, NUMBERS)
"""In the order of the place Settings."""
