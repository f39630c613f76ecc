"""Mentions: `@` and a member's name in a text. This is a convention, and not a rule of the protocol."""

import re
from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple
from unicodedata import category, east_asian_width, normalize

from node.api.messages.people import PeopleNames
from protocol.council.council import Council

_SIGN: Final = re.compile(r"(?<![A-Za-z0-9_/@])[@＠](?=([^\s@＠][^\n@＠]{0,99}))")
"""An `@` that is not part of an email or web address, and what follows it."""
_UNSPACED_SCRIPTS: Final = re.compile("[\u0e00-\u0eff\u1000-\u109f\u1780-\u17ff]")
"""Thai, Lao, Burmese and Khmer, which have no spaces between words, like the wide characters of East Asia."""


class Mention(NamedTuple):
    """The place of `@` and a name in a text, and the memberships of everyone who has that name."""

    start: int
    end: int
    members: frozenset[bytes]


class MentionFinder:
    """Finds the mentions of a council's members. Case is ignored, and the longest name that fits counts."""

    def __init__(self, names: Mapping[bytes, str]) -> None:
        """names: the name of each membership."""
        self.names: Final = names
        self._members = dict[str, frozenset[bytes]]()
        for member, name in names.items():
            self._members[_fold(name)] = self._members.get(_fold(name), frozenset()) | {member}
        self._prefixes = {name[:length] for name in self._members for length in range(1, len(name) + 1)}

    def find_all(self, text: str) -> Iterator[Mention]:
        """Yield the mentions in a text, in reading order."""
        for match in _SIGN.finditer(text):
            rest, typed, found = match[1], "", None
            for length, char in enumerate(rest, start=1):
                typed += _fold(char)
                if typed not in self._prefixes:
                    break
                if typed in self._members and _ends_word(char, rest[length : length + 1]):
                    found = Mention(match.start(), match.end() + length, self._members[typed])
            if found is not None:
                yield found

    def is_mentioned(self, member: bytes, text: str | None) -> bool:
        """Return whether a text mentions a member."""
        return any(member in mention.members for mention in self.find_all(text or ""))


def build_mention_finder(council: Council, names: PeopleNames) -> MentionFinder:
    """Return the finder for the names that a council's present members chose themselves."""
    return MentionFinder({member: name for member in council.head.members if (name := names.own_name(member))})


def has_mention_sign(text: str) -> bool:
    """Return whether a text could mention anyone, whatever the members are called."""
    return _SIGN.search(text) is not None


def _fold(text: str) -> str:
    return normalize("NFKD", text).casefold().replace("’", "'")


def _ends_word(last: str, following: str) -> bool:
    if not following or category(following)[0] not in "LMN":
        return True
    return category(following)[0] != "M" and any(
        east_asian_width(char) == "W" or _UNSPACED_SCRIPTS.match(char) for char in (last, following)
    )
