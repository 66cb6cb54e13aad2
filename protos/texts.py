"""The English texts of nodes that clients can translate, by reason. protos/errors/ has those of errors.

The names in braces are the keys of Text.metadata, or of UNSENT_VALUES.
"""

from collections import Counter
from collections.abc import Mapping

from protos import effects, phrases
from protos.shared import fixed_unicode

UNSENT_VALUES: Mapping[str, str] = {"it": "It"}
"""Text.metadata leaves these out. A client can put the title of the assignment in the place of "It"."""

TEXTS: Mapping[str, str] = {
    **{reason: kind.sentence for reason, kind in effects.KINDS.items()},
    **effects.FINAL,
    # Alarms of a node
    "DISK_STALLED": "the disk does not answer: nothing is acknowledged here",
    "UNSYNCED": (
        "this node is new, lost its disk, or has an older copy of its data: it neither votes nor counts "
        "until the others have given it the log"
    ),
    "DIVERGED": (
        "WRITES ARE LOST: this node has confirmed writes that the leader lacks. They begin at entry {index} "
        "or earlier. It keeps them and serves no requests. Do not delete its data folder: see “Lost writes” "
        "in the manual for operators"
    ),
    "DISK_ALMOST_FULL": (
        "the disk is almost full (less than {size} MiB are free): this node takes no writes until there is "
        "room"
    ),
    "BUCKET_FAILS": (
        "cannot use the bucket ({cause}), so uploads and downloads fail: check its server, and [bucket] in "
        "cluster.toml"
    ),
    "BUCKET_SHARED": (
        "another copy of this course may use the bucket, so nothing is deleted there, not even by an "
        "erasure: if that copy is gone for good, run lmsctl move-files --to bucket --only-copy"
    ),
    "VERSIONS_KEPT": (
        "cannot delete old versions in the bucket ({cause}), so erased files can still be read there: allow "
        "the key s3:ListBucketVersions and s3:DeleteObjectVersion, and remove any object lock"
    ),
    "OBJECTS_LOST": (
        "objects in the bucket are missing or damaged, and the node's log names them: see “Lost objects” in "
        "the manual for operators"
    ),
    "HISTORY_DIFFERS": "the history up to {index} differs from that of {nodes}, a majority",
    "HISTORIES_DIFFER": "{nodes} made something else of the log up to {index} than this node did",
    "CLOCK_AHEAD": (
        "the clock is {seconds} s ahead of that of {nodes}: correct it. If it is off by more than "
        "{max} s, this node accepts no writes"
    ),
    "CLOCK_BEHIND": (
        "the clock is {seconds} s behind that of {nodes}: correct it. If it is off by more than "
        "{max} s, this node accepts no writes"
    ),
    "TIME_AHEAD": (
        "the classroom's time is {minutes} min ahead of the clocks, so work is marked late too early: run "
        "lmsctl reset-time"
    ),
    # Other problems of a cluster. Most of them follow the name of a node or of the tutor.
    "NO_LEADER": "no node leads: a majority of the voters must run and reach each other",
    "NO_NODE_ANSWERS": "no node answers, so nothing can be read or saved",
    "NO_ANSWER": "does not answer",
    "RELEASE_TOO_OLD": "runs an older release than the cluster, so it gets no data: upgrade it",
    "TOO_OLD_FOR_BOT": "runs a release that is too old for this bot: upgrade it to {release} or later",
    "SOLUTION_WAITS": (
        "a scheduled solution is on hold, and instructors are not notified until all nodes are upgraded: "
        "ask them to open /scheduled"
    ),
    "NOT_REPLICATING": "does not answer the leader",
    "NO_BACKUP": ("no backup has reached another machine since {date}: see docs/operators/backups.md"),
    "WEB_UNREACHABLE": "students cannot open the course ({cause}): check nginx and the firewall",
    "WEB_CERTIFICATE_REFUSED": (
        "students cannot open the course ({cause}): give nginx a valid certificate for this name, with its "
        "whole chain, from an authority that browsers and this machine trust"
    ),
    "WEB_FAILS": "students cannot open the course ({url} answers with error {status}): start the web chat",
    "WEB_DISK_FULL": "the disk of the web chat at {url} is full: free some space",
    "WEB_CERTIFICATE_EXPIRES": "the certificate of {url} expires on {date}: renew it",
    "FILES_REPAIRED": "files were missing or damaged, and were copied from other nodes: check this disk",
    "FILES_DAMAGED": (
        "files are missing or damaged, and no node that answers has them: start all nodes. The log names "
        "the files"
    ),
    "CONVERTING": "{size} MiB of files are being moved out of classroom.db: {percent} percent done",
    "NO_ROOM_TO_CONVERT": (
        "moving the files out of classroom.db needs {size} MiB of free space for a while: make room. Until "
        "then they stay where they are"
    ),
    "DISK_LOW": "less than {size} MiB of the disk are free: make room before the node refuses writes",
    "DISK_FILLING": (
        "the disk has filled by {used} MiB within two weeks, and only {free} MiB are free: make room before "
        "the next due date"
    ),
    "SUBJECTS_CHANGED": (
        "people who cannot sign in because their university account has a new id: {count}. If the "
        "university has changed everybody's id, type /reconnect"
    ),
    "CLIENT_SECRET_REFUSED": (
        "the sign-in provider refuses the client secret, which may have expired: put a new one into "
        "secret_file of [sign_in] on all nodes, and restart them"
    ),
    "PUSH_NO_REPLY": "notifications to devices are not sent ({details}): check the firewall and https_proxy",
    "PUSH_REFUSED": "refuses notifications to devices ({reply}): check web_url and the clocks of the nodes",
    "LTI_NO_REPLY": "The LMS cannot be reached: {details}.",
    "LTI_NO_TOKEN": "The LMS does not accept Homeroom's key (HTTP {status}). Ask its administrator.",
    "LTI_REFUSED": "The LMS answers with an error (HTTP {status}).",
    "LTI_BAD_REPLY": "The answer of the LMS is incomplete or invalid.",
    "LTI_NO_SERVICE": (
        "The LMS does not allow this. Ask its administrator, and then open the link in the LMS again."
    ),
    "LTI_SCORE_REFUSED": (
        "The LMS refuses them (HTTP {status}). Check that the students are in its course, and that the "
        "column is published and not locked."
    ),
    "LTI_NO_TOTAL": "The students have no total now. Grade or excuse their missing work, and release it.",
    "LTI_NOT_LINKED": (
        "The students are not linked yet. They can sign in here, then open the link in the LMS."
    ),
    "LTI_UNMATCHED": (
        "Members of the LMS who are not linked to an account: {count}. They can sign in here, then open the "
        "link there."
    ),
    "LTI_TOO_MANY_MEMBERS": "The course in the LMS has more than {max} members, which is the limit.",
    "LTI_TOO_MANY_DROPPED": (
        "The LMS no longer lists {count} of the people here. That may be a mistake, so nobody was disabled."
    ),
    "MAIL_NAME": "the name {host} is unknown: check server in [mail]",
    "MAIL_PORT": "{host} refuses connections on port {port}: check the port, which is usually 587 or 465",
    "MAIL_NO_REPLY": "{server} does not answer: check the port, and whether a firewall is in the way",
    "MAIL_NO_GREETING": (
        '{server} sends no greeting: check the port. If it uses TLS from the start, set tls = "implicit"'
    ),
    "MAIL_NOT_IMPLICIT": '{server} does not use TLS from the start: set tls = "starttls"',
    "MAIL_NO_STARTTLS": "{server} offers no TLS, so nothing is sent: use port 587 or 465",
    "MAIL_TLS": "TLS with {server} fails ({details})",
    "MAIL_CERTIFICATE": (
        "the certificate of {server} is not valid ({details}): use the name in the certificate, and set "
        "ca_file if a private authority has issued it"
    ),
    "MAIL_FILE": "a file of [mail] cannot be used: {details}",
    "MAIL_NEEDS_USER": "{server} needs a sign-in: set user and password_file",
    "MAIL_NO_SIGN_IN": "{server} offers no sign-in with a password: remove user and password_file",
    "MAIL_PASSWORD": "{server} refuses the user or the password ({reply}): check user and password_file",
    "MAIL_SENDER": "{server} refuses the sender {sender} ({reply}): check from and user",
    "MAIL_REFUSED": "{server} accepts no mail now ({reply})",
    "MAIL_PASSWORDS_OFF": (
        "{server} refuses every login with a password ({reply}), so a new password does not help: for "
        "Microsoft 365, replace password_file by token_url, client_id and secret_file; see "
        "docs/operators/mail.md"
    ),
    "MAIL_NO_OAUTH": "{server} offers no login with XOAUTH2: check server, or use password_file",
    "MAIL_NO_TOKEN": "token_url gives no token for the login ({details})",
    "MAIL_CLIENT": (
        "token_url refuses the login ({reply}): check its tenant, client_id and scope, and that secret_file "
        "has the secret's value, not its ID"
    ),
    "MAIL_SECRET_EXPIRED": (
        "the client secret has expired: put a new one into secret_file of [mail] on every node"
    ),
    "MAIL_TOKEN_REFUSED": (
        "{server} refuses the login with the token ({reply}): the application needs SMTP.SendAsApp and "
        "access to the mailbox, and the mailbox needs SMTP AUTH; see docs/operators/mail.md"
    ),
    "MAIL_RATE": (
        "{server} limits the rate of mails ({reply}): the rest is sent later. If this lasts, ask for a "
        "higher limit"
    ),
    "MAIL_CONTENT": (
        "the server refuses the content of some mails ({reply}), which are repeated for {days} days: ask its"
        " operator to let them through the filter"
    ),
    "MAIL_GIVEN_UP": (
        "some invitations were refused for days and are no longer repeated: /status shows for whom, and "
        "/mailinvite sends new ones"
    ),
    "MAIL_RECIPIENT": (
        "the server refuses some recipients ({reply}), whose mails are repeated for {days} days: /status "
        "shows their addresses"
    ),
    "MAIL_UNDELIVERED": (
        "the server has not accepted some mails ({reply}), which are repeated for {days} days: /status shows "
        "for whom"
    ),
    "MAIL_NOT_CONFIGURED": (
        "the leader {node} has no [mail] in its cluster.toml: add it, or mail is turned off within an hour"
    ),
    "CERTIFICATE_EXPIRES": "the certificate expires on {date}: renew it with lmsctl certificates",
    "CERTIFICATE_EXPIRED": (
        "the certificate expired on {date}, so new connections fail: renew it with lmsctl certificates"
    ),
    "AUTHORITY_EXPIRES": (
        "the certificate authority (ca.crt) expires on {date}: renew it with lmsctl certificates"
    ),
    "AUTHORITY_EXPIRED": (
        "the certificate authority (ca.crt) expired on {date}, so new connections fail: renew it with lmsctl "
        "certificates"
    ),
    "PEER_CERTIFICATE_EXPIRED": (
        "cannot be reached, because its certificate has expired: renew it with lmsctl certificates"
    ),
    "PEER_CERTIFICATE_EARLY": "cannot be reached, because its certificate is not valid yet: check the clocks",
    "PEER_CERTIFICATE_FOREIGN": (
        "cannot be reached, because its certificate is for another cluster or address: copy the files that "
        "lmsctl certificates writes"
    ),
    # Facts about an assignment
    "OPENS": "{it} opens {when}.",
    "CLOSED": "{it} closed {when}.",
    "OPEN": "{it} is open.",
    "DUE": "{it} is due {when}.",
    "WAS_DUE": "{it} was due {when}.",
    "DUE_EXTENDED": "{it} is due {when} for you, and {everybodys} for everybody else.",
    "WAS_DUE_EXTENDED": "{it} was due {when} for you, and {everybodys} for everybody else.",
    "DUE_IN_SECTION": "{it} is due {when} for you, the date of section {section}.",
    "WAS_DUE_IN_SECTION": "{it} was due {when} for you, the date of section {section}.",
    "LATE_WORK": "{it} takes late work without a time limit.",
    "LATE_WORK_UNTIL": "{it} takes late work until {when}.",
    "NO_LATE_WORK": "{it} takes no late work.",
    "NO_PENALTY": "Lateness costs no points.",
    "PENALTY_HOUR": "Lateness costs {percent} % of the points for each hour begun.",
    "PENALTY_DAY": "Lateness costs {percent} % of the points for each day begun.",
    "PENALTY_WEEK": "Lateness costs {percent} % of the points for each week begun.",
    "PENALTY_HOURS": "Lateness costs {percent} % of the points for each {count} hours begun.",
    "PENALTY_MINUTES": "Lateness costs {percent} % of the points for each {count} minutes begun.",
    "PENALTY_AT_ONCE": "Late work loses {percent} % of the points.",
    "PENALTY_AFTER_MINUTES": "Work that is more than {count} min late loses {percent} % in all.",
    "PENALTY_AFTER_HOUR": "Work that is more than an hour late loses {percent} % in all.",
    "PENALTY_AFTER_HOURS": "Work that is more than {count} hours late loses {percent} % in all.",
    "PENALTY_AFTER_DAY": "Work that is more than a day late loses {percent} % in all.",
    "PENALTY_AFTER_DAYS": "Work that is more than {count} days late loses {percent} % in all.",
    "PENALTY_MINIMUM": "Lateness alone takes no grade below {minimum} % of the points.",
    "POINT": "{it} is worth 1 point.",
    "POINTS": "{it} is worth {points} points.",
    "RUBRIC": "{it} is graded by {rubric}.",
    "NO_RUBRIC": "{it} has no rubric.",
    "ONE_ATTEMPT": "{it} can be handed in once.",
    "ANY_ATTEMPTS": "{it} can be handed in any number of times; the newest attempt is graded.",
    "ATTEMPTS": "{it} can be handed in {count} times; the newest attempt is graded.",
    "FINAL_GRADE": "After its grade is released, it cannot be handed in again.",
    "ATTEMPTS_LEFT": "Attempts left for you: {count}.",
    "BEST_OF_ATTEMPTS": "{it} can be handed in {count} times; the best attempt counts.",
    "BEST_OF_ANY_ATTEMPTS": "{it} can be handed in any number of times; the best attempt counts.",
    "TAKES_PLACE": "{it} takes place {when}, on paper. Nothing is handed in here.",
    "TOOK_PLACE": "{it} took place {when}, on paper. Nothing is handed in here.",
    "NO_LATE_DAYS_HERE": "Free late days cannot be spent on it.",
    "LATE_DAYS_FIRST": "Free late days are spent before the penalty begins, at most {count}.",
    "LATE_DAYS_USABLE": "Free late days are spent before the penalty begins. You can spend {count} on it.",
    # Details of audit records
    "DISABLED": "disabled",
    "ENABLED": "enabled",
    "JOINED_TEAM": "joined",
    "LEFT_TEAM": "left",
    "EXTENDED": "{assignment} for {username}",
    "GRADED": "{points} of {points_max}",
    "GRADED_AND_RELEASED": "{points} of {points_max}, released",
    "RELEASED": "{count} released",
    "UNDONE": "entry {entries}: {action}",
    # No assignment answers the question
    "NO_SUCH_ASSIGNMENT": "There is no assignment {assignment}.",
    "NO_ASSIGNMENT_FITS": "I found no such assignment or quiz.",
    "NOTHING_DUE": "No assignment is due at the moment.",
}

