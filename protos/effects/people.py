"""The effects of changing accounts and the class list."""

LISTED = {
    "SKIPS_USED_ACCOUNT": "The account of {student} is in use, so the request for it is not approved.",
    "RETURNS_BY_NAME": (
        "Are these past students back ({count})? No student number shows it: {students}. They get the old "
        "account with its work. If one is somebody else, cancel and give them another user name."
    ),
    "DROPS_STUDENTS": "These students have dropped the course, and are disabled ({count}): {students}.",
    "KEEPS_REST_OF_IMPORT": "Only the dropped students return. Other changes of the import stay.",
    "DOUBTS_ADDRESSES": (
        "These addresses may be a namesake's, and get no mail until you send /mailinvite NAME ({count}): "
        "{students}."
    ),
    "OPENS_RESTORED_ADDRESSES": (
        "The course was restored. With this import, the addresses in the file open their accounts again. "
        "First /disable those who were disabled after the backup."
    ),
    "OPENS_RESTORED_CONNECTIONS": (
        "The course was restored. This lets in the university accounts of the backup, also those that were "
        "disconnected or disabled later. First repeat those /resetpassword and /disable."
    ),
    "SKIPS_REVOKED_REQUEST": "{request} is from before a restore and is not approved. They must ask again.",
}
DESCRIBED = {
    "FOR_PERSON": "It concerns {name} ({username}), {role}.",
    "ERASES_WORK": "Submissions that are erased: {count}.",
}
