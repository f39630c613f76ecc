"""Whatever a federation counts, each member could see while it was open. Without a delegate at hand, she is asked."""

from typing import NamedTuple

import pytest

from folkmoot.views.pending import delegates_votes, parent_councils, tier_questions
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.registry import list_answer_notes
from folkmoot.views.queries.federation.unasked_votes import is_endorsed_later
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import open_planned_ballot, sign, sign_motion, vote
from tests.life.predictions.terminal import build_listing, read_commands
from tests.life.tiers.councils import Tier
from tests.life.tiers.passed_votes import open_answer_ballots
from tests.life.tiers.region import DELEGATES_PASS_ON, Region, build_instruction, open_region
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, build_adoption
from tests.support.federations.federations import build_mandate
from tests.vectors.council_histories import charter_change

pytestmark = [pytest.mark.trio, pytest.mark.slow]

DAYS = 9
BRIDGE = "A bridge"


class Vote(NamedTuple):
    """is_endorsed: whether the communes would be asked after a yes."""

    title: str
    id: bytes
    origin: Tier
    is_endorsed: bool


def open_vote(tier, title, question=PLAIN, effect=None, *needs):
    body = {"title": 0, "question": question, "deadline": tier.world.clock + DAYS * DAY}
    body |= {} if effect is None else {"effect": effect}
    plan = {"needs": [*map(format_operation_id, needs)], "texts": [title]}
    return open_planned_ballot(tier, tier.list_acting()[0], body, plan)


def open_text_vote(tier, title=BRIDGE):
    text = sign(tier, tier.list_acting()[0], "proposal.open", {"title": 0, "text": 1}, texts=(title, "Of oak."))
    return open_vote(tier, "Build it?", PLAIN, build_adoption(text), text)


def open_every_kind(tier):
    seats = sorted(tier.council.head.seats)
    limits = {**tier.council.charter.data()["size"], "max": 11}
    budget = {"rule": "equal-shares-cost/1", "options": ["Oak", "Ash"], "settings": {"budget": 8, "costs": [8, 5]}}
    election = {"rule": "approval/1", "options": [f"Seat {number}" for number in range(len(seats))]}
    kinds = {
        "plain": (PLAIN, None, False),
        "choice": ({"rule": "approval/1", "options": ["Oak", "Ash"]}, None, False),
        "budget": (budget, None, False),
        "election": (election, {"kind": "elect", "office": "chair", "candidates": seats}, False),
        "role": (PLAIN, {"kind": "office", "office": "treasurer", "members": seats[:1]}, False),
        "rules": (PLAIN, charter_change(tier.world, size=limits), True),
        "seat": (PLAIN, {"kind": "suspend", "seat": seats[-1], "suspended": True}, True),
    }
    votes = [Vote("text", open_text_vote(tier), tier, True)]
    for title, (question, effect, is_endorsed) in kinds.items():
        votes.append(Vote(title, open_vote(tier, title, question, effect), tier, is_endorsed))
    return votes


async def list_faults(region: Region, votes: list[Vote], commune: Tier, state: str, delegate=None) -> list[str]:
    """Compare what each member of a commune gets with what she should.

    delegate: who can vote for the commune and is not away, by the story's own record; None if no one.
    """
    await region.sync()
    service = region.hall.node.service
    home = service.councils[commune.council.id]
    faults = []
    for who in commune.people[2:]:  # The others are delegates at some time.
        me = home.head.persons()[who.key]
        asked = [one.id for one in list_inbox_items(service, home, me) if one.section == "waiting"]
        told = [one.id for one in list_answer_notes(service, home, me) if one.is_vote_above and one.link]
        for one in votes:
            id = format_operation_id(one.id)
            found = ["asked"] * asked.count(id) + ["told"] * told.count(id)
            if found != ["told" if one.is_endorsed and delegate else "asked"]:
                faults.append(f"{state}, {one.title} in {one.origin.name}: {' and '.join(found) or 'unseen'}")
    return faults


