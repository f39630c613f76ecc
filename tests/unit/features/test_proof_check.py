"""Tests of what the page "Check a proof" says about each kind of file. Its scripts run in Node.js."""

import json
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from folkmoot.formats.documents.certificate_file import to_json
from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot.web.static_files import load_static_text
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.assembly.assembly_file import AssemblyFile, build_assembly_file, verify_assembly
from folkmoot_protocol.council.charter import KNOWN_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.certificate import (
    Certificate,
    build_certificate,
    read_certificate,
    verify_certificate,
)
from folkmoot_protocol.council.voting.certificate_voters import RecountDoubts
from folkmoot_protocol.counting.rules import COUNTING_RULES
from tests.attacks.councils import found_with_members
from tests.support.assemblies.assembly_certificates import forge_certificate, make_lookup
from tests.support.assemblies.assembly_evenings import DAY, MINUTE, AssemblyEvening
from tests.support.pages.proof_checker import check_files
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

pytestmark = [pytest.mark.skipif(not shutil.which("node"), reason="Node.js is not installed"), pytest.mark.slow]

VECTORS = Path(__file__).parents[2] / "vectors"
VALID = "The signatures are valid.\n"
OPTIONS = {"options": ["Oak", "Ash"]}
Vote = tuple[dict[str, Any], Any, str]
"""A question, the choice of both voters, and the expected sentence about the result."""
WARNINGS = (
    "one of them counts",
    "does not show which of them counts",
    "was decided by an earlier vote, which is not in the file",
    "the counting computers may have been replaced during the vote, or an earlier vote may have been left out",
)
"""The words that the page and the terminal share in each warning about the file of an assembly."""
TWICE, UNCLEAR, EARLIER, UNAPPLIED = WARNINGS
DOUBTS = {
    "unowned": "does not say whose they are",
    "unasked": "are said to have left",
    "unopened": "no valid answer was shown",
    "ungranted": "keys belong to their voters",
    "merged": "several devices",
}
"""The words of the page's warning for each doubt of a recount."""


def read_vectors(part: str) -> list[tuple[dict[str, Any], bytes]]:
    """Return the certificates and traces of the test vectors, each with its file.

    part: `valid` or `refused`.
    """
    vectors = []
    for name, valid in (
        ("certificates", "certificates"),
        ("certificates-assembly", "certificates"),
        ("traces", "traces"),
    ):
        listed = json.loads((VECTORS / f"{name}.json").read_text())[valid if part == "valid" else part]
        vectors += [(vector, bytes.fromhex(vector.get("file") or vector["data"])) for vector in listed]
    return vectors


def build_vote(rule: str) -> Vote:
    if rule == "consent/1":
        return {"rule": rule}, "agree", "Approved. Agree: 2. Disagree: 0. Blocks: 0. Abstentions: 0."
    if rule in ("score/1", "majority-judgement/1"):
        return {"rule": rule, **OPTIONS, "settings": {"best": 5}}, [1, 4], "Chosen: “Ash”."
    if rule.startswith("majority-"):
        settings = {"settings": {"threshold": ["at_least", 2, 3]}} if "qualified" in rule else {}
        return {"rule": rule, **settings}, "no", "Rejected. Yes: 0. No: 2. Abstentions: 0."
    if rule.startswith("equal-shares"):
        return {"rule": rule, **OPTIONS, "settings": {"budget": 10, "costs": [8, 8]}}, [[1, 1]], "Chosen: “Ash”."
    if rule == "sortition/1":
        return {"rule": rule, "options": ["Ash"]}, None, "Drawn by lot: “Ash”."
    return {"rule": rule, **OPTIONS}, [1] if rule == "approval/1" else [[1], [0]], "Chosen: “Ash”."


