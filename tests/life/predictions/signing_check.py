"""Let Ben read a proposal and say yes if he is offered that. Then compare what he read with the council's state."""

from collections.abc import Iterator
from pathlib import Path

import trio

from folkmoot_protocol.council.units import MINUTES
from tests.life.predictions import signing_law
from tests.life.predictions.claims import Claim
from tests.life.predictions.law import Fault
from tests.life.predictions.proposals import DEBTS, LIMIT, NAMES, WAYS, Proposal, found_commune
from tests.support.councils.account_entries import account_balances
from tests.support.councils.small_councils import wire
from tests.support.federations.delegate_federations import read_part
from tests.support.pages.page_client import open_pages
from tests.support.pages.signing_scenes import BEN, Commune, press_agree, type_command


def check_signing(story: str, folder: Path) -> Iterator[Fault]:
    """Play a story whose name is `way / subject / place`, where the place is `page` or `terminal`."""
    way, subject, place = story.split(" / ")
    us = found_commune()
    proposal = WAYS[way](us, subject)
    world = proposal.deciding
    earlier = next(iter(world.council.head.mandates.values()), None)
    claim = Claim(place, _read_and_agree(us, proposal, place, folder))
    (proposal.finish or us.epoch)()
    mandate = next(iter(world.council.head.mandates.values()), None)
    if subject in DEBTS and us.council.book.periods():
        balances = {unit: account_balances(us, *us.people, unit=unit) for unit in ("EUR", MINUTES)}
        yield from signing_law.judge_amounts(claim, balances)
    elif mandate != earlier:
        yield from signing_law.judge_people(claim, [NAMES[person] for person, _ in mandate.delegates])
        yield from signing_law.judge_term(claim, world.clock, mandate.until, LIMIT)
        if earlier is not None and earlier.until > world.clock:
            yield from signing_law.judge_replaced(claim, NAMES[earlier.delegates[0][0]])
    elif way != "motion" or subject == "honest":
        yield Fault("undecided", place, claim.words)


def _read_and_agree(us: Commune, proposal: Proposal, place: str, folder: Path) -> str:
    if place == "terminal":
        return type_command(folder, us, "vote", proposal.id, proposal.answer, others=[us.parent])[0]
    path = f"/{proposal.page}/{proposal.id}"
    if proposal.finish is None:
        return press_agree(folder, us, path)[0]
    return trio.run(_read_with_parent, us, path, folder)


async def _read_with_parent(us: Commune, path: str, folder: Path) -> str:
    async with open_pages(folder, us) as pages:
        await pages.node.service.submit([wire(one) for one in us.parent.said])
        return read_part(await pages.page(BEN, path))
