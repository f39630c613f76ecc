"""The clauses for votes that are shared among lists. They know what members pressed, and what the tellers signed."""

import json
import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Final

from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.life.outcomes.law import Fault
from tests.life.outcomes.list_story import OPTIONS, ListStory, read_list
from tests.life.outcomes.screens import Passage
from tests.life.tiers.councils import Tier

_OPTION: Final = f"(?:{'|'.join(OPTIONS)})"
_COUNCIL: Final = r"\b(?:Mill|Barn|Dock|Hill|North|South)\b"
_SHARED: Final = r"[Ss]hared among (?P<tier>the answers from )?(?P<number>\d+)"
_THEIRS: Final = re.compile(rf"(?P<name>{_COUNCIL}):? (shared its vote (is|was) )?{_SHARED}")
_OURS: Final = re.compile(rf"Our vote (is|was) {_SHARED}")
_TOTALS: Final = re.compile(
    rf"(?P<name>{_COUNCIL})(:? Shared among \d+ answers, by its own count\.|:) [Hh]ow many (chose each|put each first): "
    rf"(?P<figures>{_OPTION} \d+(, {_OPTION} \d+)*)(?![\d.]*\d)"
)
_ANY_TOTALS: Final = re.compile(r"[Hh]ow many (chose each|put each first)")
_MISNAMED: Final = re.compile(
    rf"(?P<name>{_COUNCIL}):? (No vote|No instruction|Instruction|Its members’ leading answer|decided|(has )?answered:"
    rf"|[\w ,]+?, (its decision|its leading answer|by its delegate alone|by delegates alone))"
)
_AS_IF_UNSHARED: Final = re.compile(
    r"We (have )?answered:|That was our (decision|delegate’s choice)|leading answer|in the lead|\badvice\b"
    r"|[Ii]nstruct(ed |ion prevails)|No answer of ours|did not agree on an answer|Ended without a decision"
)
_PAIR: Final = re.compile(
    rf"(?<![,>=] )(?<!and )(?<!then ){_OPTION}(?:, then |, | and | > ){_OPTION}(?!,? (and |then |[>=] )?{_OPTION})"
)
_NO_ANSWERS: Final = re.compile(r'(Our advice|our answers give): [^.]*\.|"how":".*?",|CHOICE is ".*?"')
"""Matches the advice of a commune without a tally, which its delegate reads above, and the example of a vote."""
_TIE: Final = re.compile(r" (were tied|are tied|did equally well|had (the fewest|equally few))")
_WINNERS: Final = re.compile(rf"Chosen: ((?:{_OPTION}(?:, | and )?)+)")
_HARD_FIGURE: Final = re.compile(rf"(?:{_OPTION}|quota is|takes) (\d+/\d+|\d[\d,]{{2,}}(\.\d+)?)\b")
_TELLING_THE_END: Final = ("/now", "/decided", "/search", "/question", "/decided/report", "moot minutes -c Mill")


def count_sharers(story: ListStory, tier: Tier) -> int | None:
    """Return among how many members or councils the story has given a council reason to share its vote.

    None unless its teller has recorded a tally.
    """
    if (tier.above.council.id, story.vote) not in tier.council.head.tallies:
        return None
    if not tier.below:
        return len(story.lists[tier])
    return sum(
        one in story.votes or count_sharers(story, one) is not None or bool(_list_common(story, one))
        for one in tier.below
    )


