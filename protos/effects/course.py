"""The effects of announcements, the schedule and a new term."""

from protos.effects.kind import EffectKind

LISTED = {
    "REPLACES_CONTACT": EffectKind("This replaces the contact “{text}”.", is_stored_value=True),
}
DESCRIBED = {
    "FOR_SECTIONS": "It goes to {sections}.",
    "CURRENT_SCHEDULED": EffectKind("“{text}” is scheduled for {when}.", is_stored_value=True),
    "CURRENT_UNPUBLISHED": EffectKind("“{text}” is not published yet.", is_stored_value=True),
    "COPIES_TEAM_SIZE": "A team for {assignment} can have {count} members.",
    "COPIES_RULES": "The new term gets the weights, letter grades and late days as they are now.",
    "ENDS_SECTIONS": "These sections end with the term: {sections}.",
    "ENDS_TERM": (
        "Students who leave: {count}. Ungraded: {ungraded}. Draft grades: {drafts}. "
        "Unanswered: {unanswered}. Scheduled: {scheduled}."
    ),
}
