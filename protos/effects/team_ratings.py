"""The effects of the ratings of teammates."""

LISTED = {
    "GRADES_RATINGS": "Students who get a new draft grade: {count}.",
    "LEAVES_OUT_RATINGS": (
        "Grades that do not include the ratings of teammates: {count}. To include them, first open /ratings."
    ),
}
