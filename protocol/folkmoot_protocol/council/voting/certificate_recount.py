"""Verify a ballot's certificate (its signed result) by recounting the signed votes that it contains."""

from collections.abc import Iterable, Mapping
from itertools import pairwise
from typing import Any, Final

import msgspec

from ...codec import encode
from ...errors import Refusal
from ...ids import Membership, digest
from ...log.operation import Envelope, decode_envelope
from ...tellers.ballot_close import CountedCasts, compute_close_value
from ..assembly.evidence import add_proxies, read_announced_item
from ..assembly.item_ballot import ItemBallot, Proxies, build_proxy_vote
from ..charter import Charter
from ..membership.roll import Member, NodeListing, Teller
from ..operations.assemblies import CastProxy, OpenItem
from ..operations.ballots import CastBody, CloseBody, OpenBallot
from ..operations.kinds import parse_body
from .ballot import Ballot
from .ballot_terms import check_opening
from .certificate_format import Certificate, RollRow, convert_tuples
from .certificate_voters import (
    RecountDoubts,
    count_merged_voters,
    count_unappointed_votes,
    count_unasked_votes,
    read_device_owners,
    read_persons,
)
from .electorate import Electorate
from .opening_secret_votes import read_ballot_keys, replay_turns
from .teller_lists import unpack_lists, unpack_openings

__all__ = ["list_supported_casts", "recount_votes"]

_FOREIGN_CAST: Final = Refusal(
    "certificate-cast", "a vote in the certificate belongs to another ballot, or is not signed."
)


def recount_votes(
    certificate: Certificate, charter: Charter, body: OpenBallot, opening: Envelope
) -> RecountDoubts | Refusal:
    """Recount the votes in a certificate. Return why they do not give its signed result, or else what stays in doubt.

    Raises `Malformed` if an operation in the certificate breaks the format.

    body, opening: the fields of the operation that opened the ballot, and that operation itself.
    """
    fields = certificate.fields()
    ballot = _build_ballot(certificate, charter, body, opening)
    if isinstance(ballot, Refusal):
        return ballot
    owners = read_device_owners(certificate, ballot)
    if isinstance(owners, Refusal):
        return owners
    casts = [decode_envelope(data) for data in certificate.casts or []]
    gives: list[Envelope] = []
    skipped = set[bytes]()  # under newer rules, votes of people who were not asked, or had left, may be listed
    if isinstance(ballot, ItemBallot) and certificate.assembly is not None:
        ballot.agenda_item = read_announced_item(certificate.assembly, ballot.body)
        gives = [decode_envelope(data) for data in certificate.assembly.gives or []]
        skipped |= add_proxies(ballot, certificate.assembly.gives or [], owners.members)
    for envelope in casts:
        voter = owners.members.get(envelope.operation.author)
        if (refusal := _add_cast(ballot, envelope, voter)) is not None:
            return refusal
        if voter is None:
            skipped.add(envelope.operation.id)
    closes = [decode_envelope(data) for data in certificate.closes or []]
    if (refusal := _check_closes(closes, ballot, fields, skipped)) is not None:
        return refusal
    if not _is_ascending(casts) or not _is_ascending(gives):
        return Refusal("certificate-order", "a vote in the certificate occurs twice, or the votes are out of order.")
    instance = ballot.instances[fields["instance"]]
    value = fields["value"]
    last_turn = replay_turns(ballot, instance.number, value, certificate.turns or [])
    if ballot.record(instance, value, last_turn) != certificate.record:
        return Refusal("certificate-recount", "a recount of the votes does not match the result that was signed.")
    authors = {envelope.operation.author for envelope in (*casts, *gives)}
    return RecountDoubts(
        unowned=len(skipped) + (count_unappointed_votes(ballot) if isinstance(ballot, ItemBallot) else 0),
        unasked=count_unasked_votes(ballot, ballot.terms(instance, value).roll),
        unopened=len(_list_unopened_votes(ballot, closes, instance.outcome(value)) - skipped),
        ungranted=len(owners.ungranted & authors),
        merged=count_merged_voters(ballot, owners, authors),
    )


