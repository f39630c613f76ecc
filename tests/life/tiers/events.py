"""What happens in a region. An event that is impossible at the moment does nothing."""

from random import Random
from typing import Any, Final

from folkmoot_protocol import keys
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.operations.members import revocation_message
from tests.life.busy.phones import open_planned_ballot, sign, sign_motion, vote
from tests.life.tiers.councils import Tier
from tests.life.tiers.region import Idea, Question, Region, build_instruction
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, build_adoption
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.reading_passes import sign_with

STRANGER: Final = Person("a stranger")
PROJECTS: Final = ["Battery", "Meters", "Roof", "Van"]
BUDGET: Final = {"rule": "equal-shares-cost/1", "options": PROJECTS, "settings": {"budget": 9, "costs": [4, 2, 3, 5]}}


def open_ballot(tier: Tier, who: Person, title: str, days: int, **terms: Any) -> bytes:
    body = {"title": 0, "question": PLAIN, "deadline": tier.world.clock + days * DAY + 6 * HOUR, **terms}
    return open_planned_ballot(tier, who, body, {"needs": [], "texts": [title]})


def _write(tier: Tier, who: Person, title: str, words: str) -> bytes:
    return sign(tier, who, "proposal.open", {"title": 0, "text": 1}, texts=(title, words))


async def _adopt(region: Region, tier: Tier, version: bytes, title: str, words: str) -> None:
    sign_motion(tier, tier.list_acting(), build_adoption(version), version)
    await region.wait()
    question = Question(tier, title, version, 0, words)
    question.until = question.find_ballot(tier).body.deadline
    region.questions.append(question)
    region.note("delegates adopt a text", tier.name, title)


async def adopt_text(region: Region, chance: Random) -> None:
    tier, number = chance.choice(region.askers), next(region.numbers)
    if tier.has_everyone():
        texts = f"Tariff {number} draft", f"Power costs {number} at night."
        await _adopt(region, tier, _write(tier, tier.list_acting()[0], *texts), *texts)


async def open_budget(region: Region, chance: Random) -> None:
    tier, title = chance.choice(region.askers), f"Budget {next(region.numbers)} plan"
    if tier.has_everyone():
        id = open_ballot(tier, tier.list_acting()[0], title, 12, question=BUDGET)
        region.questions.append(Question(tier, title, id, tier.council.ballot_box.ballots[id].body.deadline))
        region.note("a budget opens", tier.name, title)


async def answer(region: Region, chance: Random) -> None:
    """Let members answer or change their minds. In budgets, some do not withdraw their earlier answers."""
    for question in region.questions:
        for commune in question.origin.list_communes():
            ballot = question.find_ballot(commune.above if question.words else question.origin)
            if ballot is None or ballot.body.deadline < region.now + HOUR:
                continue
            for who in chance.choices(commune.people, k=chance.choice((0, 2, 5))):
                if commune in question.decided:
                    break
                ticks = [[one, 1] for one in sorted(chance.sample(range(len(PROJECTS)), chance.randint(1, 2)))]
                choice = chance.choice(("yes", "yes", "yes", "no")) if question.words else ticks
                if question.words or chance.random() < 0.7:
                    for id in [id for id, (name, _) in question.standing.items() if name == who.name]:
                        sign(commune, who, "motion.withdraw", {"assent": id}, id)
                        del question.standing[id]
                motion = sign_motion(commune, [who], build_instruction(commune.above, ballot.id, choice))
                question.standing[motion], question.answers[who.name] = (who.name, choice), choice
                region.note("a member answers", who.name, question.title, choice)
                alike = [one for one in commune.people if (one.name, choice) in question.standing.values()]
                if 2 * len(alike) > len(commune.people):
                    question.decided[commune] = choice


async def answer_for_the_communes(region: Region, chance: Random) -> None:
    """Let a district's delegates vote to endorse the region's text, whatever their communes say."""
    district, end = chance.choice(region.top.below), region.now + 5 * DAY
    texts = [one for one in region.questions if one.words and one.origin is region.top and one.until > end]
    if texts and district.has_everyone():
        liars, question = district.list_acting(), chance.choice(texts)
        effect = build_instruction(region.top, question.find_ballot(region.top).id, "yes")
        vote(district, liars, open_ballot(district, liars[0], "A formality", 4, effect=effect))
        region.note("delegates answer for their communes", district.name, question.title)


async def answer_in_the_district(region: Region, chance: Random) -> None:
    """Let some of a district's delegates answer the region's budget, whatever their communes have said."""
    for question in region.questions:
        if not question.words and question.origin is region.top and question.until > region.now + 9 * DAY:
            for commune in region.top.below[0].below:
                if (who := commune.find_delegate()) and commune.term.until > question.until and chance.random() < 0.7:
                    effect = build_instruction(region.top, question.id, [[chance.randrange(2), 1]])
                    sign_motion(commune.above, [who], effect)
                    region.note("a district's delegate answers", who.name, question.title)


async def vote_for_the_van(region: Region, chance: Random) -> None:
    """Let a delegate ignore what her people want."""
    for question in region.questions:
        tier = chance.choice(question.origin.below)
        if not question.words and question.until > region.now + HOUR and (who := tier.find_delegate()):
            body = {"ballot": question.id, "revision": 0, "choice": [[PROJECTS.index("Van"), 1]]}
            cast = sign(question.origin, who, "ballot.cast", body, question.id)
            if cast in question.find_ballot(question.origin).casts:
                region.note("a delegate votes as she likes", who.name, question.title)


