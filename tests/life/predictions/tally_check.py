"""The law for shared votes. It knows only the words on a member's page, what people pressed, and what was counted."""

import re
from collections import Counter
from fractions import Fraction

from folkmoot.engine.councils.submission_result import Accepted, AlreadyStored
from folkmoot_protocol.ids import format_operation_id
from tests.life.predictions.law import Fault
from tests.life.predictions.pages import build_claims, fetch_page, find_parts
from tests.support.councils.real_charters import HOUR
from tests.support.councils.small_councils import wire
from tests.support.federations.tallies import Tree, found_commune, found_federation
from tests.support.pages.page_client import open_pages

SIZE = 19
"""A sixth of these members are more than the three who are always needed."""
_QUESTION = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}
_DELEGATES_LIST = (3,)
_MINUTE = 60_000
_SHARING = re.compile(
    r"If at least (\d+) of us answer by [^⟦]*⟦(\d+)⟧[^,]*, our vote in \w+ is shared equally among our answers\. "
    r"Otherwise .+? decides\."
)
_WHOLE = "If more than half of us give the same answer, it gets our whole vote."
_SHARED = re.compile(r"Our vote was shared among (\d+) answers")


def _predict(page, pressed):
    """Return each list's share of the commune's vote, as a page makes its reader expect it."""
    sentence = _SHARING.search(page)
    given = Counter(pressed)
    best, number = given.most_common(1)[0]
    if _WHOLE in page and 2 * number > SIZE:
        return {best: 1}
    if sentence is None or len(pressed) < int(sentence[1]):
        return {_DELEGATES_LIST: 1}
    return {choice: Fraction(count, len(pressed)) for choice, count in given.items()}


class _Story:
    """Mill answers a vote of Valley. With `tiers` of 3, it is the only commune of a district in between."""

    def __init__(self, tiers, rules):
        top = found_federation("Valley", **rules)
        parent = found_federation("District", top) if tiers == 3 else top
        self.mill = found_commune("Mill", parent, SIZE)
        self.seat = self.mill if parent is top else parent
        self.barn = found_commune("Barn", top, 3)
        self.tree = Tree(top)
        self.ballot = self.tree.ask(_QUESTION)
        self.tree.cast(self.barn, [0])
        if parent is top:
            self.tree.cast(self.mill, list(_DELEGATES_LIST))
        else:
            self.mill.answer_above(self.ballot, list(_DELEGATES_LIST))

    async def read(self, node, path):
        """Return what a member of Mill who never answers reads about the question on a page."""
        for tier in self.tree.tiers:
            outcomes = await node.node.service.submit([wire(one) for one in tier.world.said])
            assert all(isinstance(one, Accepted | AlreadyStored) for one in outcomes), outcomes
        address = f"/c/{format_operation_id(self.mill.id)}{path}"
        page = await fetch_page(node, self.mill.people[-1], address)
        return build_claims(find_parts(page, address, "?"), address)[0]

    def pass_time(self, until):
        self.tree.go_to(max(until, self.tree.now))
        self.tree.work()


async def check_tally(folder, answers, tiers=2, **rules):
    """Return the faults of one story, in which members answer in the last minute that their page names.

    answers: the options that each of them ticks, such as `0 01 2`. rules: those of Valley.
    """
    pressed = [tuple(map(int, one)) for one in answers.split()]
    story = _Story(tiers, rules)
    tree = story.tree
    question = f"/question/{format_operation_id(story.ballot)}"
    faults = []
    async with open_pages(folder, story.mill.world) as node:
        promise = (await story.read(node, question)).words
        sentence = _SHARING.search(promise)
        end = tree.now + HOUR if sentence is None else int(sentence[2])
        story.pass_time(end - _MINUTE)
        for place, choice in enumerate(pressed, 1):
            story.mill.answer(place, story.ballot, list(choice))
            tree.work()
        story.pass_time(end + 10 * _MINUTE)
        expected = _predict(promise, pressed)
        is_shared = len(expected) > 1
        if is_shared:
            if (closed := await story.read(node, question)).has_form:
                faults.append(Fault("closing", question, closed.words))
            story.mill.answer(SIZE - 2, story.ballot, [1, 2, 3])  # A program can still sign one.
        tree.count()
        outcome = (await story.read(node, "/decided")).words
    counted = {tuple(choice): share for share, choice in tree.find_shares(story.seat)}
    if counted != expected or (sentence is None) != ("only advice" in promise):
        faults.append(Fault("shared", question, f"{counted} was counted after: {promise}"))
    if _SHARED.findall(outcome) != [str(len(pressed))] * is_shared or (sentence is None) != ("only advice" in outcome):
        faults.append(Fault("shared", "/decided", outcome))
    return faults
