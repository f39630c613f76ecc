"""Write and read the mark that makes a federation's ballot an election of named people to a post.

The ballot has no effect, so a post gives no rights. The mark is a part of the operation, and not an attachment: it
always arrives with the ballot, and an opener who dislikes the result cannot erase it (docs/protocol.md, 15.4).
"""

from collections.abc import Iterable
from typing import Annotated, Final

import msgspec

from folkmoot.formats.parsing.opened_ballots import opens_election_without_effect
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import MAX_HEADER

MAX_NAME_LENGTH: Final = 80
"""The most characters in the name of a post or of a candidate."""

_Name = Annotated[str, msgspec.Meta(max_length=MAX_NAME_LENGTH)]


class PostCandidate(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """A person who stands for a post.

    name: as the opener typed it. No one has checked it.
    commune: the id of her council, which stays the same if that is renamed, or leaves and returns.
    """

    name: _Name
    commune: Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)]


class PostElection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The post that a ballot fills. Two posts are the same if their `normalized_name` is.

    candidates: one for each option, in order, except for the last option, which stands for no one.
    """

    post: _Name
    candidates: tuple[PostCandidate, ...]

    def list_winners(self, elected: Iterable[int]) -> list[PostCandidate]:
        """List the candidates among the options that a result elects. Empty if it elects no one."""
        return [self.candidates[option] for option in elected if option < len(self.candidates)]


def format_candidate(name: str, commune: str) -> str:
    """Return the option for a candidate from the commune of that name."""
    return f"{name} ({commune})"


def encode_post_mark(election: PostElection) -> bytes:
    """Return the only part of the `ballot.open` for an election."""
    return encode({"post": election.post, "candidates": [[one.name, one.commune] for one in election.candidates]})


def parse_post_mark(body: OpenBallot, parts: tuple[bytes, ...]) -> PostElection | None:
    """Return the election that a `ballot.open` with these parts starts, or None if it is an ordinary vote.

    So is one whose mark does not fit its options, or whose opener chose who votes or what their votes weigh.
    """
    if len(parts) != 1 or not can_fill_post(body):
        return None
    try:
        election = msgspec.convert(decode(parts[0], 2 * MAX_HEADER), PostElection, builtin_types=(bytes,))
    except (Malformed, msgspec.ValidationError):
        return None
    options = body.question.options[:-1]
    names = [election.post, *(one.name for one in election.candidates)]
    if len(options) != len(election.candidates) or not all(map(_is_tidy, names)) or has_repeated_candidate(election):
        return None
    pairs = zip(options, election.candidates, strict=True)
    return election if all(option.startswith(f"{one.name} (") for option, one in pairs) else None


def can_fill_post(body: OpenBallot) -> bool:
    """Return whether a ballot has the question of an election, and asks everyone with the charter's weights."""
    is_slanted = body.committee is not None or bool(body.weights) or body.classes is not None
    return opens_election_without_effect(body) and not is_slanted


def has_repeated_candidate(election: PostElection) -> bool:
    """Return whether two candidates have the same name and commune."""
    return len({(normalized_name(one.name), one.commune) for one in election.candidates}) < len(election.candidates)


def _is_tidy(name: str) -> bool:
    return bool(normalized_name(name)) and name == collapse_spaces(name)
