"""A course with work to comment on, and archives of feedback."""

import io
import zipfile
from dataclasses import dataclass

from bot.client import Comment, Grade, LmsClient
from bot.replies.mark_lines import comment_line
from tests.bot.commands.chatting import labels
from tests.bot.everybody import NOTIFICATION_MARK, Conversations


@dataclass
class Course:
    everybody: Conversations

    def lms(self, name: str = "grace") -> LmsClient:
        classroom = self.everybody.classroom
        return classroom.client.as_user(classroom.open_session(name))

    async def say(self, *lines: str, by: str = "grace") -> str:
        """A line in brackets is a press. Returns the reply to the last line, with its buttons."""
        for line in lines:
            is_press = line.startswith("[")
            await (self.everybody.press(by, line[1:-1]) if is_press else self.everybody.say(by, line))
        reply = [
            each for each in self.everybody.told(by) if not each.text.plain.startswith(NOTIFICATION_MARK)
        ][-1]
        return " ".join([*reply.text.plain.split(), *(f"[{each}]" for each in labels(reply))])

    async def points(self, by: str = "grace") -> list[float]:
        return [each.earned / 100 for each in await self.lms(by).get_all(Grade, assignment_id="A1")]

    async def comments(self) -> list[str]:
        return [comment_line(each) for each in await self.lms().get_all(Comment, assignment_id="A1")]


def packed(files: dict[str, str | bytes]) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for path, data in files.items():
            archive.writestr(zipfile.ZipInfo(path), data)
    return content.getvalue()
