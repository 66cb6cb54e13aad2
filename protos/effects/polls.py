"""The effects of attendance."""

LISTED = {
    "KEEPS_ATTENDANCE_GRADES": "These grades were entered by hand, and stay as they are: {students}.",
    "GRADES_ATTENDANCE": "Students who get a new draft grade: {count}.",
    "EXCUSES_ATTENDANCE": (
        "Of these, excused instead of graded: {count}. No attendance was taken for their section, or they "
        "were excused from every meeting."
    ),
}
