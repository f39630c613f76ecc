"""Read BLT files with ranked ballots, as published by councils in Scotland and written by OpenSTV and OpaVote.

The format is described at https://www.opavote.com/help/overview#blt-file-format::

    4 2          # four candidates, two seats
    -2           # candidate 2 has withdrawn
    3 4 1=3 - 2 0  # weight 3: candidate 4, then 1 and 3 equal, a skipped place, then 2
    (ann) 1 4 0  # a ballot with an identifier
    0            # end of the ballots
    "Diane"      # candidate 1, and so on; the title comes last

Names without quotation marks, a party in a separate string beside the name, doubled
quotation marks, commas at line ends and remarks below the title occur in published files
and are read.
"""

from __future__ import annotations

import re

from folkmoot.support.text_files import (
    is_ambiguous,
    parse_number,
    parse_whole_number,
    raise_file_error,
    shorten_text,
    suggest_readings,
)
from folkmoot_protocol.counting.elections import RankedElection, Ranking, Weight

from .blt_names import read_names
from .election_file import MAX_CANDIDATES, ElectionFile, cut_at_gaps, skip_gaps

_PLAIN_BALLOT = re.compile(r"[1-9]\d{0,14}(?: [1-9]\d{0,3})* 0", re.ASCII)
_BALLOT_WITH_ID = re.compile(r"\(([^)]*)\)\s*(.*)")
_AMBIGUOUS_WEIGHT = re.compile(r"(\d+,\d+|[1-9]\d{0,2}\.\d{3})\s+[\d-]", re.ASCII)


def read_blt(lines: list[str]) -> ElectionFile:
    """Return the election in a BLT file. Raises `Malformed` with the line that cannot be read."""
    start, count, seats = _read_header(lines)
    ballots: list[tuple[Weight, Ranking]] = []
    withdrawn: set[int] = set()
    cache: dict[str, Ranking] = {}
    end = None
    for number in range(start, len(lines) + 1):
        line = lines[number - 1].strip()
        # This is the fast path: nine lines in ten are plain, and most repeat an earlier ranking, which is cached.
        if _PLAIN_BALLOT.fullmatch(line):
            weight, _, ranks = line.partition(" ")
            ranking = cache.get(ranks)
            if ranking is None:
                ranking = cache[ranks] = _parse_ranking(number, ranks.split()[:-1], count)
            ballots.append((int(weight), ranking))
            continue
        tokens = _split_tokens(line)
        if not tokens:
            continue
        if tokens == ["0"]:
            end = number
            break
        if not ballots and _read_withdrawals(number, tokens, count, withdrawn):
            continue
        ballots.append(_parse_ballot(number, line, count))
    if end is None:
        raise_file_error(
            len(lines), "blt.end", "the end of the ballots is missing. Add a line with only 0 after the last one."
        )
    for number in range(end + 1, len(lines) + 1):
        if _PLAIN_BALLOT.fullmatch(lines[number - 1].strip()):
            message = "there is a ballot below the line with only 0. Keep only one such line, after the last ballot."
            raise_file_error(number, "blt.end", message)
    names, title, notes = read_names(lines, end + 1, count)
    election = RankedElection(names, skip_gaps(ballots), seats, frozenset(withdrawn), title)
    return ElectionFile("blt", (election,), seats, notes=notes, until_gap=cut_at_gaps(election, ballots))


def _split_tokens(line: str) -> list[str]:
    return line.partition("#")[0].replace(",", " ").split()


