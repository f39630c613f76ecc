"""Write the operations by which members discuss a council above, and pass arguments on to it."""

from typing import Any

from tests.support.councils.small_councils import Person, World, attachment, seed

__all__ = ["argue", "discuss", "erase_text", "repeat"]


def discuss(world: World, who: Person, about: dict[str, bytes], words: str) -> bytes:
    """Comment on a new anchor with the body `about`, and return the comment's id."""
    anchor = world.say(who, "talk.about", about)
    return world.say(who, "comment.write", {"on": anchor, "text": 0}, (anchor,), texts=(words,))


def argue(world: World, who: Person, about: dict[str, bytes], words: str) -> tuple[bytes, bytes]:
    """Comment and pass the words on. Return the ids of the comment and the pass."""
    comment = discuss(world, who, about, words)
    return comment, world.say(who, "talk.pass", {**about, "source": comment, "text": 0}, (comment,), texts=(words,))


def erase_text(world: World, who: Person, operation: bytes) -> None:
    """Erase the first attachment of one's own operation."""
    world.say(who, "talk.erase", {"operation": operation, "attachments": [0]}, (operation,))


def repeat(parent: World, node: str, body: dict[str, Any], *texts: str) -> bytes:
    """Let the node with this name sign a pass in a parent's log, and return its id.
    `texts`: the text, then the name.
    """
    indexes = dict(zip(("text", "name"), range(len(texts)), strict=False))
    envelope = parent.draft(seed("node", node), "talk.pass", body | indexes, contents=tuple(map(attachment, texts)))
    parent.insert(envelope)
    return envelope.operation.id
