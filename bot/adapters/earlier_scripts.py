"""Keeps console scripts and transcripts of earlier releases working. They answer questions that are gone,
and leave newer ones unanswered. Where a line has had two meanings, the next lines tell which."""

import re
from collections import deque
from collections.abc import Container, Sequence
from itertools import takewhile

from bot.adapters.transcript import Action, Line, Press, SendFiles
from bot.core.blocks import Table
from bot.core.dispatch.dispatcher import parse_command
from bot.core.messages import Button, Reply
from bot.core.parsing.vocabulary import CONFIRM_WORDS, cancels

# These labels are what the releases showed, so they do not follow the catalog.
_CONFIRM = frozenset({"Confirm", "Bestätigen"})
_CANCEL = frozenset({"Cancel", "Abbrechen"})
_DONE = frozenset({"Done", "Fertig"})
_PUBLISH_ANYWAY = frozenset({"Publish anyway", "Trotzdem veröffentlichen"})
_SEND_ANYWAY = frozenset({"Send anyway", "Trotzdem senden"})
_ANYWAY = _PUBLISH_ANYWAY | _SEND_ANYWAY
_YES = CONFIRM_WORDS | {each.lower() for each in _ANYWAY}

_OBSOLETE = frozenset({"Remove the deductions from the feedback", "Die Abzüge aus der Rückmeldung entfernen"})
"""Deductions are kept apart from the feedback, so it has none to remove."""
_GRADE = frozenset({"Grade", "Bewerten"})
_OPENS_WORK = re.compile(r"(submissions:|gradenext:submission=)(S\d+)")
_QUIZ_ANSWER = re.compile(r"[-+]?\d[\d.,/ ]*|[a-j]([ ,]+[a-j])*|true|false|wahr|falsch", re.IGNORECASE)


def _declines(action: Action) -> bool:
    """Whether it says no to a card. /cancel is less clear: scripts also send it after a result."""
    return _label(action) in _CANCEL or (isinstance(action, Line) and cancels(action.text.strip()))


def _agrees(action: Action) -> bool:
    return _is_yes(action) or _label(action) in _CONFIRM | {"1"}


def _is_yes(action: Action) -> bool:
    return isinstance(action, Line) and action.text.strip().lower() in _YES


def _label(action: Action) -> str:
    return action.button if isinstance(action, Press) else ""


def _command(action: Action) -> str:
    text = (
        action.text if isinstance(action, Line) else action.caption if isinstance(action, SendFiles) else ""
    )
    call = parse_command(text.strip())
    return call.name if call else ""


def _is_points(action: Action) -> bool:
    return isinstance(action, Line) and action.text[:1].isdigit()


def _overwrites(action: Action) -> bool:
    return _agrees(action) or bool(re.search("^Overwrite | überschreiben$", _label(action)))


def _is_look_up(action: Action, look_ups: Container[str]) -> bool:
    """Any other command with arguments may have a card of its own, which a later "no" answers."""
    if not isinstance(action, Line) or _command(action) in {"", "cancel"}:
        return False
    return _command(action) in look_ups or " " not in action.text.strip()


