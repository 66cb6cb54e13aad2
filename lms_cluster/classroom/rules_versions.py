"""The versions of the rules of apply. Every command contains the version by which it is applied."""

from typing import Final

FIRST_RULES_VERSION: Final = 5  # release 0.1.0
SECOND_RULES_VERSION: Final = 8  # release 0.2.0
THIRD_RULES_VERSION: Final = 9  # release 0.3.0
FOURTH_RULES_VERSION: Final = 10  # release 0.4.0
FIFTH_RULES_VERSION: Final = 11  # release 0.5.0
SIXTH_RULES_VERSION: Final = 12  # release 0.6.0
SEVENTH_RULES_VERSION: Final = 13  # release 0.7.0
EIGHTH_RULES_VERSION: Final = 14  # release 0.8.0
NINTH_RULES_VERSION: Final = 15  # release 0.9.0
RULES_VERSION: Final = 16
"""The newest version. The first change of the rules after a release increases it, so that old entries are
replayed by the old rules. A new command or field is such a change: it is proposed only when all nodes know
it."""
PREVIOUS_RULES_VERSION: Final = RULES_VERSION - 1
"""The version of new commands during a rolling upgrade. No node that lacks it may run beside this one."""
PREVIOUS_RELEASE: Final = "0.9.0"
"""The first release that knows PREVIOUS_RULES_VERSION."""

# Each of the following is the first version for which its description holds.

PRIVATE_AUDIT_VERSION: Final = 7
"""The audit log keeps private details from administrators: see `has_private_audit` in `context`."""

DISTINCT_NAMES_VERSION: Final = 8
"""Responses tell people with equal names apart. This is a rule because the history hash covers responses."""
EXACT_GRADES_VERSION: Final = 8
"""Imported grades can have fractions of points."""
ROSTER_LIMIT_VERSION: Final = 8
"""A roster has at most ROSTER_ROWS_MAX rows."""

AFTER_TERM_VERSION: Final = 9
"""Materials and questions record the term in which they were added."""
ARRIVALS_VERSION: Final = 9
"""The first sign-in of a user is recorded."""
ASSISTANTS_VERSION: Final = 9
"""Users can be assistants."""
CHUNK_SESSIONS_VERSION: Final = 9
"""The session of an uploaded chunk is checked."""
CODE_CHOICES_VERSION: Final = 9
"""A choice in a quiz can have several lines."""
CONVERSATIONS_VERSION: Final = 9
"""A question can continue a conversation with the tutor."""
FAIR_POINTS_VERSION: Final = 9
"""Answers move with their choices, unfinished attempts lower no grade, and course totals drop the grades
whose removal helps the student most."""
MADE_TIME_VERSION: Final = 9
"""Work counts at the time at which the student pressed the button."""
SECOND_EXTRACTION_VERSION: Final = 9
"""Nodes use version 2 of the text extraction."""
TEAM_RULES_VERSION: Final = 9
"""Work stays with its team, and extensions apply to the team."""
TYPED_ANSWERS_VERSION: Final = 9
"""A number in a quiz can be a fraction or have an exponent, and a tolerance can be in percent."""
UNSURE_ANSWERS_VERSION: Final = 9
"""The tutor can reply with passages that may help."""

