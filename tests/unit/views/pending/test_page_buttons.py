"""Tests: a page offers exactly the actions that `node/folkmoot/views/pending/` and the features declare: to do
something, and to withdraw it.
"""

from collections import defaultdict, deque
from collections.abc import Hashable, Mapping, Set
from pathlib import Path
from typing import Final, NamedTuple

import pytest

from folkmoot.features.meeting.queries import get_stage
from folkmoot.views.pending.registry import get_member_actions, load_features, load_item_kinds
from folkmoot.views.pending.registry import list_pending_items as all_open
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import Commune
from tests.life.feature_registry import USUAL
from tests.life.stories import Start, _do, parse_steps
from tests.support.councils.small_councils import wire
from tests.support.harness.repetitions import repetitions
from tests.support.pages.meeting_gestures import press_gesture
from tests.support.pages.page_buttons import find_buttons, find_links, signs
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

WEEK: Final = (
    "Ada propose; Ben agree 1; Cyd refuse 1; Ada ask; Ben vote 4; Ada offer; Ben join 6; Ada pay; Ben no 8; Ada help_ Ben; "
    "Cyd help_all; Ben buy; Ben wonder; Cyd reply 13; Cyd invite; Ada agree 15; Dov rules - 1; Ada task; Ada list_; Ben ask_text 1; "
    # Two of them change a text at once.
    "Cyd propose; Dov part; Ada agree 21; Ada change 21; Dov change 21; Dov meet; "
    "Ada remove Dov; Ada offer; Ben join 28; Ada send 28; Ben help_all; Ada no 31; Ada office Ben; Cyd call_us; "
    # Two of them propose the same motion.
    "Cyd office Ben"
)
"""What simulated members do in a week, with nothing settled at its end. A number refers to an earlier action."""
ACTIVITY_PAGES: Final = ("/money", "/till", "/year", "/hours", "/orders", "/rota", "/meet", "/signup")
"""Pages about activities, which the page "Us" or the button "New" leads to."""
UNDECLARED_KINDS: Final = {
    "book.receipt", "comment.write", "device.enrol", "device.revoke", "proposal.suggest", "talk.about", "talk.draft", "talk.edit", "talk.erase", "talk.names", "talk.pass", "talk.rule", "talk.summary", "talk.touch",
}  # fmt: skip
"""Operations that anyone can write about anything, and withdraw, and keys for printed letters.
They answer no question.
"""
DOWNLOAD_SUFFIXES: Final = (".csv", ".xlsx", "/proof")


class _PageActions(NamedTuple):
    """The actions on a member's pages. `offered`: each kind of operation with its subject.

    `pressed`: each button with the things that it names.
    """

    offered: Set[tuple[str, str]]
    pressed: list[tuple[str, str, frozenset[str]]]


def _list_start_pages(ids: Set[str], hall: PageClient, c: Commune) -> list[str]:
    """Return the pages where the crawl starts: the main pages, each activity's page, and those of the pending items.

    ids: the ids of the pending items.
    """
    asked = [
        (one.id, load_item_kinds()[ask.kind].page)
        for one in all_open(hall.node.service, c.council)
        for ask in one.requests
    ]
    pages = {page.format(id=id).partition("#")[0] for id, page in asked if id in ids and page}
    return ["", "/us", "/proposals", "/decided", *ACTIVITY_PAGES, *(f"/{one}" for one in sorted(pages))]


