"""Reading passes for the delegate of `towers.build_tower`."""

from functools import partial

from folkmoot.support.reading_pass import create_pass
from folkmoot.testing import settled
from folkmoot.views.queries.federation.reading_passes import list_readings
from folkmoot_protocol.keys import derive_public_key, sign
from tests.support.federations.towers import DAY


def sign_with(seed, council, node, issued, until=None):
    until = issued + 300 * DAY if until is None else until
    return create_pass(council, derive_public_key(seed), node, issued, until, partial(sign, seed))


def sign_pass(tiers, place, node, issued, until=None):
    """Return the delegate's pass for `tiers[place]`."""
    return sign_with(tiers[0].people[0].device_seed(4 + place), tiers[place].id, node, issued, until)


def list_states(node):
    return {row.name: row.state for row in list_readings(node.service, None)}


async def read_upwards(node, tiers):
    """Give a running node a pass for each tier that does not list it, and wait for the logs."""
    service = node.service
    for place, tier in enumerate(tiers):
        council = tier.world.council
        if not council.entitled(service.node):
            service.own_passes.add(sign_pass(tiers, place, service.node, service.clock()))
            await settled(node, lambda name=council.charter.name: list_states(node).get(name) == "reading")
        await settled(node, lambda one=council: len(service.councils.get(one.id, ())) >= len(one))
