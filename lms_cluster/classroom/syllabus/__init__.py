"""The rules of a course as a whole: late days and letter grades."""
