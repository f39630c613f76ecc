"""Build the vectors of general assemblies: whole meetings, operations without effect, charters and certificates."""

from typing import Any, Final

from msgspec.structs import replace

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES, create_charter, parse_charter
from folkmoot_protocol.council.voting.certificate import Certificate
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope, decode_envelope
from tests.support.assemblies.assembly_certificates import certify, forge_certificate
from tests.support.assemblies.assembly_evenings import DAY, RULES, SHARED_RULES, AssemblyEvening
from tests.unit.council.assembly import test_notice, test_refusals
from tests.vectors.certificates import is_valid_without_recount, refusal_rule, show_certificate
from tests.vectors.council_vectors import jsonable

__all__ = [
    "assembly_certificates",
    "assembly_charters",
    "assembly_history",
    "invalid_assembly_history",
    "shares_history",
]

EVENING: Final = (
    "-30 10:00 Eve writes rules",
    "-30 10:00 Eve writes songs",
    "-21 18:00 Ana calls accounts=ordinary house=statutes:rules laws=ordinary:rules+ party=ordinary:songs money=election board=choice",
    "-20 10:00 Dov supports",
    "-10 10:00 council replaces T3",
    "-3 10:00 Olga gives Ben",
    "-3 11:00 Gil gives Ben",
    "-2 10:00 Olga@old gives Eve",
    "-2 11:00 Olga loses old",
    "-1 10:00 Omar joins",
    "-1 20:00 Eve withdraws songs",
    "0 20:05 Ana opens accounts 5",
    "0 20:06 Ana,Ben votes accounts yes",
    "0 20:06 Ben votes accounts no for Olga",
    "0 20:12 Ana opens accounts 30 again",
    "0 20:13 Ana opens house 5",
    "0 20:14 Ana,Ben,Cleo,Omar votes house yes",
    "0 20:14 Ben votes house no for Olga",
    "0 20:15 Ben votes house no for Gil",
    "0 20:15 Finn leaves",
    "0 20:20 Ana opens house 5",
    "0 20:25 Eve changes rules",
    "0 20:26 Ana opens laws 5",
    "0 20:27 Ana,Ben,Cleo,Dov,Eve votes laws yes",
    "0 20:26 Gil opens party 5",
    "0 20:27 Ana,Ben,Cleo,Eve,Gil votes party yes",
    "0 20:36 Ana,Ben votes accounts yes",
    "0 20:40 Ana opens money 5 secret Gil/Eve/nobody",
    "0 20:41 Ana,Ben,Cleo votes money Eve>Gil",
    "0 20:41 Ben votes money Gil for Olga",
    "0 20:41 Dov votes money nobody",
    "0 20:43 T1,T2 sleeps",
    "0 20:55 T1,T2 wakes",
    "0 21:20 Ana opens board 5 A/B",
    "0 21:20 Ana withdraws board",
    "1 10:00 Eve changes rules",
    "1 10:10 council adopts rules",
)
HOUSE: Final = (
    "-900 12:00 Ana,Ben,Dov,Eve,Tom joins",
    "-30 10:00 council sets Ana=400 Ben=200 Dov=250 Eve=150",
    "-21 18:00 Ana calls roof=both lift=owners accounts=ordinary",
    "-10 10:00 Omar joins",
    "-9 11:00 council sets Dov=0 Omar=250",
    "-2 10:00 Eve gives Tom",
    "0 20:05 Ana opens roof 5",
    "0 20:06 Ana,Tom votes roof yes",
    "0 20:06 Ben,Omar votes roof no",
    "0 20:06 Tom votes roof yes for Eve",
    "0 20:15 Ana opens lift 5",
    "0 20:16 Ana,Omar votes lift yes",
    "0 20:25 Ana opens accounts 5",
    "0 20:26 Ana,Ben,Tom,Omar votes accounts yes",
)


def _split_log(evening: AssemblyEvening) -> tuple[Envelope, list[Envelope]]:
    first, *others = map(decode_envelope, evening["street"].log)
    return first, others


def assembly_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of an assembly with a second call, proxies, a changed text, a secret election
    and a power cut.
    """
    return _split_log(AssemblyEvening(EVENING, "3-absence"))


def shares_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a house whose owners have different shares, and in which a tenant calls an
    assembly alone.
    """
    evening = AssemblyEvening(HOUSE, shares=0)
    evening.happen("4 10:00 Tom calls garden=ordinary")
    test_notice.confirm(evening)
    return _split_log(evening)