AMBIGUOUS_PARTNER_VERSION: Final = 10
"""An invitation to a team with a name that several students have is refused with that reason."""
COUNTED_ENTRIES_VERSION: Final = 10
"""The entries of a staged import are counted before the whole file is parsed."""
EXACT_LETTERS_VERSION: Final = 10
"""In a quiz's answer, ß differs from ss, and a long dash stands for two hyphens."""
FIXED_UNICODE_VERSION: Final = 10
"""Apply does not depend on the Unicode tables of the interpreter."""
HIDDEN_PARTS_VERSION: Final = 10
"""Nodes use version 3 of the text extraction, which leaves out hidden parts."""
IDENTITIES_VERSION: Final = 10
"""Nobody gets a second account, or that of somebody else. Replaced names are stored for the erasure."""
NAME_FORMS_VERSION: Final = 10
"""An erasure also finds genitives such as "Ann Lees", and East Asian names that are stored with a space."""
PRIVATE_QUESTIONS_VERSION: Final = 10
"""Staff cannot read a question that waits for the tutor, and a reworded question leaves no copy."""
RIGHTS_VERSION: Final = 10
"""Rights are checked when an action takes effect, an account has one owner, and the arrival time of work is
stored."""
NAMED_QUESTION_VERSION: Final = 10
"""A refused change of the kind of a quiz question names the question."""
SHORT_REFUSALS_VERSION: Final = 10
"""A stored refusal shortens what it quotes from the request."""
STANDING_VERSION: Final = 10
"""The state machine recalculates grades after every command."""

DRAFTS_DIGEST_VERSION: Final = 11
"""The release of an assignment returns a digest of its drafts, and can require one."""
LINE_BREAKS_VERSION: Final = 11
"""An answer follows its choice if only spaces and line breaks change, however alike the choices are."""
MAIL_VERSION: Final = 11
"""A change of an e-mail address ends the links that were mailed to the old one."""
MISSING_WORK_VERSION: Final = 11
"""A zero for missing work ends when the work is no longer missing."""
OWN_DIGESTS_VERSION: Final = 11
"""A new file has a private digest: students get that of their own version, by which all nodes find it."""
SELF_NAMED_VERSION: Final = 11
"""An account records that its username was made from a request to join."""
SEPARATE_WORK_VERSION: Final = 11
"""The response to a change of teams names the work of members who have handed in separately."""
UNCLEAR_PARTS_VERSION: Final = 11
"""Nodes use version 4 of the text extraction, which leaves out unclear parts and keeps formulas exact. A
material that loses more parts is reported again."""
WHOLE_MINUTES_VERSION: Final = 11
"""A deadline ends with its minute, and lateness is counted in whole minutes."""

EFFECTS_VERSION: Final = 12
"""A command can require a digest of its effects, and a piece has the digest for saving it."""
EXERCISES_VERSION: Final = 12
"""Tests say which files are the student's. Their result replaces no person's grade of another attempt."""
PROOF_VERSION: Final = 12
"""Neither a claim nor a roster's username gives somebody an account that is in use. A sign-out requires
a new authentication at the provider. People without a password can link another device."""
ENDED_LINKS_VERSION: Final = 12
"""A new password or address ends the account's links. Whoever loses an account loses the links that they
made. After a reset, or if the provider has taken it back, an address opens no account."""
MAIL_CAUSES_VERSION: Final = 12
"""The record of a refused mail says what the server has refused."""
QUIZ_DRAFTS_VERSION: Final = 12
"""Unconfirmed texts count when a quiz closes, the close discards no essay, and essays can be longer."""
CHANGED_ANSWERS_VERSION: Final = 12
"""An answer to a quiz has a revision, and can be changed until the attempt is handed in."""
WAITING_MARKS_VERSION: Final = 12
"""A quiz with one attempt shows no marks before it has closed, unless its first answer has older rules."""
HELD_BEST_VERSION: Final = 12
"""If the best attempt counts, a later one does not replace held work."""
FIRST_CHAT_VERSION: Final = 12
"""An instructor's first chat gets the notifications of an earlier upgrade."""
STORAGE_KEY_VERSION: Final = 12
"""A renamed user keeps the key for their unsent texts."""
PARTNER_NAMES_VERSION: Final = 12
"""A partner's name may have any spelling. With a capital, it is not only the owner of that username."""
STYLES_VERSION: Final = 12
"""Nodes use version 5 of the text extraction, which leaves out what styles hide."""
MARKS_VERSION: Final = 12
"""A grade refers to its comments instead of having them as text."""
MARKED_QUOTES_VERSION: Final = 12
"""A quote of the tutor can be as long as a passage, and has marks."""
SCRIPTS_VERSION: Final = 12
"""Passages follow the words and sentences of Arabic, of Indic scripts and of scripts without spaces."""
PRIVATE_TURNS_VERSION: Final = 12
"""A later turn is private even if its conversation has ended while the tutor answered, as with a new term."""

