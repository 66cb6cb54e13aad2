"""Telegram typesets nothing, so formulas are written in ordinary characters."""

import pytest

from bot.adapters.telegram.formulas import readable, with_readable_formulas
from bot.core.messages import Poll, Reply
from bot.core.richtext import Text, code, plain, quote, with_formulas
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import Listener


@pytest.mark.parametrize(
    ("typed", "shown"),
    [
        (r"Is $x^2 \le 2^{n+1}$?", "Is x² ≤ 2ⁿ⁺¹?"),
        (r"$$\sum_{i=1}^{n} a_i = \frac{n+1}{2}$$", "∑ᵢ₌₁ⁿ aᵢ = (n+1)/2"),
        (r"$e^{x^2}$, $x^{2.5}$ and $x_{max}$", "e^(x²), x^2.5 and x_(max)"),
        (r"$\texttt{node\_1} \ne 0$", "node_1 ≠ 0"),
    ],
)
def test_a_formula_is_readable_in_a_question_and_in_a_quote(typed: str, shown: str) -> None:
    assert readable(with_formulas(typed)).plain == readable(quote(typed)).plain == shown


@pytest.mark.parametrize(
    "text",
    [
        quote(r"$\begin{pmatrix} 1 & 0 \end{pmatrix}$ and $\mine{x}^2$"),
        quote("It costs $5 or $10, and file_1 has x^2."),
        quote(r"Run `echo $\alpha$`."),
        quote("Anybody can read $x^2$."),
        code("$x^2$"),
        with_formulas("What do cp ${from}/${name} . and echo $(date)$(pwd) do?"),
        with_formulas("Why does `echo $a-$?` print 1-0?"),
    ],
)
def test_what_needs_no_conversion_or_has_no_exact_one_stays_as_typed(text: Text) -> None:
    assert readable(text) == text


def test_a_highlight_stays_on_its_words() -> None:
    typed = r"Let $\alpha$ be small. Then $\beta$ is large."
    marks = ((typed.index("be small"), typed.index(" Then")), (typed.index("Then"), typed.index("eta")))
    (span,) = readable(quote(typed, marks=marks)).spans
    assert [span.text[start:end] for start, end in span.marks] == ["be small.", "Then β"]


def test_a_poll_has_readable_formulas() -> None:
    asked = Poll(Text(), r"What is $\sqrt{4}$?", ("$2^1$", r"$\pi$"), explanation="$2^2 = 4$")
    poll = with_readable_formulas(Reply(plain(""), poll=asked)).poll
    assert (poll.question, poll.options, poll.explanation) == ("What is √(4)?", ("2¹", "π"), "2² = 4")


async def test_messages_and_edits_have_readable_formulas(listener: Listener, ada: Person) -> None:
    (sent,) = await listener.adapter.send(str(ada.chat), Reply(quote(r"$\alpha^2$")))
    await listener.adapter.edit(str(ada.chat), sent, Reply(with_formulas(r"$\beta_1$")))
    assert ada.messages()[0].versions == ["α²", "β₁"]
