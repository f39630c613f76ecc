"""A ballot's certificate: one file that proves a decision to anyone who knows the tellers' keys.

Without the votes it proves what a quorum of tellers signed. With the votes, the tellers' lists of the votes that were
on time (closes), and the list of members (roll), everything can be counted again from what each voter and teller
signed.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any, Final

import msgspec

from ...codec import encode
from ...errors import Refusal
from ...ids import Membership, digest
from ...keys import DECISION_DOMAIN, verify
from ...log.operation import Envelope, decode_envelope
from ...tellers.ballot_close import CountedCasts
from ...text import join_lines
from ..assembly.evidence import build_evidence, check_evidence
from ..assembly.item_ballot import ItemBallot
from ..charter import TELLER_PROFILES, Charter, TellerProfile, UnknownRules, parse_charter
from ..operations.assemblies import OpenItem
from ..operations.ballots import OpenBallot
from ..operations.kinds import parse_body
from .ballot import Ballot, VerifiedDecision
from .ballot_terms import BallotTerms, compute_keys_digest
from .certificate_format import CERTIFICATE_FORMAT, Certificate, RollRow, convert_tuples, read_certificate
from .certificate_recount import list_supported_casts, recount_votes
from .certificate_voters import RecountDoubts, add_members_without_vote, is_enrolment_of
from .decision_record import compute_voters_digest, decision_message, read_decision

__all__ = [
    "ALL_VOTES_LISTED",
    "NO_VOTES",
    "VOTERS_ARE_MEMBERS",
    "WHOSE_TELLERS",
    "Certificate",
    "CertificateFindings",
    "build_certificate",
    "read_certificate",
    "verify_certificate",
]

WHOSE_TELLERS: Final = "That the computers that signed this result belong to this council. Ask a member whom you trust."
"""The finding for a reader who does not know the tellers' keys."""
NO_VOTES: Final = "That the votes add up to this result, because they are not in the file."
ALL_VOTES_LISTED: Final = (
    "That the counting computers listed every vote that they received: only each voter can check that."
)
"""A limit of every certificate with votes."""
VOTERS_ARE_MEMBERS: Final = (
    "That the voters in the file are the council's members: its log shows who was a member when the vote was opened."
)
"""A limit of every certificate with votes."""


@dataclass(frozen=True, slots=True)
class CertificateFindings:
    """The result of checking a certificate (the file that proves a ballot's result).

    proved, unproved: sentences that state what the check did and did not prove.
    refusal: why the check fails, or None.
    verified: the certificate without the evidence that was not checked, or None if it was refused. Report from this,
        never from the file.
    doubts: what the recount took on the tellers' word. `unproved` has a sentence for each.
    """

    proved: tuple[str, ...]
    unproved: tuple[str, ...]
    refusal: Refusal | None = None
    verified: Certificate | None = field(default=None, compare=False, repr=False)
    doubts: RecountDoubts = field(default_factory=RecountDoubts)


# --- building and reading ---------------------------------------------------------------------


