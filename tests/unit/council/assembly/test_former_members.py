"""Tests that a proxy's vote for a former member has the same effect whether or not her next admission is known."""

import pytest

from folkmoot_protocol.log.operation import Draft, decode_envelope
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.small_councils import public_key


@pytest.mark.parametrize(
    ("play", "item", "rule"),
    [
        (AssemblyEvening, "ordinary", None),
        (ConvenedEvening, "ordinary", None),
        (ConvenedEvening, "ordinary!Olga", "cast-barred"),
    ],
)
def test_a_later_admission_does_not_change_a_proxy_vote(
    play: type[AssemblyEvening], item: str, rule: str | None
) -> None:
    story = [f"-21 18:00 Ana calls roof={item}", "-10 10:00 Olga gives Ben", "-9 10:00 Olga leaves"]
    evening = play([*story, "-8 10:00 Olga returns", "-7 10:00 Olga leaves", "0 20:04 Gil opens roof 50"], ends=False)
    evening.run(5)
    council, ballot, key = evening.council, evening.votes["roof"][0], evening.people["Ben"].device_seed()
    deps = tuple(sorted({*council.heads(), ballot, *council.assemblies[evening.call].proxies.kept}))
    depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in deps)
    body = {"ballot": ballot, "for": evening.member["Olga"], "revision": 0, "choice": "yes"}
    cast = Draft(council.id, public_key(key), depth, deps, evening.now, "proxy.cast", body, ()).signed(key)
    first, *earlier = map(decode_envelope, evening["street"].log)
    evening.happen("0 20:10 Olga returns")
    later = [*map(decode_envelope, evening["street"].log)][1 + len(earlier) :]
    replicas = [build_replica(first, [*earlier, *rest]) for rest in ([cast, *later], [*later, cast])]
    refusals = [replica.without_effect.get(cast.operation.id) for replica in replicas]
    assert [refusal and refusal.rule for refusal in refusals] == [rule, rule]
    assert replicas[0].digest() == replicas[1].digest()
