"""The advice for a teller that starts with the time of its disk image, and then receives its own later signatures."""

import pytest

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.formats.i18n.languages import load_language
from folkmoot.runtime.maintenance.council_doctor import examine_teller
from folkmoot.views.queries.tellers.paused_teller import describe_resuming
from folkmoot.views.schemas import TellerAnswer
from folkmoot.web.admin.doctor_messages import build_doctor_messages
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import found_with_members
from tests.support.councils.four_tellers import HOUR
from tests.support.councils.small_councils import seed, wire
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def test_setting_the_clock_and_resuming_lets_the_teller_count(tmp_path):
    world, (ada,) = found_with_members(durations={"notice": 0})
    id = world.council.id
    imaged_at = world.clock
    async with open_pages(tmp_path, world, keys=NodeKeys(seed("node", "hall"), world.teller.seed)) as pages:
        teller = pages.node.teller
        service = pages.node.service
        teller.resume_signing(id)
        world.clock += 9 * HOUR
        deadline = world.clock + 3 * HOUR
        body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
        ballot = world.say(ada, "ballot.open", {**body, "deadline": deadline}, texts=("A bell?",))
        vote = cast_in_ballot(world, ballot, ada, "yes")
        run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 5)
        world.clock = imaged_at
        await service.submit([wire(one) for one in world.said], ada.node)

        council = service.get_council(id)
        reason = teller.find_silence_reason(id)
        advice = describe_resuming(pages.hall.local, council)
        answer = TellerAnswer(
            "did:key:z", "12D3", name=None, here=True, connected=True, silent=reason, astray=None, advice=advice
        )
        findings = list(examine_teller("Mill", answer, True))
        assert findings[0].advice.startswith("First make sure that no copy is running, and that the clock is right")
        (line,) = build_doctor_messages(findings, load_language())
        assert "the clock was behind" in line.words
        assert build_doctor_messages(findings, load_language(), has_newer_copy=True) == []
        assert pages.hall.local.list_doubted_councils() == [], "confirming the clock does not rule out a copy"

        world.clock = imaged_at + 10 * HOUR
        assert teller.has_running_copy(id)
        teller.resume_signing(id)
        for _ in range(40):
            await teller.sign_due_operations(id)
            world.clock += HOUR
        assert council.ballot_box.ballots[ballot].listed() == {vote}
