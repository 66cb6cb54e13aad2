"""The commands about one person or item, and those of the cluster itself."""

import hashlib

from bench.apply.course import CLUSTER, LocalCourse, day_ms, on_day
from bench.apply.history import (
    ADMINISTRATOR,
    ASSISTANT,
    DRAFTED,
    ESSAYS,
    INSTRUCTOR,
    PASSWORD_HASH,
    QUIZ,
    RELEASED,
    TEAMWORK,
    UNGRADED,
    Size,
    add_join_requests,
    essay,
    material,
    prose,
    sign_in,
)
from lms_cluster.api.auth import digest
from lms_cluster.classroom.autograding.queue import waiting_runs
from lms_cluster.classroom.threads.marks import add_followers
from protos import command_pb2 as log
from protos import lms_pb2 as lms
from protos.limits import (
    CHATS_AT_ONCE,
    DRAFT_ENTRIES_MAX,
    DRAFTS_BYTES_MAX,
    LINK_CODES_MAX,
    PAPERS_AT_ONCE,
    TEAMS_MAX,
)
from protos.runner_pb2 import Environment
from protos.tutor_pb2 import ShortAnswerSlot
from storage.state.blobs import CHUNK_BYTES_MAX


def send_everyday(course: LocalCourse, size: Size) -> None:
    """Sends the everyday commands to a course that `history.begin` has prepared."""
    _chats(course, size)
    _autograding(course, size)
    _mail(course, size)
    for part in (_files, _accounts, _joining, _assignments, _grading, _questions, _personal, _publications):
        part(course, size)
    _papers(course, size)
    _peer_review(course, size)
    _time_limits(course, size)
    _threads(course, size)
    _ratings(course, size)
    _polls(course, size)
    _lms(course)  # last, because its new assistants would get a share of the grading


def _ratings(course: LocalCourse, size: Size) -> None:
    new = lms.NewAssignment(title="Talks", points=10, due=on_day(1), on_paper=True, ratings_due=on_day(400))
    id_ = course.send(INSTRUCTOR, None, create_assignment=new).item.id
    students = size.usernames[4:][: 4 * TEAMS_MAX]
    teams = [lms.NewTeam(members=students[at : at + 4]) for at in range(0, len(students), 4)]
    course.send(INSTRUCTOR, None, set_teams=lms.NewTeams(assignment_id=id_, teams=teams))
    course.send(CLUSTER, request_ratings=log.RequestRatings(assignment_id=id_))
    scores = [lms.TeammateScore(student=each, score=3) for each in teams[0].members]
    course.send(students[0], rate_team=lms.NewTeamRating(assignment_id=id_, scores=scores))
    course.send(
        INSTRUCTOR, grade_ratings=lms.NewRatingGrades(assignment_id=id_, column_points=5, title="Teamwork")
    )
    (item,) = course.get(INSTRUCTOR, "", lms.GetRequest(kind=lms.KIND_TEAM_RATINGS, id=id_)).items
    for added in (id_, item.team_ratings.column_id):
        course.send(INSTRUCTOR, None, withdraw_assignment=lms.NewAssignmentWithdrawal(assignment_id=added))


def _polls(course: LocalCourse, size: Size) -> None:
    course.send(INSTRUCTOR, prepare_poll=lms.NewPreparedPoll(text="Is it new?", choices=["Yes", "No"]))
    poll = course.send(INSTRUCTOR, open_poll=lms.NewPoll(text="Is it clear?", choices=["Yes", "No"])).item
    *others, last = size.usernames[4:]
    for student in others:
        course.send(student, None, vote=lms.NewVote(poll_id=poll.id, choices=[0]))
    course.send(last, vote=lms.NewVote(poll_id=poll.id, choices=[1]))
    course.send(INSTRUCTOR, change_poll=lms.NewPollChange(poll_id=poll.id, close=True))
    absent = lms.NewAttendance(
        lecture_id=poll.live_poll.lecture_id, student=last, presence=lms.PRESENCE_ABSENT
    )
    course.send(INSTRUCTOR, correct_attendance=absent)
    course.send(INSTRUCTOR, set_register=lms.NewRegister(name="Labs"))
    statuses = [lms.AttendanceStatus(student=student, presence=lms.PRESENCE_PRESENT) for student in others]
    course.send(
        INSTRUCTOR, take_attendance=lms.NewAttendanceList(lecture_id=absent.lecture_id, statuses=statuses)
    )
    course.send(INSTRUCTOR, grade_attendance=lms.NewAttendanceGrades(title="Attendance", points=10))
    (item,) = course.get(INSTRUCTOR, "", lms.GetRequest(kind=lms.KIND_LECTURE)).items
    column = lms.NewAssignmentWithdrawal(assignment_id=item.lecture.column.assignment_id)
    course.send(INSTRUCTOR, None, withdraw_assignment=column)


