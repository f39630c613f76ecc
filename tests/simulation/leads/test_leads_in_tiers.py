"""Leads count through several tiers whose tellers run as nodes do."""

import pytest

from tests.support.councils.real_charters import DAY
from tests.support.councils.restored_councils import carry_all
from tests.support.federations.answering_tiers import Tier, build_instruction, run_tower, seat_tiers
from tests.support.federations.federations import build_mandate, decide
from tests.support.federations.leads import LEAD_RULES, found_commune

pytestmark = [pytest.mark.trio, pytest.mark.slow]


class Valley(Tier):
    """Its communes have 19 members."""

    def _found_commune(self, number):
        commune = found_commune(f"Commune {number}", 19)
        world = commune.world
        world.people = commune.people
        decide(world, world.people, {"kind": "join", "parent": self.id})
        decide(world, world.people, build_mandate(world, self.world, world.founder))
        return world

    def decide_below(self, number, **effect):
        commune = self.communes[number]
        decide(commune, commune.people, {"parent": self.id, **effect})
        carry_all(self.world, commune, self.seats[number])
        self.world.epoch()


@pytest.mark.parametrize("above", [LEAD_RULES, "folkmoot/8"])
async def test_corrected_answers_beat_all_delegates(tmp_path, mock_clock, above):
    top = Tier("Top", rules=above)
    valley = Valley("Valley", top, rules=LEAD_RULES)
    async with run_tower(tmp_path, seat_tiers([valley, top], 3)) as tower:
        question = tower.ask(7 * DAY)
        await tower.wait()
        for ballot in valley.list_answer_ballots(question):
            valley.cast(ballot.id, "yes" if ballot.body.effect["split"][0][2] == "yes" else "no", range(3))
        for choice, places in (("yes", range(6)), ("no", range(3, 8))):
            for commune in valley.communes[:2]:
                for place in places:
                    commune.move(commune.people[place], build_instruction(valley, question, choice))
                    commune.epoch()
            await tower.wait(DAY)
        await tower.wait(6 * DAY)
        assert tower.count(question) == "no"
