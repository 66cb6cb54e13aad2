"""The tutor's own pipeline without its models, for classrooms in which conversations matter."""

from protos.tutor_pb2 import GetLLMAnswerRequest, GetLLMAnswerResponse
from tests.solo.tutor import WholeTutor
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.service import codec

PAGE = """# Bread

## Sourdough

Sourdough is a dough that wild yeast and bacteria raise. The bacteria make it sour, because they give off
lactic acid. A loaf needs about twelve hours. For example, a dough from the evening is baked at breakfast.

## Crust

The crust is the brown outside of a loaf. Steam keeps it soft until the loaf has risen.
"""
LESSON = """# Dough

## Gluten

Gluten is a net of proteins that holds the gas in a loaf.

## Kneading

Kneading is the folding and stretching of a dough by hand or by machine, until it is smooth and springs back.

## Hydration

Hydration is the weight of the water divided by the weight of the flour. It decides how easily gluten forms,
and how the dough feels in the hand. Bakers give it in percent, and write it at the top of each recipe.

A wetter dough has larger holes and keeps longer, but it sticks to the table and spreads before it is baked.
Beginners therefore start with a dry one, and add a spoonful more each time, until they can no longer shape it
into a ball that stands by itself.

## Worked example

Ann mixes 500 g of flour with 350 g of water. She divides 350 by 500 and gets 0.7, so the hydration is 70
percent. The next day she takes 400 g of water for the same amount of flour, which makes it 80 percent.
"""


def pipeline_of_words() -> Pipeline:
    return Pipeline(None)


def _respond(request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
    assert not codec.violations(request)
    pipeline, question = pipeline_of_words(), codec.question(request)
    return codec.response(request.query_id, pipeline.answer(question, Stop()), question, pipeline.model)


real_tutor = WholeTutor(_respond)
