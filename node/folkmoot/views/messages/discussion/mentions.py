"""Mentions: `@` and a member's name in a text. This is a convention, and not a rule of the protocol."""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple
from unicodedata import category, east_asian_width
from weakref import WeakKeyDictionary

from folkmoot.support.spellings import simplify_spelling
from folkmoot.support.unicode_forms import normalize
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council

_SIGN: Final = re.compile(r"(?<![A-Za-z0-9_/@])[@＠](?=([^\s@＠][^\n@＠]{0,99}))")
"""An `@` that is not part of an email or web address, and what follows it."""
_UNSPACED_SCRIPTS: Final = re.compile("[\u0e00-\u0eff\u1000-\u109f\u1780-\u17ff]")
"""Thai, Lao, Burmese and Khmer, which have no spaces between words, like the wide characters of East Asia."""
_QUOTATION: Final = re.compile(r"^>.*", re.MULTILINE)


class Mention(NamedTuple):
    """The place of `@` and a name in a text, and the memberships of everyone who has that name."""

    start: int
    end: int
    members: frozenset[bytes]


class MentionFinder:
    """Finds the mentions of a council's members. Case and accents are ignored, and the longest name counts."""

    def __init__(self, names: Mapping[bytes, str]) -> None:
        """names: the name of each membership."""
        self.names: Final = names
        whole = defaultdict[str, set[bytes]](set)
        short = defaultdict[str, set[bytes]](set)
        for member, name in names.items():
            whole[_fold(name)].add(member)
            words = _fold(name).split()
            for count in range(1, len(words)):
                short[" ".join(words[:count])].add(member)
        unique = {name: members for name, members in short.items() if len(members) == 1}
        self.spellings: Final = {name: frozenset(members) for name, members in (unique | whole).items()}
        """Whom each folded spelling mentions: whole names, and the first words of a name if they fit one member."""
        self._prefixes = {name[:length] for name in self.spellings for length in range(1, len(name) + 1)}

    def find_all(self, text: str) -> Iterator[Mention]:
        """Yield the mentions in a text, in reading order."""
        for match in _SIGN.finditer(text):
            rest = match[1]
            typed = ""
            found = None
            for length, char in enumerate(rest, start=1):
                typed += _fold(char)
                if typed not in self._prefixes:
                    break
                if typed in self.spellings and _ends_word(char, rest[length : length + 1]):
                    found = Mention(match.start(), match.end() + length, self.spellings[typed])
            if found is not None:
                yield found

    def is_mentioned(self, member: bytes, text: str | None) -> bool:
        """Return whether a text mentions a member outside its quotations."""
        return any(member in mention.members for mention in self.find_all(_QUOTATION.sub("", text or "")))


_FINDERS: "WeakKeyDictionary[Council, MentionFinder]" = WeakKeyDictionary()


def build_mention_finder(council: Council, names: PeopleNames) -> MentionFinder:
    """Return the finder for the names that a council's present members chose themselves."""
    present: dict[bytes, str] = {member: name for member in council.head.members if (name := names.own_name(member))}
    finder = _FINDERS.get(council)
    if finder is None or finder.names != present:
        finder = MentionFinder(present)
        _FINDERS[council] = finder
    return finder


def has_mention_sign(text: str) -> bool:
    """Return whether a text could mention anyone, whatever the members are called."""
    return _SIGN.search(text) is not None


def _fold(text: str) -> str:
    return normalize("NFKD", simplify_spelling(text))


def _ends_word(last: str, following: str) -> bool:
    if not following or category(following)[0] not in "LMN":
        return True
    return category(following)[0] != "M" and any(
        east_asian_width(char) == "W" or _UNSPACED_SCRIPTS.match(char) for char in (last, following)
    )
