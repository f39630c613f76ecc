"""Tests of a feature that fails: it breaks no page, the other features still work, and the fault is counted."""

import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from folkmoot.support.hook_registry import ListHook
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.motions.motion_status import describe_motion_status
from folkmoot.views.messages.overview import describe_decision, describe_news, describe_pending_item
from folkmoot.views.pending import inbox, registry
from folkmoot.views.queries import news
from folkmoot.views.queries.motions import decisions
from folkmoot.views.queries.news import list_news
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.hooks import AnswerForm
from folkmoot_protocol.ids import format_operation_id
from tests.life.stories import commune_after
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio
BROKEN = "folkmoot.features.meeting.pending"


def fail(*_: Any) -> Iterator[Any]:
    raise ValueError("year 10000 is out of range")
    yield


def pop_fault_count(hall: PageClient) -> int:
    """Return the number of faults in features since the last call."""
    return hall.node.arrival_counts.faults.counts.pop("features", 0)


async def test_other_features_open_items_are_listed_when_one_feature_fails(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    c = commune_after("Ada propose; Ada office Ben; Ada call_us; Ada pay; Ben yes 4")
    whole = registry.load_features()
    broken = whole[BROKEN]._replace(list_items=fail, list_responsibilities=fail, list_debts=fail)
    monkeypatch.setattr(registry, "load_features", lambda: {**whole, BROKEN: broken})
    async with open_pages(tmp_path, c.world) as hall:
        service = hall.node.service
        council = service.councils[c.council.id]
        assert registry.list_pending_items(service, council)
        assert [*registry.list_debts(service, council)]
        assert [*registry.list_responsibilities(service, council)]
        assert pop_fault_count(hall) == 3
        assert "Now" in await hall.page(c.people["Cyd"].person)
        assert pop_fault_count(hall) > 0


async def test_pages_open_when_a_part_of_them_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    c = commune_after("Ada propose; Ada call_us")
    for hook in vars(hooks).values():
        if isinstance(hook, ListHook) and hook.part == "pages":
            monkeypatch.setattr(hook, "by_module", dict.fromkeys(hook.by_module, fail))
    async with open_pages(tmp_path, c.world) as hall:
        for path in ("", "/decided", "/us", "/us?show=roles", "/new", "/begin", "/away", "/rules"):
            await hall.page(c.people["Cyd"].person, path)
            assert pop_fault_count(hall) > 0


async def test_item_has_a_link_when_the_template_with_its_buttons_fails(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    c = commune_after("Ada wonder")
    monkeypatch.setattr(hooks.build_answer_form, "by_module", {BROKEN: lambda *_: AnswerForm("quick_answer.html", {})})
    async with open_pages(tmp_path, c.world) as hall:
        assert re.search(r'class="do" href="[^"]*/quick/', await hall.page(c.people["Cyd"].person))
        assert pop_fault_count(hall) == 1


async def test_pages_open_when_a_hook_for_one_item_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    c = commune_after("Ada propose; Ada pay; Ada wonder; Ben remark 3")
    called = set[str]()

    def fail_as(name: str, *_: Any) -> None:
        called.add(name)
        raise ValueError(name)

    for hook in (operation_hooks.find_page_path, hooks.show_entry, hooks.prefill_form, hooks.build_answer_form):
        monkeypatch.setattr(hook, "by_module", dict.fromkeys(hook.by_module, partial(fail_as, hook.name)))
    question = next(id for id in c.council.dag.ids if id in c.council.quick.operations)
    entry = next(id for id in c.council.dag.ids if c.council.book.entry(id) is not None)
    async with open_pages(tmp_path, c.world) as hall:
        for path in ("", "/us", f"/new?quick={format_operation_id(question)}"):
            await hall.page(c.people["Ada"].person, path)
        assert (await hall.asks(c.people["Ada"].person, f"/w/{format_operation_id(entry)}"))[0] == 403
        assert called == {"find_page_path", "show_entry", "prefill_form", "build_answer_form"}
        assert pop_fault_count(hall) >= len(called)


async def test_other_decisions_are_listed_when_one_cannot_be_described(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    c = commune_after("Ada propose; Ben agree 1; Cyd agree 1; Ada office Ben; Ben agree 4; Cyd agree 4")
    describe = decisions.describe_effect

    def describe_some(service: Any, council: Any, names: Any, effect: Any) -> str:
        return next(fail()) if effect["kind"] == "office" else describe(service, council, names, effect)

    monkeypatch.setattr(decisions, "describe_effect", describe_some)
    async with open_pages(tmp_path, c.world) as hall:
        found = decisions.list_decisions(hall.node.service, hall.node.service.councils[c.council.id])
        assert [one.kind for one in found] == ["adopt"]
        assert pop_fault_count(hall) == 1
        await hall.page(c.people["Ben"].person, "/decided")
        assert pop_fault_count(hall) > 0


@pytest.mark.slow
@pytest.mark.parametrize(
    "describe",
    [
        describe_ballot_status,
        describe_decision,
        describe_motion_status,
        describe_news,
        describe_pending_item,
        describe_proposal_status,
    ],
    ids=lambda describe: describe.__name__,
)
async def test_lists_open_when_a_line_in_them_fails(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, describe: Any
) -> None:
    def raise_fault(*_: Any, **__: Any) -> None:
        raise ValueError("year 10000 is out of range")

    c = commune_after("Ada propose; Ben agree 1; Cyd agree 1; Ada propose; Ada office Ben; Ada ask; Cyd remark 4")
    c.world.say(c.people["Cyd"].person, "talk.open", {"title": 0}, texts=("Slugs, @Ada?",))
    monkeypatch.setattr(describe, "__code__", raise_fault.__code__)  # reaches every module that imports it
    async with open_pages(tmp_path, c.world) as hall:
        for path in ("", "/proposals", "/decided"):
            for who in ("Ada", "Cyd"):
                await hall.page(c.people[who].person, path)
        assert pop_fault_count(hall) > 0


async def test_other_inbox_items_are_listed_when_one_cannot_be_described(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    c = commune_after("Ada propose; Ada office Ben")
    build = inbox._build_inbox_item

    def build_some(*args: Any) -> Any:
        return next(fail()) if args[3].kind == "motion" else build(*args)

    monkeypatch.setattr(inbox, "_build_inbox_item", build_some)
    async with open_pages(tmp_path, c.world) as hall:
        service = hall.node.service
        found = inbox.list_inbox_items(service, service.councils[c.council.id], c.member("Cyd"))
        assert [one.kind for one in found] == ["proposal"]
        assert pop_fault_count(hall) == 1


async def test_news_are_listed_without_the_part_that_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    c = commune_after("Ada propose; Cyd remark 1")
    monkeypatch.setattr(news, "_list_new_members", fail)
    async with open_pages(tmp_path, c.world) as hall:
        found = list_news(hall.node.service, hall.node.service.councils[c.council.id], c.member("Ada"), 0)
        assert [one.kind for one in found] == ["answered"]
        assert pop_fault_count(hall) == 1
