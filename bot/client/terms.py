"""The terms of the course."""

import base64
from dataclasses import dataclass
from datetime import datetime

from bot.client.reading import item_of
from bot.client.types import Receipt, from_message, to_text, to_timestamp
from bot.client.values import Term, TermEffects
from bot.client.writing import Calls, post_request, receipt
from protos import lms_pb2


@dataclass(frozen=True, slots=True)
class StartedTerm:
    term: Term
    effects: TermEffects
    request: str
    """The request with exactly the copies of `effects`. It fails if assignments were added since."""


def new_term(name: str, starts: datetime, ended: str, ended_name: str, weeks: int) -> str:
    """A request for `start_term`, as a text that a dialog can store. `ended` is the id of the term that ends;
    empty if there are no terms yet. The dates of the assignments move by `weeks`."""
    return to_text(
        lms_pb2.NewTerm(
            name=name,
            starts=to_timestamp(starts),
            ended_term=int(ended or 0),
            ended_name=ended_name,
            move_weeks=weeks,
        )
    )


class TermCalls(Calls):
    async def start_term(self, request_id: str, new: str) -> Receipt[StartedTerm]:
        """`new` comes from `new_term` or from a preview. Raises LmsError ABORTED if a term has started
        since."""
        request = lms_pb2.NewTerm.FromString(base64.b64decode(new))
        response = await self._post(post_request(request_id, request))
        effects = from_message(TermEffects, response.term_effects)
        request.move_weeks = 0
        request.assignments.extend(each.dates for each in response.term_effects.copies)
        request.later_dates.extend(response.term_effects.later_dates)
        started = StartedTerm(item_of(Term, response.item), effects, to_text(request))
        return receipt(response, started)
