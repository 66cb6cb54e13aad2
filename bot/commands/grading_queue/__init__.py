"""Grading in a row: each grader gets one piece after the other, and uses comments again.

A piece is a submission, or one part of it. The steps of grading do not know the channel:

    /gradenext, a button -> calls ---------+                                +-> screens (the chat)
    a typed line ---------> line_handling -+-> request -> step -> outcome --+-> desk (an action's result)
    the desk -------------> desk_actions --+

- A request names the submission, the part and the version of the grade. So the button of an ungraded piece
  never replaces a grade that was given since.
- A step reads its piece by a claim, whose outcome the nodes store. So a repeated step reads the same piece,
  and makes the same write.
- The next piece appears unasked. So a grade that may have been typed before it appeared is saved only by a
  button below the student's name. In Telegram that is every grade after the first, unless it is a reply.
- While a piece is open, a typed line starts no other request. Such a request is only offered.
"""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.SUBMISSIONS)
