"""Describe the votes in the proof of an assembly in English, as the page `/check` does."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from folkmoot.formats.documents.assembly_notice import add_clock_change
from folkmoot.formats.documents.minutes import format_long_time
from folkmoot.formats.documents.voting_period import describe_period
from folkmoot_protocol.council.assembly.assembly_file import AssemblyVote
from folkmoot_protocol.council.assembly.charter_rules import AssemblyRules
from folkmoot_protocol.council.assembly.rounds import ItemProgress, get_turnout_share, read_count
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.epoch.door import count_fewest_at_assembly
from folkmoot_protocol.council.operations.assemblies import OpenItem
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.voting.certificate import Certificate
from folkmoot_protocol.log.operation import decode_envelope
from folkmoot_protocol.tellers.secret_votes import MIN_VOTES
from folkmoot_protocol.time_units import DAY_MS


class NeededTurnout(NamedTuple):
    """The least turnout for a vote to have a result. shares: 0 if only the number of people matters."""

    people: int
    shares: int


def _read_terms(certificate: Certificate) -> tuple[OpenItem, AssemblyRules]:
    body = parse_body(decode_envelope(certificate.opening).operation)
    rules = parse_charter(certificate.charter).assembly
    assert isinstance(body, OpenItem), "the certificate is a valid one of an assembly"
    assert rules is not None
    return body, rules


def _sum_shares(certificate: Certificate) -> int:
    """Return the shares of everyone who could vote. Those who joined during the vote have the charter's number."""
    shares = dict(certificate.shares or ())
    asked = shares if certificate.voters is None else certificate.voters
    return sum(shares.get(member, certificate.charter.get("shares") or 0) for member in asked)


def count_needed_turnout(certificate: Certificate, votes: Sequence[AssemblyVote] = ()) -> NeededTurnout:
    """Return the turnout that the vote in a valid certificate of an assembly needed.

    votes: those in the assembly's file. A further round also needs a share of the turnout of its earlier results.
    """
    body, rules = _read_terms(certificate)
    record = certificate.fields()
    call = rules.second if body.again is not None and rules.second is not None else rules
    people = max(1 if call.of == "shares" else call.quorum.needed(record["people"]), MIN_VOTES if body.secret else 0)
    shares = call.quorum.needed(_sum_shares(certificate)) if call.of in ("shares", "both") else 0
    for vote in votes:
        if vote.item != body.item or vote.step is None or vote.agenda_item is None or vote.epoch > record["epoch"]:
            continue
        if count := read_count(_read_terms(vote.certificate)[0], vote.certificate.fields()):
            earlier = ItemProgress(vote.agenda_item, get_turnout_share(vote.agenda_item, rules), (count,))
            people = max(people, earlier.needed_votes)
            shares = max(shares, earlier.needed_shares)
    return NeededTurnout(people, shares)


def is_withdrawn(certificate: Certificate) -> bool:
    """Return whether the tellers' lists in a certificate of an assembly show that they ended its vote early."""
    record = certificate.fields()
    deadline = _read_terms(certificate)[0].deadline
    early = [data for data in certificate.closes or () if decode_envelope(data).operation.body["at"] < deadline]
    return record["outcome"] != "decided" and len(early) > parse_charter(certificate.charter).profile().f


def describe_invitation(certificate: Certificate) -> Iterator[str]:
    """Yield sentences on when the assembly of a valid certificate was to begin, and how early the tellers knew."""
    assert certificate.assembly is not None
    begins = decode_envelope(certificate.assembly.call).operation.body["begins"]
    known = max(decode_envelope(data).operation.time for data in certificate.assembly.noticed)
    notice = _read_terms(certificate)[1].notice
    given = 1000 * add_clock_change((begins - known) // 1000, notice) // DAY_MS
    required = -(-1000 * notice // DAY_MS)
    yield f"Assembly on {format_long_time(begins)}"
    yield f"  Days of notice: {given}. Required under the council's rules: {required}."


def describe_conditions(certificate: Certificate, votes: Sequence[AssemblyVote] = ()) -> Iterator[str]:
    """Yield sentences on the turnout that a vote needed, and on how and when it was held.

    The arguments are those of `count_needed_turnout`.
    """
    body = _read_terms(certificate)[0]
    record = certificate.fields()
    needed = count_needed_turnout(certificate, votes)
    people = needed.people
    charter = parse_charter(certificate.charter)
    if charter.behaviour.one_door:
        people = max(people, count_fewest_at_assembly(charter, record["people"]))
    if people > 1 or not needed.shares:
        yield f"Members who had to take part: {people}."
    if needed.shares:
        yield f"Shares that had to take part: {needed.shares} of {_sum_shares(certificate)}."
    if body.again is not None:
        yield "A second vote, because too few took part in the first."
    if body.secret:
        yield "The vote was secret."
    yield from describe_period(certificate)
