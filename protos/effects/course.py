"""The effects of announcements, the schedule and a new term."""

LISTED = {
    "REPLACES_CONTACT": "This replaces the contact “{text}”.",
}
DESCRIBED = {
    "FOR_SECTIONS": "It goes to {sections}.",
    "CURRENT_SCHEDULED": "“{text}” is scheduled for {when}.",
    "CURRENT_UNPUBLISHED": "“{text}” is not published yet.",
    "COPIES_TEAM_SIZE": "A team for {assignment} can have {count} members.",
    "COPIES_RULES": "The new term gets the weights, letter grades and late days as they are now.",
    "ENDS_SECTIONS": "These sections end with the term: {sections}.",
    "ENDS_TERM": (
        "Students who leave: {count}. Ungraded: {ungraded}. Draft grades: {drafts}. "
        "Unanswered: {unanswered}. Scheduled: {scheduled}."
    ),
}