def certify_votes(votes: list[Vote]) -> list[Certificate]:
    world, people = found_with_members("Ben", rules=["folkmoot/5"], durations={"discussion": 0, "notice": 0})
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    ballots = [open_ballot(world, tellers, question, title="Do not sell") for question, _, _ in votes]
    for ballot, (_, choice, _) in zip(ballots, votes, strict=True):
        for who in people if choice is not None else ():
            cast_in_ballot(world, ballot, who, choice)
    run_tellers(world, tellers, 900)
    envelopes, states = (
        {envelope.operation.id: envelope for envelope in world.said},
        map(world.council.ballot_box.ballots.get, ballots),
    )
    proofs = [
        build_certificate(state, *state.certified.values(), envelopes.__getitem__, casts=True) for state in states
    ]
    return [
        replace(proof, opening=envelopes[id].encode()) for id, proof in zip(ballots, proofs, strict=True)
    ]  # with titles


def test_page_knows_the_same_rules_as_nodes() -> None:
    listed = load_static_text("check_proof.js").partition("KNOWN_RULES = [")[2].partition("]")[0]
    assert set(re.findall(r'"(.*?)"', listed)) == KNOWN_RULES


def test_a_secret_or_ranked_result_says_beside_it_that_it_was_not_counted_again(tmp_path: Path) -> None:
    files = [one.encode() for one in certify_votes([build_vote("schulze-winning/1"), build_vote("approval/1")])]
    ranked, plain, *others = check_files(tmp_path, [*files, *(file for _, file in read_vectors("valid"))])
    sentence = "This page has not counted these votes again."
    assert f"Chosen: “Ash”.\n{sentence}" in ranked
    assert sentence not in plain
    secret = [report for report in others if "The vote was secret." in report and "there is no result" not in report]
    assert {sentence in report for report in secret} == {True}


def test_results_of_every_counting_rule_are_described(tmp_path: Path) -> None:
    pledges = build_pledge_question([("", 100)], 2, secret=False)
    asked = {name: getattr(pledges, name) for name in ("rule", "options", "seats", "settings")}
    votes = [*map(build_vote, COUNTING_RULES), (asked, [40, 15, 5], "Needed: 100. Pledged: 110.")]
    proofs = certify_votes(votes)
    files = [file for one in proofs for file in (one.encode(), json.dumps(to_json(one)).encode())]
    reports = check_files(tmp_path, files)
    for (question, _, expected), plain, readable in zip(votes, reports[::2], reports[1::2], strict=True):
        assert plain.startswith(VALID), question
        assert expected in plain
        assert readable == plain


def test_weighted_marks_are_not_shown_as_pledges(tmp_path: Path) -> None:
    world, (ada, _) = found_with_members("Ben", rules=["folkmoot/5"], durations={"discussion": 0, "notice": 0})
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    pledges = build_pledge_question([("", 100)], 2, secret=False)
    asked = {name: getattr(pledges, name) for name in ("rule", "options", "seats", "settings")}
    ballot = open_ballot(world, tellers, asked, weights=[[world.council.id, 50, 1]])
    cast_in_ballot(world, ballot, ada, [4, 0, 0])
    run_tellers(world, tellers, 900)
    state = world.council.ballot_box.ballots[ballot]
    load = {envelope.operation.id: envelope for envelope in world.said}.__getitem__
    (report,) = check_files(tmp_path, [build_certificate(state, state.final, load, casts=True).encode()])
    assert "“Easy” 200" in report
    assert "Pledged" not in report


def test_vectors_are_accepted_and_refused_as_by_nodes(tmp_path: Path) -> None:
    valid, refused = read_vectors("valid"), read_vectors("refused")
    reports = check_files(tmp_path, [file for _, file in (*valid, *refused)])
    for (vector, file), report in zip(valid, reports, strict=False):
        assert report.startswith("The signatures are valid")
        if "file" in vector:
            assert report.startswith(VALID) is (verify_certificate(read_certificate(file)).doubts == RecountDoubts())
        assert not re.search(r"undefined|NaN|null|\{", report)
        assert ("none that the counting computers listed is missing" in report) is bool(
            vector.get("counted") and vector["voted"]
        )
    passed = {
        one["why"]: report for (one, _), report in zip(refused, reports[len(valid) :], strict=True) if VALID in report
    }
    assert list(passed) == ["an opening that the roll does not allow"]
    assert all("Whether the council’s rules allow a vote" in report for report in passed.values()), "it says so"
    for expected in (
        "The committee “Roads” voted on this",
        "The vote was secret.",
        "The commune chose a delegate, who was counted",
    ):
        assert any(expected in report for report in reports)


