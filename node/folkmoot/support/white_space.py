"""Put a text on one line."""


def collapse_spaces(text: str) -> str:
    """Return a text with one space for each run of white space, including line breaks, and none at its ends."""
    return " ".join(text.split())
