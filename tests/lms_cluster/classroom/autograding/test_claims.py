"""Which runner gets which run, and when one is reported as missing."""

from lms_cluster.classroom.autograding.queue import Waiting
from lms_cluster.node.run_claims import SILENCE_SECONDS, RunClaims
from protos.runner_pb2 import Run


def test_a_busy_runner_is_there_for_all_its_environments() -> None:
    now = [0.0]
    claims = RunClaims(lambda: now[0])
    exercise = Waiting("S1", 1, "ann", "new", delayed=False, is_exercise=True)
    waiting = [
        exercise,
        Waiting("S2", 2, "bob", "a", delayed=False),
        Waiting("S3", 3, "cem", "b", delayed=False),
    ]
    run = claims.claim(waiting, b"busy", ["a", "b"], lambda each: Run(text=each.id))
    assert run.text == "S2"
    while now[0] < 2 * SILENCE_SECONDS:
        now[0] += 5
        claims.renew(run.claim, b"busy")
    assert claims.without_runner(waiting) == ["new"]
    for awaits_check in (True, False):
        offered = [exercise._replace(awaits_check=awaits_check)]
        run = claims.claim(offered, b"new", ["new"], lambda _: Run())
        assert (run is None) == awaits_check
