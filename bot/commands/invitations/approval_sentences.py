"""Without a request, /approve lets everybody in. So no name in a sentence may get lost."""

from bot.client import JoinRequest
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.phrases import shorten
from documents.language.words import NEGATIONS, split
lazy from bot.understanding.tags import EXCEPT, Span
lazy from bot.understanding.unused import WORDS_MAX
lazy from bot.understanding.values.items import read_items
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.values.slot import Slot
lazy from bot.understanding.wording import frequent_words


async def with_applicants(probe: Probe, spans: list[Span]) -> list[Span]:
    """Adds spans for the names in requests to join, which the tagger does not know."""
    source = probe.source
    words = split(source.free_text(spans))[:WORDS_MAX]
    is_said = source.words or any(span.arg in {"request", EXCEPT} for span in spans)
    if is_said or any(word.text in NEGATIONS for word in words):
        return spans
    requests = await unless_failed(source.chat.lms.get_all(JoinRequest)) or ()
    names = {word.text for each in requests for word in split(each.name or each.introduction)}
    names -= frequent_words()
    found: list[Span] = []
    for word in (word for word in words if word.text in names and word.text.isalpha()):
        goes_on = found and source.text[found[-1].end : word.start].isspace()
        found.append(Span("request.student", found.pop().start if goes_on else word.start, word.end))
    return [*spans, *found]


async def read_request(slot: Slot) -> list[str]:
    """/approve takes one request or all. A row for each of the others would be a reply for each."""
    if not slot.job.tagged(EXCEPT):
        return await read_items(slot)
    slot.job.refusal = _(
        "I cannot leave out “{words}” when I approve all requests, so nothing has changed. Reject those "
        "requests first, or approve the others one at a time.",
        words=shorten(", ".join(map(slot.typed, slot.job.tagged(EXCEPT)))),
    )
    return slot.give_up()
