"""What must hold at every tier. The verdicts come from the simulation's own records, never from the product."""

from collections import Counter
from random import Random
from typing import Final

from folkmoot_protocol.ids import format_operation_id
from tests.life.page_elements import Element
from tests.life.tiers.councils import Tier
from tests.life.tiers.events import PROJECTS, STRANGER
from tests.life.tiers.region import Question, Region
from tests.support.councils.real_charters import DAY, HOUR


def _read(element: Element) -> str:
    return " ".join(" ".join(element.read()).split())


def _list_cards(page: Element, title: str) -> list[str]:
    return [words for words in map(_read, page.select(".turn")) if title in words]


async def check_cards(region: Region, chance: Random) -> None:
    """A member has one card for a question that waits for her, with its wording and origin, and none after its end."""
    for commune, node in ((chance.choice(region.communes), region.hall), (region.communes[0], region.laptop)):
        who = chance.choice([one for one in commune.people if one != commune.find_delegate()])
        page = await region.read(who, node=node)
        for question in region.questions:
            cards, where = _list_cards(page, question.title), f"{who.name}, {question.title}"
            assert len(cards) <= 1, f"one card: she is asked twice: {where}: {cards}"
            if question.until <= region.now or question.origin not in commune.list_above():
                assert not cards, f"one card: she is asked in vain: {where}: {cards}"
                continue
            for card in cards:
                assert question.words in card, f"one card: it lacks the wording: {where}: {card}"
                assert question.origin.name in card, f"one card: it lacks the origin: {where}: {card}"
                region.counts["law: a card is read"] += 1
            ours = question.find_ballot(commune.above)
            assert ours or not question.words, f"one card: the question was not passed down: {where}"
            # The region's budgets reach members through its log, and only in their first days.
            is_open = ours.body.deadline > region.now if ours else question.until > region.now + 9 * DAY
            if is_open and (ours or node is region.hall) and commune not in question.decided:
                assert cards or who.name in question.answers, f"one card: she is not asked: {where}"


def _agrees(tier: Tier, question: Question) -> bool:
    """Return whether a commune said yes, or two thirds of a federation's councils, with two thirds of its people."""
    if not tier.below:
        return question.decided.get(tier) == "yes"
    yes = [one for one in tier.below if _agrees(one, question)]
    return 3 * len(yes) >= 2 * len(tier.below) and 3 * sum(len(one.people) for one in yes) >= 2 * len(tier.people)


async def check_consent(region: Region, _: Random) -> None:
    """A text is in force only with the communes' own yes, and with that it is in force after its deadline."""
    for question in [one for one in region.questions if one.words]:
        is_in_force = question.origin.council.head.is_version_in_force(question.id)
        if not _agrees(question.origin, question):
            assert not is_in_force, f"consent: in force without the communes: {question.title}"
        elif question.until + HOUR < region.now:
            assert is_in_force, f"consent: the communes' yes is lost: {question.title}"
        if question.until < region.now:
            region.counts[f"law: a text of {question.origin.name} {'is in force' if is_in_force else 'fails'}"] += 1


async def check_chains(region: Region, _: Random) -> None:
    """Exactly those with an unbroken chain of mandates can sign in a federation, and open it on their present phone."""
    for tier in region.tiers[:-1]:
        seat, who = tier.above.council.head.members[tier.seat], tier.find_delegate()
        keys = set(seat.devices) if seat.seat.speaks(region.now) else set()
        assert keys == ({who.device(tier.term.device)} if who else set()), f"chain: the wrong key signs for {tier.name}"
    for who, phone in region.phones:
        home = region.get_home(who)
        for tier in home.list_above():
            may_enter = who in tier.list_acting() and phone == home.get_device(who)
            status, _ = await region.hall.asks(who, f"//c/{tier.id}/foreign/{tier.id}", device=phone)
            assert (status == 200) == may_enter, f"chain: phone {phone} of {who.name} gets {status} in {tier.name}"


async def check_readers(region: Region, _: Random) -> None:
    """A laptop gets the top's log only by a pass of its owner's running mandate, which was confirmed within a week."""
    service, sitting = region.hall.node.service, [one.term for one in region.top.below if one.find_delegate()]
    holders = [term.who for term in sitting if region.now <= region.passes.get(term.device, 0) + 7 * DAY]
    for who in (*region.top.people, STRANGER):
        reads = service.may_read(service.councils[region.top.council.id], who.node)
        assert reads == (who in holders), f"reading: the laptop of {who.name} {'reads' if reads else 'is refused'}"
    region.counts["law: a laptop reads by a pass"] += len(holders)


async def check_totals(region: Region, chance: Random) -> None:
    """Unless a majority has decided, a budget's page totals each member's last answer."""
    for question in [one for one in region.questions if not one.words][-2:]:
        commune = chance.choice(question.origin.list_communes())
        if commune in question.decided:
            continue
        ticks = Counter(PROJECTS[tick] for who in commune.people for tick, _ in question.answers.get(who.name, ()))
        reader = chance.choice(commune.people)
        if reader.name not in question.answers:  # The region's page shows its totals only to those who have answered.
            reader = next((who for who in commune.people if who.name in question.answers), reader)
        page = await region.read(reader, f"/question/{format_operation_id(question.id)}")
        rows = [_read(row) for chart in page.select(".totals")[:1] for row in chart.select(".duel")]
        # A row has one project or, while the vote can be shared, one list of them.
        shown = Counter(name for row in rows for name in PROJECTS if name in row for _ in range(int(row.split()[-1])))
        assert shown == ticks, f"totals: {commune.name} reads {shown} for {ticks} in {question.title}"
        region.counts[f"law: totals for {question.origin.name} are read"] += bool(ticks)


async def check_ideas(region: Region, chance: Random) -> None:
    """An idea on its way asks the next delegate to take it up, and asks no one else anything."""
    for idea in [one for one in region.ideas if one.at is not one.destination][-2:]:
        carrier, version = idea.at.find_delegate(), format_operation_id(idea.version)
        others = [one for one in idea.at.list_acting() if one != carrier]
        if others:
            items = [
                one.attributes.get("data-item") for one in (await region.read(chance.choice(others))).select(".turn")
            ]
            assert version not in items, f"ideas: {idea.at.name} is asked about {idea.title}"
        if carrier:
            forms = (await region.read(carrier, f"/p/{version}", idea.at)).select("form")
            ends = [one.attributes["data-parent"] for one in forms if one.attributes.get("data-act") == "takeUp"]
            assert ends == [idea.destination.id], f"ideas: {carrier.name} cannot take up {idea.title}"
            region.counts["law: an idea waits for a delegate"] += 1


LAWS: Final = {
    "one card": check_cards,
    "consent": check_consent,
    "chain": check_chains,
    "reading": check_readers,
    "totals": check_totals,
    "ideas": check_ideas,
}