ATTEMPTS_VERSION: Final = 13
"""Work in progress is an attempt, which can have a time limit. It keeps the answers that come too late."""
CRITERION_NAMES_VERSION: Final = 13
"""The name of a criterion can have colons and commas."""
CORRECTIONS_VERSION: Final = 13
"""Graded work follows a changed maximum, and a piece has the grading of an earlier attempt."""
LARGE_FILES_VERSION: Final = 13
"""A file can have more than 20 MB, and an interrupted upload can continue."""
RETRACTED_QUOTES_VERSION: Final = 13
"""An answer that was on its way cannot bring back a quote that its source has lost."""
STUDY_VERSION: Final = 13
"""A message to the tutor and its reply can have a kind, and the reply next steps. Earlier messages reach
the staff only on request. The text extraction has version 6."""

EXACT_ADJUSTMENTS_VERSION: Final = 14
"""Scaled adjustments and points from tests keep their exact fractions, and the total of scaled work is
rounded once. Parts are scaled even if every total is 0."""
MINI_APP_VERSION: Final = 14
"""A Telegram chat can open sessions for the Mini App, which end with its own."""
CAPTIONS_VERSION: Final = 14
"""A recording can have captions. A new version of a material can keep files that a colleague has uploaded."""
KEPT_PARTS_VERSION: Final = 14
"""A new total for a piece keeps the points of its parts."""
LONG_POSTS_VERSION: Final = 14
"""A first post, its wording in the FAQ, and a student's reply can have more than 2,000 characters."""
FAQ_MODERATION_VERSION: Final = 14
"""Moderation can add a thread to the FAQ, and remove it."""
LATE_STEPS_VERSION: Final = 14
"""A late penalty can have steps, and the course a default. An empty policy means no penalty."""
REGISTERS_VERSION: Final = 14
"""Attendance has registers, and a meeting can be entered for an earlier day. Excusing students is an
effect of grading it."""
SCALES_VERSION: Final = 14
"""A scale can have more letters and longer names, and a rule can count passes or set a floor."""
SHEETS_VERSION: Final = 14
"""The text of attached sheets is stored and indexed. The text extraction has version 7."""
POLL_KEYS_VERSION: Final = 14
"""A poll follows the corrected key of its quiz."""
UNREAD_PARTS_VERSION: Final = 14
"""A grader's position is stored. Points for undecided parts are an effect of saving the whole."""
RESIT_REMINDERS_VERSION: Final = 14
"""A student who cannot gain from a resit is not reminded of it."""
KEPT_REASONS_VERSION: Final = 14
"""An upgrade takes zeros as ones for missing work only if the former rules stored no reason for them."""

ASSIGNMENT_GROUPS_VERSION: Final = 15
"""An assignment names its group in the course total, or the work whose resit it is. A group can drop more
grades than it has so far."""
TYPED_CRITERIA_VERSION: Final = 15
"""A typed total corrects the one criterion that can explain it. A piece says how much of its adjustment lies
within its parts."""
EXPECTATIONS_VERSION: Final = 15
"""Changes of a student's enrolment are recorded. A meeting expects the students of its day. Ratings, reviews
and messages about outstanding work follow what is expected of each student."""
CODE_PAGES_VERSION: Final = 15
"""The text extraction has version 8, which reads the code pages of Windows."""
UNDO_VERSION: Final = 15
"""Staff get a report of each write, and can undo some. One that changes nothing notifies nobody."""
PUBLICATION_VERSION: Final = 15
"""A published item can be unpublished, and a withdrawn one restored. Staff can set the teams and extensions
of an unpublished assignment."""
MODEL_CONTEXT_VERSION: Final = 15
"""A model explains tasks too, and by default if an instructor says so. It gets the student's latest turns, so
they are told again."""
STAFF_OUTCOMES_VERSION: Final = 15
"""Words that are erased or taken back also leave the tutor's answers in the stored responses to staff."""

