"""A seeded part of the search for edited proofs: it finds nothing, unless a fault is planted."""

import shutil
from random import Random
from unittest.mock import patch

import pytest

from folkmoot.cli.actions.proofs import traces
from folkmoot_protocol.council.voting import certificate

from . import laws
from .counted_votes import SCENES
from .honest_files import list_honest_files
from .logs import search_log
from .page import open_page
from .readable_files import search_readable
from .search import EditSearch, Judge
from .sole_teller import search_lies
from .survey_sums import search_survey_sum
from .trees import GONE, put, read_tree, write_tree
from .typed_seals import search_seals

pytestmark = [pytest.mark.slow, pytest.mark.skipif(not shutil.which("node"), reason="Node.js is not installed")]

UNOPENED_SECRET_VOTE = "certificates-door.json 31"
RETURNED_MEMBER = "certificates-door.json 22"


@pytest.fixture(scope="module")
def page():
    for is_sealed in (False, True):
        laws.list_truths(is_sealed)  # These are cached, so they must not see a planted fault.
    with open_page() as page:
        yield page


@pytest.fixture
def judge(page):
    return Judge(page)


def get_file(name):
    return next(one for one in list_honest_files() if one.name == name)


def start_search(judge, name):
    return EditSearch(judge, get_file(name), Random(name))


def describe(judge):
    return "\n".join(map(str, judge.findings))


@pytest.mark.parametrize(
    "name", ["trace of one council", "trace of tallies", "assembly", "vote with a proxy", RETURNED_MEMBER]
)
def test_an_edited_proof_is_refused_or_proves_nothing_new(judge, name):
    start_search(judge, name).run(20)
    assert not judge.findings, describe(judge)
    assert 1 < judge.tally["edited files that are accepted"] < judge.tally["edited files"]


def test_the_page_does_not_vouch_for_sealed_votes_without_the_tellers_keys(judge):
    honest = get_file(UNOPENED_SECRET_VOTE)
    keyless = write_tree(put(read_tree(honest.data), ("keys",), GONE))
    assert judge.judge(honest, ["remove the keys"], keyless), describe(judge)


def test_no_stranger_takes_over_a_council_or_claims_a_delegates_vote(judge):
    start_search(judge, "trace of a delegate's vote").try_takeovers()
    assert not judge.findings, describe(judge)


def test_no_choice_of_true_epochs_brings_back_an_earlier_instruction(judge):
    start_search(judge, "trace of a changed instruction").vary_epochs()
    assert not judge.findings, describe(judge)


@pytest.mark.parametrize("name", SCENES)
def test_the_listed_votes_give_a_sole_tellers_result_or_each_check_objects(judge, name):
    search_lies(judge, name, SCENES[name](), Random(name), 30)
    assert not judge.findings, describe(judge)
    assert judge.tally["lies that keep the result"] + judge.tally["lies that get a warning"] > 0


def test_json_certificates_seals_logs_and_survey_sums_keep_the_laws(judge):
    chance = Random(0)
    search_readable(judge, get_file("vote with a proxy"), chance, 40)
    search_seals(judge, get_file("trace of one council"), chance)
    search_log(judge, chance, 10)
    search_survey_sum(judge, chance, 40)
    assert not judge.findings, describe(judge)


def test_the_search_finds_a_report_of_unchecked_votes(judge):
    with patch.object(certificate, "recount_votes", lambda *_: certificate.RecountDoubts()):
        start_search(judge, "open vote").try_single_edits(40)
    assert "new fact: casts" in describe(judge)


def test_the_search_finds_a_lost_caveat(judge):
    with patch.object(traces, "list_trace_limits", lambda *_: []):
        start_search(judge, "trace of one council").check_unedited()
    assert "lost caveat" in describe(judge)


def test_the_search_finds_votes_that_are_dropped_without_a_warning(judge):
    with patch.object(certificate, "_describe_left_out_votes", lambda *_, **__: []):
        search_lies(judge, "hidden vote", SCENES["hidden vote"](), Random(0), 15)
    assert "the command accepts a false count" in describe(judge)


@pytest.mark.usefixtures("page")
def test_the_search_finds_a_page_that_checks_less():
    with open_page(lambda script: script.replace("isSame = (a, b) =>", "isSame = (a, b) => true ||")) as page:
        judge = Judge(page)
        start_search(judge, "trace of one council").try_takeovers()
    assert "only the page accepts" in describe(judge)
