"""Tests of the texts on an assembly's agenda: the chair chooses the version, and everyone reads that one."""

import re
from pathlib import Path

import pytest

from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.support.assemblies.assembly_pages import build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text
from tests.vectors.council_histories import cast_in_ballot, decide

pytestmark = pytest.mark.trio


def begin(*, is_changeable: bool) -> tuple[AssemblyCouncil, bytes, bytes]:
    """Return a council whose assembly has begun, the call, and Ben's text on its agenda."""
    us = AssemblyCouncil("coop-at")
    text = us.world.proposal(BEN, "Dues", "Everyone pays 50 euros.")
    call = us.call(("The dues", "ordinary", text, None, is_changeable))
    us.reach(call)
    return us, call, text


def amend(us: AssemblyCouncil, who: Person, text: bytes, words: str, base: bytes | None = None) -> bytes:
    body = {"proposal": text, "replaces": base or text, "text": 0}
    return us.world.say(who, "proposal.amend", body, (base or text,), texts=(words,))


def finish(us: AssemblyCouncil, vote: bytes, choice: str) -> None:
    for who in (ADA, BEN, CYD):
        cast_in_ballot(us.world, vote, who, choice)
    us.wait(3 * MINUTE)


async def list_choices(hall: PageClient, call: bytes) -> dict[bytes, bool]:
    """Map each version that the chair is offered to whether it is preselected."""
    await hall.hears()
    page = await hall.page(ADA, build_assembly_path(call))
    found = re.findall(r'name="version0" value="(\w+)" data-round="\d+"( checked)?', page)
    return {parse_operation_id(id): bool(checked) for id, checked in found}


async def test_agenda_and_vote_keep_the_announced_text_when_its_author_changes_it(tmp_path: Path) -> None:
    us, call, text = begin(is_changeable=False)
    cheaper = amend(us, BEN, text, "Everyone pays 5 euros.")
    vote = us.open(call, 0)
    async with open_pages(tmp_path, us.world) as hall:
        for address in (build_assembly_path(call), f"/b/{format_operation_id(vote)}"):
            page = (await hall.page(CYD, address)).split('id="talk"')[0]
            assert "Everyone pays 50 euros." in page
            assert "Everyone pays 5 euros." not in page
            assert set(re.findall(r'/p/\w+\?text=(\w+)"', page)) == {format_operation_id(text)}
        asked = {"items": [0], "versions": {"0": format_operation_id(cheaper)}}
        status, refusal = await hall.press(ADA, f"{build_assembly_path(call)}/openings", asked)
        assert (status >= 400, refusal["rule"]) == (True, "item-effect")


async def test_chair_puts_one_version_after_another_to_the_vote_until_one_is_adopted(tmp_path: Path) -> None:
    us, call, text = begin(is_changeable=True)
    free, dear = amend(us, DOV, text, "Everyone pays 0 euros."), amend(us, CYD, text, "Everyone pays 60 euros.")
    address = build_assembly_path(call)
    async with open_pages(tmp_path, us.world) as hall:
        assert await list_choices(hall, call) == {text: True, free: False, dear: False}
        for versions, drafted in (({}, text), ({"0": format_operation_id(free)}, free)):
            _, (draft,) = await hall.press(ADA, f"{address}/openings", {"items": [0], "versions": versions})
            assert decode(bytes.fromhex(draft["body"]), 1 << 16)["effect"]["version"] == drafted
        finish(us, us.open(call, 0), "no")
        assert await list_choices(hall, call) == {free: False, dear: False}

        vote = us.open(call, 0, version=dear)
        assert await list_choices(hall, call) == {}
        page = await hall.page(DOV, address)
        assert f'data-ballots="{format_operation_id(vote)}"' in page
        assert re.search(r"<del>50\s*</del>.*?<ins>60\s*</ins>", page)
        assert re.search("Text by Cyd.*This is not the text in the invitation", plain_page_text(page))
        assert "Text by Cyd" in await hall.page(DOV, f"{address}/wall")
        finish(us, vote, "yes")
        assert await list_choices(hall, call) == {}
        assert "All items have been decided." in await hall.page(ADA, address)
        for path in ("minutes", "sheet"):
            page = await hall.page(DOV, f"{address}/{path}")
            assert re.search("An earlier vote: Text by Ben.*Rejected.*Approved.*Text by Cyd", plain_page_text(page))
            assert "Everyone pays 60 euros." in page
            assert f"?text={format_operation_id(dear)}" in page


async def test_announced_text_is_still_offered_after_an_amendment_fails(tmp_path: Path) -> None:
    us, call, text = begin(is_changeable=True)
    finish(us, us.open(call, 0, version=amend(us, DOV, text, "No one pays.")), "no")
    async with open_pages(tmp_path, us.world) as hall:
        assert await list_choices(hall, call) == {text: True}
        finish(us, us.open(call, 0), "no")
        await hall.hears()
        assert "All items have been decided." in await hall.page(ADA, build_assembly_path(call))


async def test_many_versions_by_one_member_do_not_crowd_out_another(tmp_path: Path) -> None:
    us, call, text = begin(is_changeable=True)
    honest, heads = amend(us, CYD, text, "Everyone pays 60 euros."), tuple(us.world.council.heads())
    for amount in range(25):
        body = {"proposal": text, "replaces": text, "text": 0}
        us.world.say(DOV, "proposal.amend", body, deps=(text, *heads), texts=(f"Dov gets {amount} euros.",))
    async with open_pages(tmp_path, us.world) as hall:
        choices = await list_choices(hall, call)
        assert len(choices) == 20
        assert {text, honest} <= choices.keys()


async def test_a_change_to_a_decided_text_can_be_put_on_an_agenda(tmp_path: Path) -> None:
    us, call, text = begin(is_changeable=True)
    dear = amend(us, CYD, text, "Everyone pays 60 euros.")
    finish(us, us.open(call, 0, version=dear), "yes")
    later = amend(us, DOV, text, "Everyone pays 70 euros.", dear)
    async with open_pages(tmp_path, us.world) as hall:
        for id, chosen, author in ((later, later, "Dov"), (text, dear, "Cyd")):
            page = await hall.page(ADA, f"/assembly/new?text={format_operation_id(id)}")
            assert f'value="{format_operation_id(chosen)}" data-text selected>The text “Dues” by {author}' in page


async def test_invitation_phones_and_wall_show_how_an_item_changes_the_text_in_force(tmp_path: Path) -> None:
    us = AssemblyCouncil("coop-at")
    text = us.world.proposal(BEN, "Dues", "Everyone pays 50 euros.")
    decide(us.world, [ADA, BEN, CYD, DOV], {"kind": "adopt", "proposal": text, "version": text}, (text,))
    us.world.epoch()
    call = us.call(("Nothing changes", "ordinary", amend(us, CYD, text, "Everyone pays 60 euros."), None, False))
    address = build_assembly_path(call)
    async with open_pages(tmp_path, us.world) as hall:
        pages = [await hall.page(DOV, address)]
        us.reach(call)
        us.open(call, 0)
        await hall.hears()
        pages += [(await hall.page(DOV, address)).split("<fieldset")[0], await hall.page(DOV, f"{address}/wall")]
        assert [re.findall(r"<(?:del|ins)>(\d+)", page) for page in pages] == [["50", "60"]] * 3
