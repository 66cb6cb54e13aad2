"""Errors about files and materials."""

from google.rpc.code_pb2 import Code

ERRORS = {
    # Files and materials
    "TOO_LARGE": (Code.INVALID_ARGUMENT, "A file may have at most 20 MB."),
    "FILE_TOO_LARGE": (Code.INVALID_ARGUMENT, "{file} is larger than {mb} MB, the most a file may have."),
    "FILE_DELETED": (Code.NOT_FOUND, "The file has just been deleted."),
    "FILE_DAMAGED": (
        Code.DATA_LOSS,
        "The file is damaged on the course servers that are running. The administrators get an alert.",
    ),
    "TEXT_TOO_LARGE": (Code.INVALID_ARGUMENT, "A material may have at most 2 MiB of text."),
    "FILE_INCOMPLETE": (Code.FAILED_PRECONDITION, "The file is not complete; upload it again."),
    "FILE_SIZE_WRONG": (
        Code.FAILED_PRECONDITION,
        "The file's size is not that of its chunks; upload it again.",
    ),
    "UPLOAD_STALLED": (Code.UNAVAILABLE, "The upload stalled; nothing was saved."),
    "TOO_MANY_UPLOADS": (Code.RESOURCE_EXHAUSTED, "Many files are being uploaded at the moment."),
    "UPLOADS_PER_HOUR": (
        Code.RESOURCE_EXHAUSTED,
        "You can upload {max} MB within an hour, and {left} MB are left.",
    ),
    "SUBMISSIONS_PER_HOUR": (Code.RESOURCE_EXHAUSTED, "You can hand in {max} times within an hour."),
    "TOO_MANY_EXTRACTIONS": (
        Code.RESOURCE_EXHAUSTED,
        "Many files are being read at the moment; nothing was saved.",
    ),
    "EXTRACTION_RUNNING": (
        Code.RESOURCE_EXHAUSTED,
        "{file} is still being read; nothing was saved yet.",
    ),
    "PREPARING_COPY": (Code.RESOURCE_EXHAUSTED, "{file} is being prepared. Please try again in a minute."),
    "NO_ROOM_FOR_COPY": (
        Code.FAILED_PRECONDITION,
        "The course server's disk has no room to prepare {file}. Please tell an administrator.",
    ),
    "FILE_NOT_CHECKED": (
        Code.FAILED_PRECONDITION,
        "{file} is broken or too large to check for solutions. An instructor has to replace it.",
    ),
    "FILE_NEEDS_APPROVAL": (
        Code.FAILED_PRECONDITION,
        "Nothing was saved, because {file} may give away a secret ({why}). "
        "If students may get it as it is, repeat the request with {sha256} in approved_files.",
    ),
    # Materials
    "MATERIAL_WITHDRAWN": (Code.FAILED_PRECONDITION, "{material} was already withdrawn."),
    "UNPUBLISHED": (
        Code.FAILED_PRECONDITION,
        "{assignment} is not published at the moment. Try again when it is. Saved work is kept.",
    ),
    "CONTENT_GONE": (
        Code.FAILED_PRECONDITION,
        "{item} was cancelled or has another id now. A cancelled item is not kept: add it again.",
    ),
    "WEEK_FULL": (Code.FAILED_PRECONDITION, "A week can have at most {max} items. Use another week."),
    "WEEK_NOT_EMPTY": (Code.FAILED_PRECONDITION, "The week is not empty. Move or delete its items first."),
    "NOTHING_UNPUBLISHED": (
        Code.FAILED_PRECONDITION,
        "The week has nothing unpublished. Add a file or an assignment first.",
    ),
    "DUE_BEFORE_PUBLICATION": (
        Code.FAILED_PRECONDITION,
        "{assignment} would be due before students get it. Change its due date first.",
    ),
    "DUE_BEFORE_SCHEDULE": (
        Code.FAILED_PRECONDITION,
        "The assignment would be due before students get it on {opens}. Choose a later due date, or publish "
        "it earlier.",
    ),
    "NOT_SCHEDULED": (Code.FAILED_PRECONDITION, "{item} was already published or cancelled."),
    "TOO_MANY_SCHEDULED": (
        Code.FAILED_PRECONDITION,
        "At most {max} materials and announcements can be scheduled. Cancel some first.",
    ),
    "NOTHING_TO_REEXTRACT": (
        Code.FAILED_PRECONDITION,
        "{material} was replaced or already has the newest text.",
    ),
}

