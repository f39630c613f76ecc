"""The names that an author signs again after deleting some files of a message, since one text holds them all."""

from collections.abc import Container, Iterable


def format_remaining_names(files: Iterable[tuple[int, str]], deleted: Container[int]) -> str:
    """Return the text of a `talk.names` with an empty line for each deleted file. Empty if no name is left.

    files: the index of each file's attachment, and its name, in their order.
    """
    return "\n".join("" if index in deleted else name for index, name in files).rstrip()
