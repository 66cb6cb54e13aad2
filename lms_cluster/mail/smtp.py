"""A connection to the SMTP server, always with TLS and a verified certificate. All calls block."""

from __future__ import annotations

import base64
import re
import smtplib
import socket
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from ipaddress import ip_address
from typing import Final
from urllib.parse import urlsplit

from lms_cluster.config import ConfigError, MailConfig
from lms_cluster.errors import translatable
from protos.lms_pb2 import Text

STEP_SECONDS: Final = 60.0
"""For the connection, and for each mail."""
QUIT_SECONDS: Final = 1.0
REPLY_CHARACTERS_MAX: Final = 200
_CLOSING, _NEEDS_SIGN_IN = 421, 530
_NOT_TLS = ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE")
"""What versions of OpenSSL make of a greeting in plain text."""
_STATUS = re.compile(r"[245]\.[0-9]{1,3}\.[0-9]{1,3}\b")
_ABOUT_SENDER = re.compile(r"(530|553|554)\b(?! .\.1\.[0-6]\b)|... .\.(7\.[0-9]+|1\.[78])$")
"""The codes with which a server refuses a recipient because of the sender. Postfix does so by default."""


class ServerProblem(Exception):
    """No mail can be sent. `text` says why, and what to do."""

    def __init__(self, reason: str, **values: str) -> None:
        self.text: Text = translatable(reason, **values)
        super().__init__(self.text.english)


class MailRefused(Exception):
    """The server has not confirmed this mail. Others may pass."""

    def __init__(self, code: str) -> None:
        """`code` is that of the reply, without its words: they can contain the address. Empty: no reply."""
        super().__init__(code)
        self.code = code


class Connection:
    """Call `open`, then `send` or `check_sender`, then `close`."""

    def __init__(self, config: MailConfig, seconds: float = STEP_SECONDS) -> None:
        """Each call may take `seconds`."""
        self._config = config
        self._seconds = seconds
        self._smtp = _Client(config, seconds)

    @property
    def is_open(self) -> bool:
        return self._smtp.sock is not None

    def open(self, *, signs_in: bool = True) -> None:
        """Raises ServerProblem."""
        config = self._config
        try:
            password = config.password() if signs_in else ""
            with self._limited(self._seconds):
                self._connect()
                if password:
                    self._sign_in(password)
        except ConfigError as error:
            raise ServerProblem("MAIL_FILE", details=str(error)) from None
        except OSError as error:
            raise self._problem(error) from None

    def send(self, recipient: str, message: bytes) -> None:
        """Raises MailRefused and ServerProblem."""
        with self._limited(self._seconds):
            self._begin_mail()
            try:
                code, words = self._smtp.docmd("RCPT", f"TO:<{recipient}>")
                if _is_positive(code):
                    code, words = self._smtp.data(message)
            except smtplib.SMTPResponseException as refusal:
                code, words = refusal.smtp_code, _as_bytes(refusal.smtp_error)
            except OSError:
                self._smtp.close()
                raise MailRefused("") from None
            if not _is_positive(code):
                self._reset(code)
        if not _is_positive(code):
            if self.is_open and _ABOUT_SENDER.match(_code_of(code, words)):
                self.check_sender()
            raise MailRefused(_code_of(code, words))

    def check_sender(self) -> None:
        """Begins a mail to the sender's own address, and sends nothing. Raises ServerProblem."""
        with self._limited(self._seconds):
            self._begin_mail()
            try:
                code, words = self._smtp.docmd("RCPT", f"TO:<{self._config.sender}>")
            except OSError as error:
                raise self._problem(error) from None
            self._reset(code)
        if _ABOUT_SENDER.match(_code_of(code, words)):
            raise self._refused_sender(code, words)

    def close(self) -> None:
        with self._limited(QUIT_SECONDS), suppress(OSError):
            self._smtp.quit()
        self._smtp.close()

    def abort(self) -> None:
        """Ends the call that another thread is making."""
        if (connected := self._smtp.sock) is not None:
            with suppress(OSError):
                socket.socket.shutdown(connected, socket.SHUT_RDWR)

    @contextmanager
    def _limited(self, seconds: float) -> Iterator[None]:
        """The socket's own timeout begins anew with each byte."""
        timer = threading.Timer(seconds, self.abort)
        timer.daemon = True
        timer.start()
        try:
            yield
        finally:
            timer.cancel()

    def _connect(self) -> None:
        smtp, config = self._smtp, self._config
        smtp.context = _tls_context(config)
        try:
            code, words = smtp.connect(config.host, config.port)
        except smtplib.SMTPServerDisconnected:
            reason = "MAIL_NO_REPLY" if config.has_implicit_tls else "MAIL_NO_GREETING"
            raise ServerProblem(reason, server=config.server) from None
        except UnicodeError:  # a part of the name is empty or too long
            raise ServerProblem("MAIL_NAME", host=config.host) from None
        if not _is_positive(code):
            raise smtplib.SMTPConnectError(code, words)
        smtp.ehlo_or_helo_if_needed()
        if not config.has_implicit_tls:
            if not smtp.has_extn("starttls"):
                raise ServerProblem("MAIL_NO_STARTTLS", server=config.server)
            smtp.starttls(context=smtp.context)
            smtp.ehlo_or_helo_if_needed()

    def _sign_in(self, password: str) -> None:
        """`SMTP.login` takes only ASCII, and repeats a wrong password with each method."""
        smtp, user = self._smtp, self._config.user
        methods = smtp.esmtp_features.get("auth", "").upper().split()
        if "PLAIN" in methods:
            lines = ["AUTH PLAIN " + _base64(f"\0{user}\0{password}")]
        elif "LOGIN" in methods:
            lines = ["AUTH LOGIN", _base64(user), _base64(password)]
        else:
            raise ServerProblem("MAIL_NO_SIGN_IN", server=self._config.server)
        for line in lines:
            code, words = smtp.docmd(line)
            if code != 334:
                break
        if not _is_positive(code):
            # Without the server's words, which could repeat the password.
            reason = "MAIL_PASSWORD" if code >= 500 else "MAIL_REFUSED"
            raise ServerProblem(reason, server=self._config.server, reply=_code_of(code, words))

    def _begin_mail(self) -> None:
        try:
            code, words = self._smtp.docmd("MAIL", f"FROM:<{self._config.sender}>")
        except OSError as error:
            raise self._problem(error) from None
        if not _is_positive(code):
            raise self._refused_sender(code, words)

    def _reset(self, code: int) -> None:
        with suppress(OSError):
            if code != _CLOSING and _is_positive(self._smtp.rset()[0]):
                return
        self._smtp.close()

    def _refused_sender(self, code: int, words: bytes) -> ServerProblem:
        server, reply = self._config.server, _reply(code, words)
        if code == _NEEDS_SIGN_IN and not self._config.user:
            return ServerProblem("MAIL_NEEDS_USER", server=server)
        if code == _CLOSING:
            return ServerProblem("MAIL_REFUSED", server=server, reply=reply)
        return ServerProblem("MAIL_SENDER", server=server, sender=self._config.sender, reply=reply)

    def _problem(self, error: OSError) -> ServerProblem:
        server, host = self._config.server, self._config.host
        match error:
            case socket.gaierror():
                return ServerProblem("MAIL_NAME", host=host)
            case ssl.SSLCertVerificationError():
                return ServerProblem(
                    "MAIL_CERTIFICATE", server=server, details=error.verify_message.rstrip(".")
                )
            case ssl.SSLError():
                is_plain = self._config.has_implicit_tls and error.reason in _NOT_TLS
                return ServerProblem(
                    "MAIL_NOT_IMPLICIT" if is_plain else "MAIL_TLS",
                    server=server,
                    details=str(error.reason or error),
                )
            case smtplib.SMTPResponseException():
                reply = _reply(error.smtp_code, _as_bytes(error.smtp_error))
                return ServerProblem("MAIL_REFUSED", server=server, reply=reply)
            case ConnectionRefusedError():
                return ServerProblem("MAIL_PORT", host=host, port=str(self._config.port))
        return ServerProblem("MAIL_NO_REPLY", server=server)


