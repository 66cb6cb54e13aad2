"""Questions to the tutor or the instructors, their answers, the FAQ, and the tutor's settings."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from bot.client.connection import READ_SECONDS, Calls, item_of, post_request, receipt, unexpected_answer
from bot.client.derived import Answer, Query, User
from bot.client.types import Part, Receipt, Window, from_message, to_file
from bot.client.values import CorrectedWord, File, Gap, Rating, Recipient, Study, Tutoring, TutorPolicy
from protos import lms_pb2

GAPS_SECONDS = 15.0
"""The tutor needs time to group many questions."""


@dataclass(frozen=True, slots=True)
class KnownAnswer:
    """An entry of the FAQ."""

    id: str
    """The question's id."""
    question: str
    answer: Answer


@dataclass(frozen=True, slots=True)
class Spelling:
    text: str
    words: tuple[CorrectedWord, ...] = ()
    """The corrections."""


class QuestionCalls(Calls):
    async def queries(
        self, *, pending: bool = False, limit: int | None = None, words: str = ""
    ) -> list[Query]:
        wanted = lms_pb2.Filter(pending=pending, words=words)
        return await self._list(Query, lms_pb2.KIND_QUERY, wanted, limit)

    async def queries_part(self, part: Part) -> Window[Query]:
        return await self._window(Query, lms_pb2.KIND_QUERY, lms_pb2.Filter(), part)

    async def waiting_queries(self, part: Part) -> Window[Query]:
        """The questions, personal messages and requests for more time that wait for the caller, the
        longest waiting first."""
        part = replace(part, longest_waiting_first=True)
        return await self._window(Query, lms_pb2.KIND_QUERY, lms_pb2.Filter(pending=True), part)

    async def query(self, query_id: str) -> Query:
        return await self._one(Query, lms_pb2.KIND_QUERY, query_id)

    async def faq(self, words: str = "", *, limit: int | None = None) -> list[KnownAnswer]:
        """The entries of the FAQ. With `words`, the best matches come first."""
        wanted = lms_pb2.Filter(words=words)
        request = lms_pb2.GetRequest(kind=lms_pb2.KIND_FAQ, filter=wanted)
        return [_known_answer(item) for item in await self._items(request, limit)]

    async def faq_part(self, part: Part) -> Window[KnownAnswer]:
        """The whole FAQ, by id."""
        response = await self._get_part(lms_pb2.KIND_FAQ, lms_pb2.Filter(), part)
        return Window(tuple(_known_answer(item) for item in response.items), response.total)

    async def known_answer(self, query_id: str) -> KnownAnswer:
        response = await self._get(lms_pb2.GetRequest(kind=lms_pb2.KIND_FAQ, id=query_id))
        return _known_answer(response.items[0] if response.items else lms_pb2.Item())

    async def gaps_part(self, part: Part) -> Window[Gap]:
        """The largest first."""
        response = await self._get_part(lms_pb2.KIND_GAP, lms_pb2.Filter(), part, GAPS_SECONDS)
        return Window(tuple(item_of(Gap, item) for item in response.items), response.total)

    async def gap(self, query_id: str) -> Gap:
        """Returns the gap that contains this question."""
        response = await self._get(lms_pb2.GetRequest(kind=lms_pb2.KIND_GAP, id=query_id), GAPS_SECONDS)
        return item_of(Gap, response.items[0] if response.items else lms_pb2.Item())

    async def answer_gap(
        self, request_id: str, query_ids: Sequence[str], text: str, wording: str
    ) -> Receipt[Query]:
        """Answers all the questions. With a `wording`, the first is added to the FAQ in these words."""
        first, *others = query_ids
        new = lms_pb2.NewAnswer(
            query_id=first, same_query_ids=others, text=text, publish=bool(wording), wording=wording
        )
        return await self._write(Query, request_id, new)

    async def dismiss_gap(self, request_id: str, query_ids: Sequence[str]) -> Receipt[None]:
        response = await self._post(post_request(request_id, lms_pb2.NewResolution(dismissed_ids=query_ids)))
        return receipt(response, None)

    async def correct_spelling(self, text: str) -> Spelling:
        """Corrects a question or a search; stores nothing."""
        request = lms_pb2.CorrectSpellingRequest(text=text)
        response = await self._call(lambda stub: stub.CorrectSpelling, request, READ_SECONDS, self._bearer)
        return from_message(Spelling, response)

    async def ask(
        self,
        request_id: str,
        text: str,
        recipient: Recipient,
        private: bool = False,
        corrected: str = "",
        files: Sequence[File] = (),
        opened_id: str = "",
        new_subject: bool = False,
        quotes_grade: bool = False,
        study: Study | None = None,
        study_ids: Sequence[str] = (),
    ) -> Receipt[Query]:
        """`text` is as typed. `corrected` is what the tutor gets instead, and `opened_id` what the student
        is looking at. `new_subject` ends the conversation.
        With `quotes_grade`, only the student ever reads the question."""
        new = lms_pb2.NewQuery(
            text=text,
            recipient=lms_pb2.Recipient.Value(f"RECIPIENT_{recipient.name}"),
            private=private,
            corrected=corrected,
            opened_id=opened_id,
            new_subject=new_subject,
            quotes_grade=quotes_grade,
            study=lms_pb2.Study.Value(f"STUDY_{study.name}") if study else lms_pb2.STUDY_UNSPECIFIED,
            study_ids=study_ids,
            files=map(to_file, files),
        )
        return await self._write(Query, request_id, new)

    async def follow_up(
        self,
        request_id: str,
        query_id: str,
        text: str,
        files: Sequence[File] = (),
        *,
        with_earlier: bool = False,
    ) -> Receipt[Query]:
        """An empty `text` forwards a question from the tutor to the instructors."""
        new = lms_pb2.NewFollowUp(
            query_id=query_id, text=text, files=map(to_file, files), with_earlier=with_earlier
        )
        return await self._write(Query, request_id, new)

    async def rate(
        self, request_id: str, query_id: str, rating: Rating, *, with_earlier: bool = False
    ) -> Receipt[Query]:
        new = lms_pb2.NewRating(
            query_id=query_id,
            rating=lms_pb2.Rating.Value(f"RATING_{rating.name}"),
            with_earlier=with_earlier,
        )
        return await self._write(Query, request_id, new)

    async def answer(
        self, request_id: str, query_id: str, text: str, publish: bool = False, files: Sequence[File] = ()
    ) -> Receipt[Query]:
        """With `publish` and an empty `text`, the latest answer of an instructor is added to the FAQ."""
        new = lms_pb2.NewAnswer(query_id=query_id, text=text, publish=publish, files=map(to_file, files))
        return await self._write(Query, request_id, new)

    async def reword(
        self, request_id: str, query_id: str, text: str, *, publish: bool = False, of_answer: bool = False
    ) -> Receipt[Query]:
        """Changes how the FAQ shows the question. `publish` adds it, with an instructor's newest answer."""
        new = lms_pb2.NewWording(query_id=query_id, text=text, publish=publish, of_answer=of_answer)
        return await self._write(Query, request_id, new)

    async def withdraw(self, request_id: str, query_id: str) -> Receipt[Query]:
        """Removes the question from the FAQ."""
        return await self._write(Query, request_id, lms_pb2.NewWithdrawal(query_id=query_id))

    async def endorse(self, request_id: str, query_id: str) -> Receipt[Query]:
        return await self._write(Query, request_id, lms_pb2.NewEndorsement(query_id=query_id))

    async def correct(
        self, request_id: str, query_id: str, text: str, files: Sequence[File] = ()
    ) -> Receipt[Query]:
        new = lms_pb2.NewCorrection(query_id=query_id, text=text, files=map(to_file, files))
        return await self._write(Query, request_id, new)

    async def reveal(self, request_id: str, query_id: str, reason: str, post: int = 0) -> Receipt[User]:
        return await self._write(
            User, request_id, lms_pb2.NewReveal(query_id=query_id, reason=reason, post=post)
        )

    async def tutoring(self) -> Tutoring:
        return await self._one(Tutoring, lms_pb2.KIND_TUTORING, "tutor")

    async def set_tutoring(
        self, request_id: str, policy: TutorPolicy | None = None, **switches: bool
    ) -> Receipt[Tutoring]:
        """Changes only what is given; `switches` are fields of Tutoring. If the tutor is turned off, students
        who wait for an answer are notified."""
        number = lms_pb2.TutorPolicy.Value(f"TUTOR_POLICY_{policy.name if policy else 'UNSPECIFIED'}")
        new = lms_pb2.NewTutoring(policy=number, **switches)
        return await self._write(Tutoring, request_id, new)


def _known_answer(item: lms_pb2.Item) -> KnownAnswer:
    if not item.query.answers:
        raise unexpected_answer()
    return KnownAnswer(item.id, item.query.text, from_message(Answer, item.query.answers[0]))
