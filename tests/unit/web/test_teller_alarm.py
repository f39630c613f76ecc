"""The pages warn of a former teller's result, and say whether decisions are on hold."""

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.former_tellers import BARN, GrownStreet
from tests.support.councils.real_charters import HOUR
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import charter_change, replace_tellers

pytestmark = pytest.mark.trio
WARNING = "from an earlier counting computer"


@pytest.mark.slow
@pytest.mark.parametrize("is_takeover", [False, True])
async def test_the_warning_lasts_from_the_result_until_the_tellers_are_reappointed(tmp_path, is_takeover):
    street = GrownStreet()
    reader, cook = street.people[-1], {"kind": "office", "office": "Cook", "members": [street.council.id]}
    async with open_pages(tmp_path, street.world) as pages:
        assert WARNING not in await pages.page(reader)
        ballot = street.forge(street.build_removal() if is_takeover else cook)
        street.wait(HOUR)
        await pages.hears()
        home, details = await pages.page(reader), await pages.page(reader, "/computers")
        for page in (home, details):
            assert WARNING in page
            assert ("Our decisions are on hold" in page) is is_takeover
        assert "A &lt;small&gt; matter" in details
        assert "A &lt;small&gt; matter" in await pages.page(reader, f"/b/{format_operation_id(ballot)}")
        replace_tellers(street.world, street.people[2:], BARN)
        await pages.hears()
        assert WARNING not in await pages.page(reader)


async def test_the_advice_to_update_ends_when_a_forged_charter_is_voided(tmp_path):
    street = GrownStreet()
    street.forge(charter_change(street.world, rules=["folkmoot/999"]))
    async with open_pages(tmp_path, street.world) as pages:
        service = pages.node.service
        service.note_unknown_rules(street.council.id, "folkmoot/999")
        assert service.find_unknown_rules(street.council.id) == "folkmoot/999"
        replace_tellers(street.world, street.people[2:], BARN)
        await pages.hears()
        assert service.find_unknown_rules(street.council.id) is None
