"""Bugs in the marks of grades."""

from tests.mutants.mutant import Mutant

_MODEL = "tests/lms_cluster/classroom/marks_model/test_marks.py"

MARKS = (
    Mutant(
        "lms_cluster/classroom/standing/stored_grades.py",
        "row.files_from or row.version - 1",
        "row.version - 1",
        "a recalculated penalty releases the marks of a draft",
        _MODEL,
    ),
    Mutant(
        "lms_cluster/classroom/grading/changed_marks.py",
        "min(given + after - before,",
        "min(after,",
        "repricing drops the adjustment",
        _MODEL,
    ),
    Mutant(
        "lms_cluster/classroom/gradebook/grade_import.py",
        "feedback = own_part(feedback, marking.message())",
        "pass",
        "an import doubles the lines for the marks",
        _MODEL,
    ),
    Mutant(
        "lms_cluster/classroom/privacy/export.py",
        "FeedbackFile, GradeMark, MissedInTests)",
        "FeedbackFile, MissedInTests)",
        "the export has the marks of a draft",
        _MODEL,
    ),
)
