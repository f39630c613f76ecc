"""Draw a story under the default settings: one teller, votes on phones, and one mishap that can last for days."""

from dataclasses import replace
from random import Random

from .story import DAY, FEDERAL_KINDS, HOUR, MINUTE, SECOND, Act, Outage, Story
from .village import NAMES

_KIND_WEIGHTS = {"plain": 9, "secret": 1, "assembly": 4, "delegates": 1, "endorsement": 4}
_RETURNS = (-10 * SECOND, 5 * MINUTE, 2 * HOUR, 30 * HOUR, 60 * HOUR, 90 * HOUR, 5 * DAY)
_STEPS = (2 * HOUR, 3 * DAY, 3 * DAY, 30 * DAY, -2 * HOUR, -3 * DAY)
_FIRST_ACT = 2 * MINUTE


def draw_sole_tellers_story(chance: Random) -> Story:
    (kind,) = chance.choices(list(_KIND_WEIGHTS), list(_KIND_WEIGHTS.values()))
    story = Story(kind, (), phones_at="t0", has_steady_peer=chance.random() < 0.5)
    if kind in FEDERAL_KINDS:
        draw = chance.choice((_draw_cut, _draw_cut, _draw_cut, _draw_clock, _draw_stall, _draw_harmless))
        return draw(chance, story)
    days = 0 if kind == "assembly" else chance.choice((0, 2, 7))
    if kind == "assembly":
        story = replace(story, walkouts=tuple(chance.sample(NAMES, chance.choice((0, 2, 4)))))
    story = replace(story, days=days, has_gate=chance.random() < 0.7)
    return chance.choice((_draw_cut, _draw_cut, _draw_clock, _draw_clock, _draw_stall, _draw_harmless))(chance, story)


def _add_votes(chance: Random, story: Story, later: int) -> Story:
    """Let some vote at the beginning, and others from the time `later` on. One may change her mind."""
    if story.kind in FEDERAL_KINDS:
        acts = [Act("answer", (place, chance.choice(("yes", "yes", "yes", "no")))) for place in range(4)]
    else:
        choices = chance.choice((("yes", "no"), ("yes", "no"), ("yes",) * 5 + ("no",)))
        voters = NAMES[: chance.randint(5, len(NAMES))]
        acts = [Act("vote_by_phone", (name, chance.choice(choices))) for name in voters]
    early = chance.randrange(1, len(acts))
    if chance.random() < 0.2:
        voter, choice = acts[0].arguments
        acts.append(Act(acts[0].method, (voter, "no" if choice == "yes" else "yes")))
    times = [(_FIRST_ACT if place < early else later) + place * SECOND for place in range(len(acts))]
    return replace(story, acts=tuple(zip(times, acts, strict=True)))


def _draw_cut(chance: Random, story: Story) -> Story:
    """Break the line or take the gate away. The gate or the teller may be new, and the teller may restart."""
    lead = chance.choice([lead for lead in (2 * MINUTE, 15 * MINUTE, 6 * HOUR, 30 * HOUR) if lead < story.length])
    begin = story.length - lead
    end = chance.choice(_RETURNS)
    restarts = chance.choice(((), (), (lead // 2,), (lead + 2 * MINUTE,), (lead + 2 * HOUR, lead + 26 * HOUR)))
    story = _add_votes(chance, story, begin + 30 * SECOND)
    how = "no line"
    if story.kind not in FEDERAL_KINDS:
        how = chance.choice(("no line", "no gate", "no gate"))
        story = replace(story, has_gate=story.has_gate or how == "no gate" or not story.has_steady_peer)
        story = _add_novelty(chance, story, begin)
    if story.has_gate or story.kind in FEDERAL_KINDS:
        story = replace(story, is_peer_in_house=chance.random() < 0.5)
    return replace(story, outages=(Outage(story.phones_at, how, begin, end, restarts=restarts),))


def _add_novelty(chance: Random, story: Story, begin: int) -> Story:
    novelty = chance.choice(("gate", "teller", None, None))
    if novelty == "gate":
        return replace(story, gate_since=chance.choice((-10 * MINUTE, MINUTE, begin - 10 * MINUTE)))
    if novelty == "teller":
        return replace(story, changes=((-15 * MINUTE, ("t1",)),), phones_at="t1", has_spares=chance.random() < 0.7)
    return story


def _draw_stall(chance: Random, story: Story) -> Story:
    how = chance.choice(("stall", "host stall"))
    begin = story.length - chance.choice((19 * SECOND, 5 * MINUTE))
    outage = Outage("t0", how, begin, chance.choice((3 * SECOND, 45 * SECOND, 2 * HOUR)), SECOND // 2)
    is_hosted = how == "host stall" or chance.random() < 0.3
    story = replace(story, outages=(outage,), is_hosted=is_hosted)
    return _add_votes(chance, story, begin + SECOND)


def _draw_clock(chance: Random, story: Story) -> Story:
    """Set the clock wrong, at a start or while the node runs. Then none, one or all of the members open a page."""
    step = chance.choice(_STEPS)
    how = chance.choice(("clock at start", "clock at start", "clock ahead" if step > 0 else "clock behind"))
    begin = chance.choice((MINUTE, 5 * MINUTE))
    end = chance.choice((-story.length // 2, -5 * MINUTE, 2 * HOUR, 30 * HOUR))
    is_federal = story.kind in FEDERAL_KINDS
    latecomer = (-MINUTE, Act("answer", (0, "abstain")) if is_federal else Act("vote", ("Hal", "abstain")))
    outage = Outage("t0", how, begin, end, step=step, acts=(latecomer,), restarts=chance.choice(((), (), (HOUR,))))
    story = _add_votes(chance, replace(story, outages=(outage,)), story.length - chance.choice((2, 10)) * MINUTE)
    if is_federal:
        return story
    visits = ((begin + 20 * SECOND, chance.choice(((), NAMES[:1], NAMES, NAMES))),)
    return replace(story, visits=visits, wrong_phone=chance.choice((None, None, ("Ben", step))))


def _draw_harmless(chance: Random, story: Story) -> Story:
    """Let one laptop go off, one phone show a wrong time, both, or neither."""
    story = _add_votes(chance, story, story.length - 15 * MINUTE)
    if chance.random() < 0.6:
        story = replace(story, has_steady_peer=True, laptop_off_at=story.length - chance.choice((1, 10)) * MINUTE)
    if story.kind not in FEDERAL_KINDS and chance.random() < 0.6:
        visits = ((story.length - 30 * SECOND, ("Ada",)), (story.length - SECOND, ("Ada",)))
        story = replace(story, wrong_phone=("Ada", -chance.choice(_STEPS)), visits=visits)
    return story
