"""The effects of correcting scanned exams."""

LISTED = {
    "REPLACES_PAPER": "{student} has a paper already. That one loses its student, and keeps its grading.",
    "TAKES_PAPER_BACK": (
        "{student} may have seen the paper and its grade, and loses both. Release the grade again for the "
        "right student."
    ),
    "RELEASES_UNCHECKED_PAPER": (
        "Nobody has checked the scan of {student}, which may have a page of another student. "
        "Look at it under Scans first."
    ),
    "DELETES_MARKED_PAPER": "The paper that is deleted has points or comments, which are deleted too.",
}
