"""Tests that play whole general assemblies, with real members, phones and tellers.

**To add a story**, add a line to the table in `evenings.md`, or in `convened.md` if it needs the newest rules: what
happens, the events, and the results. Events are separated by `;`, and so are results.
`tests/support/assemblies/assembly_evenings.py` lists what people and tellers can do. Four words set what else a story
needs, and come first: `tellers 4` for a number of tellers or a profile (otherwise it is played with one, three and
four), `proxies 1` for how many others one person can vote for, `quorum 3/4` for how many have to vote, and `shares 0`
or `shares 1` if members can have different shares: that many, unless the council `sets` them. The majorities are then
`ordinary` (heads), `owners` (more than half of all shares) and `both`, and a result is `adopted 3:1 600:400`, by heads
and by shares. There is also `quorum 3/4 shares` or `quorum 3/4 both`.
The stories of `convened.md` are also played with as few epochs as possible, unless they have the word `prompt`.

A result is an item, and `adopted 3:1`, `rejected 1:3` (yes and no), who won, `no quorum`, `declined`, or why the vote
could not be opened, such as `not called in time` (`REFUSALS` has all of these). To play only some stories:

    .venv/bin/python -m pytest tests/unit/council/assembly/test_evenings.py -k "Olga and ill"
"""

from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file, read_assembly_file, verify_assembly
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from tests.support.assemblies.assembly_certificates import certify, make_lookup
from tests.support.assemblies.assembly_evenings import AssemblyEvening, count_in_another_order
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.support.councils.operation_delivery import comparable_state
from tests.support.harness.repetitions import repetitions

CALL = "-21 18:00 Ana calls accounts=ordinary statutes=statutes board=choice"


class Story(NamedTuple):
    """One row of the table in `evenings.md`: the events of an assembly and its expected results."""

    title: str
    events: tuple[str, ...]
    results: dict[str, str]
    profiles: tuple[str, ...]
    rules: dict[str, Any]
    prompt: bool


def read_story(line: str) -> Story:
    title, events, results = (cell.strip() for cell in line.strip().strip("|").split("|"))
    profiles, rules, story = ("1", "3-absence", "4"), {}, []
    for event in (event.strip() for event in events.split(";")):
        word, _, value = event.partition(" ")
        if word == "tellers":
            profiles = (value,)
        elif word == "proxies":
            rules["proxies"] = int(value)
        elif word == "shares":
            rules["shares"] = int(value)
        elif word == "quorum":
            fraction, _, of = value.partition(" ")
            rules |= {"quorum": ["at_least", *map(int, fraction.split("/"))], **({"of": of} if of else {})}
        elif word != "prompt":
            story.append(event)
    if not any(" calls " in event for event in story):
        story.insert(0, CALL)
    expected = dict(result.strip().split(" ", 1) for result in results.split(";"))
    return Story(title, tuple(story), expected, profiles, rules, events.startswith("prompt"))


def read_stories(name: str) -> list[Story]:
    lines = Path(__file__).with_name(name).read_text().splitlines()
    return [read_story(line) for line in lines[lines.index("|---|---|---|") + 1 :] if line]


class Play(NamedTuple):
    """One way to play a story. `variant` is the class of the evening, or whether it has few epochs."""

    name: str
    profile: str
    variant: Any
    seed: int


def divide_plays(story: Story, plays: list[Play], *, is_repeated: bool) -> Iterator[Any]:
    """Yield the parameters of one story's plays. CI runs the first, and the second if `is_repeated`."""
    for one, play in zip(repetitions(plays, quick=1, long=int(is_repeated)), plays, strict=True):
        yield pytest.param(story, play.profile, play.variant, play.seed, marks=one.marks, id=play.name)


def is_routine_for_tellers(story: Story) -> bool:
    """Whether the tellers only have to agree on one open vote, during which nothing else happens."""
    verbs = [event.split()[3] for event in story.events]
    is_undisturbed = set(verbs[verbs.index("opens") + 1 :]) <= {"vote", "votes"}
    text = " ".join([*story.events, *story.results.values()])
    return is_undisturbed and not any(word in text for word in ("~", "secret", "writes", "declined"))


def list_plays() -> Iterator[Any]:
    """Yield each story with each number of tellers, and with both kinds of call for the lowest number."""
    for number, story in enumerate(read_stories("evenings.md")):
        fewest = story.profiles[0]
        plays = []
        for index, profile in enumerate((*story.profiles, fewest)):
            kind = AssemblyEvening if (number // 3 + index) % 2 else ConvenedEvening
            plays.append(Play(f"{story.title} ({profile}, {kind.version})", profile, kind, number + index))
        cheapest = {play.variant: play for play in plays if play.profile == fewest}
        first = plays[number % max(2, len(story.profiles))]
        if is_routine_for_tellers(story):
            first = cheapest[first.variant]
        # CI plays every story under the newest rules, and some under the older ones too.
        newest = first if first.variant is ConvenedEvening else cheapest[ConvenedEvening]
        ordered = list(dict.fromkeys([newest, first, *plays]))
        yield from divide_plays(story, ordered, is_repeated=first is not newest and number % 4 == 0)


@pytest.mark.slow
@pytest.mark.parametrize(("story", "profile", "kind", "seed"), [*list_plays()])
def test_each_story_has_its_expected_results(
    story: Story, kind: type[AssemblyEvening], profile: str, seed: int
) -> None:
    evening = kind(story.events, profile, seed, **story.rules)
    assert {item: evening.describe(item) for item in story.results} == story.results
    other = count_in_another_order(evening, seed)
    assert {item: evening.describe(item, other) for item in story.results} == story.results
    assert comparable_state(other) == comparable_state(evening.council)
    names = [name for name, openings in evening.votes.items() if openings[-1] in evening.council.ballot_box.ballots]
    proofs = [certify(evening, name) for name in names if evening.get_ballot(name).final is not None]
    assert [verify_certificate(read_certificate(proof.encode())).refusal for proof in proofs] == [None] * len(proofs)


def list_convened_plays() -> Iterator[Any]:
    """Yield each story with each number of tellers, and with many and few epochs."""
    for number, story in enumerate(read_stories("convened.md")):
        ways = [(profile, lazy) for profile in story.profiles for lazy in (False, True)[: 2 - story.prompt]]
        plays = [
            Play(f"{story.title} ({profile}, {'few' if lazy else 'many'} epochs)", profile, lazy, number + index)
            for index, (profile, lazy) in enumerate(ways)
        ]
        first = plays.pop(0 if story.prompt else number % 2)
        others = plays[:: -1 if number // 2 % 2 else 1]
        others.sort(key=lambda play: (play.variant == first.variant, play.profile == first.profile))
        yield from divide_plays(story, [first, *others], is_repeated=number % 15 == 0)


@pytest.mark.slow
@pytest.mark.parametrize(("story", "profile", "lazy", "seed"), [*list_convened_plays()])
def test_each_convened_story_has_its_expected_results(story: Story, profile: str, lazy: bool, seed: int) -> None:
    evening = ConvenedEvening(story.events, profile, seed, lazy=lazy, **story.rules)
    assert {name: evening.describe_all(name) for name in story.results} == story.results
    assert comparable_state(count_in_another_order(evening, seed)) == comparable_state(evening.council)
    assembly, links = evening.council.assemblies[evening.call], evening.council.branch.links
    file = build_assembly_file(assembly, links, make_lookup(evening), casts=True)
    findings = verify_assembly(read_assembly_file(file.encode()))
    assert findings.problems == (() if file.certificates else ("The file has no votes.",))
