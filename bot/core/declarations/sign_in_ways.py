"""The ways to sign in that the chat offers. The nodes decide whether one works."""

from dataclasses import dataclass

TELEGRAM_URL = "https://t.me/"


@dataclass(frozen=True, slots=True)
class SignInWays:
    provider: str = ""
    """The name of the OpenID provider; empty if there is none."""
    passwords: bool = True
    """False: only administrators have passwords."""
    telegram_bot: str = ""
    """Its user name; empty if unknown."""
    mail: bool = False
    """The nodes send e-mail."""

    @property
    def mails_links(self) -> bool:
        """Whether people can request a sign-in link by e-mail."""
        return self.mail and self.passwords

    def telegram_link(self, code: str, *, is_bot_known: bool) -> str:
        """Empty unless the nodes know the bot: a mistyped name would send the code to a stranger."""
        return f"{TELEGRAM_URL}{self.telegram_bot}?start={code}" if is_bot_known else ""


PASSWORDS_AND_LINKS = SignInWays()
