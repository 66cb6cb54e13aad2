"""A course in Berlin with a late penalty for each day."""

from datetime import timedelta
from zoneinfo import ZoneInfo

from bot.client import AssignmentRules, LatePolicy

BERLIN = ZoneInfo("Europe/Berlin")
TENTH_A_DAY = AssignmentRules(late=LatePolicy(10, timedelta(days=1)))
