"""Draw a story from a seed. Mishaps are aimed at deadlines, so their frequencies are not those of real life."""

from dataclasses import replace
from random import Random

from .sole_teller_stories import draw_sole_tellers_story
from .story import ASSEMBLY_START, COMMUNE, FEDERAL_KINDS, HOUR, MINUTE, SECOND, Act, Outage, Story, get_length

_KIND_WEIGHTS = {"plain": 6, "assembly": 7, "secret": 2, "secret assembly": 1, "delegates": 2, "endorsement": 2}
_STARTS = ("restart", "crash", "restore")
_RETURNS = (-50 * SECOND, -15 * SECOND, -5 * SECOND, 20 * SECOND, 70 * SECOND, 2 * HOUR, 5 * HOUR, 30 * HOUR)
_STALL_ENDS = (-8 * SECOND, SECOND, 10 * SECOND, 45 * SECOND)
_CHOICES = ("yes", "no")


def draw_story(seed: int) -> Story:
    chance = Random(seed)
    if seed % 2:
        return draw_sole_tellers_story(chance)
    (kind,) = chance.choices(list(_KIND_WEIGHTS), list(_KIND_WEIGHTS.values()))
    last = get_length(kind) - 20 * SECOND - chance.choice((0, get_length(kind) // 3))
    # Members act within ten minutes, so that no answer comes after an early end.
    times = [last - 50 * SECOND * place for place in reversed(range(10))]
    is_federal = kind in FEDERAL_KINDS
    draw_acts = _draw_federal_acts if is_federal else _draw_village_acts
    tellers = chance.choice((1, 1, 1, 4) if is_federal else (1, 1, 1, 3, 4))
    story = Story(kind, tuple(draw_acts(chance, kind, times)), tellers, has_steady_peer=chance.random() < 0.5)
    if tellers == 4 and chance.random() < 0.35 and Act("cancel") not in dict(story.acts).values():
        return replace(story, has_liar=True, loses_confirmer=chance.random() < 0.4)
    story = _add_clocks(chance, _add_changes(chance, story))
    story = replace(
        story,
        outages=tuple(_draw_outages(chance, story, times)),
        phones_at=chance.choice(("hall", chance.choice(story.counting_team))),
        backups=chance.choice(((), (30 * SECOND,))),
        has_gate=chance.random() < 0.5,
    )
    if chance.random() < 0.45:
        story = _keep_computers_on(chance, story)
    return _backdate(story) if chance.random() < 0.3 else story


def _backdate(story: Story) -> Story:
    """Let those who vote after the first deadline claim an earlier time."""

    def convert(outage: Outage) -> Outage:
        acts = [(at, act._replace(method="vote_backdated") if act.method == "vote" else act) for at, act in outage.acts]
        return replace(outage, acts=tuple(acts), then=outage.then and convert(outage.then))

    return replace(story, outages=tuple(map(convert, story.outages)))


def _keep_computers_on(chance: Random, story: Story) -> Story:
    """Turn the first outage, and some others at the ballot's end, into stalls, broken lines or a gate's absence."""
    how = chance.choice(("stall", "no line") if story.kind in FEDERAL_KINDS else ("stall", "no line", "no gate"))

    def convert(outage: Outage) -> Outage:
        outage = replace(outage, how=how, unset_for=0)
        if outage.then is not None and chance.random() < 0.5:
            outage = replace(outage, then=convert(outage.then))
        if how == "stall":
            end = chance.choice((outage.end, chance.choice(_STALL_ENDS)))
            outage = replace(outage, end=end, sync_delay=SECOND // 2)
        return outage

    first, *others = story.outages
    outages = [convert(first)]
    for outage in others:
        is_converted = outage.begin > 0 and outage.name != COMMUNE and chance.random() < 0.5
        outages.append(convert(outage) if is_converted else outage)
    story = replace(story, outages=tuple(outages))
    if how == "no gate":
        phones_at = first.name if first.name in story.counting_team else story.phones_at
        return replace(story, has_gate=True, phones_at=phones_at)
    if story.has_gate:
        return replace(story, is_peer_in_house=chance.random() < 0.5)
    # Without a gate or a steady peer beyond its line, a teller cannot notice that the line is broken.
    return replace(story, has_steady_peer=story.has_steady_peer or how == "no line")


def _draw_village_acts(chance: Random, kind: str, times: list[int]) -> list[tuple[int, Act]]:
    def vote(name: str, method: str = "vote") -> Act:
        return Act(method, (name, chance.choice(_CHOICES)))

    def draw_early_time() -> int:
        return chance.randrange(-3 * HOUR + MINUTE, ASSEMBLY_START)

    early = [(draw_early_time(), Act("move_removal", ("Eve",))), (2 * MINUTE, vote("Dov")), (2 * MINUTE, vote("Eve"))]
    acts = [vote("Ada", "vote_by_phone"), vote("Cyd", "vote_by_phone")]
    acts += [Act("vote", ("Ben", choice)) for choice in _CHOICES]
    changes = [Act("revoke", ("Dov",)), Act("finish_removal")]
    if "assembly" in kind:
        early.append((draw_early_time(), Act("appoint", ("Fay", chance.choice(("Ada", "Ben"))))))
        acts.append(vote("Fay", "vote_for"))
        changes.append(Act("appoint", ("Fay", None)))
        if chance.random() < 0.15:
            early.append((-40 * MINUTE, Act("cancel")))
    if chance.random() < 0.3:
        early.append((chance.choice((-45 * MINUTE, -20)), Act("admit", ("Ivy",))))
        acts.append(vote("Ivy"))
    acts.append(chance.choice(changes))
    chance.shuffle(acts)
    return [*early, *zip(times[-len(acts) :], acts, strict=True)]


def _draw_federal_acts(chance: Random, kind: str, times: list[int]) -> list[tuple[int, Act]]:
    answers = ("yes", "yes", "yes", "no") if kind == "endorsement" else ("yes", "no", "recall")
    acts = [Act("answer", (place, chance.choice(answers))) for place in range(4)]
    place, first = chance.choice(acts).arguments
    acts.append(Act("answer", (place, "no" if first == "yes" else "yes")))
    return list(zip(times[-len(acts) :], acts, strict=True))


def _add_changes(chance: Random, story: Story) -> Story:
    times = [-160 * MINUTE, ASSEMBLY_START // 2, 3 * MINUTE]
    if story.kind in FEDERAL_KINDS:
        times = [-30 * MINUTE, 3 * MINUTE]  # An endorsement of new tellers takes a quarter of an hour.
    for time in times:
        size = chance.choice((1, 1, story.tellers, story.tellers, 4))
        team = tuple(sorted(chance.sample([f"t{number}" for number in range(size + 1)], size)))
        if chance.random() < 0.4 and team != story.last_team:
            story = replace(story, changes=(*story.changes, (time, team)))
    return story


def _add_clocks(chance: Random, story: Story) -> Story:
    if chance.random() < 0.3:
        return replace(story, skews={f"t{number}": chance.randint(-28, 28) * SECOND for number in range(5)})
    # No one can overrule the clock of a ballot's sole teller.
    names = [name for name in sorted({*story.counting_team, *story.last_team}) if (name,) != story.counting_team]
    if names and chance.random() < 0.2:
        return replace(story, wrong_clock=(chance.choice(names), chance.choice((-3, 3, 8)) * MINUTE))
    return story


def _draw_outages(chance: Random, story: Story, times: list[int]) -> list[Outage]:
    """Draw outages during which no ballot is opened, and no teller is exchanged."""
    names = sorted({*story.counting_team, *story.last_team})
    outages = []
    for name in chance.sample(names, min(len(names), chance.randint(1, 2))):
        begin = chance.choice(times[-6:]) - 2 * SECOND
        end = chance.choice([end for end in _RETURNS if story.length + end > begin])
        outage = _draw_outage(chance, name, begin, end)
        if chance.random() < 0.4 and outage.unset_for < HOUR:
            outage = replace(
                outage, then=_draw_outage(chance, name, _get_pause(outage) + 2 * MINUTE, chance.choice(_RETURNS))
            )
        outages.append(outage)
    outages[0] = _add_late_acts(chance, story, outages[0])
    if chance.random() < 0.2:
        name = chance.choice(story.get_team(-2 * HOUR))
        outages.append(replace(_draw_outage(chance, name, -2 * HOUR, -HOUR - story.length), unset_for=0))
    if story.kind in FEDERAL_KINDS and chance.random() < 0.4:
        begin = chance.choice(times[-4:]) - 2 * SECOND
        end = chance.choice((begin + MINUTE - story.length, 2 * HOUR))
        outages.append(replace(_draw_outage(chance, COMMUNE, begin, end), unset_for=0))
    return outages


def _draw_outage(chance: Random, name: str, begin: int, end: int) -> Outage:
    how = chance.choice(("sleep", "sleep", *_STARTS, "restore", "clock ahead", "clock behind"))
    unset_for = chance.choice((0, 0, 0, 20 * SECOND, 2 * MINUTE, 6 * HOUR)) if how in _STARTS else 0
    return Outage(name, how, begin, end, chance.choice((0, 5, 25)) * SECOND, unset_for)


def _get_pause(outage: Outage) -> int:
    """Return for about how long after an outage its teller waits before it can extend a ballot."""
    return 10 * MINUTE if outage.how == "crash" else outage.unset_for + 30 * SECOND


def _add_late_acts(chance: Random, story: Story, outage: Outage) -> Outage:
    """Let members act shortly before the teller's last return, and in the extension that follows its first one."""
    if story.kind in FEDERAL_KINDS:
        latecomer = [(-MINUTE, Act("answer", (0, "abstain")))]
        in_extension = Act("answer", (1, "abstain"))
    else:
        latecomer = [(-MINUTE, Act("vote", ("Gil", "no")))]
        in_extension = chance.choice((Act("vote", ("Hal", "no")), Act("revoke_afterwards", ("Dov",))))
    acts = [(_get_pause(outage) + chance.choice((1, 3)) * MINUTE, in_extension)]
    if "secret" in story.kind and outage.end > HOUR and chance.random() < 0.7:
        acts = [(-20 * MINUTE, Act("vote_backdated", ("Hal", "yes"))), (-10 * MINUTE, Act("revoke", ("Hal",)))]
    if outage.then is None:
        return replace(outage, acts=(*acts, *latecomer))
    return replace(outage, acts=tuple(acts), then=replace(outage.then, acts=tuple(latecomer)))
