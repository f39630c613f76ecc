"""Nodes and phones name those whom the rules appoint, and say why a misleading motion gets no yes."""

import shutil

import pytest

from folkmoot.views.messages.failure_reasons import CONSENT_INVALID, DELEGATE_SKIPPED, TERM_POSTDATED
from folkmoot.views.messages.motions.effect_wording import word_decision
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot_protocol.council.lapse_reasons import MANDATE_TOO_LONG
from tests.life.commune import MemoryService
from tests.life.predictions.proposals import ZED, distort
from tests.pages.halls import request_to_join
from tests.support.federations.federations import decide
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_words import read_presses
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune


def read_rows(us, id):
    service = MemoryService(us, us.parent)
    return {
        row.label: row.after for row in word_decision(service, us.council, PeopleNames(service, us.council), id).rows
    }


def test_misleading_motions_end_with_their_own_reasons():
    us = Commune(mandates={"term": 86_400, "terms": 2, "notice": 0, "petition": ["at_least", 1, 3]})
    for effect, reason in [
        (distort(us.term(ADA, BEN, days=1), "false consent"), CONSENT_INVALID),
        (us.term(ZED, BEN, days=1), DELEGATE_SKIPPED),
        (us.term(BEN, ZED, days=1), None),
        (us.term(ADA, days=1, shift=2), TERM_POSTDATED),
        (us.term(ADA, days=1, shift=0.5), MANDATE_TOO_LONG),
        (us.term(ADA, days=1, shift=0.05), None),
    ]:
        id = us.move_ahead(CLEO, effect)
        assert find_superseded_reason(us.council, us.council.pending().motions[id], us.clock) == reason


def test_a_decided_mandate_names_who_was_appointed_even_after_she_has_left():
    us = Commune()
    motion = us.decide(distort(us.term(ADA, CLEO, BEN), "false consent"))["reason"]
    assert decide(us, [ADA, BEN], {"kind": "remove", "membership": us.member(CLEO)})["kind"] == "remove"
    rows = read_rows(us, motion)
    assert (rows["Delegate"], rows["Passed over"]) == ("Cleo", "Ada")


@pytest.mark.parametrize(
    "effect", [{"kind": "office", "office": "Keys"}, {"kind": "form", "committee": "Audit", "remit": "Checks"}]
)
def test_a_role_or_committee_says_who_is_no_member(effect):
    us = Commune()
    motion = us.move(CLEO, effect | {"members": [request_to_join(us, ZED), us.member(CLEO)]})
    assert read_rows(us, motion)["Passed over, unless a member by then"] == "Zed"


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
async def test_a_phone_checks_the_consents_itself(tmp_path):
    us = Commune()
    presses = [[us.move(CLEO, distort(us.term(ADA, CLEO), subject))] for subject in ("honest", "false consent")]
    async with open_pages(tmp_path, us) as pages:
        honest, spoilt = (" ".join(one.dialog) for one in await read_presses(pages, BEN, presses))
    assert honest.startswith("Make Ada our delegate")
    assert "From the decision until" in honest
    assert spoilt.startswith("Make Cleo our delegate")
    assert "Passed over Ada" in spoilt
