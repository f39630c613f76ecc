"""Shorten the id of a computer for people to compare."""


def shorten_peer_id(peer: str) -> str:
    """Return the end of a PeerId, since all of them begin alike."""
    return f"…{peer[-8:]}"
