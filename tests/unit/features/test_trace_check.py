"""The page "Check a proof" accepts no trace that `verify_trace` refuses, and gives the same warnings."""

import json
from pathlib import Path

import pytest

import tests.vectors
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.light_client.trace import read_trace, verify_trace
from tests.support.federations.home_made_traces import build_home_made_trace, build_tallied_trace
from tests.support.federations.traced_tallies import MOVER, NONSENSE, TWIN, get_tallied_vote
from tests.support.pages.proof_checker import check_files

pytestmark = pytest.mark.slow

VECTORS = [json.loads(file.read_text()) for file in sorted(Path(tests.vectors.__file__).parent.glob("traces*.json"))]
WARNINGS = {"replaced": "replaced its counting computers", "unbound": "may have cast it for someone else"}
OTHER_VALUES = (None, True, -1, 2, "1", b"", bytes(32), [])


def is_report(text):
    return "\n" in text  # A refusal is one word.


def is_valid(data):
    try:
        return not isinstance(verify_trace(read_trace(data)), Refusal)
    except Malformed:
        return False


def check_cases(folder, cases):
    return zip(cases, check_files(folder, [bytes.fromhex(case["data"]) for case in cases]), strict=True)


def test_page_refuses_every_trace_that_the_vectors_refuse(tmp_path):
    cases = [case for vector in VECTORS for case in vector["refused"]]
    assert [case["why"] for case, report in check_cases(tmp_path, cases) if is_report(report)] == []


def test_page_accepts_the_valid_traces_with_their_warnings(tmp_path):
    cases = [case for vector in VECTORS for case in vector["traces"]]
    reports = {}
    for case, report in check_cases(tmp_path, cases):
        # Only the page refuses a false signature beside enough true ones.
        assert is_report(report) is (case.get("from") != "q valid signatures and a false one")
        if "warnings" in case:
            expected = [name for leg in case["warnings"] for name in leg]
            assert [name for name, words in WARNINGS.items() if words in report] == expected
            assert ("read the warnings below" in report) is bool(expected)
            reports[case["from"]] = report
    instructed = reports["an instruction replaces another, before one for another parent"]
    assert "No (1/2)" in instructed
    assert "has, or had, one that could do so alone" in instructed
    assert "could do so alone" not in reports["a delegate's vote, with the epoch that admitted the seat"]


def test_page_refuses_a_key_that_anyone_can_sign_for(tmp_path):
    """Some browsers accept this signature of any message by the neutral point."""
    neutral = b"\x01" + bytes(31)

    def edit(name, value):
        if name == "founding":
            value[7].update(person=neutral, grant=neutral + bytes(32))
        return value

    data = build_home_made_trace(edit)
    assert not is_valid(data)
    assert check_files(tmp_path, [data]) == ["damaged"]


def list_variants(value):
    """Yield copies of a value in which one item is missing, added, repeated or replaced."""
    if isinstance(value, dict):
        yield {**value, "more": 0}
        for key, item in value.items():
            yield {name: one for name, one in value.items() if name != key}
            yield from ({**value, key: other} for other in list_variants(item))
    elif isinstance(value, list):
        yield from (value[:-1], [*value, 0], [*value, *value[-1:]])
        for index, item in enumerate(value):
            yield from ([*value[:index], other, *value[index + 1 :]] for other in list_variants(item))
    else:
        yield from (other for other in OTHER_VALUES if other is not value)
        yield [value]
        if isinstance(value, bytes):
            yield from (bytes(len(value)), list(value[:64]))


@pytest.mark.parametrize(
    ("by_delegate", "names"),
    [
        (True, "effect"),
        pytest.param(
            False, "founding roll epoch signatures change effect counted decision file", marks=pytest.mark.long
        ),
    ],
)
def test_page_accepts_no_more_from_someone_who_signs_anything(tmp_path, by_delegate, names):
    parts = {}
    true = build_home_made_trace(parts.setdefault, by_delegate=by_delegate)
    refused = {}
    for name in names.split():
        for variant in list_variants(parts[name]):
            changed = {name: variant}
            data = build_home_made_trace(changed.get, by_delegate=by_delegate)
            if not is_valid(data):
                refused[data] = changed
    first, *reports = check_files(tmp_path, [true, *refused])
    assert is_valid(true)
    assert is_report(first)
    assert len(refused) > 50
    assert [edit for edit, report in zip(refused.values(), reports, strict=True) if is_report(report)] == []


@pytest.mark.long
def test_page_reads_an_answer_like_the_library_whatever_was_signed(tmp_path):
    parts = {}
    true = build_home_made_trace(parts.setdefault, by_answer=True)
    edits = [{name: variant} for name in ("proposed", "effect", "counted") for variant in list_variants(parts[name])]
    edits += [
        {"proposed": parts["proposed"] | {name: value}} for name in ("allowed", "alone") for value in OTHER_VALUES
    ]
    edits += [{"proposed": value} for value in OTHER_VALUES]
    files = [build_home_made_trace(edit.get, by_answer=True) for edit in edits]
    first, *reports = check_files(tmp_path, [true, *files])
    assert "answered the question from above with: No. In “Home”, the vote was on giving a proposed answer" in first
    votes = set()
    for edit, data, report in zip(edits, files, reports, strict=True):
        assert is_report(report) is is_valid(data), edit
        if is_valid(data):
            ((_, vote),) = verify_trace(read_trace(data)).steps[1].word.parts
            assert f"the commune was counted with: {vote.title()}." in report, edit
            votes.add(vote)
    assert votes == {"yes", "no"}