MAC_ROMAN_VERSION: Final = 16
"""The text extraction has version 9, which takes chardet's guess as it is, and also reads Mac Roman."""
GATE_VERSION: Final = 16
"""The yes to a file with findings is stored. A scheduled item or a week's material without it is held."""
RELEASED_ZEROS_VERSION: Final = 16
"""The release of an assignment, and the close of a quiz without essays, give the zeros for missing work."""
KEPT_CRITERIA_VERSION: Final = 16
"""A grade keeps the scores of its criteria, also if they do not add up to its points."""
TEAM_CORRECTIONS_VERSION: Final = 16
"""A change of a graded piece is for all members of its team, who keep their differences."""
MERGED_IMPORTS_VERSION: Final = 16
"""An imported row changes only what differs from the version that it was exported from."""
SCORED_AS_ANSWERED_VERSION: Final = 16
"""An answered question cannot be replaced. An answer can earn partial credit, and be a rounded fraction."""
GROUP_CHOICE_VERSION: Final = 16
"""Graded work has a group, or the choice that it does not count, and keeps that while it is withdrawn. A
resit leaves the group of its first try."""
CALCULATIONS_VERSION: Final = 16
"""Grades from attendance, peer reviews and ratings follow their sources. Staff can give work a reviewer."""
LATE_HOLD_VERSION: Final = 16
"""Late work is held after a solution, and after a released grade of its student or their team. Staff can
allow a late attempt although the student has attempts left."""
OWNERS_VERSION: Final = 16
"""A request to join gets an existing account only with its student number, or with its confirmation code.
A roster disables the students whom it marks as dropped."""
COUNTED_ATTEMPT_VERSION: Final = 16
"""Staff can let an earlier attempt count."""
IDENTICAL_WORK_VERSION: Final = 16
"""Identical work of different students is an effect of releasing its grade."""
CHECKED_PAPERS_VERSION: Final = 16
"""The grade of a scanned paper with a doubtful page is released only after somebody has checked it."""
PAUSED_FORUM_VERSION: Final = 16
"""While a student's time limit runs, they write nothing that the class reads."""
SHOWN_FIRST_VERSION: Final = 16
"""A text enters the FAQ only if the command has the digest of a preview with that text. Correcting or
endorsing the tutor's answer adds no entry."""
TERM_SOLUTIONS_VERSION: Final = 16
"""A new term hides the solutions in materials, assignments and the FAQ from the new class."""
RETRACTIONS_VERSION: Final = 16
"""Each edit and each hiding is recorded for clients that keep copies. A published material that is moved into
a scheduled week waits for that week."""
EXTENSION_OUTCOME_VERSION: Final = 16
"""An extension says who keeps a later date, and its response names the teammates who get it."""
REOPENED_THREADS_VERSION: Final = 16
"""A class thread waits for staff again when its asker writes after their answer."""
POSSIBLE_SCHEDULES_VERSION: Final = 16
"""No command lets an assignment be due before the time for which it, or its week, is scheduled."""
REPLACED_FILES_VERSION: Final = 16
"""An undo brings back the earlier content of a material, and the earlier files of an assignment."""
RETURNING_WORK_VERSION: Final = 16
"""An assignment that students have had is announced as open, and not as new, when it is published again."""
MODULES_VERSION: Final = 16
"""A runner names the Python modules of each environment."""
LTI_VERSION: Final = 16
"""The university's LMS can be connected."""
FULL_WEEK_VERSION: Final = 16
"""A write can be undone for its seven days, however many log entries follow it."""