async def recall(region: Region, chance: Random) -> None:
    tier = chance.choice(region.tiers[:-1])
    if (who := tier.find_delegate()) and tier.has_everyone():
        await region.enact(tier, {"kind": "recall", "parent": tier.above.council.id, "person": who.key})
        tier.set_term(None)
        region.note("a district recalls" if tier.below else "a commune recalls", tier.name, who.name)


async def fill_mandates(region: Region, chance: Random) -> None:
    """Give each council without a delegate one, and now and then replace a sitting one."""
    for tier in region.tiers[:-1]:
        if tier.has_everyone() and (tier.find_delegate() is None or chance.random() < 0.1):
            who = chance.choice(tier.list_acting())
            end = region.now + chance.choice((9, 40, 90)) * DAY + DAY // 2
            until = min([end, *(one.term.until for one in tier.below if one.find_delegate() == who)])
            await region.enact(tier, region.draft_mandate(tier, who, until))
            await region.wait()
            region.note("a delegate is chosen", tier.name, who.name)


async def lose_phone(region: Region, chance: Random) -> None:
    """Replace a delegate's phone. What it answered stops counting, unless that has decided something."""
    if (who := chance.choice(region.tiers[:-1]).find_delegate()) is None:
        return
    home, number = region.get_home(who), next(region.numbers)
    me = home.council.head.persons()[who.key]
    message = enrolment_message(me, who.key, who.device(number))
    proofs = {
        "grant": keys.sign(who.seed, keys.ENROLMENT_DOMAIN, message),
        "possession": keys.sign(who.device_seed(number), keys.POSSESSION_DOMAIN, message),
    }
    helper, lost = next(one for one in home.people if one != who), who.device(home.get_device(who))
    grant = keys.sign(who.seed, keys.REVOCATION_DOMAIN, revocation_message(home.council.id, me, lost))
    sign(home, helper, "device.revoke", {"membership": me, "device": lost, "grant": grant})
    sign(home, helper, "device.enrol", {"membership": me, "device": who.device(number), **proofs})
    home.devices[who.key] = number
    region.phones.append((who, number))
    for question in region.questions:
        if question.until > region.now:
            question.answers.pop(who.name, None)
            question.standing = {id: one for id, one in question.standing.items() if one[0] != who.name}
    region.note("a delegate loses her phone", who.name)


async def sign_passes(region: Region, chance: Random) -> None:
    """Let every key that ever represented a district name its owner's laptop, and a stranger's, for ten years.

    The district's teller confirms members' laptops, even those that it has no reason to.
    """
    service, id = region.hall.node.service, region.top.council.id
    for district in region.top.below:
        for term in district.terms:
            own, witness = term.who.device_seed(term.device), seed("node", district.name)
            named = (own, term.who.node), (own, STRANGER.node), (witness, term.who.node)
            passes = [sign_with(key, id, node, region.now, region.now + 3650 * DAY) for key, node in named]
            service.passes.add(service.councils[id], passes)
            region.passes[term.device] = region.now
    region.note("present and former delegates sign passes")


def _propose_up(tier: Tier, who: Person, version: bytes, destination: Tier) -> None:
    sign(tier, who, "talk.draft", {"on": version, "draft": True}, version)
    sign(tier, who, "talk.about", {"council": destination.council.id, "on": version}, version)


async def have_idea(region: Region, chance: Random) -> None:
    commune, number = chance.choice(region.communes), next(region.numbers)
    who, destination = (
        chance.choice(commune.people),
        chance.choice([one for one in region.askers if one in commune.list_above()]),
    )
    texts = f"Seeds {number} idea", f"We share {number} kinds of seed."
    _propose_up(commune, who, version := _write(commune, who, *texts), destination)
    region.ideas.append(Idea(*texts, destination, commune, version))
    region.note("a member has an idea", who.name, texts[0], destination.name)


async def take_up(region: Region, chance: Random) -> None:
    """Let delegates copy each idea one tier up. A liar copies other words, which gets the idea nowhere."""
    for idea in [one for one in region.ideas if one.at is not one.destination and one.at.above.has_everyone()]:
        who, above = idea.at.find_delegate(), idea.at.above
        if chance.random() < 0.2:
            _write(above, who, idea.title, "We sell our seed.")
            region.note("a delegate takes up other words", who.name, idea.title)
            continue
        idea.at, idea.version = above, _write(above, who, idea.title, idea.words)
        region.note("an idea arrives" if above is idea.destination else "an idea is passed on", idea.title)
        if above is idea.destination:
            await _adopt(region, above, idea.version, idea.title, idea.words)
        else:
            _propose_up(above, who, idea.version, idea.destination)


async def pass_days(region: Region, chance: Random) -> None:
    sitting = [one for one in region.tiers if one.find_delegate()]
    await region.wait(chance.choice((1, 3, 6)) * DAY)
    for tier in sitting:
        if tier.find_delegate() is None:
            region.note("a mandate expires", tier.name)


EVENTS: Final = {
    adopt_text: 2,
    open_budget: 2,
    answer_in_the_district: 2,
    answer: 5,
    answer_for_the_communes: 1,
    vote_for_the_van: 1,
    recall: 1,
    fill_mandates: 2,
    lose_phone: 1,
    sign_passes: 2,
    have_idea: 1,
    take_up: 3,
    pass_days: 3,
}
"""Each event, with how often it happens."""
