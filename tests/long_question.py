"""A question of nearly 10,000 characters, with a program and its traceback."""

PROGRAM = "\n".join(f"loaf_{number:03} = bake(dough, minutes={number + 100})" for number in range(265))
TRACEBACK = """Traceback (most recent call last):
  File "bakery.py", line 7, in bake
    return recipes[dough]
KeyError: 'sourdough'"""
LONG_QUESTION = f"Why does my sourdough program fail?\n{PROGRAM}\n{TRACEBACK}"
