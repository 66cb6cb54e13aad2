"""Plays random courses against the state machine, and compares every student's standing with a model.

facts       what people have decided and done
model       the standing that follows from the facts, written from the manual
shown       the standing as the API shows it
checks      what must hold after every step
run         a classroom, its facts, and the checks between the steps
steps/      the commands that can touch a standing
bystanders  all other commands
search      draws a run from a seed, and shortens one that fails
orders      draws the same facts in several orders
"""