async def _crawl_pages(hall: PageClient, c: Commune, name: str, ids: Set[str]) -> _PageActions:
    who, path = c.people[name], f"/c/{format_operation_id(c.council.id)}"
    todo, done, offered = deque(_list_start_pages(ids, hall, c)), set[str](), set[tuple[str, str]]()
    pressed = list[tuple[str, str, frozenset[str]]]()
    for one in c.council.meetings.all():
        if get_stage(one, c.world.clock) == "on":  # the leader ends it, and anyone can lead
            address = f"/meet/{format_operation_id(one.id)}/live"
            assert (await press_gesture(hall, who.person, address, {"does": "lead"}, device=who.device))[0] == 200
    while todo:
        if (at := todo.popleft()) in done:
            continue
        done.add(at)
        html = await hall.page(who.person, at, device=who.device)
        todo += [
            one
            for one in find_links(html, path)
            if any(id in one for id in ids) and not one.endswith(DOWNLOAD_SUFFIXES)
        ]
        for button in find_buttons(html, at):
            kinds = signs()[button.act]
            offered |= {(kind, id) for kind in kinds for id in button.about | button.page}
            if button.act != "askNoMore":  # Anyone may ask to cancel a vote, which answers no question.
                pressed += [(button.act, id, kinds) for id in button.about & ids if kinds - UNDECLARED_KINDS]
    return _PageActions(offered, pressed)


def _load_undo_kinds() -> Mapping[str, set[str]]:
    undo_kinds = defaultdict[str, set[str]](set)
    for feature in load_features().values():
        for action, undo in feature.undo_operations.items():
            undo_kinds[action].add(undo)
    return undo_kinds


async def _check(home: Path, c: Commune, *names: str) -> None:
    undoes = _load_undo_kinds()
    async with open_pages(home, c.world) as hall:
        if c.valley is not None:
            await hall.node.service.submit([wire(one) for one in c.valley.world.said])
        ids = {one.id for one in all_open(hall.node.service, c.council)}
        for name in names:
            seen = await _crawl_pages(hall, c, name, ids)
            declared = {id: get_member_actions(hall.node.service, c.council, id, c.member(name) or b"") for id in ids}
            for act, id, kinds in seen.pressed:
                actions = declared[id]
                assert kinds & actions.allowed.union(*(undoes[deed] for deed in actions.undoable)), (
                    name,
                    act,
                    "is not declared",
                )
            for id, actions in declared.items():
                assert {deed for deed in actions.allowed if (deed, id) not in seen.offered} == set(), (
                    name,
                    "finds no button",
                )
                missing = {
                    deed for deed in actions.undoable if not any((back, id) in seen.offered for back in undoes[deed])
                }
                assert missing == set(), (name, "finds no button that takes it back")


@pytest.mark.slow
async def test_buttons_match_the_declared_actions(tmp_path: Path) -> None:
    c = Start(4).begin()
    assert [step for step in parse_steps(WEEK) if not _do(c, step)] == []
    await _check(tmp_path / "home", c, "Ada", "Ben", "Cyd")


def _list_situations(c: Commune, name: str) -> set[Hashable]:
    """Return what each pending item asks for, together with what a member can do about it and can undo."""
    situations = set[Hashable]()
    for item in all_open(c.shelf, c.council):
        actions = get_member_actions(c.shelf, c.council, item.id, c.member(name) or b"")
        requests = frozenset(one.kind for one in item.requests)
        situations.add((requests, frozenset(actions.allowed), frozenset(actions.undoable)))
    return situations


@pytest.mark.long
async def test_buttons_match_the_declared_actions_before_the_end_of_each_story(tmp_path: Path) -> None:
    """A member's pages are read only if she is in a situation that no earlier story had."""
    seen = set[Hashable]()
    for number, story in enumerate(USUAL):
        c = Start(4, above=True).begin()
        steps = parse_steps(story)
        for step in steps[:-1] or steps:
            _do(c, step)
        readers = []
        for name in c.here()[:2]:
            if new := _list_situations(c, name) - seen:
                seen |= new
                readers.append(name)
        if readers:
            print(story)  # noqa: T201  # pytest shows this after a failure.
            await _check(tmp_path / str(number), c, *readers)
    assert len(seen) > 60


@pytest.mark.parametrize("story", repetitions([one for start in range(8) for one in USUAL[start::8]], quick=0, long=1))
async def test_buttons_match_the_declared_actions_after_each_step(tmp_path: Path, story: str) -> None:
    c = Start(4, above=True).begin()
    for number, step in enumerate(parse_steps(story)):
        _do(c, step)
        await _check(tmp_path / str(number), c, *c.here()[:2])
