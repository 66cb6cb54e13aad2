"""The grades of the class: imports, course totals and statistics."""