FIELD_ERRORS = {
    # Files
    "NOT_A_FILE_NAME": "must be a file name without a folder",
    "NOT_UPLOADED": "must be a file that you have uploaded",
    "FILE_TOO_LARGE": "must be at most {max:,} bytes",
    "FILE_UNNAMED": "must name one of the {count} files of {item}",
    "TOO_MANY_FILES": "must be at most {max} with those there, you sent {sent}",
    "TOO_MANY_CHUNKS": "must be cut into at most {max:,} chunks",
    "CHUNK_TOO_LARGE": "must be at most {max:,} bytes",
    "TOO_MANY_SMALL_CHUNKS": "must be at least {min:,} bytes, except for {max:,} smaller ones",
    "NOT_A_CHUNK": "must be a chunk, after the header",
    "NO_HEADER": "must come first",
    "CONTENT_DIFFERS": "is not that of the content that came",
    "CONTENT_TOO_LONG": "is {size:,} bytes, but more came",
    "CONTENT_TOO_SHORT": "is {size:,} bytes, but {received:,} came",
    # Text extraction: complete sentences, which say what to do
    "NO_TEXT": "{file} has no text; if it has scanned pages or pictures of text, send a version with text",
    "TOO_MUCH_TEXT": "{file} has more than {max} MB of text; split it",
    "UNKNOWN_STATE": "must be published, scheduled or unpublished",
    "UNKNOWN_FORMAT": "{file} is not a kind of file I can read; send one of {formats}",
    "PICTURE": "{file} is a picture, and I can only read text; send a document",
    "BROKEN_MEMBER": "{file} contains {member}, which I cannot read; send that file alone to see why",
    "NOT_UTF8": "{file} is not valid UTF-8 text (byte 0x{byte} at position {position}); save it as UTF-8",
    "NOT_TEXT": "{file} is not a text file, despite its name; save it as text, or rename it",
    "NOT_IN_FORMAT": "{file} is not a {format}, despite its name; save it as {format}, or rename it",
    "BROKEN_FILE": "{file} is a broken {format}; open and save it again, or send another format",
    "DAMAGED_CAPTIONS": (
        "{file}, line {line}: expected a start and a later end, such as 00:01:10.000 --> 00:01:15.000. "
        "Damaged captions are skipped; correct the file and send it again"
    ),
    "NOT_CAPTIONS": "must be a VTT or SRT file",
    "BROKEN_ARCHIVE": "{file} is broken; open and save it again, or send another format",
    "ENCRYPTED": "{file} is protected by a password; save it without one",
    "ENCRYPTED_OR_OLD": "{file} is protected by a password, or older than {format}; save it anew",
    "TOO_MANY_PAGES": "{file} has more than {max} pages; split it",
    "TOO_MANY_SLIDES": "{file} has more than {max} slides; split it",
    "TOO_MANY_MEMBERS": "{file} holds more than {max} parts; split it",
    "TOO_LARGE_TO_READ": "{file} is larger than {max} MB, so its text is not read; split it",
    "UNPACKS_TOO_LARGE": "{file} unpacks to more than {max} MB; split it",
    "UNPACKS_TOO_FAR": "{file} unpacks to more than {max} times its size; send another format",
    "XML_ENTITIES": "{file} declares XML entities, which no office program writes; send another format",
    "NESTED_TOO_DEEPLY": "{file} is nested too deeply; send another format",
    "EXTRACTION_FAILED": "{file} could not be read; open and save it again, or send another format",
    "EXTRACTION_TOO_SLOW": "{file} takes too long to read; split it, or send another format",
    "EXTRACTION_TOO_BIG": "{file} needs too much memory to read; split it, or send another format",
}