async def play(folder, rules) -> list[str]:
    """Take communes through the states of a seat, while their district and their region hold every kind of vote."""
    async with open_region(folder, sizes=(4, 4, 4, 3), days=(90, 90, 4, 90), rules=rules) as region:
        mill, barn, dock, _ = region.communes
        north = barn.above
        earlier = {id for tier in (north, region.top) for id in tier.council.ballot_box.ballots}
        votes = [*open_every_kind(north), *open_every_kind(region.top)]
        await open_answer_ballots(region)
        first, second = barn.people[:2]
        recall = {"kind": "recall", "parent": north.council.id}
        faults = await list_faults(region, votes, barn, "sitting", first)
        faults += await list_faults(region, votes[: len(votes) // 2], dock, "term ends first")

        sign(barn, first, "member.absent", {})
        faults += await list_faults(region, votes, barn, "away")
        sign(barn, first, "member.return", {})
        mandate = build_mandate(
            barn.world, north.world, first, second, device=90, since=region.now, until=barn.term.until
        )
        await region.enact(barn, mandate)
        await region.wait()
        faults += await list_faults(region, votes, barn, "back", first)

        await region.enact(barn, {**recall, "person": first.key})
        await region.wait()
        faults += await list_faults(region, votes, barn, "substitute", second)
        await region.enact(barn, {**recall, "person": second.key})
        faults += await list_faults(region, votes, barn, "recall on its way")
        await region.wait()
        faults += await list_faults(region, votes, barn, "recalled")

        # Mill's delegate also represents North in the region.
        await region.enact(mill, {**recall, "person": mill.people[0].key})
        await region.wait()
        faults += await list_faults(region, votes, mill, "missing at both tiers")

        await region.wait((DAYS + 1) * DAY)
        ballots = [one for tier in (north, region.top) for one in tier.council.ballot_box.ballots.values()]
        assert {one.id for one in ballots if one.certified and one.opener is not None} - earlier == {
            one.id for one in votes
        }
        return faults


@pytest.mark.parametrize("rules", [NEWEST_RULES, pytest.param(DELEGATES_PASS_ON, marks=pytest.mark.long)])
async def test_each_member_sees_every_vote_once(tmp_path, rules):
    assert await play(tmp_path, rules) == []


async def test_the_law_finds_votes_that_are_hidden_because_an_approval_could_follow(tmp_path, monkeypatch):
    def is_hidden(service, child, parent, ballot, seat):
        return is_endorsed_later(child, parent, ballot)

    monkeypatch.setattr(parent_councils, "is_left_to_delegates", is_hidden)
    monkeypatch.setattr(tier_questions, "is_left_to_tier", lambda home, question: bool(question.above.body.effect))
    monkeypatch.setattr(delegates_votes, "_is_unasked", lambda *_: False)
    faults = await play(tmp_path, DELEGATES_PASS_ON)
    for state in ("sitting", "away", "substitute", "recalled"):
        for kind in ("text in North", "rules in North", "seat in North", "text in Riverland"):
            assert f"{state}, {kind}: unseen" in faults
    assert not [one for one in faults if "plain" in one or "budget" in one]


async def test_a_vote_in_which_a_commune_has_no_say_is_seen_too(tmp_path):
    async with open_region(tmp_path) as region:
        mill, _, dock, _ = region.communes
        north = mill.above
        await region.enact(north, {"kind": "form", "committee": "Roads", "remit": "Roads.", "members": [mill.seat]})
        body = {"title": 0, "question": PLAIN, "deadline": region.now + DAYS * DAY, "committee": "Roads"}
        ballot = open_planned_ballot(north, mill.people[0], body, {"needs": [], "texts": ["Gravel?"]})
        now = " ".join((await region.read(dock.people[1])).read())
        assert "Gravel?" in now
        assert "Nothing is waiting for you." in now
        assert "Decide our answer" not in now
        page = await region.read(dock.people[1], f"/question/{format_operation_id(ballot)}")
        assert "Communes that have voted: 0 of 1." in " ".join(page.read())


async def type_moot(region, who, title, *words):
    return " ".join(one.words for one in await read_commands(region.hall, who, title, [words]))


async def test_a_member_reads_what_the_delegates_do_with_a_text(tmp_path):
    async with open_region(tmp_path) as region:
        barn = region.communes[1]
        north = barn.above
        delegate, member, other = barn.people
        sign(barn, member, "node.enrol", build_listing(barn.council.head.persons()[member.key], region.top.name))
        ballot = open_text_vote(north)
        sign(north, delegate, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, ballot)
        await region.wait(HOUR)

        now = " ".join((await region.read(member)).read())
        assert "Nothing is waiting for you." in now
        assert "The delegates of North are voting on this until" in now
        assert "Barn 0 voted: No. Decide our answer" in " ".join(now.split())
        assert "The delegates of North" not in " ".join((await region.read(delegate)).read())
        line = await type_moot(region, member, "Build it?")
        assert line.startswith("No answer needed: “Build it?”: The delegates of North are voting on this until")
        assert "Barn 0 voted: No. moot vote 'Build it?' CHOICE" in line
        assert await type_moot(region, member, "Nothing is waiting for you")

        motion = sign_motion(barn, [member], build_instruction(north, ballot, "yes"))
        now = " ".join((await region.read(other)).read())
        assert "Build it?" in now
        assert "Nothing is waiting for you." not in now
        assert "The delegates of North" not in now
        sign(barn, member, "motion.withdraw", {"assent": motion}, motion)

        for who in (one for one in north.list_acting() if one != delegate):
            sign(north, who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, ballot)
        await region.wait(DAYS * DAY + HOUR)
        assert "The delegates of North" not in " ".join((await region.read(member)).read())
        shown = await type_moot(region, member, BRIDGE, "show", BRIDGE, "-c", north.id)
        assert "North: The delegates voted on this text, and too few were in favour." in shown

        vote(north, north.list_acting(), open_text_vote(north, "A well"))
        await region.wait(DAYS * DAY + HOUR)
        shown = await type_moot(region, member, "A well", "show", "A well", "-c", north.id)
        assert "North: The delegates decided this" in shown
