"""Collects the commands of all packages, in the order of the help and the menus."""

from collections import defaultdict
from dataclasses import replace

from bot.arguments.names_in_lines import CourseTitles
from bot.client import LmsClient
from bot.commands.chat import distress
from bot.commands.chat.help import ESSENTIALS
from bot.commands.chat.session import FIRST_STEPS
from bot.commands.overview import source
from bot.commands.people.exposed_secrets import revoke_secret
from bot.commands.routing import actions, routers
from bot.commands.topics import TOPICS
from bot.core.dates import Calendar
from bot.core.declarations.running_chat import Services
from bot.core.declarations.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.registry import Registry
from bot.understanding.lazy_reader import LazyReader


def build_registry(
    client: LmsClient,
    calendar: Calendar,
    shown_answers: ShownAnswers,
    configured_title: str = "",
    web_url: str = "",
    ways: SignInWays = PASSWORDS_AND_LINKS,
) -> Registry:
    """`calendar` is the course's clock and time zone; the chats' Notifier shares `shown_answers`."""

    def title() -> str:
        return client.course_details.title() or configured_title or "Homeroom"

    optional = {"maillogin": ways.mails_links, "mailinvite": ways.mail, "reconnect": bool(ways.provider)}
    registry = Registry(
        first_steps=FIRST_STEPS,
        essentials=ESSENTIALS,
        items={"A": "assignments", "M": "materials", "Q": "questions", "S": "submissions"},
        understanding=LazyReader(),
        titles=CourseTitles(),
        revoke_secret=revoke_secret,
        distress_texts=distress,
        actions=actions(),
        overviews=source,
        services=Services(client, calendar, shown_answers, title, web_url, ways),
        unlisted=frozenset(name for name, works in optional.items() if not works),
    )
    commands = [command for router in routers() for command in router.commands(calendar)]
    named = {name for topic in TOPICS for name in topic.commands}
    by_name = defaultdict(list)
    for command in commands:
        by_name[command.name].append(command)
    for topic in TOPICS:
        for name in topic.commands:
            registry.add(replace(each, topic=topic.key) for each in by_name[name])
        registry.add(each for each in commands if each.topic == topic.key and each.name not in named)
    return registry