def _list_unopened_votes(ballot: Ballot, closes: list[Envelope], outcome: object) -> set[bytes]:
    """Return the hidden or secret votes that the closes list, but for which they show no valid choice."""
    if ballot.votes is not None:
        # The proof is bound to the voter, so it also fails if a false roll gives her device to someone else.
        return {cast for cast in ballot.list_votes() if not ballot.votes.holds(cast)}
    if not ballot.body.hidden or not isinstance(outcome, CountedCasts):
        return set()
    return list_supported_casts(ballot, closes, needs_opening=False) - outcome.casts


def _build_ballot(certificate: Certificate, charter: Charter, body: OpenBallot, opening: Envelope) -> Ballot | Refusal:
    """Return the ballot of a certificate as it was opened, with its attempts to close but without votes."""
    fields = certificate.fields()
    if digest(encode(convert_tuples(certificate.roll))) != fields["roll"]:
        return Refusal("certificate-roll", "the roll in the certificate is not the one that was voted on.")
    if fields["instance"] > charter.durations.extensions:
        return Refusal("certificate-instance", "the ballot was extended more often than its rules allow.")
    full_roll = _build_roll(certificate.roll or [], dict(certificate.shares or ()))
    listed_voters = frozenset(map(Membership, certificate.voters or ()))
    # Under newer rules the closes list the people who were admitted or left, but not whom a committee's ballot asked.
    is_subset = certificate.voters is not None and (
        body.committee is not None or not charter.behaviour.ballots_follow_roll
    )
    voters = listed_voters if is_subset else None
    if check_opening(body, full_roll, charter, voters or None) is not None:
        return Refusal("certificate-opening", "the ballot in the certificate breaks the rules for ballots.")
    tellers = tuple(Teller(key, key) for key in certificate.tellers)
    opener = Membership(b"")
    terms = (body, fields["epoch"], charter, full_roll, tellers, voters)
    _, remit = fields.get("committee", ("", ""))
    key_args = (certificate.keys or [], fields["council"], body.secret, certificate.tellers)
    keys = read_ballot_keys(*key_args) if body.secret else None
    identity = (opening.operation.id, fields["council"], opener)
    ballot = (
        ItemBallot(Proxies(), *identity, *terms, keys=keys)
        if isinstance(body, OpenItem)
        else Ballot(*identity, *terms, remit, keys=keys)
    )
    if charter.behaviour.ballots_follow_roll:
        persons = read_persons(certificate, full_roll)
        if isinstance(persons, Refusal):
            return persons
        ballot.electorate = Electorate(0, full_roll, ballot.roll, persons)
    while len(ballot.instances) <= fields["instance"]:
        ballot.instances.append(ballot.begin_instance(len(ballot.instances), 0))
    return ballot


def _add_cast(ballot: Ballot, envelope: Envelope, voter: Membership | None) -> Refusal | None:
    """Add a vote to the ballot, or return why no teller could have listed it. One without a `voter` is only checked."""
    operation = envelope.operation
    cast = parse_body(envelope.operation)
    if not isinstance(cast, CastBody) or cast.ballot != ballot.id or not operation.signed():
        return _FOREIGN_CAST
    if isinstance(cast, CastProxy) and not isinstance(ballot, ItemBallot):
        return _FOREIGN_CAST
    if ballot.electorate is None and voter not in ballot.roll:
        return Refusal("certificate-device", "a vote was signed by a device that belonged to no member.")
    sealed = b"" if isinstance(cast.sealed, msgspec.UnsetType) else _list_contents(envelope)[cast.sealed]
    if ballot.secret and ballot.judge_sealed(sealed) is not None:
        return _FOREIGN_CAST
    refusal = ballot.judge_choice(cast)
    if refusal is not None or voter is None:
        return refusal
    if isinstance(ballot, ItemBallot) and (refusal := ballot.check_item_vote(cast, voter)):
        return refusal
    if isinstance(ballot, ItemBallot) and isinstance(cast, CastProxy):
        ballot.add_proxy_vote(build_proxy_vote(operation, cast, voter), sealed)
    else:
        ballot.add_cast(operation.id, cast, voter, operation.author, operation.time, sealed)
    return None