class _Client(smtplib.SMTP):
    """One class for both kinds of TLS. It connects only in `connect`, so that this can be aborted."""

    context: ssl.SSLContext

    def __init__(self, config: MailConfig, seconds: float) -> None:
        super().__init__(local_hostname=_own_name(config.web_url), timeout=seconds)
        self._host = config.host  # `starttls` checks the certificate for this name
        self._has_implicit_tls = config.has_implicit_tls

    def _get_socket(self, host: str, port: int, timeout: float) -> socket.socket:
        plain = socket.create_connection((host, port), timeout)
        return self.context.wrap_socket(plain, server_hostname=host) if self._has_implicit_tls else plain


def _own_name(web_url: str) -> str:
    """SMTP writes a network address in brackets."""
    host = urlsplit(web_url).hostname or ""
    try:
        return f"[IPv6:{host}]" if ip_address(host).version == 6 else f"[{host}]"
    except ValueError:
        return host


def _tls_context(config: MailConfig) -> ssl.SSLContext:
    """Raises ConfigError."""
    try:
        return ssl.create_default_context(cafile=config.ca_file)
    except OSError as error:
        why = "expected certificates in PEM format" if isinstance(error, ssl.SSLError) else error.strerror
        raise ConfigError(f"{config.ca_file}: {why}") from None


def _is_positive(code: int) -> bool:
    return 200 <= code < 300


def _base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _as_bytes(words: bytes | str) -> bytes:
    return words.encode() if isinstance(words, str) else words


def _code_of(code: int, words: bytes) -> str:
    """Such as "550 5.1.1"."""
    status = _STATUS.match(words.decode("ascii", "replace"))
    return f"{code} {status[0]}" if status else str(code)


def _reply(code: int, words: bytes) -> str:
    """One short line. Monitoring systems end a plugin's text at "|"."""
    text = re.sub(r"[^!-{]+", " ", words.decode("ascii", "replace")).strip()
    return f"{code} {text}"[:REPLY_CHARACTERS_MAX]
