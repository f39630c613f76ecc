"""A question keeps its words on its way down through five tiers, whose tellers each have only two logs."""

import pytest
import trio

from folkmoot.engine.councils.relayed_leads import LEAD_MARK
from folkmoot.engine.councils.relayed_words import read_copy, read_relayed_words
from folkmoot.engine.tellers.relayed_questions import check_relay
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import attachment
from tests.support.federations.relaying_towers import OLD_TITLE, TEXT, TITLE, AskingTower
from tests.support.federations.towers import DAY

pytestmark = [pytest.mark.trio, pytest.mark.slow]


@pytest.mark.parametrize("kind", ["text", "charter", "join"])
async def test_each_relay_has_the_words_of_the_first_and_two_thirds_of_the_time(tmp_path, kind):
    tower = AskingTower(tmp_path, kind)
    first, *others = [await tower.pass_down(place) for place in (3, 2, 1)]
    assert first[0].startswith("Union asks: do we endorse '")
    assert first == (TITLE, TEXT) if kind == "text" else "mooteffect1" in first[1]
    assert others == [first, first]
    assert [round((tower.get_ballot(place).body.deadline - tower.start) / DAY) for place in (3, 2, 1)] == [18, 12, 8]


async def test_words_of_an_older_teller_are_replaced_from_a_higher_log_or_its_council_is_named(tmp_path):
    tower = AskingTower(tmp_path)
    await tower.pass_down(3)
    tower.forge(2, OLD_TITLE)
    assert await tower.pass_down(1, also=(3,), keep=False) == (TITLE, TEXT)
    assert await tower.pass_down(1) == ("Region passed on a question without its wording",)
    async with tower.open_node(1) as laptop:
        assert read_relayed_words(laptop, tower.get_ballot(1)).dropped_by == "Region"


async def test_wrong_origin_in_an_older_tellers_title_of_an_effect_is_not_passed_on(tmp_path):
    tower = AskingTower(tmp_path, "join")
    title, text = await tower.pass_down(3)
    tower.forge(2, title.replace("Union asks", "Province asks"), text)
    assert await tower.pass_down(1) == (title, text)


@pytest.mark.parametrize("kind", ["text", "charter"])
async def test_other_tellers_decline_a_relay_of_a_relay_with_altered_words(tmp_path, kind):
    tower = AskingTower(tmp_path, kind)
    title, text = await tower.pass_down(3)
    lies = [(title, "Sell the hall."), (title, text[:-9]), (OLD_TITLE,)]
    if kind == "text":
        lies += [(title, f"We will never do this: {text}")]
        lies += [(title.replace(word, "Paint"), text) for word in ("Heat", "Union")]
    marks = [LEAD_MARK] if kind == "text" else []
    relays = [tower.forge(2, *words, marks=marks) for words in ((title, text), *lies)]
    for logs in ((2, 3), (2, 3, 4)):
        async with tower.open_node(*logs) as teller:
            assert [check_relay(teller, one) for one in relays] == [True] + [False] * len(lies)


async def test_words_that_a_teller_invents_below_an_older_one_are_declined(tmp_path):
    tower = AskingTower(tmp_path)
    await tower.pass_down(3)
    tower.forge(2, OLD_TITLE)
    relay = tower.forge(1, TITLE, "Sell the hall.")
    async with tower.open_node(1, 2) as teller:
        assert check_relay(teller, relay) is False


@pytest.mark.parametrize("arrives", [True, False])
async def test_relay_waits_up_to_an_hour_for_a_long_text(tmp_path, autojump_clock, arrives):
    tower = AskingTower(tmp_path)
    await tower.pass_down(3)
    text = "A long text. " * 6000
    above, region = tower.forge(2, TITLE, text), tower.tiers[2].world
    place = [one.operation.id for one in region.said].index(above.id)
    region.said[place] = Envelope(region.said[place].operation, (attachment(TITLE), None))
    async with tower.open_node(1, 2) as service, tower.run_teller(service, 1) as running:
        await trio.sleep(60)
        assert not running
        if arrives:
            assert await service.add_attachment(above.council, above.id, 1, attachment(text)) is None
        else:
            region.clock += 3_700_000
        await trio.sleep(60)
        (relay,) = running.values()
        assert (read_copy(service, relay).text, check_relay(service, relay)) == (text if arrives else None, True)