def _peer_review(course: LocalCourse, size: Size) -> None:
    new = lms.NewAssignment(title="Reviewed essay", points=20, due=on_day(900), reviews=3)
    essay = course.send(INSTRUCTOR, None, create_assignment=new).item.id
    for student in size.usernames[4:]:
        course.send(student, None, submit=lms.NewSubmission(assignment_id=essay, text="An essay."))
    new.reviews_until.CopyFrom(new.due)
    new.due.CopyFrom(on_day(-1))
    course.send(
        INSTRUCTOR, None, change_assignment=lms.NewAssignmentChange(assignment_id=essay, assignment=new)
    )
    id_ = course.send(student, claim_review=lms.NewReviewClaim(assignment_id=essay)).item.id
    course.send(student, write_review=lms.NewPeerReview(id=id_, earned=1_500, feedback="Clear."))
    grades = lms.NewReviewGrades(assignment_id=essay, points=5, title="Reviews")
    column = course.send(INSTRUCTOR, grade_reviews=grades).item.id
    course.send(
        student, "with a column", write_review=lms.NewPeerReview(id=id_, earned=1_600, feedback="Good.")
    )
    course.send(CLUSTER, update_calculated_grades=log.UpdateCalculatedGrades())
    late = course.send(
        size.usernames[0], None, submit=lms.NewSubmission(assignment_id=essay, text="Late.")
    ).item.id
    course.send(CLUSTER, "the whole class", update_calculated_grades=log.UpdateCalculatedGrades())
    course.send(INSTRUCTOR, add_reviewer=lms.NewReviewer(submission_id=late))
    course.send(INSTRUCTOR, hide_review=lms.NewReviewHiding(id=id_, hidden=True))
    for each in (essay, column):
        course.send(INSTRUCTOR, None, withdraw_assignment=lms.NewAssignmentWithdrawal(assignment_id=each))


def _papers(course: LocalCourse, size: Size) -> None:
    new = lms.NewAssignment(title="Midterm on paper", points=20, due=on_day(1), on_paper=True)
    exam = course.send(INSTRUCTOR, None, create_assignment=new).item.id
    pages = [lms.NewPaperPage(scan=at, earlier_page=at) for at in range(1, 9)]
    turned, *files = (
        course.upload(ASSISTANT, "a.pdf", b"paper %d" % at).sha256 for at in range(1 + PAPERS_AT_ONCE)
    )
    stack = lms.NewStack(sha256=turned, name="scans.pdf", page_count=1_600, exam_pages=len(pages))
    papers = [lms.NewPaper(sha256=each, pages=pages) for each in files]
    course.send(ASSISTANT, add_papers=lms.NewPapers(assignment_id=exam, stack=stack, papers=papers))
    course.send(
        ASSISTANT, match_paper=lms.NewPaperMatch(id="X1", seen_sha256=files[0], student=size.usernames[0])
    )
    change = lms.NewPaper(id="X1", seen_sha256=files[0], sha256=turned, pages=pages)
    course.send(ASSISTANT, change_papers=lms.NewPaperChange(papers=[change]))
    course.send(INSTRUCTOR, None, withdraw_assignment=lms.NewAssignmentWithdrawal(assignment_id=exam))


