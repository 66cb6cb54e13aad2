"""What is particular to /adduser in a sentence."""

from bot import arguments
from bot.chat import Chat
from protos.texts import search_words, without_umlauts


async def add_username(_job: object, row: dict[str, str]) -> None:
    """Proposes one such as "ada.lovelace", as an invitation does. The card shows it."""
    proposed = ".".join(search_words(without_umlauts(row.get("display_name", ""))))
    if arguments.USERNAME.fullmatch(proposed):
        row.setdefault("username", proposed)


async def link_after_sentence(chat: Chat, values: object) -> str | None:
    """A sentence can name many people, so they get sign-in links instead of first passwords."""
    return arguments.NONE if chat.began_plainly else None
