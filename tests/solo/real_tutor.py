"""The tutor's own pipeline without its models, for classrooms in which conversations matter."""

from protos.tutor_pb2 import GetLLMAnswerRequest, GetLLMAnswerResponse
from tests.solo.tutor import WholeTutor
from tutor.__main__ import WEIGHTS
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.ranking import CALIBRATION_FILE, load_calibration
from tutor.service import codec

PAGE = """# Bread

## Sourdough

Sourdough is a dough that wild yeast and bacteria raise. The bacteria make it sour, because they give off
lactic acid. A loaf needs about twelve hours. For example, a dough from the evening is baked at breakfast.

## Crust

The crust is the brown outside of a loaf. Steam keeps it soft until the loaf has risen.
"""


def pipeline_of_words() -> Pipeline:
    return Pipeline(None, load_calibration(WEIGHTS / CALIBRATION_FILE))


def _respond(request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
    assert not codec.violations(request)
    pipeline, question = pipeline_of_words(), codec.question(request)
    return codec.response(request.query_id, pipeline.answer(question, Stop()), question, pipeline.model)


real_tutor = WholeTutor(_respond)
