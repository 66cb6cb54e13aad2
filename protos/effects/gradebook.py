"""The effects of changing the course total."""

LISTED = {
    "REPLACES_WEIGHTS": "This replaces the course total: {groups}.",
    "REPLACES_TOTAL_RULES": "Rules of the course total until now: {count}.",
    "REPLACES_FINAL_GRADE": "This replaces the final grade of {student}: {text}",
}