def _time_limits(course: LocalCourse, size: Size) -> None:
    quiz = size.quiz()
    quiz.quiz.settings.limit_minutes = 1
    quiz.quiz.settings.shuffle_choices = True
    for date in (quiz.due, quiz.cutoff):
        date.FromMilliseconds(course.now_ms + 3_600_000)
    id_ = course.send(INSTRUCTOR, None, create_assignment=quiz).item.id
    *others, last = size.usernames[4:]
    course.send(INSTRUCTOR, set_extra_time=lms.NewExtraTime(student=last, percent=150))
    for student in (*others, last):
        case = "with a time limit" if student == last else None
        course.send(student, case, start_quiz=lms.NewQuizStart(assignment_id=id_, attempt=1))
        course.send(
            student,
            case,
            answer_quiz=lms.NewQuizAnswer(assignment_id=id_, attempt=1, choices=[0], replaces=0),
        )
    course.now_ms += 40_000
    course.send(CLUSTER, "after an outage", mark_uptime=log.MarkUptime())
    course.send(last, report_outage=lms.NewOutage(seconds=40))
    course.send(INSTRUCTOR, "the whole class", add_time=lms.NewAddedTime(assignment_id=id_, give_back=True))
    for _ in range(8):
        course.now_ms += 20_000
        course.send(CLUSTER, None, mark_uptime=log.MarkUptime())
    course.send(CLUSTER, "everybody's time is up", close_quiz=log.CloseQuiz(assignment_id=id_))
    quiz.quiz.settings.hold_scores = False
    course.send(
        INSTRUCTOR,
        "with draws",
        change_assignment=lms.NewAssignmentChange(assignment_id=id_, assignment=quiz),
    )
    course.send(CLUSTER, "held scores", close_quiz=log.CloseQuiz(assignment_id=id_))
    course.send(CLUSTER, give_quiz_zeros=log.GiveQuizZeros(assignment_id=id_))
    course.send(INSTRUCTOR, None, withdraw_assignment=lms.NewAssignmentWithdrawal(assignment_id=id_))


def _chats(course: LocalCourse, size: Size) -> None:
    for cursor in ("1.0", "2.0"):
        record = lms.ChatRecord(service="telegram", sealed=bytes(100), cursor=cursor)
        chats = [
            log.SavedChat(token_sha256=digest(username), key_sha256=digest("bot"), record=record)
            for username in size.usernames[:CHATS_AT_ONCE]
        ]
        course.send(CLUSTER, save_chats=log.SaveChats(chats=chats))
    files = [digest(str(number)).hex() for number in range(100)]
    drafts = lms.SavedDrafts(version=1, document="x" * DRAFTS_BYTES_MAX, files=files)
    course.send(size.usernames[0], save_drafts=drafts)
    entries = [lms.DraftEntry(key=str(at), file=lms.File(sha256=files[0])) for at in range(DRAFT_ENTRIES_MAX)]
    course.send(size.usernames[0], change_draft=lms.DraftChange(key="draft", entries=entries))
    course.send(CLUSTER, hold_lease=log.HoldLease(key_sha256=digest("bot"), holder=b"first"))


def _autograding(course: LocalCourse, size: Size) -> None:
    runner = digest("runner")
    course.send(CLUSTER, change_runner=lms.ChangeRunnerRequest(name="lab", token_sha256=runner))
    named = log.RecordEnvironments(token_sha256=runner, environments=[Environment(name="default")])
    course.send(CLUSTER, record_environments=named)
    settings = lms.AutograderSettings(tests=course.upload(INSTRUCTOR, "tests.zip", b"tests"), runs_per_day=5)
    archive = log.TestArchive(is_readable=True, has_pytest_files=True)
    tests = log.SetAutograder(
        request=lms.NewAutograder(assignment_id=DRAFTED, settings=settings), archive=archive
    )
    course.send(INSTRUCTOR, "everybody has handed in", set_autograder=tests)
    course.send(CLUSTER, report_missing_runner=log.ReportMissingRunner(environment="default"))
    with course.classroom.reading():
        waiting = waiting_runs(course.now_ms)
    for each in waiting:
        is_last = each is waiting[-1]
        cases = [lms.TestCase(name=f"test_{number}", score=int(is_last), max_score=1) for number in range(20)]
        result = log.RecordTestResult(run_id=each.id, ticket=each.ticket, report=lms.TestReport(tests=cases))
        course.send(CLUSTER, "the first with points" if is_last else "", record_test_result=result)
    trial = lms.NewTrial(assignment_id=DRAFTED, files=[settings.tests])
    course.send(INSTRUCTOR, start_trial=log.StartTrial(request=trial))
    course.send(INSTRUCTOR, rerun_tests=lms.NewRerun(assignment_id=DRAFTED))


