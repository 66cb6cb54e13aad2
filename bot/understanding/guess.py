"""What the tagger makes of a request, and whether that is sure enough to start a command."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from bot.understanding.intents import NONE, QUESTION, Intent, family, intents
from bot.understanding.tags import Request

FLOOR = 0.8
"""A student's less likely command is only offered. `python -m tests.understanding.floor` calibrates it."""
STAFF_FLOOR = 0.35
"""Staff have no tutor whose answer they would miss, and a wrong card saves nothing."""
TALK_MIN = 0.25
"""If a message asks for nothing with this probability, a command that saves is only offered."""
PERSONAL_MIN = 0.25
"""With this probability a message may be personal, or have a password. So the user is asked before it is
stored as a question for the tutor."""
OPPOSITE_MIN = 0.05
"""The tagger confuses releasing grades with hiding them, and a notification cannot be called back. So if
hiding has this probability, both are only offered."""
RELEASE, HIDE = "release", "hidegrades"
FOR_INSTRUCTORS, REGRADE, CANCEL, SECRET = "ask_instructor", "regrade", "cancel", "secret"


@dataclass(frozen=True, slots=True)
class Guess:
    request: Request
    is_staff: bool

    @property
    def intent(self) -> Intent:
        return intents()[self.request.ranked[0][0]]

    @property
    def family(self) -> str:
        return family(self.intent.name)

    @property
    def probability(self) -> float:
        return self.request.ranked[0][1]

    @property
    def is_sure(self) -> bool:
        """Whether it is surely something else than a question for the tutor."""
        return self.family not in {QUESTION, NONE} and self.probability >= FLOOR

    @property
    def is_likely_command(self) -> bool:
        is_harmless = self.family != CANCEL and not self.may_have_password
        is_command = bool(self.intent.templates) and self.family != QUESTION
        if self.intent.saves and self.probability_of(NONE) >= TALK_MIN:
            return False
        if self.family == RELEASE and self.probability_of(HIDE) >= OPPOSITE_MIN:
            return False
        return is_command and self.probability >= (STAFF_FLOOR if is_harmless else FLOOR)

    @property
    def starts_command(self) -> bool:
        return self.is_likely_command and (self.is_staff or self.is_sure)

    @property
    def may_have_password(self) -> bool:
        return self.probability_of("login", "maillogin", "password", SECRET) >= PERSONAL_MIN

    @property
    def may_be_personal(self) -> bool:
        return self.probability_of(FOR_INSTRUCTORS, REGRADE) >= PERSONAL_MIN

    def with_ranked(self, ranked: Sequence[tuple[str, float]]) -> Guess:
        return replace(self, request=replace(self.request, ranked=ranked))

    def probability_of(self, *families: str) -> float:
        return sum(share for name, share in self.request.ranked if family(name) in families)
