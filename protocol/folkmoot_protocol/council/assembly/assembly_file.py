"""Build and verify the file that proves an assembly's results.

It has the certificates (signed results) of all votes, and the epochs that applied them.

Anyone can check the file without a network. It shows what a single certificate cannot: that an item was voted on twice.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final, Literal

import msgspec

from ...codec import decode, encode
from ...errors import Malformed
from ...ids import Membership, digest
from ...keys import EPOCH_DOMAIN, verify
from ...log.operation import MAX_PARTS, Envelope, decode_envelope
from ..charter import TELLER_PROFILES
from ..epoch.branch import BranchEpoch
from ..epoch.signatures import epoch_message, unpack_signatures
from ..lapse_reasons import ITEM_DECIDED, TOO_FEW_TOOK_PART
from ..operations.assemblies import ConveneAssembly, OpenItem
from ..operations.ballot_effects import read_effect
from ..operations.kinds import Elect, parse_body
from ..voting.certificate import (
    Certificate,
    CertificateFindings,
    build_certificate,
    read_certificate,
    verify_certificate,
)
from .agenda import AgendaItem
from .assemblies import Assembly
from .evidence import ONLY_VOTE, read_announced_item
from .results import has_result

__all__ = [
    "AssemblyFile",
    "AssemblyFindings",
    "AssemblyVote",
    "ItemDoubt",
    "build_assembly_file",
    "is_assembly_file",
    "read_assembly_file",
    "verify_assembly",
]

MAX_FILE: Final = 64 * 1024 * 1024
ASSEMBLY_FORMAT: Final = "folkmoot assembly"
_DOUBTS: Final = {
    # New tellers sign the epoch of a vote that their predecessors counted, so an honest file can also have this one.
    "unconfirmed": (
        "has a result, but the file does not show that it counts. For example, the counting computers may have "
        "been replaced during the vote, or an earlier vote may have been left out."
    ),
    "earlier": "had an earlier vote, which is not in the file.",
    "later": "is not finished by the votes in the file. A later vote may be missing.",
}


class AssemblyFile(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The contents of the file that proves an assembly's results.

    certificates: one for each vote, sorted by the vote's id.
    epochs: the records of the epochs that applied these results, in order, each with its signatures.
    """

    version: int
    sort: str
    certificates: list[bytes]
    epochs: list[tuple[bytes, bytes]]

    def encode(self) -> bytes:
        """Return the canonical bytes of the file."""
        fields = {name: getattr(self, name) for name in self.__struct_fields__}
        return encode({**fields, "epochs": [list(epoch) for epoch in self.epochs]})


class _Effect(msgspec.Struct):
    """The fields of a change in an epoch's record that show whether a vote's decision failed to take effect.

    record: the digest of the vote's result.
    why: the reason why it failed, empty if it took effect.
    step: for a result at an `assembly.convene`, the number of earlier results on its item.
    members: after an election, all holders of the office.
    referred: whether an adopted text still waits for the member councils.
    """

    record: bytes = b""
    why: str = ""
    kind: str = ""
    step: int | None = None
    members: list[bytes] | None = None
    referred: bool = False


class _EpochRecord(msgspec.Struct):
    """A partial schema for the record of an epoch: only its changes and number are decoded."""

    effects: list[_Effect]
    number: int = 0


@dataclass(frozen=True, slots=True)
class _SignedEpoch:
    """An entry of `AssemblyFile.epochs`, with the keys whose signatures are valid."""

    record: bytes
    signatures: bytes
    signers: frozenset[bytes]

    def has_quorum_of(self, certificate: Certificate) -> bool:
        """Return whether a quorum of the tellers of a valid certificate signed it."""
        return len(self.signers.intersection(certificate.tellers)) >= TELLER_PROFILES[certificate.charter["tellers"]].q