def build_certificate(
    ballot: Ballot, certified: VerifiedDecision, load: Callable[[bytes], Envelope], *, casts: bool
) -> Certificate:
    """Return the certificate of a ballot, the file that proves its result.

    certified: that result with the tellers' signatures.
    load: returns an operation with its attachments (its envelope) by its id.
    casts: whether to include everything that is needed to count again, such as the votes.
    """
    record = read_decision(certified.record)
    instance = ballot.instances[record["instance"]]
    terms = ballot.terms(instance, record["value"])
    roll = closes = cast_envelopes = devices = votes = keys = turns = returned = None
    proxies = ballot.proxies.all.keys() if isinstance(ballot, ItemBallot) else set[bytes]()
    listed_ids: list[bytes] = []
    if casts and ballot.secret:
        keys = [load(id).bare().encode() for id in ballot.body.secret]
    if certified.turn and ballot.votes is not None:
        counted_votes = ballot.counted(instance, record["value"])
        votes = ballot.votes.opened(certified.turn, [cast.id for cast in counted_votes])
        if casts:
            turn_ids = [turn.id for turn in ballot.votes.chain(certified.turn)]
            turns = [load(id).bare().encode() for id in reversed(turn_ids)]
    if casts and not any(member.seat is not None for member in ballot.whole.values()):
        # The votes of seats are proven by their own councils' epochs, which are not in this file.
        roll = msgspec.convert([member.data() for _, member in sorted(ballot.whole.items())], list[RollRow])
        close_envelopes = [load(id) for id in instance.values[record["value"]]]
        closes = [envelope.bare().encode() for envelope in close_envelopes]
        # Include revised votes and those that dishonest tellers opened wrongly, so that a recount shows that none is
        # missing.
        outcome = instance.outcome(record["value"])
        listed_ids = sorted(list_supported_casts(ballot, close_envelopes)) if isinstance(outcome, CountedCasts) else []
        cast_envelopes = [load(cast).bare().encode() for cast in listed_ids if cast not in proxies]
        devices = _list_later_devices(ballot, terms, listed_ids, load)
        returned = ballot.returned(listed_ids) or None
    opening = load(ballot.id).bare().encode()
    shares: list[tuple[bytes, int]] | None = None
    if ballot.charter.shares is not None:
        shares = [(membership, member.shares) for membership, member in sorted(ballot.whole.items())]
    evidence = None
    if isinstance(ballot, ItemBallot):
        listed_proxies = proxies & set(listed_ids) if casts else None
        evidence = build_evidence(ballot, load, listed_proxies)
    return Certificate(
        version=1,
        sort=CERTIFICATE_FORMAT,
        record=certified.record,
        round=certified.round,
        signatures=list(certified.signatures),
        tellers=list(ballot.tellers),
        opening=opening,
        charter=ballot.charter.data(),
        roll=roll,
        closes=closes,
        casts=cast_envelopes,
        devices=devices,
        voters=sorted(terms.roll) if terms.named else None,
        votes=votes,
        keys=keys,
        turns=turns,
        back=returned,
        shares=shares,
        assembly=evidence,
    )


def _list_later_devices(
    ballot: Ballot, terms: BallotTerms, casts: Iterable[bytes], load: Callable[[bytes], Envelope]
) -> list[tuple[bytes, bytes, bytes | None]]:
    enrolments: dict[tuple[bytes, bytes], bytes | None] = {}
    # The devices of voters who left are listed too, so that a reader sees why their votes do not count. A reader of a
    # committee's ballot would refuse them, since it only knows the final voters.
    at_opening = {} if ballot.voters is not None or ballot.electorate is None else ballot.electorate.roll
    signers = add_members_without_vote(ballot.whole, {**at_opening, **terms.roll})
    for id in casts:
        cast = ballot.cast(id)
        is_asked = ballot.electorate is None or ballot.electorate.place(Membership(cast.voter)) in signers
        member = ballot.whole.get(Membership(cast.voter))
        if is_asked and (member is None or cast.device not in member.devices):
            enrolments[cast.device, cast.voter] = ballot.find_enrolment(id)
    devices: list[tuple[bytes, bytes, bytes | None]] = []
    for (device, voter), enrolment in sorted(enrolments.items()):
        grants = [] if enrolment is None else [load(enrolment)]
        member = signers.get(Membership(voter))
        valid = [grant for grant in grants if member is not None and is_enrolment_of(grant, device, member)]
        devices.append((device, voter, valid[0].bare().encode() if valid else None))
    return devices


# --- verifying --------------------------------------------------------------------------------


