"""The settings of a course and its items, each declared once.

A setting such as an assignment's number of attempts appears in many places: as an option of several commands,
in their forms, on cards, in `course.toml`, in exports and in the manual. If each place had its own code, one
would be forgotten.

So each setting is declared once, as a `Setting`. It has a name, its texts, the path of its field in a data
class such as `AssignmentContent`, and a *kind*, which knows how to parse, show and export such a value. A
`SettingTable` holds the settings of one data class, and all those places loop over the table. A new setting
also needs its field in `protos/lms/` and in the nodes' table; TUTORIAL.md lists the steps.

An assignment's group is such a setting, but the nodes store it only in the definition of the course total. So
a change names the group only if it moves the assignment, and a sync sets it in its step for the weights. New
work gets the group that fits (`replies/total_group.py`), and new weights place the work that they leave out
(`commands/gradebook/left_out_work.py`). The bot asks only if no group fits.

A rule between settings, such as a rubric that decides the points, is not part of the table. The nodes enforce
it, and the bot checks it only to point out the field early.
"""