def test_forged_certificates_are_refused_or_get_their_warnings(tmp_path: Path) -> None:
    vector = json.loads((VECTORS / "certificates-door-forged.json").read_text())
    valid, refused = vector["certificates"], vector["refused"]
    reports = check_files(tmp_path, [bytes.fromhex(case["file"]) for case in (*valid, *refused)])
    assert set(reports[len(valid) :]) == {"damaged"}
    for case, report in zip(valid, reports, strict=False):
        if "the proof of a secret vote is not valid" in case["from"]:
            assert report == "unsure", "the page does not check such proofs"
            continue
        warned = {name: re.search(rf"^Warning: .*{words}.* (\d+)\.$", report, re.M) for name, words in DOUBTS.items()}
        assert {name: int(found[1]) for name, found in warned.items() if found} == case["doubts"], case["from"]
        assert report.startswith(VALID) is (not case["doubts"])


def test_changed_files_are_refused(tmp_path: Path) -> None:
    (proof,) = certify_votes([build_vote("majority-simple/1")])
    data, text = proof.encode(), json.dumps(to_json(proof))
    flipped = [data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :] for at in range(0, len(data), 23)]
    fields = decode(data, len(data))
    header, signature, ((salt, title),) = decode(fields["opening"], len(data))
    shortened = encode({**fields, "opening": encode([header, signature, [[salt + title[:7], title[7:]]]])})
    edits = (("Rejected.", "Adopted."), ('"0-2"', '"2-0"'), ("Do not sell", "Sell"), ('"no"', '"yes"'))
    edited = [text.replace(*edit).encode() for edit in edits]
    others = [b"", b"PK\x03\x04", encode(encode({"format": "folkmoot log"})), b'{"a": 1}']
    reports = check_files(tmp_path, [shortened, *edited, *others, *flipped])
    assert reports[:9] == ["damaged", *["edited"] * 4, "other", "zip", "other", "other"]
    assert set(reports[9:]) <= {"damaged", "newer", "other"}


def build_file(evening: AssemblyEvening) -> AssemblyFile:
    council = evening.council
    return build_assembly_file(council.assemblies[evening.call], council.branch.links, make_lookup(evening), casts=True)


def compare_warnings(folder: Path, cases: list[tuple[AssemblyFile, list[str]]]) -> list[str]:
    """Assert that the page and Python give exactly the expected warnings for each file; return the page's reports."""
    reports = check_files(folder, [file.encode() for file, _ in cases])
    for (file, expected), report in zip(cases, reports, strict=True):
        problems = verify_assembly(file).problems
        assert report.startswith("The signatures are valid, but" if expected else VALID)
        assert len(problems) == report.count("Warning:") == len(expected)
        for output in (report, " ".join(problems)):
            assert [warning for warning in WARNINGS if warning in output] == expected
    return reports


@pytest.fixture(scope="module")
def owners() -> AssemblyEvening:
    """An assembly with shares. Tom has none, but chairs and votes for Eve. The lift needs a second call."""
    lines = [
        "-900 12:00 Ana,Ben,Dov,Eve,Tom joins", "-30 10:00 council sets Ana=400 Ben=200 Dov=250 Eve=150",
        "-29 10:00 Eve writes rules", "-21 18:00 Ana calls roof=both lift=ordinary house=ordinary:rules cash=election",
        "-3 10:00 Eve gives Tom", "0 20:05 Tom opens roof 5", "0 20:05 Tom opens lift 5", "0 20:05 Tom opens house 5",
        "0 20:05 Tom opens cash 5 Ben/None", "0 20:06 Ana,Ben vote roof yes", "0 20:06 Tom votes roof no for Eve",
        "0 20:06 Ana,Ben vote house yes", "0 20:06 Ana,Ben vote cash Ben", "0 20:06 Ana votes lift yes",
        "0 20:15 Tom opens lift 30 again", "0 20:16 Ana votes lift yes",
    ]  # fmt: skip
    return AssemblyEvening(lines, shares=0)


