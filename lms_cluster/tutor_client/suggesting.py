"""Asks the tutor about a question that is not posted yet. Nothing is stored, and a failure costs only the
suggestion."""

import asyncio
from functools import partial

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.meaning import WORDS_ALONE, Meaning
from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from lms_cluster.classroom.questions.tutoring import passages_for
from lms_cluster.classroom.threads.suggestions import passage_policy
from lms_cluster.tutor_client.asking import answer_of
from lms_cluster.tutor_client.client import QuestionRejected, TutorClient, TutorUnavailable
from lms_cluster.tutor_client.meaning_search import MeaningSearch, Read
from protos import lms_pb2 as lms
from protos.shared.logs import Logger
from protos.tutor_pb2 import POLICY_HINT, POLICY_QUOTE, Context, GetLLMAnswerRequest

AT_ONCE = 4
AT_ONCE_FOR_ONE = 2
"""Further requests get no passage, so that drafts cannot crowd out the questions that wait for the tutor."""

_log = Logger(__name__)


class Passages:
    def __init__(self, read: Read, tutor: TutorClient, search: MeaningSearch) -> None:
        self._read, self._tutor, self._search = read, tutor, search
        self._waiting: list[str] = []

    async def find(self, search: Search, seconds: float) -> Meaning:
        reader = search.principal.username
        if len(self._waiting) >= AT_ONCE or self._waiting.count(reader) >= AT_ONCE_FOR_ONE:
            return WORDS_ALONE
        self._waiting.append(reader)
        try:
            async with asyncio.timeout(seconds):
                answer = await self._answer(search, Deadline.after(seconds / 2))
        except (TimeoutError, TutorUnavailable, QuestionRejected) as failure:
            _log.info("no passage suggested", why=type(failure).__name__)
            return WORDS_ALONE
        finally:
            self._waiting.remove(reader)
        return Meaning(passage=lms.TutorPassage(citations=answer.citations, sure=not answer.abstained))

    async def _answer(self, search: Search, searching: Deadline) -> lms.Answer:
        question, now_ms = search.filter.words, search.now_ms
        policy = await self._read(partial(passage_policy, search))
        if policy == lms.TUTOR_POLICY_OFF:
            return lms.Answer()
        from_classroom = await self._read(partial(answer_logistics, question, now_ms, search.principal))
        if from_classroom is not None:
            return from_classroom
        meaning = WORDS_ALONE
        if self._search.is_available:
            meaning = await self._search.for_question(question, now_ms, searching)
        passages = await self._read(
            partial(passages_for, question, now_ms, meaning, search.principal.username)
        )
        request = GetLLMAnswerRequest(
            query_id="draft",
            query=question,
            context=Context(passages=passages),
            policy=POLICY_HINT if policy == lms.TUTOR_POLICY_HINT else POLICY_QUOTE,
            quotes_first=True,
        )
        return answer_of(await self._tutor.answer(request))
