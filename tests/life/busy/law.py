"""The law `way out`: those who remain can decide by what the pages offer, or the pages say why not, and offer to
continue.

The verdict comes from a real attempt by everyone who remains. It must not come from the product's margins.
"""

from typing import Final

from tests.life.busy import presses
from tests.life.busy.councils import BusyCommune, BusyFederation
from tests.life.busy.phones import Phones, list_forms, list_links, sign_motion
from tests.life.page_elements import Element
from tests.support.councils.real_charters import DAY

__all__ = ["check_council", "check_federation"]

_ATTEMPTS: Final = 4
"""How often a federation tries, two months apart. Pages cannot know of a silence before questions go unanswered."""


async def check_council(phones: Phones, commune: BusyCommune) -> None:
    """Let all who remain try to change the rules and to tidy the roll, and compare the outcome with the pages.

    No one may have moved away within the last year, since pages cannot know that yet.
    """
    await presses.finish_removals(phones, commune)
    path, gone, size = f"/c/{commune.id}/margin", commune.list_gone(), len(commune.council.head.members)
    text = await presses.decide_text(phones, commune, commune.remaining)
    spare = await presses.change_rules(phones, commune)
    now, page = [await phones.read(commune, commune.remaining[-1], one) for one in ("", path)]
    ticked = await presses.tidy(phones, commune, commune.remaining)
    assert not ticked or commune.list_gone() != gone, "the pages offer a removal that cannot pass"
    if spare is not None:
        assert _read_verdict(page) == "Yes", "the pages give up on a council that decides"
        if gone and 10 * spare <= size:
            assert path in list_links(now), "Now does not warn of a narrow margin"
            phones.note(commune, "is warned in time")
        assert gone or path not in list_links(now), "Now warns although everyone takes part"
        phones.note(commune, "ending: the council decides")
        return
    sign_motion(commune, commune.remaining, {"kind": "remove", "membership": gone[0]}, gone[0])
    phones.wait()
    assert commune.list_gone() == gone, "the pages hide a way out"
    adopts = commune.council.head.is_version_in_force(text)
    assert path in list_links(now), "Now does not warn of a dead end"
    assert _read_verdict(page) == ("Partly" if adopts else "No"), "the pages misjudge a dead end"
    assert f"{len(commune.remaining)} took part" in " ".join(page.read()), "the pages do not say why"
    await _check_offer(phones, commune, page, "foundSuccessor")
    phones.note(commune, "ending: the council only adopts texts" if adopts else "ending: the council is locked")


async def check_federation(phones: Phones, valley: BusyFederation) -> None:
    """Let all who remain try to repair a federation and to decide a text, and compare the outcome with the pages."""
    has_decided = await _try_to_decide(phones, valley)
    missing = [one.name for one in valley.communes if valley.needs_suspension(one) or valley.is_unheard(one)]
    for commune in valley.list_awake():
        who, path = commune.remaining[-1], f"/c/{commune.id}/federation/{valley.id}/margin"
        page = await phones.read(commune, who, path)
        if has_decided:
            assert _read_verdict(page) == "Yes", "the pages give up on a federation that decides"
            break
        assert _read_verdict(page) == "No", "the pages misjudge a dead end"
        assert path in list_links(await phones.read(commune, who)), "Now does not warn of a dead end"
        reason = " ".join(page.select("#margin")[0].select("li")[0].read())
        assert any(name in reason for name in missing), "the pages do not say why"
        await _check_offer(phones, commune, page, "foundAbove")
    if not has_decided:
        # While its delegate takes part, a commune that cannot answer looks like one that votes no.
        if any(valley.needs_suspension(one) and valley.find_delegate(one) for one in valley.communes):
            phones.note(valley, "its lock looks like dissent")
        elif not any(map(valley.needs_suspension, valley.communes)):  # The silent could come back, so buttons stay.
            assert not await presses.repair_seats(phones, valley), "the pages offer a repair that cannot pass"
        assert not await presses.force_repairs(phones, valley), "the pages hide a way out"
    phones.note(valley, "ending: the federation decides" if has_decided else "ending: the federation is locked")


async def _try_to_decide(phones: Phones, valley: BusyFederation) -> bool:
    for attempt in range(_ATTEMPTS):
        phones.wait(14 * DAY)
        for commune in valley.list_awake():
            await presses.tidy(phones, commune, commune.remaining)
        await presses.fill_mandates(phones, valley, presses.EVERYONE)
        if attempt in (0, _ATTEMPTS - 1):
            await presses.repair_seats(phones, valley)
        if await presses.decide_federal_text(phones, valley, presses.EVERYONE):
            return True
        phones.wait(40 * DAY)
    return False


def _read_verdict(page: Element) -> str:
    """Return a page's answer to "Can we still decide?"."""
    return " ".join(line for figure in page.select(".figure") for line in figure.read())


async def _check_offer(phones: Phones, commune: BusyCommune, page: Element, action: str) -> None:
    """Check that a page links to the form that founds a successor. action: the form's function in the scripts."""
    targets = [
        await phones.read(commune, commune.remaining[-1], link) for link in list_links(page) if "/continue" in link
    ]
    assert any(list_forms(target, action) for target in targets), "the pages do not offer to continue"
