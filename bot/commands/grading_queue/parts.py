"""The parts that can be graded for the whole class: the criteria of a rubric, or the essays of a quiz."""

import re

from bot.arguments.piece_scope import part_name
from bot.chat import Chat
from bot.client import Assignment, Quiz
from bot.commands.grading_queue.typed_lines import criterion_called
from bot.core import phrases

_NUMBER = re.compile(r"(?:(?:question|frage|q|part|teil) ?)?([1-9]\d{0,2})", re.ASCII | re.IGNORECASE)


async def parts_of(chat: Chat, assignment: Assignment) -> dict[str, str]:
    """Returns a label for the name of each part that people grade."""
    if not assignment.questions:
        names = (line.criterion for line in assignment.rules.rubric)
        return {name: name for name in names if name != assignment.test_criterion}
    questions = enumerate((await chat.lms.get(Quiz, assignment.id)).questions, start=1)
    return {
        part_name(number, assignment): f"{number}. {phrases.beginning(each.text)}"
        for number, each in questions
        if each.essay and each.maximum
    }


def part_called(words: str, assignment: Assignment) -> str:
    """Returns the name of the part that a name, its beginning or a number means, or else nothing."""
    rubric, number = assignment.rules.rubric, _NUMBER.fullmatch(words.strip())
    if (name := criterion_called(words, rubric)) or not number:
        return name
    if numbered := [line.criterion for line in rubric if re.search(r"\d", line.criterion)]:
        # In a rubric of "1a", "1b" and "2", question 2 is not the second line.
        found = [each for each in numbered if re.findall(r"\d+", each)[0] == number[1]]
        return found[0] if len(found) == 1 else ""
    return (
        part_name(int(number[1]), assignment) if assignment.questions or int(number[1]) <= len(rubric) else ""
    )