def test_assembly_with_shares_and_second_call_is_accepted(tmp_path: Path, owners: AssemblyEvening) -> None:
    (report,) = compare_warnings(tmp_path, [(build_file(owners), [])])
    assert "By shares: Yes: 600. No: 150. Abstentions: 0. By members: Yes: 2. No: 1." in report
    for expected in (
        "3 of 4 members took part.",
        "Through someone else: 1.",
        "A second vote, because",
        "Elected: “Ben”.",
    ):
        assert expected in report


def test_page_and_python_give_the_same_warnings(tmp_path: Path) -> None:
    call, votes = "-21 18:00 Ana calls accounts=ordinary", "0 20:07 Ana,Ben,Cleo,Dov vote accounts yes"
    both = ["-1 10:00 T3 sleeps", "0 20:05 Ana opens accounts 6 ~T1", "0 20:05 Gil opens accounts 6 ~T2"]
    twice = build_file(AssemblyEvening([call, *both, votes, "0 23:00 T3 wakes"], "3-absence"))
    replaced = build_file(AssemblyEvening([call, "0 20:05 Ana opens accounts 5", votes, "0 20:08 council replaces T1"]))
    by_lapse = {bool(vote.lapsed): [vote.certificate.encode()] for vote in verify_assembly(twice).votes}
    first, second = replace(twice, certificates=by_lapse[False]), replace(twice, certificates=by_lapse[True])
    cases = [
        (first, []),
        (twice, [TWICE]),
        (replace(twice, epochs=[]), [UNCLEAR]),
        (second, [EARLIER]),
        (replace(first, epochs=[]), [UNAPPLIED]),
        (replace(second, epochs=[]), [UNAPPLIED]),
        (replaced, [UNAPPLIED]),
    ]
    compare_warnings(tmp_path, cases)


def test_page_and_python_refuse_the_same_assemblies(tmp_path: Path, owners: AssemblyEvening) -> None:
    file = build_file(owners)
    certificates = {one.fields()["ballot"]: one for one in map(read_certificate, file.certificates)}
    bare = {"roll": None, "closes": None, "casts": None, "devices": None, "back": None}

    def change(name: str, **changed: Any) -> AssemblyFile:
        good = certificates[owners.votes[name][-1]]
        assert good.assembly is not None
        good = replace(good, assembly=replace(good.assembly, gives=None), **bare)
        return replace(file, certificates=[forge_certificate(owners, good, "Tom", **changed).encode()])

    roof, lift, house, cash = (make_lookup(owners)(ids[-1]).operation.body for ids in owners.votes.values())
    cases = [
        (replace(file, certificates=[]), "empty"),
        (change("roof", late=8 * DAY), "late"),
        (change("roof", title="Sell the house"), "unannounced"),
        (change("roof", item=4), "unannounced"),
        (change("roof", of="heads"), "unannounced"),
        (change("roof", question=lift["question"]), "unannounced"),
        (change("roof", hidden=True), "unannounced"),
        (change("roof", effect=house["effect"]), "unannounced"),
        (change("roof", deadline=roof["deadline"] - 6 * MINUTE), "unannounced"),
        (change("roof", deadline=roof["deadline"] + DAY), "unannounced"),
        (change("house", effect={**house["effect"], "version": bytes(32)}), "unannounced"),
        (change("cash", effect={**cash["effect"], "office": "Board"}), "unannounced"),
        (change("lift", deadline=lift["deadline"] - 6 * MINUTE), "repeated"),
    ]
    unchanged, *reports = check_files(tmp_path, [one.encode() for one in (change("lift"), *(one for one, _ in cases))])
    assert unchanged.startswith("The signatures are valid")
    assert reports == [reason for _, reason in cases]
    assert verify_assembly(change("lift")).votes[0].findings.refusal is None
    for changed, _ in cases:
        findings = verify_assembly(changed)
        assert findings.problems
        assert all(vote.findings.refusal is not None for vote in findings.votes)
