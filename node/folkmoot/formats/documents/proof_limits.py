"""Compare a certificate with the seals that its reader typed, and add the limits that the page `/check` also states."""

import re
from collections.abc import Collection, Iterable, Set
from dataclasses import replace
from typing import Final

from folkmoot.errors import Refused
from folkmoot.formats.documents.certificate_file import get_title_and_text
from folkmoot.formats.documents.voting_period import END_NOT_SHOWN, allows_overtime
from folkmoot.formats.parsing.opened_ballots import list_candidates
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.assembly.agenda import AgendaItem
from folkmoot_protocol.council.assembly.evidence import read_announced_item
from folkmoot_protocol.council.operations.assemblies import OpenItem
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.voting.certificate import NO_VOTES, WHOSE_TELLERS, Certificate, CertificateFindings
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted
from folkmoot_protocol.council.voting.seal import SEAL_ALPHABET, SEAL_LENGTH, compute_seal, format_seal
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.log.operation import decode_envelope
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES

EFFECT_UNPROVED: Final = "Not proved: that this took effect."
EFFECT_LIMIT: Final = "That the decision took effect, and that it was not changed later."
CANDIDATES_LIMIT: Final = "That the candidates' names are those of the members who would get the role."
INVITATION_READ: Final = "That everyone read the invitation."
ALL_VOTES_SHOWN: Final = (
    "That there were no other votes that are not in the file. Ask a member to show you the minutes."
)
_ASK_FOR_LOG: Final = "  A recent log of the council shows that. Ask a member for one: moot export FILE"
SEAL_MATCHES: Final = "It has the seal that you typed."
_ASK_FOR_VOTES: Final = "  A member can save them with it: moot certificate get TITLE --with-casts -o FILE. In an open vote, that shows who voted how."
_ASK_FOR_RECOUNT: Final = "  A certificate cannot include the votes of communes. The federation's log has them. Ask a delegate for it: moot export FILE"
_LOOKALIKES: Final = str.maketrans("oil", "011")
_WEIGHTY_EFFECTS: Final = ("admit", "charter", "rekey", "remove", "shares", "tellers")
"""Changes for which a majority of those who voted may not be enough."""
WRONG_SEAL: Final = Refusal(
    "certificate-seal",
    "it does not have the seal that you typed. Check your typing. If the council had other counting computers at the time, ask it for its earlier seal.",
)
NO_SEAL: Final = "That this is the council that you mean: anyone can use its name. Add --seal with the council's seal. Do not take the seal from the person who gave you this file."


def parse_seals(text: str) -> frozenset[str]:
    """Return the one or more seals in a text. Case, spaces and punctuation are ignored. Raise `Refused` otherwise."""
    letters = re.sub(r"[\W_]", "", normalize("NFKC", text).lower()).translate(_LOOKALIKES)
    if not letters or len(letters) % SEAL_LENGTH or not set(letters) <= set(SEAL_ALPHABET):
        raise Refused(
            "seal", "This is not a seal. A seal has four groups of five letters or digits. Check your typing."
        )
    return frozenset(format_seal(letters[start : start + SEAL_LENGTH]) for start in range(0, len(letters), SEAL_LENGTH))


def list_unseated_winners(certificate: Certificate, seated: Collection[bytes]) -> list[str]:
    """List the names of the winners in a valid certificate who are not among those who took office."""
    body = parse_body(decode_envelope(certificate.opening).operation)
    assert isinstance(body, OpenBallot)
    candidates = (body.effect or {}).get("candidates")
    elected = certificate.fields().get("result", {}).get("elected", ())
    return [body.question.options[one] for one in elected if candidates and candidates[one] not in (None, *seated)]


def _describe_item(item: AgendaItem) -> list[str]:
    """Say whom the invitation barred from an item, how many an election elects, and whom they replace."""
    barred, ends = (", ".join(map(format_operation_id, people)) for people in (item.barred, item.ends))
    sentences = {
        f"The invitation barred these members from voting on this item: {barred}.": item.barred,
        f"Seats to fill, according to the invitation: {item.seats}.": item.seats,
        f"The winners replace these members, unless they are elected again: {ends}.": item.ends,
    }
    return [sentence for sentence, applies in sentences.items() if applies]


def _identify_winners(body: OpenBallot, elected: Collection[int]) -> list[str]:
    """Say for whom the winning options of an election stand. The file knows people only by their ids."""
    format_id = format_operation_id if (body.effect or {}).get("kind") == "elect" else format_did_key
    return [
        f"The option “{collapse_spaces(label)}” stands for {'no one' if one is None else format_id(one)}."
        for option, (label, one) in enumerate(zip(body.question.options, list_candidates(body), strict=False))
        if option in elected
    ]


