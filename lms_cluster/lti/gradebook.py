"""The tool's columns in the platform's gradebook, and the stored scores that belong into them."""

import random
from collections.abc import Mapping, Sequence
from hashlib import sha256
from typing import NamedTuple

from lms_cluster.classroom.lti.exchange import TOTAL, assignments_by_id, exchange_of
from lms_cluster.classroom.lti.scores import POINT, stored_scores
from lms_cluster.lti.services import Column, Refused, Services
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiScore
from storage.state.models.lti import LtiAccount
from storage.state.sets import tuples


class Outbox(NamedTuple):
    """One snapshot, so that the timestamp belongs to these scores."""

    timestamp_ms: int
    problem: lms.Text
    scores: Sequence[LtiScore]
    """Those of the linked students."""
    subjects: Mapping[str, str]
    """By username."""
    columns: Mapping[str, Column]
    """Those that the scores need, by resource id. A cleared score needs none."""


def read_outbox(past_term: int) -> Outbox:
    subjects = dict(tuples(LtiAccount.select(LtiAccount.user, LtiAccount.subject)))
    scores = [each for each in stored_scores(past_term) if each.student in subjects]
    columns = {TOTAL: Column("Homeroom total", 100.0)}
    for id_, row in assignments_by_id(past_term).items():
        columns[id_] = Column(row.title, (row.maximum or POINT) / 100)
    used = {each.resource_id for each in scores if each.maximum or each.is_excused}
    needed = {id_: column for id_, column in columns.items() if id_ in used}
    exchange = exchange_of(past_term)
    return Outbox(
        exchange.timestamp_ms, lms.Text.FromString(exchange.grades_problem), scores, subjects, needed
    )


class Gradebook:
    """Call `prepare` first. The methods raise Failure."""

    def __init__(self, services: Services, url: str) -> None:
        self._services, self._url = services, url
        self._columns: dict[str, Column] = {}
        self._refusals: dict[str, int] = {}
        """The HTTP status for each column that could not be saved."""

    async def prepare(self, wanted: Mapping[str, Column]) -> None:
        """Adds and changes columns. Reading them first prevents a second one after a lost response."""
        self._columns = await self._services.columns(self._url)
        for id_, column in wanted.items():
            placed = column._replace(url=self._url_of(id_))
            try:
                if placed != self._columns.get(id_):
                    self._columns[id_] = await self._services.save_column(self._url, id_, placed)
            except Refused as refused:
                self._refusals[id_] = refused.status

    def to_send(self, outbox: Outbox, *, with_refused: bool) -> list[LtiScore]:
        """In random order, so that a score on which the platform hangs does not block the others."""
        prepared = self._columns.keys() | self._refusals.keys()
        scores = [
            each
            for each in outbox.scores
            if each.receipt != self._receipt(outbox, each) and (with_refused or not each.refusal)
            if each.resource_id in prepared or each.resource_id not in outbox.columns
        ]
        return random.sample(scores, len(scores))

    async def send(self, outbox: Outbox, score: LtiScore) -> LtiScore:
        """Returns the score with its receipt or its refusal."""
        id_, subject = score.resource_id, outbox.subjects[score.student]
        result = LtiScore.FromString(score.SerializeToString())
        try:
            if id_ in self._columns:
                await self._services.send_score(self._columns[id_], subject, score, outbox.timestamp_ms)
            elif id_ in self._refusals:
                raise Refused(self._refusals[id_])
            result.receipt, result.refusal = self._receipt(outbox, score), 0
        except Refused as refused:
            result.receipt, result.refusal = "", refused.status
        return result

    def _receipt(self, outbox: Outbox, score: LtiScore) -> str:
        """It changes if the column is made again, or the student is linked to another subject."""
        target = f"{self._url_of(score.resource_id)} {outbox.subjects[score.student]}"
        return sha256(target.encode()).hexdigest()[:16]

    def _url_of(self, resource_id: str) -> str:
        return self._columns[resource_id].url if resource_id in self._columns else ""
