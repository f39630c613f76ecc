"""Members are asked only once about a text that the region's reviewer sends back while they answer."""

import pytest

from folkmoot.engine.councils.passed_questions import REPORT_MARGIN_MS
from tests.life.predictions.region import TITLE, Story
from tests.life.predictions.terminal import read_commands
from tests.life.tiers.region import open_region
from tests.life.tiers.test_answer_windows import list_ends, read

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def test_a_second_reading_ends_the_districts_first_ballot(tmp_path):
    async with open_region(tmp_path, reviewed="Riverland") as region:
        story = Story(region, "Riverland", "text")
        await story.play(["a_quarter_hour_passes", "it_is_sent_back"])
        assert len(story.north.council.ballot_box.running) == 2
        end = story.find_ballot(story.north).body.deadline - REPORT_MARGIN_MS
        for path in ("", "/proposals"):
            assert list_ends(await read(region, story.reader, path)) == [end], path
        listed = await read_commands(region.hall, story.reader, TITLE, [("endorse", "list", "-c", story.home.id)])
        assert [one.ends for one in listed if one.ends] == [[end]]
