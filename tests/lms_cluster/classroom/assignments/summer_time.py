"""The night in which summer time ends in Berlin."""

from zoneinfo import ZoneInfo

BERLIN = ZoneInfo("Europe/Berlin")
SUMMER_ENDS_MS = 1_824_944_400_000
"""2027-10-31 01:00 UTC."""
