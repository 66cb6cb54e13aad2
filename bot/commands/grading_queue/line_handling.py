"""Applies a line that a grader types while a piece is open, or asks what it means."""

import re
from contextlib import suppress
from dataclasses import dataclass, replace

from bot.arguments.people import student_names
from bot.chat import Chat
from bot.client import Comment, GivenGrade, LmsError, PiecePart
from bot.commands.grading_queue import marking, regrading, saving, unapplied_lines
from bot.commands.grading_queue.hidden_names import piece_label
from bot.commands.grading_queue.outcomes import Outcome
from bot.commands.grading_queue.piece_cards import CHOSEN_CHARACTERS, chosen_lines, how_to_grade, way_back
from bot.commands.grading_queue.requests import AdjustPoints, LeavePiece, SetFeedback
from bot.commands.grading_queue.typed_lines import (
    Doubt,
    Meaning,
    criterion_called,
    criterion_with_points,
    read_line,
    read_line_for_part,
)
from bot.commands.grading_queue.work import COMMAND, Work, current_piece, open_part
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.listeners import MayBeAnswer
from bot.core.declarations.understanding import Sense
from bot.core.dialogs.answers import OLD_BUTTON
from bot.core.dispatch.prompts import may_be_unseen
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.messages import Awaited, Reply
from bot.core.parsing.grader_words import asks_to_go_back, is_for_bot
from bot.core.previews.effect_values import SavesComments
from bot.core.previews.effects import EffectsChanged
from bot.core.richtext import plain
from bot.replies import card
from bot.replies.mark_lines import amounts
from documents.language.words import folded, split

_SKIP_WORDS = words_in_all_languages(N_("skip"))
_STOP_WORDS = words_in_all_languages(N_("stop quit")) | words_in_all_languages(
    N_("cancel nevermind forgetit stopgrading")
)
"""Phrases are written without their spaces."""
_ADJUSTMENT = re.compile(
    r"(?:adjust(?:ment)?|anpass(?:en|ung)):? (?:by |um )?([-−–+]? ?[\d.,]{1,9})(?: points?| punkte?)?",
    re.IGNORECASE,
)
_FEEDBACK = re.compile(r"(?:feedback|rückmeldung):(.*)", re.IGNORECASE | re.DOTALL)
_ANSWER = re.compile(r"(?:answer|antwort):(.*)", re.IGNORECASE | re.DOTALL)
_ONLY_HERE = re.compile(
    r"\A([-−–+]\S{1,9} (?:[^:\n]{1,100}: )?)?(?:only here|nur hier)(?::\s*(?=\S)|,? (?=[-−–+]))",
    re.IGNORECASE,
)
"""These words can also follow the points, which are then the first group."""
_MAY_NAME_COMMENT = re.compile(r"""(?<!\w)['"‘“„‚«»]|deduction|bonus|abzug|[ck]omment""", re.IGNORECASE)
_WITH_POINTS = re.compile(r"[-−–+]? ?[\d.,½¼¾]")
_HOW_TO_ANSWER = N_("Use a button, or begin with “answer:” to send this to the student.")


@dataclass(frozen=True, slots=True)
class TypedLine:
    text: str
    shown: str | None
    """The digest of the card that it was typed for."""
    criterion: str
    meaning: str
    """Instead of a text: the key of a meaning of the last line."""


async def handle_line(chat: Chat, work: Work, line: TypedLine) -> Outcome | Reply:
    """Returns refusals as replies: after a BadValue, the core would look for another meaning of the line."""
    part = open_part(await current_piece(chat, work, "part")) if work.part else None
    shown = unapplied_lines.shown_digest(chat, work) if line.meaning else int(line.shown or 0)
    handler = _Handler(chat, work, part, shown)
    chosen = handler.meaning_called(line.meaning) if line.meaning else None
    try:
        if chosen:
            return await handler.apply(chosen, unapplied_lines.unapplied_line(chat, work))
        return await handler.order(line.text, line.shown) or await handler.comment_or_grade(
            line.text, line.criterion
        )
    except MayBeAnswer:
        raise
    except BadValue as bad:
        return unapplied_lines.refusal(str(bad), work, shown)
    except LmsError as error:
        if not error.violations:
            raise
        return unapplied_lines.refusal(error.explanation(), work, shown)


