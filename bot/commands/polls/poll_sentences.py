"""Finds the question of a poll in a sentence."""

from bot.commands.polls.choices import choices_inside
lazy from bot.understanding.tags import Span
lazy from bot.understanding.values.probes import Probe


async def with_whole_question(probe: Probe, spans: list[Span]) -> list[Span]:
    """Choices before the question mark belong to the question, and the poll finds them there. So does a
    choice that is the only one, because no poll can have that."""
    own, arg = [span for span in spans if span.tag in {"question", "choices"}], probe.command.arg("choices")
    if probe.source.words or not (own and arg):
        return spans
    choices = [probe.source.typed(span) for span in own if span.tag == "choices"]
    has_lone_choice = len(choices) == 1 < len(own) and not arg.takes(choices[0])
    end = probe.source.text.find("?", own[0].start) + 1
    if has_lone_choice and not end:
        end = own[-1].end
    if own[-1].end > end:
        return spans
    whole = Span("question", own[0].start, end)
    others = [span for span in spans if span.end <= whole.start or end <= span.start]
    is_question = len(own) == 1 or has_lone_choice or choices_inside(probe.source.typed(whole))
    if not is_question or len(others) + len(own) < len(spans):
        return spans
    return sorted([*others, whole], key=lambda span: span.start)