class EarlierScript:
    """Reads a script's answer to the last reply of a chat. `waiting` are its next lines."""

    def __init__(self) -> None:
        self._buttons: dict[str, Button] = {}
        self._answered: set[str] = set()
        """The labels of the question before the last reply, if it had only one choice."""
        self._card: Button | None = None
        """The button of the last card, until something is saved."""
        self._dropped = 0
        self._refused = False
        self._if_unanswered = ""
        self._if_answered = ""
        self._command = ""
        self._awaits_total = False
        """Whether work without a rubric is open for grading. A further number is then its grade."""
        self.last_press = ""
        """The data of a button to press if the script ends here."""
        self._taken_back = 0
        self._actions: deque[Action] = deque(maxlen=3)

    def note(self, reply: Reply) -> None:
        choices = self._with("pick:")
        self._answered = {choices[0].label} if len(choices) == 1 else set()
        self._buttons = {each.label: each for row in reply.buttons for each in row}
        self._card = next(iter(self._with("confirm:")), None if reply.saved else self._card)
        hints = reply.for_scripts
        self._dropped, self._refused = hints.dropped_questions, reply.refused
        self._if_unanswered, self._if_answered = hints.if_unanswered, hints.if_answered
        if reply.next_message is not None:
            has_rubric = any(isinstance(part, Table) for part in reply.text.parts)
            self._awaits_total = reply.next_message.startswith("gradenext:") and not has_rubric
        self.last_press = hints.if_unanswered if hints.is_answer_clear else ""

    def missing_press(self, action: Action, waiting: Sequence[Action], look_ups: Container[str]) -> str:
        """Returns the data of a button to press first, if the script has passed over the last question."""
        if not (isinstance(action, SendFiles) or _command(action)):
            words = action.text if isinstance(action, Line) else _label(action)
            return self._if_answered if _QUIZ_ANSWER.fullmatch(words) and not _label(action).isdigit() else ""
        answer = next((each for each in (action, *waiting) if not _is_look_up(each, look_ups)), action)
        chooses = _label(answer) in {each.label for each in self._with("pick:")}
        return "" if chooses or _declines(answer) or _command(answer) == "cancel" else self._if_unanswered

    def meant_press(self, button: Button, waiting: Sequence[Action]) -> str:
        """Returns the data to send. Two buttons that open the work once started /grade: *Grade* in 0.1.0, and
        *Change the grade* up to 0.5.0. They still do if the next lines answer its questions."""
        work, numbers = _OPENS_WORK.fullmatch(button.data), len([*takewhile(_is_points, waiting)])
        if not (work and numbers):
            return button.data
        are_criteria = work[1] != "submissions:" and numbers > 1 and not self._awaits_total
        is_former = button.label in _GRADE or (are_criteria and any(map(_overwrites, waiting[numbers:][:1])))
        return f"grade:{work[2]}" if is_former else button.data

    def declines_next(self, waiting: Sequence[Action]) -> bool:
        """Whether the next line says no to a card. After an upload, the second button was *Cancel* on a card
        and *Upload another* on the result, which is not meant if a command or nothing follows."""
        match waiting:
            case [Press("2"), *rest] if self._command == "upload":
                return all(
                    _command(each) or (isinstance(each, Line) and each.text[:1] == ":") for each in rest[:1]
                )
        return any(map(_declines, waiting[:1]))

    def confirmation(self, label: str) -> Button | None:
        """Returns the button of the open card, if that once had this label. "Confirm" passes no warning."""
        if label in _SEND_ANYWAY:
            return self._card
        if label in _PUBLISH_ANYWAY or (label in _CONFIRM and _PUBLISH_ANYWAY.isdisjoint(self._buttons)):
            return next(iter(self._with("confirm:")), None)
        return None

    def skips(self, action: Action, waiting: Sequence[Action] = (), *, has_read: bool = False) -> bool:
        """Whether it agrees to a question that was not asked. A program that `has_read` the reply means the
        button whose number it sends."""
        label = _label(action)
        self._actions.append(action)
        self._command = _command(action) or self._command
        self._taken_back = self._taken_back or self._answers_before_cancel([action, *waiting])
        if self._taken_back:
            self._taken_back -= 1
            return True
        if label in self._buttons or self._refused:
            return False
        if self._with("confirm:"):
            return label in _DONE
        by_position = (_is_yes(action) or (label == "1" and not has_read)) and not self._with("pick:")
        if self._has_changed_grade() and (by_position or label.startswith("Overwrite ")):
            return not self._with("pick:")
        by_position = by_position and (label != "1" or self._releases_first())
        if self._dropped > 0 and (by_position or label in _CONFIRM | _PUBLISH_ANYWAY | self._answered):
            self._dropped -= 1
            return True
        return label in _OBSOLETE or (label in _SEND_ANYWAY and self._card is None)

    def _answers_before_cancel(self, actions: Sequence[Action]) -> int:
        """Up to 0.6.0, a script could cancel a changed grade with its second or third answer. If the question
        came as a refusal, the first has been given."""
        choices = {each.label for each in self._with("pick:")}
        if not (self._dropped > 0 and choices and (self._refused or _agrees(actions[0]))):
            return 0
        for count, each in enumerate(actions[: 2 if self._refused else 3]):
            if _declines(each) or _command(each) == "cancel" or _label(each) == "2":
                return count
            if not (_agrees(each) or _label(each) in choices):
                break
        return 0

    def _releases_first(self) -> bool:
        """The first button of a grade notifies the student. Those of other results only show something."""
        return any(each.data.startswith("release:") for each in list(self._buttons.values())[:1])

    def _has_changed_grade(self) -> bool:
        """Up to 0.5.0, "Overwrite it?" followed that button and the points."""
        match list(self._actions):
            case [Press(label), Line(points), _]:
                return label.startswith("Change the grade") and points[:1].isdigit()
        return False

    def _with(self, kind: str) -> list[Button]:
        return [each for each in self._buttons.values() if each.data.startswith(kind)]
