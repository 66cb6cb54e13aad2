"""The effects of changing assignments and due dates."""

from protos.effects.kind import EffectKind

LISTED = {
    "HAS_SEEN_PEER_WORK": "{student} or a teammate has already seen other students' work in the peer review.",
    "CHANGES_UNIT": (
        "Question {number} gets another unit. The answers so far are not converted, so a converted number "
        "makes them wrong."
    ),
    "REPLACES_EXTENSION": "This replaces the due date of {student}: {when}.",
    "SHORTENS_EXTENSION": "{student} has until {when}, and your date is earlier.",
    "REPLACES_SECTION_DUE": "This replaces the due date of {section}: {when}.",
    "GETS_LATE_PENALTY": "The course has a default late penalty for new assignments.",
}
DESCRIBED = {
    "EXTENDS_FOR": "Students who get the new date: {count}.",
    "KEEPS_LATER_DATE": "{student} keeps a later date: {when}",
    "USED_ATTEMPTS": "Attempts of {student} so far: {count}.",
    "CLASS_DUE": EffectKind("{assignment} is due {when} for the class.", is_starting_point=True),
    "CHANGED_ASSIGNMENT": EffectKind("{assignment} was changed by {author}.", is_stored_value=True),
    "MAKES_LATE": "The work of {student} becomes late.",
    "HAS_WORK": "Students have handed in work for {assignment}.",
}