def invalid_assembly_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with operations about assemblies that have no effect."""
    evening = test_refusals.begin_assembly()
    test_refusals.test_what_has_no_effect_is_refused_for_its_rule(evening)
    test_refusals.test_a_close_lists_who_may_vote_for_whom(evening)
    return _split_log(evening)


def assembly_charters() -> dict[str, Any]:
    """Return charters that allow assemblies, and others that break a rule about them."""
    names = ["folkmoot/5", ASSEMBLY_RULES]
    shared = {"rules": [*names, SHARES_RULES], "assembly": SHARED_RULES, "shares": 0}
    charters = [
        create_charter("commune", "Mill Lane", "to meet", rules=names, assembly=RULES),
        create_charter("commune", "Mill Lane", "to own a house", **shared),
    ]
    plain, others = [charter.data() for charter in charters]
    assembly, second = plain["assembly"], plain["assembly"]["second"]
    majority = {"base": "decided", "threshold": ["more_than", 1, 2]}
    classes = {
        "by": "each",
        "of": [{"name": "users"}, {"name": "workers", "members": [format_operation_id(bytes(32))]}],
    }
    endorsement = {"threshold": ["more_than", 1, 2], "notice": 0}
    rules: list[tuple[str, dict[str, Any]]] = [
        ("a second call that has to come at once", {"second": {**second, "after": 59}}),
        ("a vote of less than a minute", {"vote": 59}),
        ("votes for 21 others", {"proxies": 21}),
        ("a field too many", {"motto": "onwards"}),
        ("a majority of everybody who is missing", {"majorities": [["ordinary", {**majority, "base": "missing"}]]}),
        ("no majorities", {"majorities": []}),
        ("a quorum above everybody", {"quorum": ["at_least", 4, 3]}),
        ("a quorum above everybody after a second call", {"second": {**second, "quorum": ["more_than", 1, 1]}}),
        ("a majority twice", {"majorities": [["ordinary", majority]] * 2}),
        ("majorities out of order", {"majorities": [["statutes", majority], ["ordinary", majority]]}),
        ("a majority with a blank name", {"majorities": [[" ", majority]]}),
        ("a majority with the name of a counting rule", {"majorities": [["irv/1", majority]]}),
        ("a majority of half", {"majorities": [["ordinary", {**majority, "threshold": ["at_least", 1, 2]}]]}),
        ("a majority above everybody", {"majorities": [["ordinary", {**majority, "threshold": ["more_than", 1, 1]}]]}),
        ("a quorum of shares where there are none", {"of": "shares"}),
        ("a majority of shares where there are none", {"majorities": [["ordinary", {**majority, "of": "both"}]]}),
    ]
    whole: list[tuple[str, dict[str, Any]]] = [
        ("no rules for assemblies", {**plain, "assembly": None}),
        ("rules for assemblies that are not allowed", {**plain, "rules": ["folkmoot/5"]}),
        ("assemblies under older rules", {**plain, "rules": ["folkmoot/4", ASSEMBLY_RULES]}),
        ("assemblies and classes", {**plain, "ballots": {**plain["ballots"], "classes": classes}}),
        ("assemblies and an endorsement", {**plain, "endorsement": endorsement}),
        ("shares without assemblies", {**others, "rules": ["folkmoot/5", SHARES_RULES], "assembly": None}),
        ("two shares for everyone", {**others, "shares": 2}),
        ("shares that are not allowed", {**plain, "shares": 1}),
        ("a quorum that does not say of what", {**others, "assembly": {**others["assembly"], "of": None}}),
    ]
    bad = [(why, {**plain, "assembly": {**assembly, **changed}}) for why, changed in rules] + whole
    return {
        "what": "Charters with assemblies (chapter 18), as in `charter.json`.",
        "charters": [
            {"charter": jsonable(charter.data()), "encoded": charter.encode().hex(), "digest": charter.digest().hex()}
            for charter in charters
        ],
        "refused": [_describe_refused_charter(why, data) for why, data in bad],
        "needed": [],
    }


def _describe_refused_charter(why: str, data: dict[str, Any]) -> dict[str, str]:
    """Return the vector entry for a charter that must be refused. Fields that are None are left out."""
    fields = {name: value for name, value in data.items() if value is not None}
    if isinstance(fields.get("assembly"), dict):
        fields["assembly"] = {name: value for name, value in fields["assembly"].items() if value is not None}
    try:
        parse_charter(fields)
    except Malformed as fault:
        return {"why": why, "encoded": encode(fields).hex(), "rule": fault.rule}
    raise AssertionError(f"taken for a charter: {why}")


def assembly_certificates() -> dict[str, Any]:
    """Return the certificates of an assembly and of a house, and others that must be refused."""
    evening, house = AssemblyEvening(EVENING, "3-absence"), AssemblyEvening(HOUSE, shares=0)
    certificates = [certify(evening, name) for name in ("accounts", "party", "laws", "money")]
    certificates += [
        certify(evening, "party", casts=False),
        *[certify(house, name) for name in ("roof", "lift", "accounts")],
    ]
    second_call, law = certificates[0], certificates[2]
    assert second_call.assembly is not None
    assert law.assembly is not None
    bad: list[tuple[str, Certificate]] = [
        (
            "another title than on the agenda, signed by all",
            forge_certificate(evening, certificates[4], "Ana", title="Sell the house"),
        ),
        (
            "an invitation that came late, signed by all",
            forge_certificate(evening, certificates[4], "Ana", late=8 * DAY),
        ),
        ("no invitation", replace(law, assembly=None)),
        ("the invitation to something else", replace(law, assembly=replace(law.assembly, call=law.opening))),
        ("a confirmation less", replace(law, assembly=replace(law.assembly, noticed=law.assembly.noticed[1:]))),
        ("a second call without the first", replace(second_call, assembly=replace(second_call.assembly, first=None))),
        ("a proxy left out", replace(second_call, assembly=replace(second_call.assembly, gives=[]))),
        ("other shares", replace(certificates[5], shares=[(who, 1) for who, _ in certificates[5].shares or []])),
        ("no shares", replace(certificates[5], shares=None)),
        ("shares where there are none", replace(law, shares=[])),
    ]
    return {
        "what": "Certificates of votes at assemblies (18.8, 18.9), as in `certificates.json`.",
        "certificates": [
            show_certificate("council-shares" if certificate.shares else "council-assembly", certificate)
            for certificate in certificates
        ],
        "refused": [
            {
                "why": why,
                "rule": refusal_rule(certificate.encode()),
                "counting": is_valid_without_recount(certificate.encode()),
                "file": certificate.encode().hex(),
            }
            for why, certificate in bad
        ],
    }
