"""A worker imports this once, so that no job of the panel has to load a library."""

from importlib import import_module

from PIL import Image

from bot.adapters.web.viewer.highlighting import lexer_of

for module in (f"{__package__}.formats", "openpyxl"):
    import_module(module)
Image.init()
for language in ("python", "java", "c", "cpp", "r", "bash"):
    lexer_of(language)
