"""The leader's queues for one student, with a real SMTP server and the stand-in for a push service."""

import asyncio
import json
from contextlib import closing
from zoneinfo import ZoneInfo

from lms_cluster.classroom.mail.outbox import due_mails
from lms_cluster.mail.composing import ComposedMail, compose_mail
from lms_cluster.mail.credentials import Credentials
from lms_cluster.mail.smtp import Connection
from lms_cluster.mail.unseen import UnseenEvents
from lms_cluster.push.due import DuePushes, Push
from lms_cluster.push.keys import ServerKey
from lms_cluster.push.sender import Sender
from protos import lms_pb2 as lms
from raft.runtime.secret import ClusterSecret
from tests.lms_cluster.course import Course
from tests.mail_server import WEB_URL, MailServer
from tests.push_service import WEB_HOST, PushService, decoded, encoded

KEY = ServerKey(ClusterSecret("a" * 43))


class Deliveries:
    """Takes the leader's steps one at a time, so that a test can write between them."""

    def __init__(self, course: Course, student: str, server: MailServer, service: PushService) -> None:
        self._course, self._server, self._service = course, server, service
        self._unseen, self._due = UnseenEvents(ZoneInfo("UTC")), DuePushes("Course", ZoneInfo("UTC"))
        self._device = service.subscribe(encoded(KEY.public))
        row = {"username": student, "display_name": student.title(), "email": f"{student}@example.org"}
        # By the current rules, the student would first have to confirm the address.
        course.accepted("root", version=10, import_roster={"rows": [{**row, "role": lms.ROLE_STUDENT}]})
        course.accepted("", switch_mail={"on": True})
        browser = self._device.subscription
        subscription = lms.NewPushSubscription(
            endpoint=browser.endpoint,
            browser_key=decoded(browser.browser_key),
            auth_secret=decoded(browser.auth_secret),
            server_key=KEY.public,
            web_host=WEB_HOST,
        )
        course.accepted(student, set_push_subscription=subscription)

    def queue(self) -> bool:
        """Stores the mails that are owed. Returns whether a mail and a push message wait."""
        with self._course.classroom.reading():
            queue = self._unseen.due(self._course.now_ms, 0)
        if queue.recipients:
            self._course.accepted("", queue_notification_mails=queue)
        return any(self._mails().values()) and bool(self._pushes())

    async def deliver(self) -> tuple[list[str], list[str]]:
        """Sends all that waits. Returns the mails and the push messages, as their receivers have got them."""
        self.queue()
        return await self._send_mails(), await self._send_pushes()

    def _mails(self) -> dict[int, ComposedMail | None]:
        now_ms = self._course.now_ms
        with self._course.classroom.reading():
            numbers = [mail.number for mail in due_mails(now_ms)]
            return {number: compose_mail(number, "", self._server.config, now_ms) for number in numbers}

    def _pushes(self) -> list[Push]:
        with self._course.classroom.reading():
            return self._due.find(self._course.now_ms, bool)

    async def _send_mails(self) -> list[str]:
        earlier = len(self._server.mails)
        while mails := self._mails():
            for number, mail in mails.items():
                if mail is not None:
                    await asyncio.to_thread(self._send_mail, mail)
                self._course.accepted("", record_mail={"number": number})
            self.queue()
        return [f"{each.message['Subject']}\n{each.text}" for each in self._server.mails[earlier:]]

    def _send_mail(self, mail: ComposedMail) -> None:
        with closing(Connection(self._server.config, Credentials())) as connection:
            connection.open()
            connection.begin()
            connection.send(mail.recipient, mail.message)

    async def _send_pushes(self) -> list[str]:
        if not (pushes := self._pushes()):
            return []
        sender = Sender(KEY, [self._service.origin], WEB_URL)
        try:
            assert set(await sender.send(pushes)) == {201}
        finally:
            await sender.close()
        self._course.accepted("", record_pushes={"sent": [push.position for push in pushes]})
        return [json.dumps(await self._device.next_message(), ensure_ascii=False) for _ in pushes]
