"""/teams, /setteams and /rateteam for scripts."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment
from bot.commands.assignments.rating_links import rating_buttons
from bot.commands.for_scripts import scripts
from bot.commands.for_scripts.translations import with_card
from bot.commands.teams.teams import SetTeamsArgs, preview_teams, rating_offers
from bot.core.command import Command
from bot.core.declarations.confirmation import Card
from bot.core.messages import Button, Role

scripts.always_ask("rateteam", "assignment")


@scripts.instead_of(rating_offers)
async def _only_ratings_that_exist(
    chat: Chat, assignment: Assignment | None, *, has_teams: bool
) -> list[Button]:
    """An instructor gets no button to switch on ratings or to draw teams."""
    if chat.role is not Role.INSTRUCTOR:
        return await rating_offers.for_people(chat, assignment, has_teams=has_teams)
    return rating_buttons(chat, assignment) if assignment else []


@scripts.command("setteams")
def _no_button_to_draw_teams(command: Command) -> Command:
    async def confirm(chat: Chat, values: SetTeamsArgs) -> Card:
        card = await preview_teams(chat, values)
        return replace(card, reply=card.reply.keeping_buttons(lambda each: ":random=" not in each.data))

    return with_card(command, confirm)
