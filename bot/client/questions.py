"""Questions to the tutor, the search in the FAQ, the gaps, and the correction of spelling."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.client.derived import Thread
from bot.client.reading import READ_SECONDS, item_of, window_of
from bot.client.types import ListSlice, Receipt, Window, from_message
from bot.client.values import (
    CorrectedWord,
    FaqEntry,
    Gap,
    Study,
)
from bot.client.writing import Calls
from protos import lms_pb2
from protos.tutor_index import abridged

GAPS_SECONDS = 15.0
"""The tutor needs time to group many questions."""


@dataclass(frozen=True, slots=True)
class Spelling:
    text: str
    words: tuple[CorrectedWord, ...] = ()
    """The corrections."""


class QuestionCalls(Calls):
    async def tutor_turn(self, query_id: str) -> Thread:
        """Returns one of the caller's own questions to the tutor. A group can read no other thread."""
        return await self._one(Thread, lms_pb2.KIND_TUTOR_TURN, query_id)

    async def tutor_turns_part(self, part: ListSlice) -> Window[Thread]:
        return window_of(Thread, await self._get_part(lms_pb2.KIND_TUTOR_TURN, lms_pb2.Filter(), part))

    async def faq(self, words: str = "", *, limit: int | None = None) -> list[FaqEntry]:
        """The entries of the FAQ. With `words`, the best matches come first."""
        request = lms_pb2.GetRequest(kind=lms_pb2.KIND_FAQ_ENTRY, filter=lms_pb2.Filter(words=words))
        return [item_of(FaqEntry, item) for item in await self._items(request, limit)]

    async def gaps_part(self, part: ListSlice) -> Window[Gap]:
        """The largest first."""
        response = await self._get_part(lms_pb2.KIND_GAP, lms_pb2.Filter(), part, GAPS_SECONDS)
        return window_of(Gap, response)

    async def gap(self, query_id: str) -> Gap:
        """Returns the gap that contains this question."""
        response = await self._get(lms_pb2.GetRequest(kind=lms_pb2.KIND_GAP, id=query_id), GAPS_SECONDS)
        return item_of(Gap, response.items[0] if response.items else lms_pb2.Item())

    async def correct_spelling(self, text: str) -> Spelling:
        """Corrects a question or a search; stores nothing."""
        request = lms_pb2.CorrectSpellingRequest(text=text)
        response = await self._call(lambda stub: stub.CorrectSpelling, request, READ_SECONDS, self._bearer)
        return from_message(Spelling, response)

    async def ask_tutor(
        self,
        request_id: str,
        text: str,
        private: bool = False,
        corrected: str = "",
        opened_id: str = "",
        new_subject: bool = False,
        quotes_grade: bool = False,
        study: Study | None = None,
        study_ids: Sequence[str] = (),
    ) -> Receipt[Thread]:
        """`text` is as typed. `corrected` is what the tutor gets instead, and `opened_id` what the student
        is looking at. `new_subject` ends the conversation.
        With `quotes_grade`, only the student ever reads the question."""
        new = lms_pb2.NewQuery(
            text=text,
            recipient=lms_pb2.RECIPIENT_TUTOR,
            private=private,
            corrected=abridged(corrected),
            opened_id=opened_id,
            new_subject=new_subject,
            quotes_grade=quotes_grade,
            study=lms_pb2.Study.Value(f"STUDY_{study.name}") if study else lms_pb2.STUDY_UNSPECIFIED,
            study_ids=study_ids,
        )
        return await self._write(Thread, request_id, new)