def verify_certificate(certificate: Certificate, known: frozenset[bytes] | None = None) -> CertificateFindings:
    """Check a certificate, the file that proves a ballot's result, and return what it does and does not prove.

    This needs no network and no node. Raises `Malformed` if the file breaks a format.

    known: the tellers' keys, from a source that the caller trusts.
    """
    charter: Charter | UnknownRules
    try:
        charter = parse_charter(certificate.charter)
    except UnknownRules as error:
        charter = error
    fields = certificate.fields()
    profile = str(certificate.charter.get("tellers"))
    if profile not in TELLER_PROFILES:
        message = f"the certificate's charter needs rules that this program does not support ({charter}). Install the latest version."
        return CertificateFindings((), (), Refusal("certificate-rules", message))
    refusal = _check_digests(certificate, profile, fields) or _check_signatures(certificate, TELLER_PROFILES[profile])
    if refusal is None and known is not None and known != frozenset(certificate.tellers):
        refusal = Refusal("certificate-tellers", "the counting computers are not those whose keys you gave.")
    opening = decode_envelope(certificate.opening)
    body = parse_body(opening.operation)
    if refusal is None and (
        not isinstance(body, OpenBallot)
        or opening.operation.id != fields["ballot"]
        or opening.operation.council != fields["council"]
        or [body.committee] != fields.get("committee", [None])[:1]
        or not opening.operation.signed()
    ):
        refusal = Refusal("certificate-opening", "the ballot in the certificate is not the one that was decided.")
    if refusal is not None:
        return CertificateFindings((), (), refusal)
    signature_count = len(certificate.signatures)
    signers = f"{signature_count} of the {len(certificate.tellers)} counting computers"
    proved = [f"{'A counting computer' if len(certificate.tellers) == 1 else signers} signed this result."]
    if "committee" in fields:
        name, remit = fields["committee"]
        proved.append(f"The committee '{name}' decided this, not the council. Its remit: {join_lines(remit)}")
    if certificate.votes is not None:
        proved.append(
            f"The {len(certificate.votes)} votes in the file are those that were opened together, without names."
        )
    if isinstance(charter, UnknownRules):
        rules_caveat = f"That the votes add up to this result: they follow rules that this program does not support ({charter}). Install the latest version to count them again."
        signed = msgspec.structs.replace(certificate.without_evidence(), assembly=None)
        caveats = (*([WHOSE_TELLERS] if known is None else []), rules_caveat)
        return CertificateFindings(tuple(proved), caveats, verified=signed)
    assert isinstance(body, OpenBallot)
    if isinstance(body, OpenItem) is (certificate.assembly is None):
        refusal = Refusal(
            "certificate-call", "the invitation to the assembly is not in the file, or does not belong there."
        )
        return CertificateFindings((), (), refusal)
    unproved: list[str] = []
    if isinstance(body, OpenItem) and certificate.assembly is not None:
        findings = check_evidence(certificate.assembly, opening, body, charter, certificate.tellers)
        if isinstance(findings, Refusal):
            return CertificateFindings((), (), findings)
        proved += findings.proved
        unproved += findings.unproved
    if known is None:
        unproved.append(WHOSE_TELLERS)
    if not certificate.has_evidence():
        return CertificateFindings(tuple(proved), (*unproved, NO_VOTES), verified=certificate.without_evidence())
    doubts = recount_votes(certificate, charter, body, opening)
    if isinstance(doubts, Refusal):
        return CertificateFindings((), (), doubts)
    if "votes" in fields:
        proved.append(
            f"{fields['voted']} sealed votes, each signed by its voter's phone or computer, were shuffled, opened with valid "
            "proofs, and counted again, with the same result. Nothing here says who voted how."
        )
    else:
        proved.append(
            f"{fields['voted']} votes, each signed by its voter's phone or computer, were counted again, with the same result."
        )
    left_out = _describe_left_out_votes(doubts, names_voters=certificate.voters is not None)
    if not left_out:
        proved.append("These are exactly the votes that the counting computers listed when they closed the vote.")
    unproved += [ALL_VOTES_LISTED, VOTERS_ARE_MEMBERS, *left_out]
    if certificate.voters is not None:
        asked = f"{fields['people']} of the {len(certificate.roll or ())} members"
        unproved.append(f"That this vote was for {asked}, and for no one else: the council's log shows why.")
    if doubts.ungranted:
        unproved.append(
            f"That {doubts.ungranted} of the keys belong to their voters: the council gave these people new keys, as its log shows."
        )
    if doubts.merged:
        unproved.append(
            f"That {doubts.merged} of the voters used several devices, and are not several people: only the counting computers say so."
        )
    return CertificateFindings(tuple(proved), tuple(unproved), verified=certificate, doubts=doubts)


