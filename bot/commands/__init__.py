"""The commands and notifications of the bot: one package for each domain. `routing` tells how to add one."""
