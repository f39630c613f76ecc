"""Build the vector of anchors and passes (15.10)."""

from typing import Any

from tests.support.councils.small_councils import seed
from tests.support.federations.federations import VALLEY, decide, found_parent, found_test_commune, seat_council
from tests.support.federations.passed_arguments import argue, erase_text, repeat
from tests.vectors.council_vectors import build_council_vector

__all__ = ["passes_vector"]


def passes_vector() -> dict[str, Any]:
    """Return the vector of a common council that gets passes before and after it adopts `folkmoot/7`."""
    world, (ada, ben, *_) = found_parent(rules=["folkmoot/6"]), VALLEY
    mill, barn = (seat_council(world, *found_test_commune(name)) for name in ("mill", "barn"))
    about = {"council": seed("region"), "on": seed("ferry")}
    body = {**about, "source": seed("comment"), "seat": mill}
    refused = [world.draft(seed("node", "mill 0"), "talk.pass", body)]
    _, early = argue(world, ada, about, "Too early.")
    charter = world.council.charter
    changed = {**charter.data(), "rules": ["folkmoot/7"]}
    decide(world, VALLEY, {"kind": "charter", "charter": changed, "replaces": charter.digest()})
    refused += [
        world.draft(seed("stranger"), "talk.pass", body),
        world.draft(seed("node", "mill 0"), "talk.about", about),
    ]

    comment, own = argue(world, ada, about, "The weir is low.")
    world.say(ben, "talk.pass", {**about, "source": comment}, (comment,))
    world.say(ada, "talk.pass", {**about, "source": comment}, deps=(own,))
    world.say(ada, "talk.pass", {**about, "source": own}, (own,))
    world.say(ada, "talk.pass", {**about, "source": comment, "name": 0}, (comment,), texts=("Mill",))
    world.say(ada, "talk.pass", body)
    world.insert(world.draft(world.teller.seed, "talk.about", about))
    erase_text(world, ada, comment)

    carried = repeat(world, "mill 0", body, "w" * 8000, "Upper Mill")
    too_long = repeat(world, "mill 0", body, "w" * 8001)
    repeat(world, "mill 0", body, "One", "too", "many")
    repeat(world, "mill Ada", body, "Not a teller's node.")
    for seat in (barn, world.council.id, seed("no seat")):
        repeat(world, "mill 0", {**body, "seat": seat}, "Not its seat.")
    for on in (carried, too_long):
        world.say(ben, "talk.hide", {"on": on, "hidden": False}, (on,))
    repeat(world, "mill 0", body)
    rules = (
        "A.6: a carrier signs a pass",
        "4, standing: a stranger signs a pass",
        "4, standing: a carrier signs an anchor",
    )
    broken = {one.operation.id: rule for one, rule in zip(refused, rules, strict=True)}
    broken[early] = "A.6: a member signs a pass"
    what = "Anchors and passes (15.10) under `folkmoot/6` and `folkmoot/7`: with effect, without, and without standing."
    return build_council_vector(what, world.said[0], [*world.said[1:], *refused], broken)
