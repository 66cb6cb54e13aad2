"""A connection to the SMTP server, always with TLS and a verified certificate. All calls block."""

import base64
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
from lms_cluster.mail.credentials import Credentials
from lms_cluster.mail.problems import ServerProblem, server_problem
from lms_cluster.mail.replies import CLOSING, Reply, Step
from lms_cluster.mail_causes import Cause
from protos.lms_pb2 import Text
from protos.shared.tls_certificate import client_context

STEP_SECONDS: Final = 60.0
"""For the connection, and for each mail."""
QUIT_SECONDS: Final = 1.0
_CHALLENGE: Final = 334
_NOT_TLS = ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE")
"""What versions of OpenSSL make of a greeting in plain text."""


class MailRefused(Exception):
    """The server has not confirmed this mail. Others may pass."""

    def __init__(self, code: str, cause: Cause) -> None:
        """`code` is that of the reply, without its words: they can contain the address. Empty: no reply."""
        super().__init__(code)
        self.code, self.cause = code, cause


class ConnectionSpent(Exception):
    """The server takes no further mail on this connection, for example after a refusal. Open a new one."""


class Connection:
    """Call `open`, then `begin` and `send` for each mail, or `check_sender`, then `close`."""

    def __init__(self, config: MailConfig, credentials: Credentials, seconds: float = STEP_SECONDS) -> None:
        """Each call may take `seconds`."""
        self._config = config
        self._credentials = credentials
        self._seconds = seconds
        self._is_used = False
        self._smtp = _Client(config, seconds)

    @property
    def is_open(self) -> bool:
        return self._smtp.sock is not None

    def open(self, *, signs_in: bool = True) -> None:
        """Raises ServerProblem."""
        try:
            secret = self._credentials.secret(self._config, self._seconds) if signs_in else ""
            with self._limited(self._seconds):
                self._connect()
                if secret:
                    self._sign_in(secret)
        except ConfigError as error:
            raise ServerProblem("MAIL_FILE", details=str(error)) from None
        except OSError as error:
            raise self._problem(error) from None

    def begin(self, reuse_seconds: float = STEP_SECONDS) -> None:
        """Names the sender. Servers slow a connection down after refusals, so a used one has only
        `reuse_seconds`. Raises ServerProblem and ConnectionSpent."""
        with self._limited(reuse_seconds if self._is_used else self._seconds):
            self._begin_mail()

    def send(self, recipient: str, message: bytes) -> None:
        """Raises only MailRefused. So no mail can stop the others, whatever the server says about it."""
        with self._limited(self._seconds):
            try:
                reply = self._command("RCPT", f"RCPT TO:<{recipient}>")
                if reply.is_positive:
                    reply = Reply.of("DATA", *self._smtp.data(message))
            except smtplib.SMTPResponseException as refusal:
                reply = Reply.of("DATA", refusal.smtp_code, refusal.smtp_error)
            except OSError:
                self._smtp.close()
                raise MailRefused("", Cause.UNKNOWN) from None
            if not reply.is_positive:
                self._reset(reply)
                raise MailRefused(reply.code, reply.cause(self._config.sender))

    def check_sender(self) -> Text | None:
        """Begins a mail to the sender's own address, and sends nothing. Returns what would probably stop
        other mails too. Raises ServerProblem."""
        config = self._config
        with self._limited(self._seconds):
            self._begin_mail()
            try:
                reply = self._command("RCPT", f"RCPT TO:<{config.sender}>")
            except OSError as error:
                return self._problem(error).text
            self._reset(reply)
        if reply.refuses_relay and not config.user:
            return ServerProblem("MAIL_NEEDS_USER", server=config.server).text
        is_shared = not reply.is_positive and reply.cause(config.sender).is_shared
        return server_problem(config, reply).text if is_shared else None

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
        ended = threading.Event()

        def watch() -> None:
            # More than once, because at the deadline there may be no socket yet.
            while not ended.wait(seconds):
                self.abort()

        threading.Thread(target=watch, daemon=True).start()
        try:
            yield
        finally:
            ended.set()

    def _connect(self) -> None:
        smtp, config = self._smtp, self._config
        smtp.context = _tls_context(config)
        try:
            greeting = Reply.of("CONNECT", *smtp.connect(config.host, config.port))
        except smtplib.SMTPServerDisconnected:
            reason = "MAIL_NO_REPLY" if config.has_implicit_tls else "MAIL_NO_GREETING"
            raise ServerProblem(reason, server=config.server) from None
        except UnicodeError:  # a part of the name is empty or too long
            raise ServerProblem("MAIL_NAME", host=config.host) from None
        if not greeting.is_positive:
            raise server_problem(config, greeting)
        smtp.ehlo_or_helo_if_needed()
        if not config.has_implicit_tls:
            if not smtp.has_extn("starttls"):
                raise ServerProblem("MAIL_NO_STARTTLS", server=config.server)
            smtp.starttls(context=smtp.context)
            smtp.ehlo_or_helo_if_needed()

    def _sign_in(self, secret: str) -> None:
        """`SMTP.login` takes only ASCII, and repeats a wrong password with each method."""
        for line in self._sign_in_lines(secret):
            reply = self._command("AUTH", line)
            if reply.number != _CHALLENGE:
                break
        if not reply.is_positive:
            self._credentials.forget()
            raise server_problem(self._config, reply)

    def _sign_in_lines(self, secret: str) -> list[str]:
        server, user = self._config.server, self._config.user
        methods = self._smtp.esmtp_features.get("auth", "").upper().split()
        if self._config.oauth:
            if "XOAUTH2" not in methods:
                raise ServerProblem("MAIL_NO_OAUTH", server=server)
            # A token is too long for the command's line. Some servers refuse it only after an empty line.
            return ["AUTH XOAUTH2", _base64(f"user={user}\x01auth=Bearer {secret}\x01\x01"), ""]
        if "PLAIN" in methods:
            return ["AUTH PLAIN " + _base64(f"\0{user}\0{secret}")]
        if "LOGIN" in methods:
            return ["AUTH LOGIN", _base64(user), _base64(secret)]
        if "XOAUTH2" in methods:
            raise ServerProblem("MAIL_PASSWORDS_OFF", server=server, reply="AUTH XOAUTH2")
        raise ServerProblem("MAIL_NO_SIGN_IN", server=server)

    def _begin_mail(self) -> None:
        was_used, self._is_used = self._is_used, True
        try:
            reply = self._command("MAIL", f"MAIL FROM:<{self._config.sender}>")
        except OSError as error:
            raise ConnectionSpent if was_used else self._problem(error) from None
        if not reply.is_positive:
            self._reset(reply)
            raise ConnectionSpent if was_used else server_problem(self._config, reply)

    def _command(self, step: Step, line: str) -> Reply:
        return Reply.of(step, *self._smtp.docmd(line))

    def _reset(self, reply: Reply) -> None:
        """Ends the mail, and the connection unless the next mail can use it."""
        if reply.cause(self._config.sender) is Cause.LOGIN:
            self._credentials.forget()
        elif reply.number != CLOSING:
            with suppress(OSError):
                if self._command("MAIL", "RSET").is_positive:
                    return
        self._smtp.close()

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
                return server_problem(self._config, Reply.of("CONNECT", error.smtp_code, error.smtp_error))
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
        return client_context(config.ca_file)
    except OSError as error:
        why = "expected certificates in PEM format" if isinstance(error, ssl.SSLError) else error.strerror
        raise ConfigError(f"{config.ca_file}: {why}") from None


def _base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()
