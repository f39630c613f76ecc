"""Tests that the teller and other members go on while the node builds a long page or an upload's preview."""

import pytest
import trio

from folkmoot.support.long_work import offload, run_steps
from folkmoot.web.formatted_text import render_member_text
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import World
from tests.support.harness.step_counter import count_instructions, count_longest_turn
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_requests import ADA

pytestmark = pytest.mark.trio

_STEPS_PER_ROW = 250
"""Enough for a few plain passes over an upload. Matching and describing a row takes thousands."""


@pytest.mark.slow
async def test_long_texts_and_uploads_hardly_lengthen_the_longest_wait(tmp_path):
    world = World(named=True)
    text = "See *the mill* " * 100
    paths = {}
    for size in (1, 30):
        proposal = world.proposal(ADA, f"Plan {size}")
        for _ in range(3):
            world.say(
                ADA, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Mill " * 3 + text * size,)
            )
        paths[size] = f"/p/{format_operation_id(proposal)}"
    with count_instructions() as one_text:
        render_member_text(text)

    async with open_pages(tmp_path, world) as pages:

        async def read_comments(size):
            assert (await pages.page(ADA, paths[size])).count("<em>") >= 300 * min(size, 6)

        async def paste_text(size):
            _, html = await pages.post(ADA, "/preview", {"title": "Plan", "text": text * size})
            assert html.count(b"<em>") == 100 * size

        async def upload_statement(size):
            rows = "".join(f"2025-05-13,{(-1) ** row * (10 + row)}.50,Payer {row},Rent\n" for row in range(size))
            _, preview = await pages.press(
                ADA, "/year/bank", encode([f"Date,Amount,Name,Purpose\n{rows}".encode(), "EUR", "bank"])
            )
            assert len(preview["asked"]) == size

        async def upload_debts(size):
            names = [f"Guest {number}" for number in range(size)]
            shares = ",".join(f"{(-1) ** number * (number // 2 + 1)}.00" for number in range(size))
            table = f"Date,Description,Category,Cost,Currency,{','.join(names)}\n2025-01-01,Food,General,10.00,EUR,{shares}\n"
            status, _ = await pages.press(
                ADA, "/before/money", encode([table.encode(), "EUR", [], dict.fromkeys(names, "")])
            )
            assert status == 200

        async def measure(request, size):
            with count_longest_turn() as longest:
                await request(size)
            return longest.steps

        for request in (read_comments, paste_text):
            await request(30)  # Loads the templates.
            assert await measure(request, 30) < await measure(request, 1) + one_text.steps, request.__name__
        for request, small, large in ((upload_statement, 100, 600), (upload_debts, 2, 40)):
            await request(2)
            # A turn of the node's own tasks can fall into one measurement.
            longest = min(await measure(request, large), await measure(request, large))
            growth = longest - await measure(request, small)
            assert growth < _STEPS_PER_ROW * (large - small), request.__name__


async def test_steps_start_again_if_the_state_changes_between_them():
    state = [1]

    def read_twice():
        first = state[0]
        doubled = yield from offload(lambda: 2 * first)
        yield None
        return doubled, state[0]

    async def change():
        state[0] = 5

    async with trio.open_nursery() as nursery:
        nursery.start_soon(change)
        assert await run_steps(read_twice, lambda: state[0]) == (10, 5)
