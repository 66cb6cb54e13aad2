"""Tests for programs: their settings, trials and reruns, and the reports of test runs."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.SUBMISSIONS)
