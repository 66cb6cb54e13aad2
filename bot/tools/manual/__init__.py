"""The manual: docs/ as a site with search. The build of the wheel imports this package without the bot."""
