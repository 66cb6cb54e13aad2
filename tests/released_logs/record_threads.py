"""Records a random course about questions and threads with the code of a release. See README.md."""

from contextlib import suppress
from random import Random

from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.course import INSTRUCTOR, TUTOR, at
from tests.released_logs.record import HOUR_MS, STUDENTS, record

QUOTES = ("A quorum is a majority.", "Terms only grow.", "Logs are compacted.")


class ThreadSteps:
    def __init__(self, course, seed=1, length=600):
        self.course, self.random, self.length = course, Random(seed), length
        self.students, self.askers = list(STUDENTS), {}
        self.of_class, self.of_tutor = [], []

    def play(self):
        for student in STUDENTS[2:]:
            self.course.add(student, lms.ROLE_STUDENT)
        self.course.material("Raft", " ".join(QUOTES))
        self.course.assignment(due_ms=self.course.now_ms + 500 * HOUR_MS)
        self.course.grade(self.course.submission("ann", "A1"))
        self.files = {name: self.course.upload(name, name.encode()) for name in ("grace", "alan", *STUDENTS)}
        steps = [self.message, self.resolve, self.complete]
        steps += 2 * [self.start, self.mark, self.follow_up, self.answer, self.edit, self.rate, self.reword]
        steps += 3 * [self.ask, self.review] + 4 * [self.reply, self.moderate]
        changes = (self.replace_material, self.erase, self.erase, self.start_term, self.erase)
        for tenths, change in zip((4, 5, 7, 9, 10), changes, strict=True):
            while len(self.course.log) < self.length * tenths // 10:
                self.course.now_ms += self.pick(0, 1, 60_000)
                with suppress(IndexError, LmsError):
                    self.pick(*steps)()
            change()

    def pick(self, *choices):
        return self.random.choice(choices)

    def sometimes(self, **fields):
        return {name: value for name, value in fields.items() if self.random.random() < 0.25}

    def text(self):
        return f"Text {len(self.course.log)}{self.pick('?', '?', ' for Dee', f'. {QUOTES[0]}')}"

    def content(self, author):
        return {
            "text": self.text(),
            **({"files": [self.files[author]]} if self.random.random() < 0.1 else {}),
        }

    def recent(self, threads):
        return self.pick(*list(threads)[-self.pick(2, 4, 100) :])

    def private(self):
        return self.recent(thread for thread in self.askers if thread not in self.of_class)

    def thread(self):
        return self.recent(self.pick(self.of_class, self.askers))

    def some_post(self):
        thread = self.thread()
        posts = self.course.one("grace", lms.KIND_THREAD, thread).thread.posts
        return {"thread_id": thread, "post": self.pick(*posts, posts[-1]).number}

    def post(self, author="grace", **data):
        return self.course.outcome(author, **data).accepted.item.id

    def begin(self, author, **data):
        if thread := self.post(author, **data):
            self.askers[thread] = author
        return thread

    def ask(self):
        student, recipient = self.pick(*self.students), self.pick(TUTOR, TUTOR, TUTOR, INSTRUCTOR)
        asked = self.sometimes(private=True, new_subject=True, corrected=self.text(), study_ids=["M1", "Q1"])
        asked |= self.sometimes(study=self.pick(1, 7), opened_id=self.pick("M1", "S1"))
        if asked.get("opened_id") == "S1":
            asked |= self.sometimes(quotes_grade=True)
        thread = self.begin(student, ask={"text": self.text(), "recipient": recipient, **asked})
        if thread and recipient == TUTOR:
            self.of_tutor.append(thread)
            if self.random.random() < 0.3:
                self.post("", report_tutor_delay={"query_id": thread})
                self.post(student, reply_in_thread=thread_writes.follow_up(thread))
            if self.random.random() < 0.9:
                self.answer_as_tutor(thread, about_opened="opened_id" in asked and self.pick(True, False))

    def answer_as_tutor(self, thread, **fields):
        cited = {"material_id": "M1", "quote": self.pick(*QUOTES)}
        if entry := self.pick(None, None, *self.course.get("grace", lms.KIND_FAQ_ENTRY).items[-3:]):
            cited = {
                "material_id": entry.id,
                "heading": entry.faq_entry.question,
                "quote": entry.faq_entry.answer.text,
            }
        part = {"question": self.text(), "citation_count": 1, **self.sometimes(abstained=True)}
        answer = {"text": f"“{cited.get('heading', '')}” {cited['quote']}", "citations": [cited]}
        answer |= self.sometimes(parts=[part], model=self.pick("classroom", "small"), study=7)
        answer |= self.sometimes(**{self.pick("abstained", "generated", "hint"): True})
        fields |= self.sometimes(continues=True, slots=[{}], next_steps=[{"study": 9, "term": "quorum"}])
        self.post("", record_tutor_answer={"query_id": thread, "answer": answer, **fields})

    def complete(self):
        self.post(
            "", record_short_answers={"query_id": self.recent(self.of_tutor), "short_answers": ["Yes."]}
        )

    def message(self):
        student = self.pick(*self.students)
        request = {"assignment_id": "A1", "due": at(self.course.now_ms + 600 * HOUR_MS)}
        thread = self.begin(
            student, start_thread=thread_writes.personal_message(**self.pick(self.content(student), request))
        )
        if self.random.random() < 0.3:
            self.post(decide_time_request={"query_id": thread, "grant": self.pick(True, False)})

    def start(self):
        author, audience = self.pick("alan", *self.students), self.pick(1, 1, 1, 2, 3)
        new = self.content(author) | self.sometimes(named=True, publishable=True, subject_id="M1")
        thread = self.begin(author, start_thread={"audience": audience, **new})
        if thread and audience == lms.THREAD_AUDIENCE_CLASS:
            self.of_class.append(thread)

    def follow_up(self):
        asker = self.askers[thread := self.private()]
        self.post(
            asker,
            reply_in_thread=thread_writes.follow_up(
                thread, **self.content(asker), **self.sometimes(with_earlier=True)
            ),
        )

    def answer(self):
        new = {"query_id": self.private(), "publish": self.pick(True, False), **self.content("grace")}
        self.post(answer=new | self.sometimes(wording=self.text(), same_query_ids=[self.private()], text=""))

    def reply(self):
        thread = self.thread()
        author = self.pick("alan", self.askers[thread], self.pick(*self.students))
        new = self.sometimes(**{self.pick("private", "endorse" if author == "alan" else "named"): True})
        self.post(author, reply_in_thread={"thread_id": thread, **self.content(author), **new})

    def edit(self):
        post = self.some_post()
        edit = {"text": self.text(), **self.sometimes(silent=True)}
        if self.random.random() < 0.3:
            self.post(edit_post={"thread_id": self.private(), "post": self.pick(1, 2), **edit})
        else:
            author = self.pick("alan", self.askers[post["thread_id"]])
            self.post(author, edit_post=post | edit | self.sometimes(remove_files=True))

    def rate(self):
        thread = self.recent(self.of_tutor)
        self.post(self.askers[thread], rate={"query_id": thread, "rating": self.pick(1, 2)})

    def review(self):
        thread = self.recent(self.of_tutor)
        endorsement = {"moderate_thread": thread_writes.endorsement(thread)}
        correction = {
            "reply_in_thread": {"thread_id": thread, "corrects_tutor": True, **self.content("grace")}
        }
        withdrawal = {"moderate_thread": thread_writes.withdrawal(thread)}
        self.post(**self.pick(endorsement, endorsement, endorsement, correction, withdrawal))

    def reword(self):
        thread = self.pick(self.private(), *self.course.ids("grace", lms.KIND_FAQ_ENTRY)[-4:])
        self.post(
            reword_question={
                "query_id": thread,
                "text": self.text(),
                **self.sometimes(publish=True, of_answer=True),
            }
        )

    def resolve(self):
        thread = self.thread()
        self.post(self.pick("grace", self.askers[thread]), resolve={"query_id": thread})
        self.post(resolve={"dismissed_ids": [self.private()]})

    def moderate(self):
        action = self.pick(
            *range(1, 10), *2 * [lms.MODERATION_ENDORSE, lms.MODERATION_SHOW, lms.MODERATION_HIDE]
        )
        target = self.recent(self.of_class) if action == lms.MODERATION_MERGE else ""
        self.post(moderate_thread={**self.some_post(), "action": action, "merge_into": target})

    def mark(self):
        student, thread = self.pick(*self.students), self.recent(self.of_class)
        self.post(student, mark_thread={"thread_id": thread, "read": True, "follow": True})
        if self.pick(True, False):
            self.post(student, report_post={"thread_id": thread})
        else:
            self.post(self.pick(student, self.askers[thread]), delete_posts={"thread_id": thread})
        self.post(set_forum_mode={"mode": self.pick(*2 * [lms.FORUM_MODE_OPEN], lms.FORUM_MODE_HELD)})

    def replace_material(self):
        material = {"title": "Raft", "file": self.files["grace"]}
        version = {"material": material, "sections": [{"text": " ".join(QUOTES[1:])}]}
        self.post(replace_material={"material_id": "M1", "version": version})

    def start_term(self):
        copy = {"assignment_id": "A1", "due": at(self.course.now_ms + 900 * HOUR_MS)}
        self.post(start_term={"name": "Next", "starts": at(self.course.now_ms), "assignments": [copy]})

    def erase(self):
        (preview,) = self.course.get("root", lms.KIND_ERASURE, filter={"person": self.students.pop()}).items
        self.post("root", erase=preview.erasure.request)


if __name__ == "__main__":
    record(ThreadSteps)
