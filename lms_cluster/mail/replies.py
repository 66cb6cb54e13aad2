"""Reads from an SMTP reply what the server has refused.

The step limits the possible causes. Among them the enhanced status code decides, and the words only if the
code is missing or general: 5.7.1 stands for any policy. The step alone does not tell, because Postfix and
Exim refuse a sender after RCPT, and Microsoft 365 and Amazon SES refuse almost everything after DATA.

An administrator would change an address that is blamed. So the recipient is the cause only if the reply says
what is wrong with the mailbox, and nothing in it points to us.
"""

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
_STATUSES: Final = {
    Cause.LOGIN: r"7\.(8|9|11|14|57|139)",
    Cause.SENDER: r"1\.[78]|2\.252|7\.(2[0-7]|30|60|509|51[15]|6[0-4][0-9]|708)",
    Cause.RATE: r"4\.5|1\.90|7\.(28|23[23])",
    Cause.CONTENT: r"6\.[0-9]+|2\.3|3\.4",
    Cause.RECIPIENT: r"1\.([1-46]|10)|2\.([12]|12[12])",
}
"""Enhanced status codes without their class: those of RFC 3463 and its successors, and Microsoft's."""
_WORDS: Final = {
    Cause.RATE: (
        r"(?<!receiving mail at a )\brate\b|ratelimit|throttl|too much mail|frequency"
        r"|(?<!receiving mail )too (fast|quickly|frequent)"
        r"|too many (concurrent|connections|messages|e?-?mails|login|requests)"
        r"|(send(ing)?|outgoing|outbound|submission|relay|thread|connections?|daily|day|hour(ly)?|monthly)"
        r" ?(e?-?mails? |messages? )?(limit|quota)|per (second|minute|hour|day|month)(?! message receive)"
    ),
    Cause.LOGIN: (
        r"^53[0458]\b|auth(entication)? (is )?(required|needed)|not logged in"
        r"|(without|requires?|turn on) (smtp )?auth|(must|please) (be )?authenticate|unauthenticated sender"
    ),
    Cause.SENDER: (
        r"sender (address rejected|verify)|send ?as ?denied|outboundspam|sending (paused|suspended)"
        r"|not authorized to perform|storedrv.*(quotaexceeded|mailbox ?full)"
        r"|\b(from|sender)[ :]+(address|domain|header|identity)"
        # The machine that sends.
        rf"|client host|helo command rejected|{_NO_RELAY.pattern}"
        r"|\b(rbl|dnsbl|ptr|rdns|spf|dkim|dmarc)\b|reverse dns|blocked using|(your|sending|client) ip\b"
    ),
    Cause.CONTENT: r"content|spam|virus|phish|attachment|size",
}
"""The first that fits counts."""
_ABOUT_US = re.compile(r"\bsender|\bmail from\b|\byour (account|mailbox|domain)")
_POLICY = re.compile(r"^... .\.7\.|block|black ?list|spam|policy|reputation|authenticat")
_GREYLISTED = re.compile(r"gr[ae]y-?list")
_BAD_MAILBOX = re.compile(
    r"(no such|unknown|invalid) ?(user|recipient|mailbox)|unroute?able address|5\.4\.1 recipient address"
    r"|(user|recipient|mailbox) (is )?(unknown|not found|does not exist|full)"
)
"""Not "recipient address rejected" or "mailbox unavailable", with which servers begin any refusal."""
_USUAL: Final[dict[Step, Cause]] = {"AUTH": Cause.LOGIN, "MAIL": Cause.SENDER, "DATA": Cause.CONTENT}
"""The cause of a permanent refusal that states none."""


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
        if self.refuses_passwords:  # Gmail has Microsoft's status for a sender without DKIM
            return Cause.LOGIN
        possible = [cause for cause in Cause if self._can_refuse(cause)]
        detail = self.code.partition(".")[2]
        stated = next((cause for cause, codes in _STATUSES.items() if re.fullmatch(codes, detail)), None)
        if stated in possible and stated is not Cause.RECIPIENT:
            return stated
        return self._cause_in_words(sender, possible, has_recipient_status=stated is Cause.RECIPIENT)

    def _cause_in_words(self, sender: str, possible: list[Cause], *, has_recipient_status: bool) -> Cause:
        text = " ".join([str(self.number), *(each for each in self.words.split() if not _NAME.search(each))])
        text = text.lower()
        addresses = _ADDRESS.findall(self.words.lower())
        if _GREYLISTED.search(text):
            return Cause.UNKNOWN
        if "address is not verified" in text:  # Amazon SES lists the sender, the recipient, or both
            return Cause.RECIPIENT if addresses and sender.lower() not in addresses else Cause.SENDER
        for cause, words in _WORDS.items():
            if cause in possible and re.search(words, text):
                return cause
        if Cause.SENDER in possible and self.number >= 500 and _ABOUT_US.search(text):
            return Cause.SENDER
        if Cause.RECIPIENT in possible and (has_recipient_status or _BAD_MAILBOX.search(text)):
            is_doubtful = sender.lower() in addresses or _ABOUT_US.search(text) or _POLICY.search(text)
            return Cause.UNKNOWN if is_doubtful else Cause.RECIPIENT
        return _USUAL.get(self.step, Cause.UNKNOWN) if self.number >= 500 else Cause.UNKNOWN

    def _can_refuse(self, cause: Cause) -> bool:
        """Whether the server has been told it yet."""
        if self.step == "AUTH":
            return cause in (Cause.LOGIN, Cause.RATE)
        return cause.is_shared or self.step == "DATA" or (self.step, cause) == ("RCPT", Cause.RECIPIENT)