@dataclass(frozen=True, slots=True)
class AssemblyVote:
    """The result of verifying one vote in the file that proves an assembly's results.

    item: the position of its item in the agenda, from 0.
    certificate: only what was verified of it, unless `findings` has a refusal.
    findings: what its certificate (the result signed by the tellers) proves.
    lapsed: why the decision has no effect, if an epoch in the file says so, otherwise empty.
    is_applied: whether the file has the epoch that processed the vote, signed by the tellers that counted it.
    agenda_item: what the invitation announced, or None if the certificate proves nothing.
    step: the number of earlier results on its item, if that epoch shows a result of an `assembly.convene`.
    winners: the candidates who took office by that epoch.
    """

    item: int
    certificate: Certificate
    findings: CertificateFindings
    lapsed: str
    is_applied: bool
    agenda_item: AgendaItem | None = None
    step: int | None = None
    winners: tuple[Membership, ...] = ()
    adopted: bool = False
    """Whether that epoch put the vote's text in force."""
    epoch: int = 0
    """The number of that epoch, or 0 if the file does not have it."""
    is_referred: bool = False
    """Whether that epoch left the decision waiting for the agreement of member councils."""


@dataclass(frozen=True, slots=True)
class ItemDoubt:
    """Something that the file leaves open about an item that can have several rounds: an election or an open text.

    item: its position in the agenda, from 0.
    kind: `unconfirmed` if no signed epoch shows what became of a counted vote, `earlier` if an earlier result is
        missing, and `later` if the item is not finished, so that a later vote may be missing.
    """

    item: int
    kind: Literal["unconfirmed", "earlier", "later"]

    def describe(self) -> str:
        """Return the doubt as an English sentence."""
        return f"Item {self.item + 1} {_DOUBTS[self.kind]}"


@dataclass(frozen=True, slots=True)
class AssemblyFindings:
    """The result of `verify_assembly`, which checks the file that proves an assembly's results.

    votes: the findings for each vote, sorted by agenda item and then by deadline.
    problems: what is wrong, in sentences.
    doubts: what the file leaves open about further rounds. All but `later` are also among the problems.
    verified: the file with only the valid certificates, and the epochs that the tellers of one of these signed.
    """

    votes: tuple[AssemblyVote, ...]
    problems: tuple[str, ...]
    doubts: tuple[ItemDoubt, ...] = ()
    verified: AssemblyFile | None = field(default=None, compare=False, repr=False)


def build_assembly_file(
    assembly: Assembly, links: Iterable[BranchEpoch], load: Callable[[bytes], Envelope], *, casts: bool
) -> AssemblyFile:
    """Build the file with which anyone can verify the results of an assembly offline.

    links: the council's epochs.
    load: returns an operation's envelope by its id.
    casts: whether to include all votes, so that anyone can count again.
    """
    certificates = [
        build_certificate(ballot, ballot.final, load, casts=casts).encode()
        for _, ballot in sorted(assembly.votes.items())
        if ballot.final is not None
    ]
    applied = [link for link in links if any(effect.get("ballot") in assembly.votes for effect in link.effects)]
    epochs = [_read_epoch_parts(load(link.operation)) for link in applied]
    return AssemblyFile(1, ASSEMBLY_FORMAT, certificates, epochs)


def _read_epoch_parts(envelope: Envelope) -> tuple[bytes, bytes]:
    """Return the encoded record and signatures from an operation that publishes an epoch."""
    return envelope.get_content("record"), envelope.get_content("signatures")


def is_assembly_file(data: bytes) -> bool:
    """Return whether `data` begins like an encoded `AssemblyFile`, the file that proves an assembly's results."""
    return data[1:].startswith(encode({"sort": ASSEMBLY_FORMAT})[1:])


