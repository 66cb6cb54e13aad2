"""What the bot sends unasked: events, reminders and alerts.

The bot stores only its position in each chat's stream of events (`notifier`). During a user's quiet hours,
the events simply wait in the nodes.

The nodes drop the events of what is unpublished or undone, but the bot may have read them already. So they
also send `EVENT_KIND_TAKEN_BACK`, which has no item and no message. A chat with waiting notifications then
reads its stream again from the stored position, and the web chat checks what it shows
(adapters/web/DESIGN.md, "What is taken back"). A notification that has waited for Telegram's rate limit for
more than half a second is checked with `Recheck` when its turn comes.

Send notifications with `Engine.send`, not through the adapter. The engine then knows that the open card is no
longer the last message. A later "yes" might be meant for the notification, so it shows the card again instead
of confirming it.
"""