def _read_header(lines: list[str]) -> tuple[int, int, int]:
    for number, line in enumerate(lines, 1):
        tokens = _split_tokens(line)
        if not tokens:
            continue
        values = [parse_whole_number(token) for token in tokens]
        if len(values) != 2 or values[0] is None or values[1] is None:
            raise_file_error(
                number, "blt.header", "a BLT file starts with the number of candidates and of seats, such as 6 4."
            )
        count = values[0]
        seats = values[1]
        if not 1 <= count <= MAX_CANDIDATES:
            raise_file_error(number, "blt.header", f"{count} candidates; there must be 1 to {MAX_CANDIDATES}.")
        if seats < 1:
            raise_file_error(number, "blt.header", "0 seats; at least one must be filled.")
        return number + 1, count, seats
    raise_file_error(
        len(lines),
        "blt.header",
        "a BLT file starts with the number of candidates and of seats, but this one only has notes.",
    )


def _read_withdrawals(number: int, tokens: list[str], count: int, withdrawn: set[int]) -> bool:
    if not all(token.startswith("-") and len(token) > 1 for token in tokens):
        return False
    for token in tokens:
        candidate = parse_whole_number(token[1:])
        if candidate is None or not 1 <= candidate <= count:
            raise_file_error(
                number, "blt.withdrawn", f"{shorten_text(token)} does not withdraw a candidate. Write -1 to -{count}."
            )
        withdrawn.add(candidate - 1)
    return True


def _parse_ballot(number: int, line: str, count: int) -> tuple[Weight, Ranking]:
    if ambiguous := _AMBIGUOUS_WEIGHT.match(line):
        # Commas can separate the numbers, so 1,5 could be a weight and a candidate.
        raw_weight = ambiguous[1]
        decimal = f"{raw_weight.replace(',', '.')}, or a space after the comma if these are two numbers"
        advice = suggest_readings(raw_weight) if is_ambiguous(raw_weight) else decimal
        raise_file_error(
            number, "blt.weight", f"the weight {shorten_text(raw_weight)} can be read in two ways; write {advice}."
        )
    id_match = _BALLOT_WITH_ID.match(line)
    tokens = _split_tokens(id_match[2] if id_match else line)
    weight = parse_number(tokens[0]) if tokens else None
    if weight is None:
        raise_file_error(
            number,
            "blt.ballot",
            "expected a ballot, such as 12 3 1 0 (its weight, the candidates in order, 0), "
            "or a line with only 0 after the last ballot.",
        )
    if id_match and weight != 1:
        # Another dialect leaves out the weight after an identifier, so counting this would be a guess.
        raise_file_error(
            number, "blt.identifier", "a ballot with an identifier must have weight 1 after it, such as (ann) 1 3 2 0."
        )
    if len(tokens) < 2 or tokens[-1] != "0":
        raise_file_error(number, "blt.ballot", "the ballot does not end with 0. Add it at the end.")
    return weight, _parse_ranking(number, tokens[1:-1], count)


def _parse_ranking(number: int, tokens: list[str], count: int) -> Ranking:
    """Parse a ballot into tiers (groups of equally ranked candidates), the best first. A skipped rank is an empty tier.

    number: the line number, for error messages.
    tokens: the voter's preferences as written, such as `4`, `1=3` or `-`.
    count: the number of candidates.
    """
    tiers: list[tuple[int, ...]] = []
    seen: set[int] = set()
    for token in tokens:
        if token == "-":
            tiers.append(())
            continue
        tier: list[int] = []
        for part in token.split("="):
            candidate = parse_whole_number(part)
            if candidate is None:
                raise_file_error(number, "blt.candidate", f"'{shorten_text(token)}' is not a candidate's number.")
            if candidate == 0:
                raise_file_error(
                    number, "blt.candidate", "there is a 0 inside the ballot. Write each ballot on a separate line."
                )
            if candidate > count:
                raise_file_error(
                    number, "blt.candidate", f"there is no candidate {candidate}; the first line says {count}."
                )
            if candidate in seen:
                raise_file_error(
                    number, "blt.twice", f"the ballot names candidate {candidate} twice; name each at most once."
                )
            seen.add(candidate)
            tier.append(candidate - 1)
        tiers.append(tuple(tier))
    return tuple(tiers)
