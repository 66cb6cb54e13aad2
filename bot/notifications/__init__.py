"""What the bot sends unasked: events, reminders and alerts."""