def _list_common(story: ListStory, tier: Tier) -> list[str]:
    """List a commune's list that so many gave that it may be its lead or its decision."""
    given = Counter(frozenset(one) for one in story.lists[tier].values())
    return ["".join(one) for one, number in given.items() if number >= min(3, len(tier.people) // 2 + 1)]


def _find_tier(story: ListStory, name: str) -> Tier:
    return next(one for one in story.region.tiers if one.name == name)


def _is_above(passage: Passage) -> bool:
    """Return whether a passage is a federation's. `moot show` without a council chooses the vote's own."""
    return not passage.screen.startswith("member") or passage.screen.endswith(" ID")


def _check_numbers(story: ListStory, passage: Passage) -> Iterator[str]:
    claims = [(_find_tier(story, one["name"]), one) for one in _THEIRS.finditer(passage.words)]
    if passage.screen.startswith("member"):
        claims += [(story.home, one) for one in _OURS.finditer(passage.words)]
    for tier, found in claims:
        if (int(found["number"]), bool(found["tier"])) != (count_sharers(story, tier), bool(tier.below)):
            yield f"'{found[0]}', but the number of {tier.name} is {count_sharers(story, tier)}"


def _check_totals(story: ListStory, passage: Passage) -> Iterator[str]:
    for found in _TOTALS.finditer(passage.words):
        tier = _find_tier(story, found["name"])
        lists = [read_list(one[:1] if story.kind == "seats" else one) for one in story.lists[tier].values()]
        true = {name: sum(index in one for one in lists) for index, name in enumerate(OPTIONS)}
        shown = {name: int(number) for name, number in map(str.split, found["figures"].split(", "))}
        if not tier.below and shown != true:
            yield f"'{found[0]}', but its members gave {true}"


def _check_no_decision(story: ListStory, passage: Passage) -> Iterator[str]:
    for found in _MISNAMED.finditer(passage.words):
        if count_sharers(story, _find_tier(story, found["name"])) is not None:
            yield f"'{found[0]}', but its vote is shared"
    tiers = [one for one in story.origin.walk() if one is not story.origin]
    if all(count_sharers(story, one) is not None for one in tiers) and (found := _AS_IF_UNSHARED.search(passage.words)):
        yield f"'{found[0]}', but every vote is shared"


def _check_lists(story: ListStory, passage: Passage) -> Iterator[str]:
    """Check that nothing above names a list that only members gave, nor a commune's totals in an election."""
    if not _is_above(passage):
        return
    communes = [one for one in story.origin.list_communes() if count_sharers(story, one) is not None]
    public = [*story.cast_lists, *(one for tier in story.origin.list_communes() for one in _list_common(story, tier))]
    private = {frozenset(one) for tier in communes for one in story.lists[tier].values()} - set(map(frozenset, public))
    private.discard(frozenset(name[0] for name in _list_winners(story)))
    words = _NO_ANSWERS.sub("", passage.words)
    for letters in {one for tier in communes for one in story.lists[tier].values() if frozenset(one) in private}:
        if (data := f'"choice":{json.dumps(story.build_choice(letters))}'.replace(" ", "")) in words:
            yield f"it has {data}"
    for found in _PAIR.finditer(words):
        if frozenset(re.findall("[A-Z]", found[0])) in private and not _TIE.match(words, found.end()):
            yield f"it shows the list in '{words[max(0, found.start() - 80) : found.end()]}'"
    if story.kind == "election" and communes == story.origin.list_communes() and _ANY_TOTALS.search(words):
        yield "it shows a commune's totals in an election"


def _check_figures(story: ListStory, passage: Passage) -> Iterator[str]:
    """Check that votes are no fractions such as `37/12`, and not multiplied. Only money has three digits."""
    if story.kind != "budget" and "--json" not in passage.screen and (found := _HARD_FIGURE.search(passage.words)):
        yield f"'{found[0]}' is no number of votes"


def _list_winners(story: ListStory) -> list[str]:
    final = story.find_vote().final
    elected = [] if final is None else read_decision(final.record).get("result", {}).get("elected", [])
    return [OPTIONS[one] for one in elected if one < len(OPTIONS)]


def _check_winners(story: ListStory, passage: Passage) -> Iterator[str]:
    for found in _WINNERS.finditer(passage.words):
        if re.findall(_OPTION, found[1]) != _list_winners(story):
            yield f"'{found[0]}', but the certificate has {_list_winners(story)}"


def _find_silent_screens(story: ListStory, passages: Sequence[Passage]) -> Iterator[Fault]:
    """Yield the screens that leave out what won or, at home and above, that a vote was shared."""
    if not _list_winners(story):
        return
    way = [one for one in (story.home, story.district) if one is not story.origin]
    is_counted = all(count_sharers(story, one) is not None for one in way)
    wanted = [(f"member {one}", pattern) for one in _TELLING_THE_END for pattern in (_WINNERS, _OURS)[: 1 + is_counted]]
    if is_counted:
        wanted += [(one, _THEIRS) for one in ("delegate /b", "delegate /question", "delegate /decided/report")]
        wanted.append((f"above moot ballot show ID -c {story.origin.name}", _THEIRS))
    for screen, pattern in wanted:
        shown = [one.words for one in passages if one.screen == screen]
        if not any(map(pattern.search, shown)):
            yield Fault("told", screen, f"it lacks '{pattern.pattern}'. It reads: {[one[:400] for one in shown]}")


_CLAUSES: Final[dict[str, Callable[[ListStory, Passage], Iterator[str]]]] = {
    "shared": _check_numbers,
    "totals": _check_totals,
    "no decision": _check_no_decision,
    "lists": _check_lists,
    "figures": _check_figures,
    "winners": _check_winners,
}


def find_list_faults(story: ListStory, passages: Sequence[Passage]) -> list[Fault]:
    faults = [
        Fault(clause, passage.screen, f"{detail}. It reads: {passage.words[:1500]}")
        for clause, check in _CLAUSES.items()
        for passage in passages
        for detail in check(story, passage)
    ]
    return [*faults, *_find_silent_screens(story, passages)]