def _mail(course: LocalCourse, size: Size) -> None:
    student = size.usernames[0]
    since_index = course.send(CLUSTER, switch_mail=log.SwitchMail(on=True)).index
    course.send(
        ADMINISTRATOR, mail_invitations=lms.NewMailInvitations(usernames=size.usernames[:LINK_CODES_MAX])
    )
    course.send(CLUSTER, issue_mail_link=log.IssueMailLink(number=1, code_sha256=digest("mailed")))
    course.send(CLUSTER, record_mail=log.RecordMail(number=1))
    course.send(CLUSTER, request_mail_link=log.RequestMailLink(username=student))
    queue = log.QueueNotificationMails(until_index=since_index + 1)
    for username in size.usernames:
        queue.recipients.add(username=username, after_index=since_index)
    course.send(CLUSTER, queue_notification_mails=queue)
    course.send(CLUSTER, unsubscribe=log.Unsubscribe(username=student))
    course.send(student, set_mail=lms.NewMailSetting(on=True))
    course.send(student, set_calendar_feed=lms.NewCalendarFeed(on=True))
    number = course.send(student, set_push_subscription=lms.NewPushSubscription(endpoint="phone")).index
    course.send(CLUSTER, record_pushes=log.RecordPushes(sent=[log.PushPosition(number=number)]))


