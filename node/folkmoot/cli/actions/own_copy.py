"""Compare a checked file with this computer's own copies of its councils.
Only ids, digests and names reach the node.
"""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple, TypeAlias, Union

from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.engine.home.config import locate_home
from folkmoot.errors import Refused
from folkmoot.views.schemas.comparisons import (
    ClaimedEpoch,
    ClaimedResult,
    ComparisonAsked,
    CouncilClaims,
    CouncilComparison,
)
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.assembly.assembly_file import AssemblyFile
from folkmoot_protocol.council.voting.certificate import Certificate, read_certificate
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.light_client.trace import TraceStep, VerifiedTrace
from folkmoot_protocol.log.operation import MAX_PARTS

if TYPE_CHECKING:
    from folkmoot_protocol.council.council import Council

CheckedFile: TypeAlias = Union["Council", Certificate, AssemblyFile, VerifiedTrace]
"""The contents of a file. For a log, that is the council which results from its operations."""


class Comparison(NamedTuple):
    """How a file compares with this computer's copies.

    councils: one item for each council in the file, from the top down; empty if nothing could be compared.
    sentences: what to print, one to a line; empty if this computer has no data folder.
    has_failed: whether this computer has copies, but could not compare them.
    """

    councils: list[CouncilComparison]
    sentences: list[str]
    has_failed: bool = False


def compare_with_own_copy(caller: CommandContext, checked: CheckedFile) -> Comparison:
    """Compare a file with the running node's copies, or with the stored ones. This changes nothing, and never refuses.

    checked: a file whose signatures are all valid. A forged one can have the digests of a genuine one.
    """
    try:
        config = locate_home()
        if not config.home.exists():
            return Comparison([], [])
        # From Python 3.14 on, `Path.exists` returns False in a folder that cannot be read.
        if config.database_path not in config.home.iterdir():
            return Comparison([], ["This computer has no copy of any council, so nothing was compared."])
        asked = ComparisonAsked(list_claims(checked), [one.person for one in caller.keystore().people()])
        councils = connect_to_node(caller).post("/v1/comparisons", asked, list[CouncilComparison])
    except (Refused, Malformed, OSError):
        failure = "Nothing was compared: Folkmoot here is an older version, or cannot read its copy. Type: moot doctor"
        return Comparison([], [failure], has_failed=True)
    return Comparison(councils, [clean_text(sentence) for council in councils for sentence in council.sentences])


def list_claims(checked: CheckedFile) -> list[CouncilClaims]:
    """List what a file claims about each of its councils."""
    match checked:
        case Certificate():
            return list(_read_certificate_claims([checked], []))
        case AssemblyFile():
            epochs = [_claim_epoch(record) for record, _ in checked.epochs]
            return list(_read_certificate_claims([read_certificate(data) for data in checked.certificates], epochs))
        case VerifiedTrace():
            return [_read_step_claims(step) for step in checked.steps]
        case _:
            return [_read_log_claims(checked)]


def _read_log_claims(council: "Council") -> CouncilClaims:
    records = [ballot.final.record for ballot in council.ballot_box.ballots.values() if ballot.final is not None]
    return CouncilClaims(
        format_operation_id(council.id),
        council.charter.name,
        [ClaimedEpoch(link.number, link.digest.hex()) for link in council.branch.links],
        [_claim_result(one) for one in records if read_decision(one)["outcome"] not in ("extended", "sealed")],
        heads=[format_operation_id(head) for head in council.heads()],
    )


def _read_certificate_claims(
    certificates: Sequence[Certificate], epochs: list[ClaimedEpoch]
) -> Iterator[CouncilClaims]:
    by_council: dict[bytes, list[Certificate]] = {}
    for certificate in certificates:
        by_council.setdefault(certificate.fields()["council"], []).append(certificate)
    for council, own in by_council.items():
        yield CouncilClaims(
            format_operation_id(council),
            str(own[0].charter.get("name", "")),
            [*epochs, *(_claim_opening_epoch(one.record) for one in own)],
            [_claim_result(one.record) for one in own],
        )


def _read_step_claims(step: TraceStep) -> CouncilClaims:
    epochs = [ClaimedEpoch(epoch.fields.number, epoch.digest.hex()) for epoch in step.line.epochs]
    records = [] if step.shown is None else [step.shown.record]
    reason = None if step.word is None or records else step.word.decided.get("reason")
    return CouncilClaims(
        format_operation_id(step.line.council),
        step.line.name,
        [*epochs, *map(_claim_opening_epoch, records)],
        [_claim_result(record) for record in records],
        [format_operation_id(reason)] if isinstance(reason, bytes) and len(reason) == 32 else [],
    )


def _claim_result(record: bytes) -> ClaimedResult:
    fields = decode(record, MAX_PARTS)
    ballot = format_operation_id(fields["ballot"])
    return ClaimedResult(ballot, digest(record).hex(), fields["epoch"], fields["tellers"].hex())


def _claim_opening_epoch(record: bytes) -> ClaimedEpoch:
    """Return the epoch on which a ballot was opened. A trace's check does not read its digest, so it can be missing."""
    fields = decode(record, MAX_PARTS)
    named = fields.get("epoch_digest")
    return ClaimedEpoch(fields["epoch"], named.hex() if isinstance(named, bytes) else "")


def _claim_epoch(record: bytes) -> ClaimedEpoch:
    """Return the claim of an epoch's record. One without a valid number contradicts every copy."""
    try:
        fields = decode(record, MAX_PARTS)
    except Malformed:
        fields = None
    number = fields.get("number") if isinstance(fields, dict) else None
    return ClaimedEpoch(number if type(number) is int and number > 0 else 0, digest(record).hex())
