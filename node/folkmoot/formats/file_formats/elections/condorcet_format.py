"""Read the Condorcet Election Format: ``#/Parameter: value`` lines, then one vote a line.

This is version 1 of https://github.com/CondorcetPHP/CondorcetElectionFormat::

    #/Candidates: Ann ; Bo ; Cyd
    #/Number of Seats: 1
    #/Implicit Ranking: true
    #/Weight Allowed: false
    Ann > Bo = Cyd * 42     # forty-two votes
    paper, hall 2 || Bo ^7  # tags, and a weight, which only counts if weights are allowed
    /EMPTY_RANKING/

Other programs write the number of votes first, ``42: Ann > Bo > Cyd``; such files are read too.

Candidates who are missing in a vote come last if *Implicit Ranking* is true, which is the
default. Otherwise they are not compared with anyone.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from folkmoot.support.text_files import parse_whole_number, raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import RankedElection, Ranking, Weight
from folkmoot_protocol.errors import Malformed

from .election_file import MAX_CANDIDATES, ElectionFile

_PARAMETER = re.compile(r"#/\s*([^:]*?)\s*:\s*(.*)")
_WEIGHT_AND_QUANTITY = re.compile(r"(?:\^\s*(\d{1,15}))?\s*(?:\*\s*(\d{1,15}))?\s*", re.ASCII)
_EMPTY_RANKING = "/EMPTY_RANKING/"
_COUNT_FIRST = re.compile(r"(\d{1,15})\s*:\s*(?=\S)", re.ASCII)
_DEFAULT_SEATS = 100
"""The number of seats that CondorcetVote writes if none was chosen."""
_RESERVED_CHARS = frozenset(">=<*^|")


def read_cvotes(lines: list[str]) -> ElectionFile:
    """Return the election in a ``.cvotes`` file. Raises `Malformed` with the line that cannot be read."""
    parameters = _Parameters()
    votes: list[tuple[int, int, list[list[str]]]] = []
    cache: dict[str, list[list[str]]] = {}
    ignored_weights: list[int] = []
    for number, line in enumerate(lines, 1):
        line = line.strip()
        if line.startswith("#/"):
            if votes:
                raise_file_error(
                    number, "cvotes.parameter", "there is a parameter after the first vote. Move it above the votes."
                )
            parameters.read(number, line)
            continue
        line = _remove_remark(number, line, listed=bool(parameters.candidates))
        if line:
            weight, text = _split_weight(number, line, parameters)
            if not parameters.weighed and "^" in line.rpartition("||")[2]:
                ignored_weights.append(number)
            names = cache.get(text)
            if names is None:
                names = cache[text] = _split_tiers(number, text)
            votes.append((number, weight, names))
    if not votes:
        raise Malformed("cvotes.votes", "The file has no votes. Write one on each line, such as: Ann > Bo = Cyd * 3.")
    if not parameters.candidates:
        _check_names(votes)
    candidates = parameters.candidates or _list_named_candidates(votes)
    index = {name: number for number, name in enumerate(candidates)}
    ballots: list[tuple[Weight, Ranking]] = []
    for number, weight, names in votes:
        ballots.append((weight, _build_ranking(number, names, index)))
    notes = _list_notes(votes, index, ignored_weights)
    seats = parameters.seats
    if seats == _DEFAULT_SEATS and len(candidates) < seats:
        seats = 1
        notes += (
            f"CondorcetVote writes {_DEFAULT_SEATS} seats if no number was chosen, so 1 seat was assumed, unless you added --seats.",
        )
    election = RankedElection(candidates, tuple(ballots), seats or 1)
    return ElectionFile("cvotes", (election,), seats, parameters.implicit, notes)


def _remove_remark(number: int, line: str, *, listed: bool) -> str:
    """Return a line without the remark that begins with #.

    Raises `Malformed` if the # may belong to a name, as in ``Stall #2 > Stall #1``.

    listed: whether the file has listed its candidates.
    """
    vote, _, remark = line.partition("#")
    lacks_space = re.match(r"[^\s#]", remark) is not None
    has_signs = ">" in remark or "=" in remark
    if listed:
        may_be_name = lacks_space and has_signs
    else:
        may_be_name = lacks_space or has_signs
    if vote.strip() and may_be_name:
        raise_file_error(
            number,
            "cvotes.remark",
            f"a remark begins with '#{shorten_text(remark)}'. If the # belongs to a name, leave it out everywhere; "
            "otherwise, write the remark on a separate line.",
        )
    return vote.strip()


@dataclass(slots=True)
class _Parameters:
    """The ``#/Name: value`` settings of a ``.cvotes`` file, with the format's defaults for missing ones.

    implicit: whether candidates who are missing in a vote are ranked last.
    weighed: whether the weights of votes count.
    seen: the names of the settings read so far, to detect duplicates.
    """

    candidates: tuple[str, ...] = ()
    seats: int | None = None
    implicit: bool = True
    weighed: bool = False
    seen: set[str] = field(default_factory=set)

    def read(self, number: int, line: str) -> None:
        match = _PARAMETER.fullmatch(line)
        if match is None:
            raise_file_error(
                number, "cvotes.parameter", "a parameter needs a name, a colon and a value: #/Number of Seats: 2."
            )
        if "#" in match[2]:
            raise_file_error(
                number, "cvotes.parameter", "there is a comment on the line of a parameter. Put it on a separate line."
            )
        key = match[1].casefold()
        value = match[2].strip()
        if key in self.seen:
            raise_file_error(number, "cvotes.parameter", f"{shorten_text(match[1])} is given twice; keep one.")
        self.seen.add(key)
        if key == "candidates":
            self.candidates = _parse_candidates(number, value)
        elif key == "number of seats":
            seats = parse_whole_number(value)
            if not seats:
                raise_file_error(
                    number, "cvotes.seats", f"'{shorten_text(value)}' is not a number of seats; write 1 or more."
                )
            self.seats = seats
        elif key == "implicit ranking":
            self.implicit = _parse_boolean(number, match[1], value)
        elif key == "weight allowed":
            self.weighed = _parse_boolean(number, match[1], value)


def _parse_candidates(number: int, value: str) -> tuple[str, ...]:
    names = tuple(name.strip() for name in value.split(";"))
    if names[-1] == "":
        names = names[:-1]
    if not 1 <= len(names) <= MAX_CANDIDATES:
        raise_file_error(number, "cvotes.candidates", f"{len(names)} candidates; there must be 1 to {MAX_CANDIDATES}.")
    if ";" not in value and "," in value:
        raise_file_error(
            number,
            "cvotes.candidates",
            f"'{shorten_text(value)}' is a single name. Write semicolons between the candidates.",
        )
    for name in names:
        if not name:
            raise_file_error(number, "cvotes.candidates", "a candidate has no name; write one between the semicolons.")
        if _RESERVED_CHARS.intersection(name):
            raise_file_error(
                number,
                "cvotes.candidates",
                f"'{shorten_text(name)}' contains a sign with a special meaning in votes. Leave it out.",
            )
    if len(set(names)) != len(names):
        duplicate = next(name for index, name in enumerate(names) if name in names[:index])
        raise_file_error(
            number,
            "cvotes.candidates",
            f"{shorten_text(duplicate)} is listed twice. Give each candidate a different name.",
        )
    return names


def _parse_boolean(number: int, key: str, value: str) -> bool:
    word = value.casefold()
    if word not in ("true", "false"):
        raise_file_error(
            number, "cvotes.parameter", f"{shorten_text(key)} is '{shorten_text(value)}'; write true or false."
        )
    return word == "true"


def _split_weight(line_number: int, line: str, parameters: _Parameters) -> tuple[int, str]:
    """Split a vote's line into the number of votes that it stands for, and the text of its ranking.

    The number is the weight, if the file allows weights, times the quantity: `Ann > Bo ^7 * 2` gives 14.
    """
    ranking = line.rpartition("||")[2].strip()
    prefix = _COUNT_FIRST.match(ranking)
    # A candidate's name can be "2: Electric".
    if prefix and not any(ranking.startswith(name) for name in parameters.candidates):
        ranking = ranking[prefix.end() :]
    else:
        prefix = None
    end = min((index for index in (ranking.find("^"), ranking.find("*")) if index >= 0), default=len(ranking))
    suffix = _WEIGHT_AND_QUANTITY.fullmatch(ranking, end)
    if suffix is None:
        raise_file_error(
            line_number,
            "cvotes.quantity",
            "write a weight before a quantity, both whole numbers, such as: Ann > Bo ^7 * 42.",
        )
    text = ranking[:end].strip()
    if not text:
        raise_file_error(line_number, "cvotes.vote", f"the vote ranks no one. Write {_EMPTY_RANKING} for a blank one.")
    weight = int(suffix[1]) if suffix[1] is not None and parameters.weighed else 1
    if prefix and suffix[2] is not None:
        raise_file_error(
            line_number,
            "cvotes.quantity",
            f"the vote has a number before it and one after it; keep {prefix[1]}: or *{suffix[2]}.",
        )
    quantity = prefix[1] if prefix else suffix[2]
    return weight * (int(quantity) if quantity is not None else 1), text


def _split_tiers(number: int, text: str) -> list[list[str]]:
    if text == _EMPTY_RANKING:
        return []
    if _EMPTY_RANKING in text:
        raise_file_error(
            number, "cvotes.vote", f"{_EMPTY_RANKING} stands for a whole vote; it cannot be one of its places."
        )
    if "<" in text:
        raise_file_error(number, "cvotes.vote", "write the favourite first, with > between the places.")
    tiers = [[name.strip() for name in tier.split("=")] for tier in text.split(">")]
    for tier in tiers:
        if "" in tier:
            raise_file_error(
                number, "cvotes.vote", "a place in the vote is empty; write a candidate between the signs > and =."
            )
    return tiers


def _check_names(votes: list[tuple[int, int, list[list[str]]]]) -> None:
    """Raise `Malformed` if the votes of a file without a list of candidates would create candidates by mistake.

    Examples are ``Ann, Bo``, which would be one candidate, and ``Ann`` beside ``ann``, which would be two.

    votes: the line number, the weight and the tiers of names of each vote.
    """
    if all(len(tiers) <= 1 and len(tier) == 1 for _, _, tiers in votes for tier in tiers):
        for number, _, tiers in votes:
            if tiers and re.search("[,;]", tiers[0][0]):
                raise_file_error(
                    number,
                    "cvotes.names",
                    f"'{shorten_text(tiers[0][0])}' would be one candidate; write > between several, or list the candidates "
                    "above the votes: #/Candidates: Ann ; Bo ; Cyd.",
                )
    spellings: dict[str, str] = {}
    for number, _, tiers in votes:
        for name in (name for tier in tiers for name in tier):
            earlier = spellings.setdefault(name.casefold(), name)
            if earlier != name:
                raise_file_error(
                    number,
                    "cvotes.names",
                    f"{shorten_text(earlier)} and {shorten_text(name)} would be two candidates; spell both the same way, or list the candidates "
                    "above the votes: #/Candidates: Ann ; Bo ; Cyd.",
                )


def _list_named_candidates(votes: list[tuple[int, int, list[list[str]]]]) -> tuple[str, ...]:
    """Return all candidates named in the votes, for a file that does not list them. ``2`` comes before ``10``."""
    names = {name for _, _, tiers in votes for tier in tiers for name in tier}
    if not 1 <= len(names) <= MAX_CANDIDATES:
        raise Malformed(
            "cvotes.candidates",
            f"The votes name {len(names)} candidates; add a line such as: #/Candidates: Ann ; Bo ; Cyd.",
        )
    return tuple(sorted(names, key=_get_sort_key))


def _get_sort_key(name: str) -> tuple[list[tuple[int, int, str]], str]:
    parts = re.findall(r"\d{1,15}|\D+|\d+", name.casefold(), re.ASCII)
    return [(0, int(part), "") if part.isdecimal() and len(part) < 16 else (1, 0, part) for part in parts], name


def _build_ranking(number: int, names: list[list[str]], index: dict[str, int]) -> Ranking:
    """Convert the names in a vote into tiers (groups with an equal rank) of candidate numbers.

    Names that are not candidates are skipped, as the format requires.

    number: the line number, for error messages.
    names: the names in each tier.
    index: the candidates' numbers by name.
    """
    tiers: list[tuple[int, ...]] = []
    seen: set[int] = set()
    for names_of_tier in names:
        tier: list[int] = []
        for name in names_of_tier:
            candidate = index.get(name)
            if candidate is None:
                continue
            if candidate in seen:
                raise_file_error(
                    number,
                    "cvotes.twice",
                    f"the vote names {shorten_text(name)} twice; name each candidate at most once.",
                )
            seen.add(candidate)
            tier.append(candidate)
        if tier:
            tiers.append(tuple(tier))
    return tuple(tiers)


def _list_notes(
    votes: list[tuple[int, int, list[list[str]]]], index: dict[str, int], ignored_weights: list[int]
) -> tuple[str, ...]:
    """Return notes for the user about names and weights that the format tells us to ignore.

    votes: the line number, the weight and the tiers of names of each vote.
    index: the candidates' numbers by name.
    ignored_weights: the lines whose weights were ignored.
    """
    notes: list[str] = []
    if ignored_weights:
        notes.append(
            f"Line {ignored_weights[0]}: the weights after ^ were ignored, because they only count if #/Weight Allowed: true is "
            "above the votes."
        )
    unknown = sorted({name for _, _, tiers in votes for tier in tiers for name in tier} - index.keys())
    if unknown:
        shown = ", ".join(shorten_text(name) for name in unknown[:5])
        more = f" and {len(unknown) - 5} others" if len(unknown) > 5 else ""
        notes.append(f"These names in the votes are not candidates, and were ignored: {shown}{more}.")
    return tuple(notes)