def test_page_calls_no_lead_a_decision(tmp_path):
    vector = json.loads((Path(tests.vectors.__file__).parent / "traces-leads.json").read_text())
    reports = [report for _, report in check_cases(tmp_path, vector["traces"])]
    for report in reports:
        assert "That is no decision" in report
        assert "when it began to lead" in report
        assert "The commune decided" not in report
        assert "Members who agreed" not in report
    relayed, direct, _, converted, _ = reports
    assert "“Land” counted it as this federation’s vote: Yes." in relayed
    assert "“Valley” counted it as the commune’s vote: Yes." in relayed
    assert "began to lead: 3." in relayed
    assert "read the warnings below" not in relayed
    assert "ends with the answer of one of these members" in relayed
    assert "counted it as the commune’s vote: No." in direct
    assert "this answer led in the commune: No." in converted
    assert "the commune was counted with: Yes." in converted


@pytest.mark.long
@pytest.mark.parametrize("by_answer", [False, True])
def test_page_reads_a_lead_like_the_library_whatever_was_signed(tmp_path, by_answer):
    parts = {}
    build_home_made_trace(parts.setdefault, by_answer=by_answer, by_lead=lambda lead: [lead])
    lead = parts["effect"]
    variants = [*list_variants(lead), lead | {"kind": "instruct"}, lead | {"choice": "yes"}]
    cases = [*([one] for one in variants), *([lead, one] for one in variants)]
    files = [build_home_made_trace(by_answer=by_answer, by_lead=lambda _, case=case: case) for case in cases]
    votes = set()
    for case, data, report in zip(cases, files, check_files(tmp_path, files), strict=True):
        vote = verify_trace(read_trace(data)).steps[1].word.parts[0][1] if is_valid(data) else None
        # Only the page refuses a choice that the ballot does not offer.
        assert is_report(report) is (vote in ("yes", "no")), case
        if is_report(report):
            assert f": {vote.title()}.\nMembers who gave this answer" in report, case
            votes.add(vote)
    assert votes == {"yes", "no"}


def test_page_calls_no_tally_a_decision_and_shows_only_the_owners_list(tmp_path):
    vote = get_tallied_vote()
    traces = [vote.trace(vote.mill, vote.answers[place]) for place in (MOVER, TWIN, NONSENSE)]
    traces += [vote.trace(tier) for tier in (vote.barn, vote.kiln, vote.pond)]
    reports = check_files(tmp_path, [trace.encode() for trace in traces])
    mover, twin, nonsense, barn, kiln, pond = (report.partition("\nValley\n")[2] for report in reports)
    shared = (
        "This federation’s vote in “Land” was shared among the answers of its communes.\nMill\n"
        "The commune’s vote in “Valley” was shared among 5 answers, by its own count.\n"
        "The file ends with one of these answers: "
    )
    assert mover.startswith(f"{shared}“Adler”, “Birk”.\n")
    assert twin.startswith(f"{shared}(not shown).\n")
    assert nonsense == twin
    assert "was counted there with: “Adler”." in barn
    assert "counted it as the commune’s vote: “Adler”." in kiln
    assert "a delegate, who was counted in “Valley” with: “Birk”." in pond


def list_tally_edits(parts):
    """Yield changes to the parts of `build_tallied_trace`."""
    tally = parts["effect"]
    entries = [*list_variants(tally), *(tally | {"of": of} for of in (2**32, 2**32 + 1))]
    entries += [tally | {"parts": [[1, [0]], [1, [bytes(size)]]]} for size in (32_757, 32_758)]
    yield from ({"effect": one} for one in entries)
    endings = [parts["answer"] | {"alone": one} for one in (True, False, 1)]
    yield from ({"effects": [tally, one]} for one in (*endings, tally | {"of": 0}))
    yield from ({"answer": one} for one in list_variants(parts["answer"]))
    file = parts["file"]
    for at, leg in enumerate(file["legs"]):
        changes = [{"counted": ids} for ids in (None, [], [b""], leg.get("counted", []) * 2)]
        for change in (*changes, {"ballot": file["legs"][0]["ballot"]}):
            legs = [*file["legs"][:at], leg | change, *file["legs"][at + 1 :]]
            yield from ({"file": file | {"legs": legs, "own": own}} for own in (file["own"], None))


@pytest.mark.long
def test_page_and_library_read_tallies_alike_whatever_was_signed(tmp_path):
    parts = {}
    build_tallied_trace(parts.setdefault)
    edits = [{}, *list_tally_edits(parts)]
    files = [build_tallied_trace(edit.get) for edit in edits]
    verdicts = list(map(is_valid, files))
    reports = check_files(tmp_path, files)
    assert [edit for edit, one, report in zip(edits, verdicts, reports, strict=True) if one != is_report(report)] == []
    assert verdicts[0]
    assert 20 < sum(verdicts) < len(verdicts) - 100