def _files(course: LocalCourse, size: Size) -> None:
    chunk = prose(CHUNK_BYTES_MAX, seed=4).encode()
    course.send(INSTRUCTOR, put_chunk=log.PutChunk(data=chunk))
    count, sha256 = min(80, 1 + size.students // 50), "f" * 64
    keys = [hashlib.sha256(chunk).digest()] * count
    course.send(INSTRUCTOR, put_file=log.PutFile(sha256=sha256, size=count * len(chunk), chunk_sha256=keys))
    stored = log.BucketObject(sha256=keys[0], round=1)
    for step in (
        log.MoveFiles(to_bucket="bench/"),
        log.MoveFiles(stored=[stored]),
        log.MoveFiles(to_folders=True),
        log.MoveFiles(fetched=chunk),
    ):
        course.send(CLUSTER, move_files=step)
    course.send(CLUSTER, delete_uploads=log.DeleteUploads(files=[sha256]))


def _accounts(course: LocalCourse, size: Size) -> None:
    student = size.usernames[-1]

    def reset(username: str) -> log.ResetPassword:
        code = log.LinkCodeDigest(username=username, code_sha256=digest(f"code of {username}"))
        return log.ResetPassword(code=code, lifetime_ms=1)

    course.send(student, set_password=log.SetPassword(password_hash=PASSWORD_HASH))
    course.send(student, replace_password=reset(student))
    course.send(ADMINISTRATOR, reset_password=reset(student))
    course.send(CLUSTER, reset_administrator=reset(ADMINISTRATOR))
    sign_in(course, ADMINISTRATOR)
    for disabled in (True, False):
        course.send(ADMINISTRATOR, set_disabled=lms.NewDisabling(username=student, disabled=disabled))
    sign_in(course, student)
    course.send(student, end_session=log.EndSession())
    sign_in(course, student)
    course.send(ADMINISTRATOR, start_teaching=lms.NewTeaching())
    course.send(ADMINISTRATOR, record_backup=log.RecordBackup(node_id="n1"))
    course.send(ADMINISTRATOR, record_transfer=log.RecordTransfer(node_id="n1"))
    allowed = lms.NewStaffChange(username=ASSISTANT, allow=[lms.PERMISSION_RELEASE])
    course.send(INSTRUCTOR, change_staff=allowed)
    course.send(INSTRUCTOR, link_group=lms.NewGroup(title="The class", token_sha256=digest("group")))
    course.send(CLUSTER, reset_time=log.ResetTime())


def _joining(course: LocalCourse, size: Size) -> None:
    invitation = course.send(INSTRUCTOR, set_invitation=lms.NewInvitation(expires=on_day(40))).item.invitation
    add_join_requests(course, size)
    token = digest("guest")
    request = log.AskToJoin(
        code=invitation.code, token_sha256=token, introduction="Guest", display_name="Guest", username="guest"
    )
    course.send(CLUSTER, ask_to_join=request)
    course.send(CLUSTER, withdraw_join_request=log.WithdrawJoinRequest(token_sha256=token))
    course.send(CLUSTER, expire_join_requests=log.ExpireJoinRequests())
    identity = log.ProviderIdentity(
        issuer="https://login.example.edu", subject_sha256=token, email="a@example.edu"
    )
    course.send(CLUSTER, sign_in_by_provider=log.SignInByProvider(identity=identity, request=request))
    identity.username = INSTRUCTOR
    course.send(INSTRUCTOR, connect_provider=log.ConnectProvider(identity=identity))
    course.send(ADMINISTRATOR, allow_reconnection=lms.NewReconnection())
    course.send(INSTRUCTOR, create_own_link=log.CreateOwnLink(code_sha256=token, lifetime_ms=1))


def _lms(course: LocalCourse) -> None:
    url, code = "https://lms.example.edu", digest("registration")
    platform = lms.LtiPlatform(issuer=url, client_id="1", authorization_url=url, token_url=url, keys_url=url)
    course.send(ADMINISTRATOR, connect_lti_platform=lms.NewLtiPlatform(platform=platform))
    course.send(ADMINISTRATOR, disconnect_lti=lms.NewLtiDisconnection())
    course.send(ADMINISTRATOR, allow_lti_registration=lms.NewLtiRegistration(code_sha256=code.hex()))
    course.send(CLUSTER, register_lti_platform=log.RegisterLtiPlatform(code_sha256=code, platform=platform))
    course.send(CLUSTER, store_lti_key=log.StoreLtiKey(secret_id=code.hex(), encrypted=code))
    launch = log.LtiLaunch(issuer=url, client_id="1", session_sha256=digest(ADMINISTRATOR))
    launch.member.subject, launch.member.role = "1", lms.ROLE_INSTRUCTOR
    offer = course.send(CLUSTER, "an offer", launch_by_lti=launch)
    course.send(ADMINISTRATOR, connect_lti_course=lms.NewLtiCourse(number=offer.index))
    launch.member.subject, launch.member.role, launch.token_sha256 = "2", lms.ROLE_ASSISTANT, digest("launch")
    course.send(CLUSTER, "a new member", launch_by_lti=launch)
    course.send(INSTRUCTOR, choose_lti_grades=lms.NewLtiGrades(grades=lms.LTI_GRADES_TOTAL))
    member = log.LtiMember(subject="3", role=lms.ROLE_ASSISTANT, display_name="A Listed Member")
    course.send(CLUSTER, follow_lti_roster=log.FollowLtiRoster(course=offer.index, members=[member]))
    score = log.LtiScore(resource_id="total", student=INSTRUCTOR, score=1, maximum=2)
    course.send(CLUSTER, update_lti_scores=log.UpdateLtiScores(course=offer.index, scores=[score]))


def _assignments(course: LocalCourse, size: Size) -> None:
    first, second, *_ = size.usernames
    course.send(CLUSTER, "everybody has begun", close_quiz=log.CloseQuiz(assignment_id=QUIZ))
    again = lms.NewExtraAttempt(assignment_id=QUIZ, student=first, due=on_day(40))
    course.send(INSTRUCTOR, allow_attempt=again)
    answer = lms.NewQuizAnswer(assignment_id=QUIZ, attempt=2, choices=[0], replaces=0)
    revisions = [course.send(first, answer_quiz=answer).index] + [0] * (size.quiz_questions - 1)
    course.send(first, hand_in_quiz=lms.NewQuizHandIn(assignment_id=QUIZ, attempt=2, revisions=revisions))
    extension = lms.NewExtension(assignment_id=RELEASED, student=second, due=on_day(4))
    course.send(INSTRUCTOR, grant_extension=extension)
    course.send(INSTRUCTOR, grant_late_days=lms.NewExtraLateDays(student=second, days=1))
    course.send(first, submit=lms.NewSubmission(assignment_id=RELEASED, text="Better, but late."))
    course.send(INSTRUCTOR, None, set_teams=lms.NewTeams(assignment_id=TEAMWORK, team_max=2))
    course.send(first, change_team_membership=lms.NewTeamMembership(assignment_id=TEAMWORK, invited=[second]))

    later = essay(24, due_day=7)
    later.opens.CopyFrom(on_day(6))
    id_ = course.send(INSTRUCTOR, None, create_assignment=later).item.id
    course.now_ms = day_ms(6.5)
    course.send(CLUSTER, announce_opening=log.AnnounceOpening(assignment_id=id_))
    course.send(CLUSTER, "the whole class", remind_of_due=log.RemindOfDue(assignment_id=id_))
    course.send(INSTRUCTOR, withdraw_assignment=lms.NewAssignmentWithdrawal(assignment_id=id_))


def _grading(course: LocalCourse, size: Size) -> None:
    student = size.usernames[2]
    essays = lms.GradeGroup(
        name="Essays", weight=100, drop_lowest=2, assignment_ids=[f"A{n}" for n in ESSAYS]
    )
    # Only the totals of earlier rules are reviewed.
    course.send(INSTRUCTOR, version=8, set_grade_weights=lms.NewGradeWeights(groups=[essays]))
    course.send(CLUSTER, review_totals=log.ReviewTotals())
    incomplete = lms.FinalGrade(letter="I", reason="The exam is deferred.")
    course.send(INSTRUCTOR, set_final_grade=lms.NewFinalGrade(student=student, grade=incomplete))
    course.send(INSTRUCTOR, correct_grades=lms.NewGradeCorrection())
    course.send(INSTRUCTOR, grade=lms.NewGrade(submission_id="S3", points=8, version=1))
    course.send(INSTRUCTOR, "one grade", release=lms.NewRelease(submission_id="S3"))
    regrade = course.send(student, request_regrade=lms.NewRegrade(assignment_id=RELEASED, reason="Page 2."))
    reply = lms.NewRegradeReply(regrade_id=regrade.item.id, text="You are right.", resolve=True)
    course.send(INSTRUCTOR, reply_regrade=reply)
    regrade = course.send(student, request_regrade=lms.NewRegrade(assignment_id=RELEASED, reason="Page 3."))
    course.send(student, withdraw_regrade=lms.NewRegradeWithdrawal(regrade_id=regrade.item.id))
    course.send(INSTRUCTOR, divide_grading=lms.NewDivision(assignment_id=UNGRADED, evenly=True))
    name_field = lms.MarkPlace(page=1, width=5000, height=1000)
    course.send(ASSISTANT, set_region=lms.NewRegion(assignment_id=UNGRADED, place=name_field))
    piece = course.send(ASSISTANT, claim=lms.NewClaim(assignment_id=UNGRADED)).piece
    grade = lms.NewPieceGrade(submission_id=piece.submission_id, earned=piece.earned)
    course.send(ASSISTANT, grade_piece=grade)
    _grading_by_part(course)


def _grading_by_part(course: LocalCourse) -> None:
    first = lms.NewClaim(assignment_id=UNGRADED, part="proof")
    id_ = course.send(ASSISTANT, "a part", claim=first).piece.submission_id
    comment = lms.Comment(text="Say why.", deductions=[lms.Deduction(amount=100)])
    mark = lms.NewMark(comment=comment, add_place=lms.MarkPlace(first_line=1))
    for part, case in (("proof", "a part"), ("clarity", "the last part")):
        marked = course.send(ASSISTANT, "a mark", claim=lms.NewClaim(submission_id=id_, part=part, mark=mark))
        saved = lms.NewPieceGrade(submission_id=id_, part=part, earned=marked.piece.earned)
        course.send(ASSISTANT, case, grade_piece=saved)
    course.send(ASSISTANT, "a graded piece", claim=lms.NewClaim(submission_id=id_, reopen=True))


def _questions(course: LocalCourse, size: Size) -> None:
    student = size.usernames[0]
    course.send(INSTRUCTOR, set_tutoring=lms.NewTutoring(policy=lms.TUTOR_POLICY_QUOTE))
    id_ = course.send(student, ask=lms.NewQuery(text="Who votes?", recipient=lms.RECIPIENT_TUTOR)).item.id
    course.send(CLUSTER, report_tutor_delay=log.ReportTutorDelay(query_id=id_))
    answer = lms.Answer(text="Voters.", citations=[lms.Citation(material_id="M1", quote=size.lecture[:40])])
    quoted = log.RecordTutorAnswer(query_id=id_, answer=answer, slots=[ShortAnswerSlot()])
    course.send(CLUSTER, record_tutor_answer=quoted)
    course.send(CLUSTER, record_short_answers=log.RecordShortAnswers(query_id=id_, short_answers=["Nodes."]))
    course.send(CLUSTER, record_model_server=log.RecordModelServer(id="llm", explanations_per_day=20))
    passed = lms.ModelCheck(passed=True)
    course.send(CLUSTER, record_model_check=lms.RecordModelCheckRequest(server_id="llm", check=passed))
    course.send(INSTRUCTOR, set_explanations=lms.NewModelConsent(server_id="llm"))
    course.send(student, request_explanation=lms.NewExplanation(query_id=id_, server_id="llm"))
    course.send(CLUSTER, record_explanation=log.RecordExplanation(query_id=id_, attempt=1, text="They vote."))
    course.send(student, rate=lms.NewRating(query_id=id_, rating=lms.RATING_HELPFUL))
    endorsement = lms.NewModeration(thread_id=id_, action=lms.MODERATION_ENDORSE, post=1)
    course.send(INSTRUCTOR, "endorse the tutor", moderate_thread=endorsement)
    correction = lms.NewReply(thread_id="Q2", text="A period.", corrects_tutor=True)
    course.send(INSTRUCTOR, "correct the tutor", reply_in_thread=correction)
    handover = lms.NewReply(thread_id=id_, text="And learners?", handover=lms.Handover())
    course.send(student, "hand over", reply_in_thread=handover)
    course.send_confirmed(INSTRUCTOR, answer=lms.NewAnswer(query_id=id_, text="They do not.", publish=True))
    course.send(
        INSTRUCTOR, "an answer", edit_post=lms.NewPostEdit(thread_id=id_, post=3, text="They never do.")
    )
    course.send(INSTRUCTOR, reword_question=lms.NewWording(query_id=id_, text="Do learners vote?"))
    withdrawal = lms.NewModeration(thread_id=id_, action=lms.MODERATION_UNPUBLISH)
    course.send(INSTRUCTOR, "unpublish", moderate_thread=withdrawal)
    course.send(student, resolve=lms.NewResolution(query_id=id_))
    course.send(ADMINISTRATOR, reveal=lms.NewReveal(query_id=id_, reason="The dean asked."))


def _threads(course: LocalCourse, size: Size) -> None:
    """Half of the class follows the thread."""
    asker, helper = size.usernames[0], size.usernames[3]
    course.send(INSTRUCTOR, set_forum_mode=lms.NewForumMode(mode=lms.FORUM_MODE_OPEN))
    new = lms.NewThread(text=prose(300, 1), audience=lms.THREAD_AUDIENCE_CLASS)
    id_, target = (course.send(asker, start_thread=new).item.id for _ in range(2))
    with course.writing():
        add_followers(int(id_[1:]), size.usernames[size.students // 2 :])
    course.send(helper, mark_thread=lms.NewThreadMark(thread_id=id_, read=True))
    course.send(helper, reply_in_thread=lms.NewReply(thread_id=id_, text=prose(300, 2)))
    course.send(helper, edit_post=lms.NewPostEdit(thread_id=id_, post=1, text=prose(300, 3)))
    course.send(asker, report_post=lms.NewPostReport(thread_id=id_, post=1))
    merge = lms.NewModeration(thread_id=id_, action=lms.MODERATION_MERGE, merge_into=target)
    course.send(INSTRUCTOR, moderate_thread=merge)
    course.send(asker, delete_posts=lms.NewPostDeletion(thread_id=id_))


def _personal(course: LocalCourse, size: Size) -> None:
    more_time = lms.NewTimeRequest(assignment_id=RELEASED, due=on_day(8))
    request = lms.NewThread(
        text="I am ill.", audience=lms.THREAD_AUDIENCE_INSTRUCTORS, time_request=more_time
    )
    id_ = course.send(size.usernames[3], "a request for time", start_thread=request).item.id
    course.send(INSTRUCTOR, decide_time_request=lms.NewTimeDecision(query_id=id_, grant=True))
    course.send(INSTRUCTOR, set_support_contact=lms.NewSupportContact(text="Counselling, 0123 456789"))
    course.send(INSTRUCTOR, set_course_details=lms.NewCourseDetails(title="Raft", time_zone="Europe/Berlin"))
    edited = lms.CourseDetails(title="Paxos", time_zone="UTC")
    course.send(CLUSTER, follow_configuration=log.FollowConfiguration(configured=edited))
    origins = [lms.Origin(item_id=f"M{number}", path=f"{number}.md") for number in range(100)]
    course.send(INSTRUCTOR, record_sync=lms.NewSyncRecords(origins=origins))


def _publications(course: LocalCourse, size: Size) -> None:
    id_ = course.send(INSTRUCTOR, announce=lms.NewAnnouncement(text="The lab is at ten.")).item.id
    course.send(INSTRUCTOR, edit_announcement=lms.NewAnnouncementEdit(announcement_id=id_, text="At nine."))
    later = lms.NewScheduledAnnouncement(at=on_day(7), announcement=lms.NewAnnouncement(text="No lab today."))
    id_ = course.send(INSTRUCTOR, schedule_announcement=later).item.id
    course.send(INSTRUCTOR, change_schedule=lms.NewScheduleChange(scheduled_id=id_))
    course.send(size.usernames[0], read_material=lms.NewReading(material_id="M1"))

    text = prose(len(size.lecture), seed=5)
    version = material(course.upload(INSTRUCTOR, "slides.txt", text.encode()), text)
    id_ = course.send(
        INSTRUCTOR, schedule_material=log.ScheduleMaterial(at=on_day(7), version=version)
    ).item.id
    course.send(INSTRUCTOR, change_week=lms.NewWeekChange(week_id="W1", title="Elections"))
    course.send(INSTRUCTOR, order_weeks=lms.NewWeekOrder(week_ids=[f"W{week}" for week in range(14, 0, -1)]))
    course.send(INSTRUCTOR, schedule_material=log.ScheduleMaterial(awaited_week_id="W1", version=version))
    course.send(INSTRUCTOR, publish_week=lms.NewWeekPublication(week_id="W1", at=on_day(7)))
    course.now_ms = day_ms(7)
    course.send(CLUSTER, "with one material", publish_scheduled_week=lms.NewWeekPublication(week_id="W1"))
    for state in (lms.PUBLICATION_STATE_UNPUBLISHED, lms.PUBLICATION_STATE_PUBLISHED):
        week = lms.NewPublication(items=[lms.Publication(item_id="W1", state=state)])
        course.send(INSTRUCTOR, "a week with one material", set_publication=week)
    course.send(CLUSTER, "a material", publish_scheduled=log.PublishScheduled(scheduled_id=id_))
    sections = [log.Section(place="page 1", text=size.lecture)]
    again = log.ReextractMaterial(material_id="M1", version=1, extraction=99, sections=sections)
    course.send(CLUSTER, "everybody has a quote of it", reextract_material=again)

    sheet = version.material.file
    task = lms.NewAssignment(title="With a sheet", points=10, due=on_day(8), files=[sheet])
    course.send(INSTRUCTOR, None, create_assignment=task)
    read = log.IndexSheet(sha256=sheet.sha256, name=sheet.name, extraction=99, sections=sections)
    course.send(CLUSTER, index_sheet=read)