def _describe_left_out_votes(doubts: RecountDoubts, *, names_voters: bool) -> list[str]:
    """Return a warning for each reason for which listed votes were not counted, unless the file proves the reason.

    names_voters: whether the certificate has `voters`, which gets a warning of its own about who was asked.
    """
    reasons = {
        "the file does not say whose they are": doubts.unowned,
        "only the counting computers say that these people had no vote": 0 if names_voters else doubts.unasked,
        "they were hidden or secret, and the file shows no valid choice for them": doubts.unopened,
    }
    return [
        f"That it was right to leave out {count} of the listed votes: {reason}."
        for reason, count in reasons.items()
        if count
    ]


def _check_digests(certificate: Certificate, profile: str, result: dict[str, Any]) -> Refusal | None:
    """Return why a certificate file does not match the signed result in it, or None.

    Its tellers, charter, voters, shares and opened votes must be those that the result names.

    profile: a key of `TELLER_PROFILES`, which sets the number of tellers and their quorum.
    """
    if compute_keys_digest(profile, tuple(certificate.tellers)) != result["tellers"]:
        return Refusal("certificate-tellers", "the counting computers in the file are not those in the decision.")
    if digest(encode(certificate.charter)) != result["charter"]:
        return Refusal("certificate-charter", "the vote was not held under the rules in the file.")
    voters_digest = None if certificate.voters is None else compute_voters_digest(certificate.voters)
    if voters_digest != result.get("voters"):
        return Refusal("certificate-voters", "the voters in the file are not those in the decision.")
    shares_digest = None if certificate.shares is None else digest(encode(convert_tuples(certificate.shares)))
    if shares_digest != result.get("shares", [None])[0]:
        return Refusal("certificate-shares", "the members' shares in the file are not those in the decision.")
    votes_digest = None if certificate.votes is None else digest(encode(certificate.votes))
    if votes_digest != result.get("votes"):
        return Refusal("certificate-votes", "the opened votes are not those that were signed.")
    if result["outcome"] in ("extended", "sealed"):
        return Refusal("certificate-extended", "the vote was only extended, so nothing is decided yet.")
    return None


def _check_signatures(certificate: Certificate, profile: TellerProfile) -> Refusal | None:
    tellers = certificate.tellers
    keys = [key for key, _ in certificate.signatures]
    if tellers != sorted(set(tellers)) or len(tellers) != profile.n:
        return Refusal(
            "certificate-tellers",
            "the list of counting computers is out of order, has a duplicate, or does not fit the rules in the file.",
        )
    if keys != sorted(set(keys)):
        return Refusal("certificate-twice", "a signature occurs twice, or the signatures are out of order.")
    if not set(keys) <= set(tellers):
        return Refusal("certificate-stranger", "it is signed by a computer that did not count this vote.")
    message = decision_message(certificate.record, certificate.round)
    if not all(verify(key, DECISION_DOMAIN, message, signature) for key, signature in certificate.signatures):
        return Refusal(
            "certificate-signature",
            "a signature does not match the record. The file was changed, or put together wrongly.",
        )
    if len(keys) < profile.q:
        return Refusal("certificate-quorum", f"{len(keys)} signatures are too few. {profile.q} are needed.")
    return None
