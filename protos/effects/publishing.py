"""The effects of unpublishing an item and of publishing it again, and what their undoing restores."""

LISTED = {
    "HIDES_TIMED_ATTEMPTS": (
        "Students are writing “{title}” now. Their answers are kept, and their time stops until you publish "
        "it again."
    ),
    "HIDES_ATTEMPTS": "Students have begun “{title}”. Their answers are kept, but they cannot open it.",
    "HIDES_DRAFTS": "Students have drafts for “{title}”. The drafts are kept, but cannot be handed in.",
    "HIDES_BEFORE_DUE": "“{title}” is due {when}. Unpublishing it does not move that date.",
    "HIDES_REVIEWS": "Peer reviews of “{title}” are due {when}. Nobody can review while it is unpublished.",
    "HIDES_RATINGS": "Team ratings for “{title}” are due {when}. Nobody can rate while it is unpublished.",
    "HIDES_FROM_TOTALS": (
        "Students keep their grades for “{title}”, but it counts in no total while it is unpublished."
    ),
    "RESUMES_TIMED_ATTEMPTS": (
        "Students were writing “{title}”. Their remaining time starts to run when it is published."
    ),
    "DUE_WHILE_HIDDEN": (
        "“{title}” is due {when}, before students get it back. Move the date, or these students will be "
        "late: {count}."
    ),
    "DUE_SOON_AFTER_HIDING": "“{title}” is due {when}, less than a day after students get it back.",
    "REVIEWS_ENDED_WHILE_HIDDEN": "Peer reviews of “{title}” are due {when}, before students get it back.",
    "RATINGS_ENDED_WHILE_HIDDEN": "Team ratings for “{title}” are due {when}, before students get it back.",
    "STAYS_SCHEDULED": "“{text}” stays scheduled for {when}.",
    "SCHEDULED_TIME_PASSED": "“{text}” was scheduled for {when}, so students get it now.",
    "RETURNS_WITH_WEEK": "Students get “{text}” with its week, which is scheduled for {when}.",
}
DESCRIBED = {"UNPUBLISHES_ITEM": "Students no longer get “{text}”."}
RESTORED = {
    "RESTORES_PUBLISHED": "“{text}” is published again.",
    "RESTORES_UNPUBLISHED": "“{text}” is unpublished: only staff see it.",
    "RESTORES_WITHDRAWN": "“{text}” is withdrawn again.",
    "RESTORES_SCHEDULED": "“{text}” is scheduled for {when} again.",
    "RESTORES_WEEK_TIME": "Week {number} is scheduled for {when} again.",
    "REMOVES_WEEK_TIME": "Week {number} is no longer scheduled.",
    "WAS_OPENED": "Students who have already opened it: at least {count}.",
}
VALUES = {"publication": "the publication"}
