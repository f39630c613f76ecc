"""Compare what a member reads about her commune's own vote on its answer with when the federation stops."""

from pathlib import Path

from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import open_planned_ballot
from tests.life.predictions import law
from tests.life.predictions.law import Fault
from tests.life.predictions.pages import read_notifications, read_pages
from tests.life.predictions.region import Story
from tests.life.predictions.terminal import read_commands
from tests.life.tiers.region import build_instruction, open_region
from tests.support.councils.real_charters import DAY, PLAIN

_TITLE = "Our answer"
_COMMANDS = (("ballot", "list"), ("ballot", "show", _TITLE))


async def check_handed_down(folder: Path, days: int) -> list[Fault]:
    """North votes for seven days, and Barn votes for `days` on its answer. She is told if that is too late."""
    async with open_region(folder) as region:
        story = Story(region, "North", "vote")
        await story.play([])
        home = story.home
        effect = build_instruction(story.north, story.id, [0])
        body = {"title": 0, "question": PLAIN, "deadline": region.now + days * DAY, "effect": effect}
        ballot = open_planned_ballot(home, story.delegate, body, {"needs": [], "texts": [_TITLE]})
        await region.sync()
        commands = [(), *((*words, "-c", format_operation_id(home.council.id)) for words in _COMMANDS)]
        claims = [
            *await read_pages(story.node, story.reader, home.council.id, _TITLE),
            *await read_notifications(story.node, story.reader, home.council.id, _TITLE, [ballot]),
            *await read_commands(story.node, story.reader, _TITLE, commands),
        ]
        await story.finish()
        above = story.find_ballot(story.north)
        assert above.certified
        is_late = home.council.ballot_box.ballots[ballot].current.deadline > above.current.deadline
    return list(law.judge_lateness(claims, "/b", "moot ballot show", is_late=is_late))