def format_sole_teller_limit(*, is_only: bool, has_votes: bool) -> str:
    """Say what a dishonest teller could have done to a result, in a council that tolerates none.

    is_only: whether the council has one teller.
    has_votes: whether the file's votes were counted again.
    """
    who = "the only counting computer was" if is_only else "all counting computers were"
    harm = "left out votes, invented voters" if has_votes else "made up this result"
    return f"That {who} honest. Alone, one could have {harm} or signed a second result. A check on a member's computer compares the file with the council's log. With four counting computers, one alone cannot do this."


def is_of_communes(certificate: Certificate) -> bool:
    """Return whether the voters of a certificate are communes: it has a federation's charter, and lists no people."""
    charter = certificate.charter
    is_federation = charter.get("template") == "federation" or charter.get("endorsement") is not None
    return is_federation and certificate.roll is None


def add_next_steps(unproved: Iterable[str], *, of_communes: bool = False) -> list[str]:
    """Return the lines of what is not proved, with the step that would prove it below those that do not name one.

    of_communes: as `is_of_communes` returns it.
    """
    steps = {NO_VOTES: [_ASK_FOR_RECOUNT if of_communes else _ASK_FOR_VOTES], EFFECT_LIMIT: [_ASK_FOR_LOG]}
    return [line for claim in unproved for line in (claim, *steps.get(claim, ()))]


def complete_findings(
    findings: CertificateFindings, seals: Set[str], *, in_assembly_file: bool = False, item: AgendaItem | None = None
) -> CertificateFindings:
    """Return what `verify_certificate` found, with the comparison of seals and the limits that every file has.

    seals: those that the reader typed, if any. The result is a refusal if the certificate has none of them.
    item: what the invitation announced, if the file of an assembly was verified.
    """
    certificate = findings.verified
    if certificate is None:
        return findings
    record = certificate.fields()
    if seals and compute_seal(record["council"], record["tellers"]) not in seals:
        return CertificateFindings((), (), WRONG_SEAL)
    body = parse_body(decode_envelope(certificate.opening).operation)
    assert isinstance(body, OpenBallot)
    result = record.get("result") or {}
    ties = result.get("ties")  # A teller can sign anything here.
    has_lots = bool(result) and (body.question.rule == "sortition/1" or (isinstance(ties, dict) and ties.get("lots")))
    has_text = body.pins or body.endorses or (body.effect or {}).get("kind") == "adopt"
    if item is None and isinstance(body, OpenItem) and certificate.assembly:
        item = read_announced_item(certificate.assembly, body)
    call = None if certificate.assembly is None else decode_envelope(certificate.assembly.call).operation
    is_convened = call is not None and call.kind == "assembly.convene"
    title, text = get_title_and_text(certificate)
    sole_teller = format_sole_teller_limit(
        is_only=len(certificate.tellers) == 1, has_votes=NO_VOTES not in findings.unproved
    )
    limits = {
        NO_SEAL: not seals,
        "That the lots were drawn fairly: the council's log shows that.": has_lots,
        CANDIDATES_LIMIT: list_candidates(body),
        "That enough of all members, and of all shares if they have any, were in favour for this change to take effect.": (
            (body.effect or {}).get("kind") in _WEIGHTY_EFFECTS and is_decision_adopted(record)
        ),
        "That no earlier round had a higher turnout. A further round needs at least three quarters of it.": (
            not in_assembly_file and is_convened and item is not None and bool(item.seats or item.changeable)
        ),
        INVITATION_READ: isinstance(body, OpenItem),
        "The wording of the proposal that was voted on, because it is not in the file.": has_text,
        ALL_VOTES_SHOWN: in_assembly_file,
        "The title of the vote, because it is not in the file.": title is None,
        "The text of the question, because it is not in the file.": text is None and body.text is not None,
        END_NOT_SHOWN: NO_VOTES in findings.unproved and allows_overtime(certificate),
        sole_teller: TELLER_PROFILES[certificate.charter["tellers"]].f == 0,
        EFFECT_LIMIT: True,
    }
    texts = " and the ".join(name for name, one in (("title", title), ("text of the question", text)) if one)
    proved = [*findings.proved, *_identify_winners(body, result.get("elected", ()))]
    if item is not None:
        proved.extend(_describe_item(item))
    if texts:
        proved.append(f"What was put to the vote had the {texts} shown here.")
    if seals:
        proved.append(SEAL_MATCHES)
    unproved = [claim for claim in findings.unproved if not (seals and claim == WHOSE_TELLERS)]
    unproved += [claim for claim, applies in limits.items() if applies]
    return replace(findings, proved=tuple(proved), unproved=tuple(unproved))
