"""Reads from an SMTP reply what the server has refused.

The command alone does not tell: Postfix and Exim refuse a sender after RCPT, and Microsoft 365 and Amazon SES
refuse almost everything after DATA. Nor does the code: 5.7.1 stands for any policy.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final, Literal

from lms_cluster.mail_causes import Cause

CHARACTERS_READ_MAX: Final = 1_000
CHARACTERS_SHOWN_MAX: Final = 200
CLOSING: Final = 421

Step = Literal["CONNECT", "AUTH", "MAIL", "RCPT", "DATA"]

_STATUS = re.compile(r"[245]\.[0-9]{1,3}\.[0-9]{1,3}\b")
_NAME = re.compile(r"@|://|^<|[a-z0-9]\.[a-z]+[\W0-9]*$")
"""An address, a link or a host, such as spam@example.org. It says nothing about the cause."""
_ADDRESS = re.compile(r"[^\s<>,;:`\"]+@[a-z0-9.-]*[a-z0-9]")
_NO_PASSWORDS = re.compile(r"basic authentication is (not supported|disabled)")
_NO_RELAY = re.compile(r"relay(ing)? (access )?(denied|not permitted)|unable to relay")
_SIGNS: Final = (
    # A limit of one mailbox, in words that would also fit the sender's.
    (Cause.RECIPIENT, r"receiving mail|receive limit|gr[ae]y-?list|rcpt domain|^... .\.2\.12[12]\b"),
    (
        Cause.RATE,
        r"\brate\b|ratelimit|throttl|too much mail|too (fast|quickly|frequent)|frequency"
        r"|too many (concurrent|connections|messages|e?-?mails|login|requests)"
        r"|(send(ing)?|outgoing|outbound|submission|relay|thread|connections?|daily|day|hour(ly)?|monthly)"
        r" ?(e?-?mails? |messages? )?(limit|quota)|per (second|minute|hour|day|month)"
        r"|^... .\.(4\.5|1\.90|7\.28)\b",
    ),
    (
        Cause.LOGIN,
        r"^53[0458]\b|^... .\.7\.(57|139)\b|auth(entication)? (is )?(required|needed)"
        r"|(without|requires?|turn on) (smtp )?auth|(must|please) (be )?authenticate|unauthenticated sender"
        rf"|not logged in|{_NO_PASSWORDS.pattern}",
    ),
    (
        Cause.SENDER,
        r"^... .\.(1\.[78]|2\.252|7\.(60|2[3-7]|30))\b|sender (address rejected|verify)|send ?as ?denied"
        r"|client host|helo command rejected|outboundspam|sending (paused|suspended)"
        r"|not authorized to perform|storedrv.*(quotaexceeded|mailbox ?full)"
        r"|\b(from|sender)[ :]+(address|domain|header|identity)"
        # The address of the machine that sends.
        r"|\b(rbl|dnsbl|ptr|rdns|spf|dkim|dmarc)\b|reverse dns|blocked using|(your|sending|client) ip\b",
    ),
    (
        Cause.RECIPIENT,
        r"^... .\.(1\.([1-6]|10)|2\.[12])\b|recipient address rejected|invalidrecipients|user unknown",
    ),
    (Cause.CONTENT, r"^... .\.(6\.[0-9]+|2\.3|3\.4)\b"),
)
"""The first that fits counts."""
_OF_CONTENT = re.compile(r"content|spam|virus|phish|attachment|size")
_PARTIES: Final = (
    (Cause.SENDER, r"\bsender|\byour (account|mailbox|domain)"),
    (Cause.RECIPIENT, r"\b(recipient|mailbox|loop|(this|no such|unknown) (user|account))\b"),
)
"""Weaker signs: a refusal after DATA that names a party, and nothing in the mail, is about that party."""
_USUAL: Final[dict[Step, Cause]] = {
    "AUTH": Cause.LOGIN,
    "MAIL": Cause.SENDER,
    "RCPT": Cause.RECIPIENT,
    "DATA": Cause.CONTENT,
}


@dataclass(frozen=True, slots=True)
class Reply:
    step: Step
    number: int
    words: str

    @classmethod
    def of(cls, step: Step, number: int, words: bytes | str) -> Reply:
        text = words if isinstance(words, str) else words.decode("ascii", "replace")
        if status := _STATUS.match(text):  # each line repeats it
            text = text.replace(f"\n{status[0]}", " ")
        # Monitoring systems end a plugin's text at "|".
        return cls(step, number, re.sub(r"[^!-{]+", " ", text[:CHARACTERS_READ_MAX]).strip())

    @property
    def is_positive(self) -> bool:
        return 200 <= self.number < 300

    @property
    def code(self) -> str:
        """Such as "550 5.1.1". Unlike the words, it cannot contain an address, a link or a password."""
        status = _STATUS.match(self.words)
        return f"{self.number} {status[0]}" if status else str(self.number)

    @property
    def line(self) -> str:
        return f"{self.number} {self.words}"[:CHARACTERS_SHOWN_MAX]

    @property
    def refuses_passwords(self) -> bool:
        return bool(_NO_PASSWORDS.search(self.words.lower()))

    @property
    def refuses_relay(self) -> bool:
        return bool(_NO_RELAY.search(self.words.lower()))

    def cause(self, sender: str) -> Cause:
        """What a refusal is about. `sender` is our address."""
        text = " ".join([str(self.number), *(each for each in self.words.split() if not _NAME.search(each))])
        text = text.lower()
        if "address is not verified" in text:  # Amazon SES lists the sender, the recipient, or both
            listed = _ADDRESS.findall(self.words.lower())
            return Cause.RECIPIENT if listed and sender.lower() not in listed else Cause.SENDER
        for cause, signs in _SIGNS:
            if self._can_refuse(cause) and re.search(signs, text):
                return cause
        if self.step == "DATA" and self.number >= 500 and not _OF_CONTENT.search(text):
            for cause, words in _PARTIES:
                if re.search(words, text):
                    return cause
        is_about_step = self.number >= 500 or (self.step, self.number) == ("RCPT", 450)
        return _USUAL.get(self.step, Cause.UNKNOWN) if is_about_step else Cause.UNKNOWN

    def _can_refuse(self, cause: Cause) -> bool:
        """Whether the server has been told it yet."""
        if self.step == "AUTH":
            return cause in (Cause.LOGIN, Cause.RATE)
        return cause.is_shared or self.step == "DATA" or cause is _USUAL.get(self.step)
