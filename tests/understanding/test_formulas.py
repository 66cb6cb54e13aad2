"""A formula is not taken for a password, and a password not for a formula."""

import pytest

from tests.understanding.course import NOT_KEPT, Course, password_of

pytestmark = pytest.mark.slow

FORMULAS = (
    *("dx/dt=x^2", "$dx/dt=x^2$", "y''+2y'=0", "x^2+y^2=1", "(a+b)/(2c)", "b^2-4ac>0", "area=pi*r^2"),
    *(r"$\frac{1}{2}$", "e^{-t/2}", "|x-1|<0.5", "x_1+x_2=3", "a²+b²=c²", "$x^2$/$2x$", "$y = 1 / x$"),
)
PASSWORDS = (
    *("Tr0ub4dor&3", "pa$$w0rd", "$ecret123$", "Summer+2024", "aB3+x9/Qz1", "ab-12-cd-34", "hunter2^2=4"),
    *("pw=12345678", "my password is x^2+y^2=1", "dGhpcw+/9A==", "Anna=1999", "$ummer+2024$"),
)
WELL_FORMED_PASSWORDS = ("Jo+19990412", "1234*5678", "k7^Qz+4b", "Anna+Tom=4ever", "Tim=1999+anna")


@pytest.mark.parametrize("command", ["/poll Which is linear?", "/preparepoll Which is linear?", "/poll"])
async def test_a_formula_stays_while_a_poll_is_written(course: Course, command: str) -> None:
    instructor = await course.sign_in("okonkwo")
    deleted = len(course.place.deleted)
    for formula in FORMULAS:
        await instructor.say(command)
        assert NOT_KEPT not in await instructor.say(formula), formula
    assert len(course.place.deleted) == deleted


@pytest.mark.parametrize("command", ["/cancel", "/newassignment Sums"])
async def test_elsewhere_only_dollar_signs_make_a_formula(course: Course, command: str) -> None:
    instructor = await course.sign_in("okonkwo")
    for line in (*WELL_FORMED_PASSWORDS, "$dx/dt=x^2$", r"$\frac{1}{2}$"):
        await instructor.say(command)
        assert (NOT_KEPT in await instructor.say(line)) == (line in WELL_FORMED_PASSWORDS), line


async def test_a_password_with_signs_is_still_deleted(course: Course) -> None:
    instructor = await course.sign_in("okonkwo")
    await instructor.say("/poll Which is linear?")
    for password in PASSWORDS:
        assert NOT_KEPT in await instructor.say(password), password


async def test_a_plain_request_for_a_poll_can_consist_of_formulas(course: Course) -> None:
    instructor = await course.sign_in("okonkwo")
    for line in ("poll: dx/dt=x^2", "poll: Linear? dy=2x / dx/dt=x^2"):
        await instructor.say("/cancel")
        reply = await instructor.say(line)
        assert NOT_KEPT not in reply
        assert "option" not in reply


async def test_the_own_password_is_deleted_although_it_is_a_formula(course: Course) -> None:
    amara = await course.sign_in("amara")
    for line in ("/password", password_of("amara"), "$x^2+y^2=z^2+1$", "$x^2+y^2=z^2+1$"):
        await amara.say(line)
    assert NOT_KEPT in await amara.say("$x^2+y^2=z^2+1$")
