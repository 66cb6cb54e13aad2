"""Notes in a document, and the limits of its size. page/viewer/elements.tsx shows each kind of element."""

from documents.model import Element, element

CHARACTERS_MAX = 1_000_000
ELEMENTS_MAX = 60_000


def note(text: str) -> Element:
    """A remark of ours within the document."""
    return element("note", text)


def trim(root: Element) -> bool:
    """Removes what is beyond the limits. Returns whether there was anything."""
    characters, elements = CHARACTERS_MAX, ELEMENTS_MAX

    def fits(parent: Element) -> bool:
        nonlocal characters, elements
        for at, child in enumerate(parent.children):
            if isinstance(child, str):
                parent.children[at] = child[:characters]
                characters -= len(child)
            elif (elements := elements - 1) < 0:
                del parent.children[at:]
                return False
            if characters < 0 or (isinstance(child, Element) and not fits(child)):
                del parent.children[at + 1 :]
                return False
        return True

    return not fits(root)
