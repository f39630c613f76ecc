"""A yes does what the screen said, whatever the mover has signed."""

import pytest

from folkmoot.features.year import closing_queries
from folkmoot.views.messages.federation import waiting_details, waiting_effects
from folkmoot.views.messages.motions import council_formats
from folkmoot.views.queries.ballots import ballot_warnings
from folkmoot.views.queries.motions import obsolete_motions
from folkmoot_protocol.council.teller_tasks import early_close
from tests.life.predictions.proposals import STORIES, WAYS, found_commune
from tests.life.predictions.signing_check import check_signing
from tests.support.harness.repetitions import repetitions
from tests.support.pages.signing_scenes import type_command

pytestmark = pytest.mark.slow

PLANTED = [
    ("people", "ballot / false consent / page", council_formats, "list_skipped", lambda *_: []),
    ("amounts", "report / debt / page", closing_queries, "_list_confirmed_entries", lambda *_: []),
    ("term limit", "ballot / postdated / page", early_close, "exceeds_term_limit", lambda *_: False),
    ("dates", "middle tier / backdated / terminal", waiting_details, "_list_term_dates", lambda *_: []),
    ("term limit", "motion / postdated / terminal", obsolete_motions, "find_misleading_reason", lambda *_: None),
    ("people", "election / ineligible / page", ballot_warnings, "predict_skipped", lambda *_: []),
    ("people", "middle tier / ineligible / page", waiting_effects, "list_skipped", lambda *_: []),
    ("amounts", "report by ballot / hours / terminal", closing_queries, "format_duration", lambda n, _: f"{n} hours"),
    ("replaced", "motion / honest / page", council_formats.CouncilFormats, "_old_delegates", {}),
    ("undecided", "motion / honest / terminal", obsolete_motions, "find_misleading_reason", lambda *_: "no"),
]
"""The clause that has to notice, the story, and what is replaced by what."""
IN_CI = [*(one[1] for one in PLANTED), "motion / false consent / terminal", "report / two closings / terminal"]
ALL = dict.fromkeys([*IN_CI, *(f"{story} / {place}" for story in STORIES for place in ("page", "terminal"))])


@pytest.mark.parametrize("story", repetitions([*ALL], quick=len(IN_CI), long=0))
def test_what_was_shown_is_in_the_state_afterwards(tmp_path, story):
    faults = list(check_signing(story, tmp_path))
    assert not faults, "\n".join(map(str, faults))


@pytest.mark.parametrize("planted", repetitions(PLANTED, quick=4, long=0), ids=lambda one: f"{one[0]}: {one[1]}")
def test_the_law_notices_a_planted_fault(monkeypatch, tmp_path, planted):
    clause, story, *fault = planted
    monkeypatch.setattr(*fault)
    assert clause in {one.clause for one in check_signing(story, tmp_path)}


def test_a_waiting_mandate_keeps_the_sentence_that_scripts_read(tmp_path):
    us = found_commune()
    question = WAYS["middle tier"](us, "honest")
    shown, _ = type_command(tmp_path, us, "vote", question.id, "yes", others=[us.parent])
    assert "This applies for 90 days. If " in shown
    assert "From the decision until" in shown
