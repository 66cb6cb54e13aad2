"""The kinds of values that only the course's settings have."""

from dataclasses import replace

from bot import arguments
from bot.arguments.letter_scales import LETTER_ROWS, parse_scale, scale_text
from bot.arguments.number_scales import NUMBER_ROW, numbers_summary, numbers_text, parse_numbers
from bot.client import ForumMode, Letter, LetterScale, TutorPolicy
from bot.core.bad_values import BadValue
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.phrases import not_a_choice
from bot.settings.kinds import ValueKind, choice
from protos.limits import QUESTION_CHARACTERS_MAX

_ONLY_WORDS = words_in_all_languages(N_("only"))
_POLICY_WORDS = {
    TutorPolicy.QUOTE: words_in_all_languages(N_("quote quotes")),
    TutorPolicy.HINT: words_in_all_languages(N_("hint hints")),
    TutorPolicy.OFF: words_in_all_languages(N_("off")),
}


def _tutor_policy(words: str) -> TutorPolicy:
    """Reads "hint", "hints" and "hints only", in all languages."""
    typed = [word for word in words.lower().split() if word not in _ONLY_WORDS]
    for policy, names in _POLICY_WORDS.items():
        if len(typed) == 1 and typed[0] in names:
            return policy
    raise BadValue(not_a_choice(words))


def _scale(words: str) -> tuple[Letter, ...]:
    return parse_scale(arguments.bounded(QUESTION_CHARACTERS_MAX)(words))


SCALE = ValueKind(
    _scale,
    Input(Kind.TEXT, rows=LETTER_ROWS),
    lambda letters: scale_text(LetterScale(letters=letters)),
)
NUMBERS = ValueKind(
    parse_numbers,
    Input(Kind.LINE, rows=NUMBER_ROW, meaning=Meaning(Sort.SCALE)),
    numbers_text,
    numbers_summary,
)
ON_OR_OFF: ValueKind[bool] = ValueKind(
    arguments.on_or_off,
    Input(Kind.CHOICE, (("on", N_("on")), ("off", N_("off")))),
    typed=lambda is_on: "on" if is_on else "off",
    shown=lambda is_on: _("on") if is_on else _("off"),
    from_file=lambda words: words == "yes" if words in {"yes", "no"} else arguments.on_or_off(words),
    to_file=bool,
)
FORUM_MODE = choice(
    {
        "open": (ForumMode.OPEN, N_("Students can post")),
        "held": (ForumMode.HELD, N_("Posts wait for approval")),
        "off": (ForumMode.OFF, N_("Only staff can post")),
    }
)
TUTOR_POLICY = replace(
    choice(
        {
            "quote": (TutorPolicy.QUOTE, N_("The tutor quotes the course materials")),
            "hint": (TutorPolicy.HINT, N_("The tutor gives hints only")),
            "off": (TutorPolicy.OFF, N_("The tutor is off")),
        }
    ),
    parse=_tutor_policy,
)
