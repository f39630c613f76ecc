"""Build the vector of certificates of votes at assemblies under `folkmoot/7`."""

from functools import partial
from typing import Any, Final

from msgspec.structs import replace

from folkmoot_protocol.log.operation import decode_envelope
from tests.support.assemblies.assembly_certificates import certify, forge_certificate
from tests.support.assemblies.assembly_evenings import BEGINS, DAY, MINUTE
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.vectors.assemblies import HOUSE
from tests.vectors.door_cases import DOOR_RULES
from tests.vectors.stated_certificates import StatedCertificates

__all__ = ["door_assemblies_vector"]

_EVENING: Final = (
    "-30 10:00 Eve writes rules",
    "-21 18:00 Ana calls accounts=ordinary house=statutes:rules discharge=ordinary!Ana,Ben board=election,2 auditor=election party=ordinary",
    "-3 10:00 Finn,Gil,Olga gives Ben",
    "0 20:05 Ana opens accounts 5", "0 20:06 Ana,Ben vote accounts yes",
    "0 20:05 Ana opens house 5", "0 20:06 Ana,Ben vote house yes", "0 20:06 Ben votes house no for Finn",
    "0 20:07 Ben votes house yes for Gil", "0 20:08 Ben votes house no for Olga",
    "0 20:05 Ana opens discharge 5", "0 20:06 Ana,Ben vote discharge abstain", "0 20:06 Cleo,Olga vote discharge yes",
    "0 20:05 Ana opens board 5 Dov/Eve/nobody", "0 20:06 Ana,Ben,Cleo vote board Eve", "0 20:06 Dov votes board Dov+Eve",
    "0 20:15 Ana opens party 30 after=accounts", "0 20:36 Olga votes party no", "0 20:37 Ben votes party yes for Olga",
    "0 20:50 Ana opens auditor 5 secret Cleo/Dov/nobody", "0 20:51 Ana,Ben vote auditor Cleo", "0 20:51 Dov votes auditor Dov",
    "0 20:52 Ben votes auditor Cleo for Olga",
)  # fmt: skip
"""Eight members, of whom four are a quorum. Each can vote for two others."""


class _DoorEvening(ConvenedEvening):
    version = DOOR_RULES


def door_assemblies_vector() -> dict[str, Any]:
    """Return the certificates of an assembly and of a house with shares, and others that must be refused."""
    files, evening = StatedCertificates(), _DoorEvening(_EVENING, "3-absence")
    vote = partial(certify, evening)
    files.accept("an item without a quorum", vote("accounts"), 2, None)
    files.accept("a text with 3 of 4 votes, since the first of three proxy casts is dropped", vote("house"), 4, [0])
    files.accept("barred people who abstain count for the quorum", vote("discharge"), 4, [0])
    files.accept("an election to two seats, in which one candidate has more yes than no", vote("board"), 4, [1])
    files.accept("a second call, in which a member's own vote beats her proxy's", vote("party"), 1, [])
    files.accept("a secret election with a proxy cast", vote("auditor"), 4, [0])
    _add_false_openings(files, evening)
    _add_missing_parts(files, evening)
    _add_shares(files)
    return files.describe("Certificates of votes at assemblies (18.8 to 18.10)")


def _add_false_openings(files: StatedCertificates, evening: ConvenedEvening) -> None:
    """Add files without evidence that the chair and all tellers signed."""
    good = certify(evening, "board", casts=False)
    forge = partial(forge_certificate, evening, good, "Ana")
    assert good.assembly is not None
    spare = BEGINS - 14 * DAY - max(decode_envelope(one).operation.time for one in good.assembly.noticed)
    files.accept("a call that was noticed at the last moment", forge(late=spare), 4, [1], counted=False)
    files.refuse("a call that was noticed 1 ms too late", forge(late=spare + 1), "item-notice")
    for limit, deadline, step in (("earliest", BEGINS + 5 * MINUTE, -1), ("latest", BEGINS + 5 * MINUTE + DAY, 1)):
        files.accept(f"the {limit} deadline", forge(deadline=deadline), 4, [1], counted=False)
        files.refuse(f"1 ms beyond the {limit} deadline", forge(deadline=deadline + step), "item-deadline")
    question = decode_envelope(good.opening).operation.body["question"]
    files.refuse("another title than on the agenda", forge(title="Sell the house"), "item-title")
    files.refuse("more seats than announced", forge(question=question | {"seats": 3}), "item-seats")
    files.refuse("an election without a status quo", forge(question=question | {"settings": {}}), "item-question")


def _add_missing_parts(files: StatedCertificates, evening: ConvenedEvening) -> None:
    good = certify(evening, "party")
    assembly = good.assembly
    assert assembly is not None
    files.refuse("no call", replace(good, assembly=None), "certificate-call")
    for why, changed, rule in (
        ("a teller's notice left out", replace(assembly, noticed=assembly.noticed[1:]), "certificate-notice"),
        ("a second call without the first", replace(assembly, first=None), "certificate-first"),
        ("the gives left out", replace(assembly, gives=[]), "certificate-missing"),
    ):
        files.refuse(why, replace(good, assembly=changed), rule)


def _add_shares(files: StatedCertificates) -> None:
    house = _DoorEvening(HOUSE, shares=0)
    roof = certify(house, "roof")
    # `elected` is that of the result by shares. By heads, the vote on the roof is a tie.
    files.accept("550 of 1,000 shares, with a proxy who has none", roof, 4, [0])
    files.accept("650 of 1,000 shares, held by two of four owners", certify(house, "lift"), 2, [0])
    files.refuse("other shares", replace(roof, shares=[(who, 1) for who, _ in roof.shares or []]), "certificate-shares")
    files.refuse("no shares", replace(roof, shares=None), "certificate-shares")