@dataclass(frozen=True, slots=True)
class _Handler:
    chat: Chat
    work: Work
    part: PiecePart | None
    shown: int
    """The Piece.effects_digest of the card that the line was typed for."""

    async def order(self, line: str, shown: str | None) -> Outcome | Reply | None:
        """Handles words that are meant for the bot. Returns None for any other line."""
        chat, work = self.chat, self.work
        word = "".join(line.lower().strip(" .!").split())
        if word in _SKIP_WORDS | _STOP_WORDS:
            return await saving.leave_piece(chat, work, LeavePiece(work.key, skips=word in _SKIP_WORDS))
        if found := self._keyword(_ADJUSTMENT, line):
            return await marking.adjust_points(
                chat, work, AdjustPoints(work.key, marking.signed_points(found[1]), is_beside_parts=True)
            )
        if found := self._keyword(_FEEDBACK, line):
            return await marking.set_feedback(chat, work, SetFeedback(work.key, found[1].strip(), shown))
        if asks_to_go_back(line):
            return await way_back(chat, work)
        if is_for_bot(line):
            hint = _("Please choose Save, Skip or Stop. {hint}", hint=how_to_grade(work, self.part))
            return Reply(
                plain(_HOW_TO_ANSWER if work.scope.is_regrade else hint), refused=True, awaits=Awaited.TEXT
            )
        if await self._is_request(line):
            raise MayBeAnswer(_("Which do you mean?"), _("It is for this student"), work.call(self.shown))
        return None

    def _keyword(self, pattern: re.Pattern[str], line: str) -> re.Match[str] | None:
        """A criterion can have the name of a keyword, and then "feedback:3" is its score."""
        is_score = criterion_with_points(line, self.work.assignment.rules.rubric)
        return None if is_score else pattern.fullmatch(line)

    async def _is_request(self, line: str) -> bool:
        """Whether the line is about a saved comment ("make 'no base case' cost 1"), or another student."""
        if self.chat.incoming.press or self._was_command or _WITH_POINTS.match(line):
            return False
        names_student = await self._names_other_student(line)
        reader = self.chat.registry.understanding if names_student or _MAY_NAME_COMMENT.search(line) else None
        reading = await reader.read(self.chat, line) if reader else None
        if reading is None or reading.sense is not Sense.COMMAND:
            return False
        args = self.chat.registry.commands[reading.command].args
        is_for_student = names_student and any(arg.people and arg.name in reading.words for arg in args)
        return is_for_student or reading.command == "deductions"

    async def _names_other_student(self, line: str) -> bool:
        """With hidden names any student counts, or the reply would tell whose work is open."""
        words = {word.text for word in split(line) if len(word.text) > 1}
        names = await unless_failed(student_names(self.chat.lms)) or {}
        own = "" if self.chat.hides_names else self.work.submission.student
        others = " ".join(f"{username} {name}" for username, name in names.items() if username != own)
        return not words.isdisjoint(folded(others).split())

    async def comment_or_grade(self, line: str, criterion: str) -> Outcome | Reply:
        chat, work, incoming = self.chat, self.work, self.chat.incoming
        earlier = unapplied_lines.unapplied_line(chat, work)
        if chosen := self._for_criterion(self._doubt_about(earlier), line):
            return await self.apply(chosen, earlier)
        if work.scope.is_regrade and (answer := self._answer_in(line)) is not None:
            return await regrading.confirmation(chat, work, answer)
        typed, consent = self._read(line), chat.options.consent
        is_plain = not (incoming.press or self._was_command or (consent and consent.digest is not None))
        if is_plain and may_be_unseen(chat.prompts, incoming):
            doubt = self._doubt_about(line)
            if doubt and any(isinstance(each, GivenGrade) for each in doubt.meanings):
                return await self._ask_with_piece(doubt, line)
        if isinstance(typed, Doubt):
            if chosen := self._for_criterion(typed, criterion):
                return await self.apply(chosen, line)
            if work.scope.is_regrade and not typed.about_criterion:
                typed = replace(typed, question=f"{typed.question} {_HOW_TO_ANSWER}")
            return unapplied_lines.question(typed, line, work, self._maximum, self.shown)
        is_meant = work.submission.own_claim or incoming.reply_to or incoming.press or incoming.chosen_prompt
        if not (isinstance(typed, GivenGrade) or amounts(typed) or is_meant or self._was_command):
            # After a break, words may be about something else.
            raise MayBeAnswer(
                _("Is that a comment on the work that you were grading? If you have finished, type stop."),
                _("Comment without a deduction"),
                work.call(self.shown),
            )
        return await self.apply(typed, line)

    async def apply(self, meaning: Meaning, line: str) -> Outcome | Reply:
        chat, work = self.chat, self.work
        if isinstance(meaning, Comment):
            return await marking.write_typed(chat, work, meaning, only_here=bool(_ONLY_HERE.match(line)))
        saving.agree_to(chat, None if self._was_command else self.shown)
        try:
            return await saving.save(chat, work, meaning)
        except EffectsChanged as changed:
            comments = changed.preview.effects_of(SavesComments)
            has_others = len(changed.preview.effects) > len(comments)
            if has_others and self.shown == (comments[0].digest if comments else 0):
                raise
            return replace(
                await self._ask_with_piece(unapplied_lines.grade_to_check(meaning), line), refused=True
            )

    def meaning_called(self, key: str) -> Meaning:
        """Returns the meaning of the last line that a button names. Raises BadValue."""
        line = unapplied_lines.unapplied_line(self.chat, self.work)
        doubt = self._doubt_about(line)
        meaning = unapplied_lines.meanings_by_key(doubt, line).get(key) if doubt else None
        if meaning is None:
            raise BadValue(str(OLD_BUTTON))
        return meaning

    def _doubt_about(self, line: str) -> Doubt | None:
        with suppress(BadValue):
            typed = self._read(line) if line else None
            if isinstance(typed, GivenGrade):
                return unapplied_lines.grade_to_check(typed)
            if isinstance(typed, Doubt):
                return typed
        return None

    def _read(self, line: str) -> Meaning | Doubt:
        words, assignment = _ONLY_HERE.sub(r"\1", line), self.work.assignment
        if self.part:
            return read_line_for_part(words, assignment, self.part, may_be_grade=words == line)
        return read_line(words, assignment, may_be_grade=words == line)

    def _answer_in(self, line: str) -> str | None:
        """Below a regrade request, a line is the answer unless it is clearly about points."""
        if found := self._keyword(_ANSWER, line):
            return found[1].strip()
        if _WITH_POINTS.match(line) or _ONLY_HERE.match(line):
            return None
        with suppress(BadValue):
            typed = self._read(line)
            if (
                typed.about_criterion
                if isinstance(typed, Doubt)
                else isinstance(typed, GivenGrade) or amounts(typed)
            ):
                return None
        return line

    def _for_criterion(self, doubt: Doubt | None, answer: str) -> Meaning | None:
        """Returns the meaning with the criterion that `answer` gives by its name or its position."""
        if doubt is None or not doubt.about_criterion:
            return None
        rubric = self.work.assignment.rules.rubric
        by_place = {str(place): line.criterion for place, line in enumerate(rubric, start=1)}
        criterion = by_place.get(answer) or criterion_called(answer, rubric)
        comments = (each for each in doubt.meanings if isinstance(each, Comment))
        return next((each for each in comments if amounts(each)[0][0] == criterion), None)

    async def _ask_with_piece(self, doubt: Doubt, line: str) -> Reply:
        """Asks about a typed grade, below the student's name and the comments that it would include."""
        chat, work = self.chat, self.work
        piece = await current_piece(chat, work)
        typed = _("“{text}”", text=phrases.excerpt(line, CHOSEN_CHARACTERS))
        about = card(
            await piece_label(chat, work.submission, piece.submission_ids),
            *chosen_lines(chat, piece, work),
            typed,
            doubt.question,
        )
        reply = unapplied_lines.question(doubt, line, work, self._maximum, piece.effects_digest)
        return replace(reply, text=about.text)

    @property
    def _maximum(self) -> int:
        return (self.part or self.work.assignment).maximum

    @property
    def _was_command(self) -> bool:
        return self.chat.incoming.text.lstrip().lower().startswith(f"/{COMMAND}")
