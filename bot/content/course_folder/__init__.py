"""The course as a folder: makes the course match one, and exports it. /sync and `homeroom sync` share it.

`contents` and the modules `folder_*` read what a folder says. `plan` and `plan_*` compare it with the course.
`choices` has the folders that are chosen for students, and `screening` holds back files in them by their
`names` and `places`. `identity` decides which item an entry stands for. `questions`, `summary` and `report`
show a plan.
"""