ACTIONS: Mapping[str, str] = {
    **phrases.ACTIONS,
    # Neither a command nor a Get
    "watch_raft": "watch the nodes",
    "see_behind": "see who is falling behind",
    "change_role": "change roles",
    "dismiss_gap": "dismiss gaps in the materials",
}

WORDS: Mapping[str, Mapping[str, str]] = {
    "action": ACTIONS,
    "changed": effects.VALUES,
    "it": {"It": "It"},
    "way_on": {
        "edit": "edit it if needed",
        "grades": "use /hidegrades or /release instead, or change or clear draft grades in the gradebook",
    },
    "role": {
        "student": "a student",
        "instructor": "an instructor",
        "administrator": "an administrator",
        "assistant": "an assistant",
    },
    "roles": {
        "student": "students",
        "instructor": "instructors",
        "administrator": "administrators",
        "student, instructor": "students and instructors",
        "instructor, administrator": "instructors and administrators",
    },
    "kind": {
        **{noun: noun for noun in phrases.NOUNS},
        "audit": "audit record",
        "file": "file",
        "gap": "gap with the question",
        "grade": "grade of",
        "regrade": "regrade request",
        "review": "review",
        "tutoring": "tutor's policy",
        "weights": "definition of the course total",
    },
}
"""The English words for metadata that is an identifier, by the key of the metadata."""

