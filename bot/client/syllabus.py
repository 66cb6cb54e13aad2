"""Changes of the course's rules, such as late days and letter grades."""

from dataclasses import dataclass

from bot.client.reading import item_of
from bot.client.types import Receipt, from_message, message_with
from bot.client.values import AssignmentEffects, CourseRules
from bot.client.writing import Calls, post_request, receipt
from protos import lms_pb2


@dataclass(frozen=True, slots=True)
class ChangedRules:
    rules: CourseRules
    effects: AssignmentEffects


class SyllabusCalls(Calls):
    async def set_course_rules(self, request_id: str, **parts: object) -> Receipt[ChangedRules]:
        """`parts` are fields of CourseRules. An empty one is removed, and a missing one stays as it is."""
        new = message_with(lms_pb2.NewCourseRules, **parts)
        response = await self._post(post_request(request_id, new))
        effects = from_message(AssignmentEffects, response.effects)
        return receipt(response, ChangedRules(item_of(CourseRules, response.item), effects))
