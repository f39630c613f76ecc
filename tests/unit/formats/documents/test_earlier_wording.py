"""Tests that certificates (proofs of a ballot's result) are still accepted with the wording of earlier releases."""

import json
from pathlib import Path
from typing import Any

import pytest

from folkmoot.formats.documents.certificate_file import describe_certificate, read_certificate_file, to_json
from folkmoot.formats.documents.earlier_wording import say_the_same
from folkmoot.formats.documents.result_explanation import describe_outcome, describe_ties, explain_rounds, format_result
from folkmoot.formats.parsing.ballot_question import describe_terms
from folkmoot.formats.parsing.pledges import PledgeRound
from folkmoot_protocol.council.voting.certificate import Certificate, read_certificate
from folkmoot_protocol.tellers.ballot_question import BallotQuestion

# The release at commit 7c2aa63 wrote these sentences. Each line of the file holds one result.
EARLIER = [
    json.loads(line) for line in Path(__file__).with_name("earlier_sentences.jsonl").read_text("utf-8").splitlines()
]


def read_vector(vector: dict[str, Any]) -> Certificate:
    return read_certificate(bytes.fromhex(vector["file"]))


def describe_example(example: dict[str, Any]) -> dict[str, Any]:
    question = (PledgeRound if example["pledges"] else BallotQuestion)(*example["question"])
    result = example["result"]
    return {
        "terms": describe_terms(question),
        "words": describe_outcome(question, result),
        "figures": format_result(question, result),
        "explanation": explain_rounds(question, result, in_shares=True),
        "ties": [describe_ties(question, result, f) for f in (0, 1, 3)],
    }


@pytest.mark.parametrize("earlier", EARLIER, ids=lambda one: one["question"][0])
def test_sentences_of_an_earlier_release_are_recognised(earlier: dict[str, Any]) -> None:
    current = describe_example(earlier)
    assert say_the_same({name: earlier[name] for name in current}, current)


def test_a_certificate_file_with_earlier_sentences_is_read() -> None:
    vectors = json.loads(Path("tests/vectors/certificates.json").read_text("utf-8"))["certificates"]
    certificate = next(one for one in map(read_vector, vectors) if describe_certificate(one)["weights"])
    file = to_json(certificate)
    file["reads"]["weights"] = [file["reads"]["weights"][0].partition(", as ")[0] + ", by the opener's word"]
    assert read_certificate_file(json.dumps(file).encode()) == certificate


def test_a_budgets_file_keeps_the_figures_that_earlier_versions_compare() -> None:
    vectors = json.loads(Path("tests/vectors/certificates-door.json").read_text("utf-8"))["certificates"]
    certificate = next(read_vector(one) for one in vectors if "add1" in one["from"])
    file = to_json(certificate)
    assert file["reads"]["explanation"] != describe_certificate(certificate)["explanation"]
    assert read_certificate_file(json.dumps(file).encode()) == certificate


def test_earlier_sentences_about_weights_and_absent_tellers_are_recognised() -> None:
    vectors = json.loads(Path("tests/vectors/certificates.json").read_text("utf-8"))["certificates"]
    lapsed = next(one for one in map(read_vector, vectors) if one.fields()["outcome"] == "lapsed")
    assert to_json(lapsed)["reads"]["words"] == "There is no result: too few tellers were on."
    assert describe_certificate(lapsed)["words"] == "There is no result: the vote ended without a count."
    assert say_the_same(
        ["1 vote weighs 5; all others weigh 1, by the opener's word", "It lapsed: too few tellers were there."],
        [
            "1 vote weighs 5; all others weigh 1, as the person who opened the vote says",
            "There is no result: too few tellers were on.",
        ],
    )


@pytest.mark.parametrize(
    ("written", "derived"),
    [
        ("Adopted.", "Rejected."),
        (
            "Oil and Wood were equal; by lot Oil was bought first.",
            "Oil and Wood were tied. Wood was bought first, by lot.",
        ),
        ("yes 3, no 1, abstain 1: 5 of 10.", "yes 1, no 3, abstain 1; 5 of 10 votes cast."),
        (None, "Adopted."),
        (
            "The rounds are too long for the record; it holds their digest. Whoever counts finds that Gas won.",
            "The rounds are too long for the record, which only has their digest. Count the votes again to see them.",
        ),
        (
            "So many lots were drawn that the record holds their digest. Whoever counts finds that Gas won.",
            "So many lots were drawn that the record only has their digest. Count the votes again to see them.",
        ),
        (
            "A lot comes from numbers to which the tellers bound themselves before anybody voted, and Gas won.",
            "Lots are drawn from numbers that the counting computers had fixed before anyone voted. Anyone who has the "
            "certificate can repeat the draw.",
        ),
    ],
)
def test_a_sentence_with_another_meaning_is_not_recognised(written: Any, derived: str) -> None:
    assert not say_the_same({"words": written}, {"words": derived})


def test_members_text_that_resembles_old_wording_matches_itself() -> None:
    assert say_the_same({"title": "Nobody leaves, and nobody stays"}, {"title": "Nobody leaves, and nobody stays"})