_LETTERS = str.maketrans({"ø": "o", "ł": "l", "đ": "d", "ı": "i", "æ": "ae", "œ": "oe", "þ": "th", "ð": "d"})
_WORD = fixed_unicode.Pattern(r"\w+")
_UMLAUTS = str.maketrans({"ä": "ae", "ö": "oe", "ü": "ue"})


def without_umlauts(text: str) -> str:
    """The text in lower case, as typed on keyboards that lack these letters: "mueller" for "Müller"."""
    return fixed_unicode.normalize("NFC", fixed_unicode.lower(text)).translate(_UMLAUTS)


def search_words(text: str) -> list[str]:
    """The words of a name as people type them: "jonsdottir", "mei" and "ling" for "Jónsdóttir, Mei-Ling"."""
    letters = fixed_unicode.normalize("NFKD", fixed_unicode.casefold(text)).translate(_LETTERS)
    return _WORD.findall(fixed_unicode.without_combining_marks(letters))


def is_same_name(one: str, other: str) -> bool:
    """Whether the names differ at most in accents, umlauts, the order of words, and words that one leaves
    out. Apply uses this, so a change needs a new version of the rules."""
    for names in (one, other), (without_umlauts(one), without_umlauts(other)):
        first, second = (Counter(search_words(name)) for name in names)  # Yang Yang is not Yang Li
        if first <= second or second <= first:
            return True
    return False
