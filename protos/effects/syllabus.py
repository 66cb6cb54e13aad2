"""The effects of changing the rules of the course."""

LISTED = {
    "REPLACES_NUMBER_GRADES": "This replaces the grades from {worst} to {best}.",
    "REPLACES_LETTERS": "This replaces the letter grades: {letters}.",
    "REPLACES_LATE_PENALTY": "This replaces the default late penalty.",
    "REPLACES_LATE_DAYS": "Free late days until now: {count}.",
    "REPLACES_REGRADE_DAYS": "Days for regrade requests until now: {count}.",
    "REPLACES_EXTRA_LATE_DAYS": "Extra late days of {student} until now: {count}.",
}