def _is_ascending(envelopes: Iterable[Envelope]) -> bool:
    return all(first.operation.id < second.operation.id for first, second in pairwise(envelopes))


def _check_closes(
    closes: list[Envelope], ballot: Ballot, fields: dict[str, Any], skipped_ids: set[bytes]
) -> Refusal | None:
    instance = ballot.instances[fields["instance"]]
    known = ballot.list_votes() | (ballot.proxies.kept.keys() if isinstance(ballot, ItemBallot) else set())
    for envelope in closes:
        close = parse_body(envelope.operation)
        operation = envelope.operation
        if not isinstance(close, CloseBody) or close.ballot != ballot.id or close.instance != instance.number:
            return Refusal(
                "certificate-close", "a counting computer's list of votes in the certificate belongs to another ballot."
            )
        if operation.author not in ballot.tellers or not operation.signed():
            return Refusal(
                "certificate-close", "a list of votes in the certificate is not signed by a counting computer."
            )
        parts = _list_contents(envelope)
        casts, people = _unpack_close(ballot, parts[close.casts])
        openings = [] if close.openings is None else unpack_openings(parts[close.openings])
        present = [cast for cast in casts if cast in known]
        ballot.add_close(operation.id, operation.author, close, present, openings, people)
    ids = [envelope.operation.id for envelope in closes]
    if compute_close_value(ids) != fields["value"]:
        return Refusal(
            "certificate-close",
            "the lists of votes in the certificate are not those on which the counting computers agreed.",
        )
    instance.values[fields["value"]] = tuple(sorted(ids))
    outcome = instance.outcome(fields["value"])
    supported = list_supported_casts(ballot, closes)
    if known | skipped_ids != (supported if isinstance(outcome, CountedCasts) else set()):
        return Refusal("certificate-missing", "the certificate does not contain exactly the votes that count.")
    return None


def _build_roll(rows: list[RollRow], shares: Mapping[bytes, int]) -> dict[Membership, Member]:
    roll = {}
    for membership, person, since, devices, nodes, absent in rows:
        listings = {key: NodeListing(key, tuple(addresses)) for key, addresses in nodes}
        roll[Membership(membership)] = Member(
            Membership(membership),
            person,
            since,
            frozenset(devices),
            listings,
            absent,
            shares=shares.get(membership, 1),
        )
    return roll


def list_supported_casts(ballot: Ballot, closes: Iterable[Envelope], *, needs_opening: bool = True) -> set[bytes]:
    """Return the ids of the votes that enough tellers list as on time in their closes (lists of votes).

    needs_opening: whether a hidden vote is only listed if the teller publishes a choice for it, be it the wrong one.
    """
    tellers_by_cast: dict[bytes, set[bytes]] = {}
    for envelope in closes:
        for cast in _list_casts(envelope, ballot, needs_opening and ballot.body.hidden):
            tellers_by_cast.setdefault(cast, set()).add(envelope.operation.author)
    return {cast for cast, tellers in tellers_by_cast.items() if ballot.secret or len(tellers) > ballot.profile.f}


def _list_casts(envelope: Envelope, ballot: Ballot, needs_opening: bool) -> list[bytes]:
    close = parse_body(envelope.operation)
    assert isinstance(close, CloseBody)
    parts = _list_contents(envelope)
    casts = _unpack_close(ballot, parts[close.casts])[0]
    openings = [] if close.openings is None else unpack_openings(parts[close.openings])
    return [cast for cast, _, _ in openings if cast in casts] if needs_opening else casts


def _unpack_close(ballot: Ballot, part: bytes) -> tuple[list[bytes], list[bytes]]:
    """Parse the attachment (`part`) of a close, which is a teller's list of the votes that were on time.

    Return the ids of the votes and proxy appointments, and the memberships of the people who were admitted or left
    while the ballot ran.
    """
    casts, people, appointments = unpack_lists(
        part, prompt=ballot.charter.behaviour.ballots_follow_roll, proxies=isinstance(ballot, ItemBallot)
    )
    return [*casts, *appointments], people


def _list_contents(envelope: Envelope) -> dict[int, bytes]:
    return {index: content.data for index, content in enumerate(envelope.contents) if content is not None}
