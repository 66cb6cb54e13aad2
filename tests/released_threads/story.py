"""Writes questions and threads of every kind, and reads them as every person.

It runs inside a release, so it imports only what every release has, and leaves out what that does not know.
"""

from contextlib import suppress

from google.protobuf.json_format import MessageToDict

from protos import lms_pb2 as lms
from protos.command_pb2 import Command

DAY_SECONDS = 86_400
TO_TUTOR = "When is Essay due?"
"""The nodes answer this themselves, so a cluster needs no tutor."""


class NotInRelease(Exception):
    """The release lacks a command or one of its fields."""


class Story:
    """The site begins with root, the instructors grace and alan, and the students ann and bob.

    It has the methods `add`, `write`, `get`, `upload`, `let_tutor_answer` and `now_seconds`.
    """

    def __init__(self, site):
        self.site = site
        self.readers = ["root", "grace", "bob"]
        self.kinds = {}
        """The kind of each thread, by its id."""
        self.asker, self.classmate = "bob", "ann"
        self._kind = self._assignment = ""

    def begin(self):
        """Leaves bob in an ended term, and adds the people of the next."""
        self._play(self.anonymous, self.published, self.endorsed_in_class)
        with suppress(NotInRelease):
            self.write("root", "start_term", name="Next", starts=self._in_days(0))
        self.asker, self.classmate = "cy", "dee"
        self._add("cy", "STUDENT")
        self._add("dee", "STUDENT")
        with suppress(NotInRelease):
            self._add("tom", "ASSISTANT")
            self._add("uma", "ASSISTANT")
            self.write("grace", "change_staff", username="uma", allow=["PERMISSION_EXTENSIONS"])
        essay = {"title": "Essay", "instructions": "Write.", "points": 10, "due": self._in_days(7)}
        self._assignment = self.write("grace", "create_assignment", **essay)

    def with_staff(self):
        self._play(self.anonymous, self.private, self.published, self.unpublished, self.withdrawn)
        self._play(self.edited, self.reworded, self.with_files, self.personal, self.time_request, self.named)

    def with_tutor(self):
        self._play(self.endorsed, self.corrected, self.handed_over, self.later_turn, self.waiting_for_tutor)

    def with_class(self):
        self._play(self.endorsed_in_class, self.hidden_reply, self.made_private, self.held)
        self._play(self.deleted_question, self.deleted_reply, self.merged)

    def with_erased_author(self):
        if not hasattr(lms, "KIND_ERASURE"):
            return
        self.site.add("eve", lms.ROLE_STUDENT)
        self.asker = "eve"
        self._play(self.private, self.published, self.reworded, self.personal, self.endorsed_in_class)
        self.asker, self.classmate = "cy", "eve"
        self._play(self.endorsed_in_class)
        self.classmate = "dee"
        (preview,) = self.site.get("root", kind=lms.KIND_ERASURE, filter={"person": "eve"})
        self.write("root", "erase", people_sha256=preview.erasure.request.people_sha256)

    # --- the kinds ---

    def anonymous(self, **options):
        thread = self._ask(**options)
        self._answer(thread)
        for text in ("And then?", "Und später?\n```py\nprint(1)\n```"):
            self.write(self.asker, "follow_up", query_id=thread, text=text)
        self.write("alan", "answer", query_id=thread, text=f"A second answer to {thread}.")

    def private(self):
        self.anonymous(private=True)

    def published(self):
        thread = self._ask()
        self.write(self.asker, "follow_up", query_id=thread, text="This stays out of the FAQ.")
        self.write("alan", "answer", query_id=thread, text="So does this.")
        self._answer(thread, publish=True)
        return thread

    def unpublished(self):
        self.write("grace", "withdraw", query_id=self.published())

    def withdrawn(self):
        self.write(self.asker, "resolve", query_id=self._ask())

    def edited(self):
        self.write("alan", "edit_answer", query_id=self.published(), answer=1, text="The edited answer.")

    def reworded(self):
        self.write("grace", "reword_question", query_id=self.published(), text="Why, in other words?")

    def with_files(self):
        thread = self._ask(files=self._files(self.asker, "first"))
        self._answer(thread, publish=True, files=self._files("grace", "second"))
        self.write(
            self.asker, "follow_up", query_id=thread, text="See.", files=self._files(self.asker, "third")
        )

    def personal(self):
        self._answer(self._start("send_personal_message"))

    def time_request(self):
        request = {"assignment_id": self._assignment, "due": self._in_days(9)}
        self.write("grace", "decide_time_request", query_id=self._start("send_personal_message", **request))
        self._start("send_personal_message", **request)

    def named(self):
        self._reply("tom", self._start("start_thread", audience="THREAD_AUDIENCE_STAFF", named=True))

    def endorsed(self):
        self.write("grace", "endorse", query_id=self._ask_tutor())

    def corrected(self):
        thread = self._ask_tutor()
        self.write(self.asker, "rate", query_id=thread, rating="RATING_WRONG")
        self.write("grace", "correct", query_id=thread, text="The corrected answer.")

    def handed_over(self):
        self.write(self.asker, "follow_up", query_id=self._ask_tutor(private=True))

    def later_turn(self):
        self._ask_tutor()
        thread = self._start("ask", recipient="RECIPIENT_TUTOR", text=TO_TUTOR)
        self.site.let_tutor_answer(self, thread, continues=True)

    def waiting_for_tutor(self):
        self._start("ask", recipient="RECIPIENT_TUTOR")

    def endorsed_in_class(self):
        self._moderate(self._discuss(), "ENDORSE", post=2)

    def hidden_reply(self):
        thread = self._discuss(named=True)
        self.write(self.asker, "report_post", thread_id=thread, post=1, reason="Unclear.")
        self.write(self.asker, "edit_post", thread_id=thread, post=3, text="The edited reply.")
        self._moderate(thread, "HIDE", post=2)

    def made_private(self):
        for is_shown_again in (False, True):
            thread = self._discuss()
            self._moderate(thread, "ENDORSE", post=1)
            self._moderate(thread, "HIDE")
            self._reply("grace", thread)
            self._reply(self.asker, thread)
            if is_shown_again:
                self._moderate(thread, "SHOW")

    def held(self):
        thread = self._discuss()
        self.write("grace", "set_forum_mode", mode="FORUM_MODE_HELD")
        self._reply(self.classmate, thread)
        self._start("start_thread", audience="THREAD_AUDIENCE_CLASS")
        self.write("grace", "set_forum_mode", mode="FORUM_MODE_OPEN")

    def deleted_question(self):
        self.write(self.asker, "delete_posts", thread_id=self._discuss())
        alone = self._start("start_thread", audience="THREAD_AUDIENCE_CLASS")
        self.write(self.asker, "delete_posts", thread_id=alone)

    def deleted_reply(self):
        self.write(self.classmate, "delete_posts", thread_id=self._discuss())

    def merged(self):
        by_staff = self._start("start_thread", "grace", audience="THREAD_AUDIENCE_CLASS")
        self._moderate(by_staff, "PIN")
        self._moderate(self._ask(), "MERGE", merge_into=by_staff)

    # --- writing ---

    def write(self, author, command, **fields):
        """Returns the id of the item. A refusal fails the story."""
        try:
            Command(**{command: fields})
        except ValueError as unknown:
            raise NotInRelease from unknown
        return self.site.write(author, command, fields).item.id

    def _play(self, *kinds):
        for kind in kinds:
            self._kind, earlier = f"{kind.__name__} by {self.asker}", set(self.kinds)
            try:
                kind()
            except NotInRelease:
                self.kinds |= dict.fromkeys(self.kinds.keys() - earlier, "unfinished")

    def _add(self, username, role):
        if not hasattr(lms, f"ROLE_{role}"):
            raise NotInRelease
        self.site.add(username, lms.Role.Value(f"ROLE_{role}"))
        self.readers.append(username)

    def _in_days(self, days):
        return {"seconds": self.site.now_seconds() + days * DAY_SECONDS}

    def _files(self, author, name):
        return [self.site.upload(author, f"The {name} file.".encode(), f"{name}.txt")]

    def _start(self, command, author="", **fields):
        fields.setdefault("text", f"Why does quorum number {len(self.kinds) + 1} overlap?")
        thread = self.write(author or self.asker, command, **fields)
        self.kinds[thread] = self._kind
        return thread

    def _ask(self, **options):
        return self._start("ask", recipient="RECIPIENT_INSTRUCTOR", **options)

    def _ask_tutor(self, **options):
        thread = self._start("ask", recipient="RECIPIENT_TUTOR", text=TO_TUTOR, **options)
        self.site.let_tutor_answer(self, thread)
        return thread

    def _answer(self, thread, **options):
        self.write("grace", "answer", query_id=thread, text=f"The answer to {thread}.", **options)

    def _discuss(self, **options):
        thread = self._start(
            "start_thread", audience="THREAD_AUDIENCE_CLASS", subject_id=self._assignment, **options
        )
        self._reply("grace", thread)
        self._reply(self.classmate, thread, files=self._files(self.classmate, thread))
        self._reply(self.asker, thread)
        return thread

    def _reply(self, author, thread, **options):
        text = f"A reply to {thread} at {self.site.now_seconds()}."
        self.write(author, "reply_in_thread", thread_id=thread, text=text, **options)

    def _moderate(self, thread, action, **options):
        self.write("grace", "moderate_thread", thread_id=thread, action=f"MODERATION_{action}", **options)


def read_everything(get, readers, thread_ids):
    """Returns what each reader gets by id, in lists and in searches. `get` returns nothing for a refusal."""
    lists = {"list": {}, "list of the ended term": {"past_term": 1}, "search": {"words": "quorum"}}
    views = {}
    for kind in ("KIND_QUERY", "KIND_FAQ", "KIND_THREAD"):
        for reader in readers:
            for name, wanted in lists.items():
                found = get(reader, kind=kind, filter=wanted, page_size=100)
                views[f"{reader}, {kind}, {name}"] = [item.id for item in found]
            for thread_id in thread_ids:
                for item in get(reader, kind=kind, id=thread_id):
                    views[f"{reader}, {kind}, {thread_id}"] = MessageToDict(item)
    return views
