"""What the undoing of grades, releases and attendance restores."""

RESTORED = {
    "SAW_RELEASED_GRADES": "Students who have already seen their grade, as far as we know: {count}.",
    "RESTORES_NO_GRADE": "{student} has no grade for {assignment} again.",
    "RESTORES_DRAFT_GRADE": "{student} has the draft grade {points} / {points_max} for {assignment} again.",
    "RESTORES_RELEASED_GRADE": ("{student} sees the grade {points} / {points_max} for {assignment} again."),
    "RESTORES_DRAFT_EXCUSE": "{student} is excused from {assignment} again, as a draft grade.",
    "RESTORES_RELEASED_EXCUSE": "{student} is excused from {assignment} again.",
    "RESTORES_NO_GRADES": "Students who have no grade for {assignment} again: {count}.",
    "RESTORES_DRAFT_GRADES": "Students who have their draft grade for {assignment} again: {count}.",
    "RESTORES_RELEASED_GRADES": "Students who have their released grade for {assignment} again: {count}.",
    "RESTORES_UNSAVED_GRADING": "The comments on {submission} are as before you saved.",
    "RESTORES_FINAL_GRADE": "{student} has the final grade {text} again.",
    "REMOVES_FINAL_GRADE": "{student} has the calculated final grade again.",
    "RESTORES_PRESENT": "{student} is present at {meeting} again.",
    "RESTORES_ABSENT": "{student} is absent from {meeting} again.",
    "RESTORES_EXCUSED": "{student} is excused from {meeting} again.",
    "RESTORES_NO_STATUS": "The status that you set for {student} at {meeting} is removed.",
    "RESTORES_ADVANCE_EXCUSE": "{student} is excused for that day again.",
    "REMOVES_ADVANCE_EXCUSE": "{student} is no longer excused for that day.",
}
VALUES = {
    "grade": "the grade",
    "graded_parts": "the grading of this work",
    "working_copy": "the grading of this work",
    "final_grade": "the final grade",
    "attendance": "the attendance",
    "advance_excuse": "the excuse",
}
