"""The SQL of the released steps, in their order."""

from typing import Final

CHATS: Final = """
CREATE TABLE chat (
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    token TEXT NOT NULL DEFAULT '',
    username TEXT NOT NULL DEFAULT '',
    role TEXT NOT NULL DEFAULT 'anyone',
    state TEXT NOT NULL DEFAULT '{}',
    PRIMARY KEY (adapter, chat)
) WITHOUT ROWID;
CREATE TABLE on_reply (
    number INTEGER PRIMARY KEY,
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    message TEXT NOT NULL,
    begun TEXT NOT NULL,
    UNIQUE (adapter, chat, message)
);
CREATE TABLE sent_file (
    number INTEGER PRIMARY KEY,
    adapter TEXT NOT NULL,
    key TEXT NOT NULL,
    file_id TEXT NOT NULL,
    UNIQUE (adapter, key)
);
CREATE TABLE told (
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    username TEXT NOT NULL,
    cursor TEXT NOT NULL,
    ahead TEXT NOT NULL,
    PRIMARY KEY (adapter, chat, username)
) WITHOUT ROWID;
"""

TOPICS: Final = """
CREATE TABLE topic (
    number INTEGER PRIMARY KEY,
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    id TEXT NOT NULL,
    thread INTEGER NOT NULL,
    UNIQUE (adapter, chat, id)
);
CREATE TABLE saved (
    number INTEGER PRIMARY KEY,
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    message TEXT NOT NULL,
    UNIQUE (adapter, chat, message)
);
CREATE TABLE overview (
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    week TEXT NOT NULL,
    PRIMARY KEY (adapter, chat)
) WITHOUT ROWID;
"""

ALERTS_AND_ERASURES: Final = """
CREATE TABLE alert (adapter TEXT NOT NULL, chat TEXT NOT NULL, problem BLOB NOT NULL);
CREATE INDEX chat_joining ON chat (adapter) WHERE json_extract(state, '$.join_token') != '';
CREATE TABLE download (
    path TEXT PRIMARY KEY,
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    username TEXT NOT NULL
);
CREATE TABLE erasure (one INTEGER PRIMARY KEY, time_ms INTEGER NOT NULL);
CREATE TABLE unfinished (
    number INTEGER PRIMARY KEY,
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    username TEXT NOT NULL,
    messages TEXT NOT NULL,
    reply TEXT NOT NULL,
    UNIQUE (adapter, chat, messages)
);
"""

WEB_CHAT_AND_STANDBY: Final = """
CREATE TABLE message (
    id INTEGER PRIMARY KEY,
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    username TEXT NOT NULL,
    document TEXT NOT NULL
);
CREATE INDEX message_chat ON message (adapter, chat, id, username);
CREATE INDEX message_username ON message (username);
CREATE TABLE kept_file (
    key TEXT PRIMARY KEY,
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    username TEXT NOT NULL,
    name TEXT NOT NULL,
    media_type TEXT NOT NULL,
    size INTEGER NOT NULL,
    photo INTEGER NOT NULL,
    kept_at REAL NOT NULL
);
CREATE INDEX kept_file_username ON kept_file (username);
CREATE TABLE browser (
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    username TEXT NOT NULL,
    cookie TEXT NOT NULL UNIQUE,
    next_cookie TEXT UNIQUE,
    issued_for TEXT NOT NULL,
    issued_at REAL NOT NULL,
    used_at REAL NOT NULL,
    PRIMARY KEY (adapter, chat)
) WITHOUT ROWID;
CREATE TABLE browser_record (
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    issued_for TEXT NOT NULL,
    issued_at REAL NOT NULL,
    key BLOB NOT NULL,
    sealed BLOB NOT NULL,
    seen TEXT NOT NULL,
    PRIMARY KEY (adapter, chat)
) WITHOUT ROWID;
CREATE TABLE lease (adapter TEXT PRIMARY KEY, holder BLOB NOT NULL, knows_another INTEGER NOT NULL);
CREATE TABLE cluster_number (adapter TEXT NOT NULL, number TEXT NOT NULL);
CREATE TABLE identity (name TEXT NOT NULL);
INSERT INTO identity VALUES (lower(hex(randomblob(8))));
"""

RESTORES: Final = """
CREATE TABLE replaced_cluster (address TEXT NOT NULL, number TEXT NOT NULL, proof TEXT NOT NULL);
CREATE TABLE unended_session (adapter TEXT NOT NULL, token TEXT PRIMARY KEY);
"""

TIME_LIMITS: Final = """
CREATE TABLE writing (
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    until REAL NOT NULL,
    served_at REAL NOT NULL,
    PRIMARY KEY (adapter, chat)
);
"""

LONG_BUTTONS: Final = """
CREATE TABLE long_button (
    number INTEGER PRIMARY KEY,
    adapter TEXT NOT NULL,
    chat TEXT NOT NULL,
    token TEXT NOT NULL,
    data TEXT NOT NULL,
    expires_at REAL NOT NULL,
    UNIQUE (adapter, chat, token)
);
CREATE INDEX long_button_expiry ON long_button (expires_at);
"""
