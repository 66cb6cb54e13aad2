"""Lists of people in buttons. A button acts on those whom its message has listed, whatever changes later.

It has only the key of a long list, because each button of a message would otherwise carry the whole class.
These lists are in memory. A press copies the usernames into its dialog, which survives a restart.
"""

import re
from collections.abc import Sequence
from hashlib import sha256

from cachetools import LRUCache

from bot.core.bad_values import BadValue
from bot.core.i18n import _
from protos.shared.text_caches import clear_after_erasures

IN_BUTTON_CHARACTERS_MAX = 500
KEPT_BYTES_MAX = 4 * 1024 * 1024
_KEY = re.compile(r"#[0-9a-f]{20}")


class KeptLists:
    def __init__(self) -> None:
        self._lists = LRUCache[tuple[str, str], str](KEPT_BYTES_MAX, getsizeof=len)
        clear_after_erasures(self)

    def word_for(self, owner: str, usernames: Sequence[str]) -> str:
        """Returns the value for a button of the user `owner`."""
        listed = ",".join(sorted(usernames))
        if len(listed) <= IN_BUTTON_CHARACTERS_MAX:
            return listed
        return self.keep(owner, listed)

    def keep(self, owner: str, listed: str) -> str:
        """Keeps a list of any length and format, and returns its key."""
        key = f"#{sha256(listed.encode()).hexdigest()[:20]}"
        self._lists[owner, key] = listed
        return key

    def expanded(self, owner: str, words: str) -> str:
        """Replaces a key by its usernames. Raises BadValue if the list is no longer kept."""
        if not _KEY.fullmatch(words):
            return words
        if (owner, words) not in self._lists:
            raise BadValue(_("This list is too old. Open it again, or enter the names."))
        return self._lists[owner, words]

    def cache_clear(self) -> None:
        self._lists.clear()


KEPT_LISTS = KeptLists()
