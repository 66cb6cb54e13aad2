"""The ids of weeks, which the bot otherwise knows by their numbers."""


def week_id(number: int) -> str:
    return f"W{number}"