def read_assembly_file(data: bytes) -> AssemblyFile:
    """Parse the file that proves an assembly's results. Raises `Malformed` if `data` is not such a file."""
    try:
        file = msgspec.convert(decode(data, MAX_FILE), AssemblyFile, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("assembly-file", f"this is not the file of an assembly: {error}.") from error
    if file.version != 1 or file.sort != ASSEMBLY_FORMAT:
        raise Malformed("assembly-file", "the file of the assembly has a version that this program does not support.")
    return file


def verify_assembly(file: AssemblyFile, known: frozenset[bytes] | None = None) -> AssemblyFindings:
    """Verify the signed result of each vote in an assembly's file, and report items that were decided twice.

    This needs no network and no node. Raises `Malformed` if the file breaks a format.

    known: the tellers' keys, from a source that the reader trusts.
    """
    certificates = [read_certificate(data) for data in file.certificates]
    openings = [_read_opening(certificate) for certificate in certificates]
    if len({opening.call for opening in openings}) > 1 or len(
        {certificate.fields()["ballot"] for certificate in certificates}
    ) < len(openings):
        raise Malformed("assembly-file", "the file has votes of different assemblies, or a vote twice.")
    epochs = [_read_signed_epoch(*epoch) for epoch in dict.fromkeys(file.epochs)]
    votes = [_verify_vote(epochs, *vote, known) for vote in zip(certificates, openings, strict=True)]
    valid = [vote.certificate for vote in votes if vote.findings.refusal is None]
    signed = [(epoch.record, epoch.signatures) for epoch in epochs if any(map(epoch.has_quorum_of, valid))]
    verified = AssemblyFile(file.version, file.sort, [certificate.encode() for certificate in valid], signed)
    votes.sort(key=lambda vote: (vote.item, _read_opening(vote.certificate).deadline))
    in_rounds: dict[int, list[AssemblyVote]] = {}
    for vote in filter(_can_have_rounds, votes):
        in_rounds.setdefault(vote.item, []).append(vote)
    doubts = tuple(doubt for rounds in in_rounds.values() for doubt in _list_doubts(rounds))
    problems = [*_list_faults(votes), *_list_doubtful_results(vote for vote in votes if vote.item not in in_rounds)]
    problems += [doubt.describe() for doubt in doubts if doubt.kind != "later"]
    return AssemblyFindings(tuple(votes), tuple(problems), doubts, verified)


def _verify_vote(
    epochs: Sequence[_SignedEpoch],
    certificate: Certificate,
    opening: OpenItem,
    trusted_tellers: frozenset[bytes] | None,
) -> AssemblyVote:
    findings = verify_certificate(certificate, trusted_tellers)
    if findings.verified is None:
        return AssemblyVote(opening.item, certificate, findings, "", False)
    certificate = findings.verified
    vote = AssemblyVote(opening.item, certificate, findings, "", False)
    if certificate.assembly is not None:
        vote = replace(vote, agenda_item=read_announced_item(certificate.assembly, opening))
    if (found := _find_effect(epochs, certificate)) is None:
        return vote
    epoch, effect = found
    findings = replace(findings, unproved=tuple(claim for claim in findings.unproved if claim != ONLY_VOTE))
    vote = replace(vote, findings=findings, lapsed=effect.why, is_applied=True, step=effect.step, epoch=epoch)
    vote = replace(vote, is_referred=effect.referred or effect.kind == "referred")
    election = read_effect(opening.effect)
    winners = []
    if isinstance(election, Elect) and effect.members:
        elected = certificate.fields().get("result", {}).get("elected", ())
        winners = [who for option, who in enumerate(election.candidates) if option in elected and who in effect.members]
    return replace(vote, winners=tuple(Membership(who) for who in winners if who), adopted=effect.kind == "adopt")


def _can_have_rounds(vote: AssemblyVote) -> bool:
    """Return whether a vote belongs to an election or an open text of an `assembly.convene`."""
    item = vote.agenda_item
    evidence = vote.certificate.assembly
    if item is None or evidence is None or not (item.seats or item.changeable):
        return False
    return isinstance(parse_body(decode_envelope(evidence.call).operation), ConveneAssembly)


def _list_doubts(votes: Sequence[AssemblyVote]) -> Iterator[ItemDoubt]:
    """Yield what the file leaves open about one item that can have several rounds. votes: all of that item."""
    position = votes[0].item
    item = votes[0].agenda_item
    assert item is not None
    if any(not vote.is_applied and "result" in vote.certificate.fields() for vote in votes):
        yield ItemDoubt(position, "unconfirmed")
    steps = {vote.step for vote in votes if vote.step is not None}
    # Only a result can make another vote lapse for one of these reasons.
    last = max(steps, default=0 if any(vote.lapsed in (ITEM_DECIDED, TOO_FEW_TOOK_PART) for vote in votes) else -1)
    if len(steps) <= last:
        yield ItemDoubt(position, "earlier")
    if sum(len(vote.winners) + vote.adopted for vote in votes) < max(1, item.seats):
        yield ItemDoubt(position, "later")


def _read_opening(certificate: Certificate) -> OpenItem:
    body = parse_body(decode_envelope(certificate.opening).operation)
    if not isinstance(body, OpenItem):
        raise Malformed("assembly-file", "the file has a vote that belongs to no assembly.")
    return body


def _read_signed_epoch(record: bytes, packed: bytes) -> _SignedEpoch:
    round, signatures = unpack_signatures(packed)
    message = epoch_message(digest(record), round)
    signers = frozenset(key for key, signature in signatures if verify(key, EPOCH_DOMAIN, message, signature))
    return _SignedEpoch(record, packed, signers)


def _find_effect(epochs: Sequence[_SignedEpoch], certificate: Certificate) -> tuple[int, _Effect] | None:
    """Return the number of the last epoch that processed a vote, and its entry there.

    Only epochs that a quorum of the vote's own tellers signed are used. None if none of them mentions the vote.

    certificate: the vote's signed result.
    """
    signed = [_read_epoch(epoch.record) for epoch in epochs if epoch.has_quorum_of(certificate)]
    signed.sort(key=lambda epoch: epoch.number)
    effects = {effect.record: (epoch.number, effect) for epoch in signed for effect in epoch.effects}
    return effects.get(digest(certificate.record))


def _read_epoch(record: bytes) -> _EpochRecord:
    try:
        return msgspec.convert(decode(record, MAX_PARTS), _EpochRecord, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("assembly-file", f"the file contains an invalid epoch: {error}.") from error


def _list_faults(votes: Sequence[AssemblyVote]) -> list[str]:
    if not votes:
        return ["The file has no votes."]
    return [
        f"Item {vote.item + 1}: {vote.findings.refusal.message}" for vote in votes if vote.findings.refusal is not None
    ]


def _list_doubtful_results(votes: Iterable[AssemblyVote]) -> list[str]:
    """Return a warning for each agenda item that was decided twice, or for which an earlier vote may be missing."""
    deciding_votes: dict[tuple[int, Any], list[AssemblyVote]] = {}
    for vote in votes:
        body = _read_opening(vote.certificate)
        if vote.findings.refusal is None and has_result(body, vote.certificate.fields()):
            version = None if body.effect is None else body.effect.get("version")
            deciding_votes.setdefault((vote.item, version), []).append(vote)
    return [
        f"Item {item + 1} {doubt}"
        for (item, _), item_votes in deciding_votes.items()
        if (doubt := _describe_doubt(item_votes))
    ]


def _describe_doubt(votes: Sequence[AssemblyVote]) -> str:
    """Return why the result of an agenda item is in doubt, or an empty string if it is not.

    The text continues a sentence such as "Item 3 ...", for example with "was decided by two votes".

    votes: the votes that decided the item, all on the same version of its text.
    """
    if len(votes) > 1:
        if sum(not vote.lapsed for vote in votes) <= 1:
            return "was decided by two votes. The council's epochs show that only one of them counts."
        return "was decided by two votes. The file does not show which of them counts."
    if votes[0].lapsed == ITEM_DECIDED:
        return "was decided by an earlier vote, which is not in the file."
    return "" if votes[0].is_applied else _DOUBTS["unconfirmed"]
