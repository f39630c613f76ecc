"""Build the vector of certificates under `folkmoot/7` that depend on an edge case of counting again."""

from typing import Any

from msgspec.structs import replace

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.certificate import Certificate
from folkmoot_protocol.ids import digest
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment
from tests.vectors.certificates import sign_false_result
from tests.vectors.door_cases import SIX, DoorCases, found_with_four_voters
from tests.vectors.door_certificates import certify_ballot
from tests.vectors.rule_cases import BEN, CYD, FOUR_TELLERS, MAJORITY
from tests.vectors.stated_certificates import StatedCertificates

__all__ = ["recount_edges_vector"]

_RECOUNT, _MISSING = "certificate-recount", "certificate-missing"
_TREES = ["Oak", "Elm", "Ash"]


def recount_edges_vector() -> dict[str, Any]:
    """Return valid and false certificates for each edge case."""
    files = StatedCertificates()
    for add in (_add_free_projects, _add_members_without_shares, _add_hidden_casts, _add_partial_evidence):
        add(files)
    return files.describe("Certificates with free projects, members without shares, hidden casts and partial evidence")


def _hold(cases: DoorCases, question: dict[str, Any], *choices: Any, **fields: Any) -> Certificate:
    ballot = cases.open(question, **fields)
    cases.vote(ballot, *choices)
    return certify_ballot(cases, ballot)


def _forge(good: Certificate, **changed: Any) -> Certificate:
    return replace(good, **sign_false_result(good, **changed))


def _add_free_projects(files: StatedCertificates) -> None:
    cases = DoorCases.found(BEN, CYD)
    budget = {"options": _TREES, "settings": {"budget": 90, "costs": [0, 0, 60]}}
    # Ada and Ben have at least 30 each, so they can pay for Ash. Only Cyd ever names Elm.
    oak_and_ash, weightless = [[0, 1], [2, 1]], {"weights": [[cases.membership(CYD), 0, 1]]}
    rows: list[tuple[str, str, list[Any], dict[str, Any], list[int]]] = [
        ("a free project without supporters", "cardinality", [], {}, [0, 2]),
        ("a free project with 0 points", "points", [[1, 0]], {}, [0, 2]),
        ("a free project whose only voter has the weight 0", "cardinality", [[1, 1]], weightless, [0, 2]),
        ("a free project under `cost`", "cost", [[1, 1]], {}, [2]),
    ]
    for about, worth, choice, fields, elected in rows:
        good = _hold(cases, {"rule": f"equal-shares-{worth}/1", **budget}, oak_and_ash, oak_and_ash, choice, **fields)
        files.accept(f"{about} is not bought", good, 3, elected)
        result = good.fields()["result"] | {"elected": [0, 1, 2]}
        files.refuse(f"{about} is bought", _forge(good, result=result), _RECOUNT)


def _add_members_without_shares(files: StatedCertificates) -> None:
    cases = found_with_four_voters()
    cases.founder = CYD  # who opens the ballot, since Ada has no vote
    # Three are more than half of the four who are asked, but not of all six.
    good = _hold(cases, {"rule": "majority-absolute/1"}, None, None, "yes", "yes", "yes", "no")
    files.accept("members with 0 shares are not asked, and the record has no `voters`", good, 4, [0])
    files.refuse("members with 0 shares are among the `people`", _forge(good, people=6), _RECOUNT)
    voters = sorted(map(cases.membership, SIX[2:]))
    named = replace(_forge(good, voters=digest(encode(voters))), voters=voters)
    files.refuse("the record has `voters` only because members have 0 shares", named, _RECOUNT)


def _add_hidden_casts(files: StatedCertificates) -> None:
    cases, salt = DoorCases.found(*SIX[1:]), bytes(16)
    cases.replace_tellers("4", FOUR_TELLERS, *SIX)
    ballot = cases.open(hidden=True)
    # For each cast: its choice, the closes that have it in `casts`, and how each close opens it. f + 1 is 2.
    rows = {
        "three closes open": ("yes", (0, 1, 2), {0: "yes", 1: "yes", 2: "yes"}),
        "two closes list and open": ("yes", (0, 1), {0: "yes", 1: "yes"}),
        "has only one opening that fits": ("no", (0, 1, 2), {0: "no", 1: "yes", 2: "yes"}),
        "has a choice that the rule refuses": ("maybe", (0, 1, 2), {0: "maybe", 1: "maybe", 2: "maybe"}),
        "three closes list, but only one opens": ("no", (0, 1, 2), {0: "no"}),
        "two closes list and two open, but only one does both": ("no", (0, 1), {1: "no", 2: "no"}),
    }
    casts = {
        about: cases.cast(who, ballot, None, parts=[encode([])], boxes=0, commitment=compute_commitment(salt, choice))
        for who, (about, (choice, _, _)) in zip(SIX, rows.items(), strict=True)
    }
    closes = []
    for number, teller in enumerate(FOUR_TELLERS[:3]):
        listed = [casts[about] for about, (_, by, _) in rows.items() if number in by]
        openings = [[casts[about], salt, by[number]] for about, (_, _, by) in rows.items() if number in by]
        closes.append(cases.close(teller, ballot, listed, openings=openings))
    agreed = cases.agree(ballot, closes)
    cases.certify(ballot, agreed.record, agreed.precommits)
    good, envelopes = certify_ballot(cases, ballot), {one.operation.id: one.bare().encode() for one in cases.said}

    def with_casts(ids: set[bytes]) -> Certificate:
        return replace(good, casts=[envelopes[id] for id in sorted(ids)])

    needed = set(list(casts.values())[:4])
    files.accept("of six hidden casts, four are in the file and two count", with_casts(needed), 2, [0])
    for about, id in list(casts.items())[1:]:
        why = f"{'without' if id in needed else 'with'} a hidden cast that {about}"
        files.refuse(why, with_casts(needed ^ {id}), _MISSING)


def _add_partial_evidence(files: StatedCertificates) -> None:
    good = _hold(DoorCases.found(BEN, CYD), MAJORITY, "yes", "yes", "no")
    false = _forge(good, voted=2)
    for name in ("roll", "closes", "casts"):
        partial = replace(false, **{name: None})
        files.accept(f"`{name}` is null, so a false count does not show", partial, 2, [0], counted=False)
    files.refuse("`casts` is null, and no one signed", replace(good, casts=None, signatures=[]), "certificate-quorum")
    files.refuse("`casts` is empty instead of null", replace(good, casts=[]), _MISSING)
    files.accept("only `devices` is null, so the votes are counted again", replace(good, devices=None), 3, [0])
    files.refuse("only `devices` is null, and the count is false", replace(false, devices=None), _RECOUNT)
