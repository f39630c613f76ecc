"""Rule changes of simulated communes that another change has overtaken."""

from collections.abc import Iterator, Mapping
from typing import Any

from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.queries.motions.overtaken_rules import find_overtaken_change, list_overtaken_changes
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.ids import parse_operation_id
from tests.life.commune import DAY, Commune, ImpossibleAction
from tests.life.feature import Feature, OfferedAction

__all__ = ["RuleChangesFeature", "find_vanished_changes"]


def carry_rules(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """agrees to a rule change that another one has overtaken"""
    change = find_overtaken_change(c.council, on) if on in c.council.motions else None
    if change is None or change.merged is None or change.successor is not None or not c.has_vote(who):
        raise ImpossibleAction("its page has no such button")
    return c.say(who, "motion.move", {"effect": change.merged.data()})


def _flatten(data: Mapping[str, Any], prefix: str = "") -> dict[str, Any]:
    fields = {}
    for key, value in data.items():
        if key == "rules":
            fields |= dict.fromkeys(value, True)
        else:
            fields |= _flatten(value, f"{prefix}{key}.") if isinstance(value, dict) else {prefix + key: value}
    return fields


def find_vanished_changes(c: Commune) -> Iterator[str]:
    """Find supporters of a recent, overtaken rule change who hear nothing of it. Only *Now* is read."""
    council = c.council
    effects = {id: one.body.effect for id, one in council.motions.items() if isinstance(one.body.effect, CharterChange)}
    for id in effects.keys() & council.pending().motions.keys():
        fact, effect = council.motions[id], effects[id]
        charters = [council.charters[n] for n in range(fact.epoch, council.head.number + 1)] + [
            council.coming().charter
        ]
        base = next((one for one in charters if one.digest() == effect.replaces), None)
        if base in (None, charters[-1]) or fact.time < c.world.clock - 29 * DAY:
            continue
        old, new = _flatten(base.data()), _flatten(effect.charter)
        wish = {key: new.get(key) for key in old | new if old.get(key) != new.get(key)}

        def grants(data: Mapping[str, Any], wish: dict[str, Any] = wish) -> bool:
            return all(_flatten(data).get(key) == value for key, value in wish.items())

        same = {other for other, one in effects.items() if grants(one.charter)}
        has_ended = any(council.passed(one) or council.settled.get(one, (0,))[0] > fact.epoch for one in same)
        if has_ended or any(grants(one.data()) for one in charters):
            continue
        # They have disagreed, withdrawn, or agreed to the change as it would be now.
        answered = {*list_objections(c.shelf, council, same)} | {
            council.membership_of(assent)
            for one in same
            for assent in council.fold.list_assents(one)
            if assent in council.fold.withdrawals or effects[one].replaces == charters[-1].digest()
        }
        for name in c.staying():
            me = c.member(name)
            is_waiting = me in map(council.membership_of, council.fold.list_assents(id)) and me not in answered
            if is_waiting and c.has_vote(name) and same.isdisjoint(parse_operation_id(one.id) for one in c.now(name)):
                yield f"{name} agreed to a rule change that was overtaken, and finds nothing under 'Now'"


class RuleChangesFeature(Feature):
    """Members agree again to a rule change, after another was decided first."""

    of = ("folkmoot.views.pending.overtaken_rules",)
    usual = (
        "Ada rules - 1; Ben rules - 5; Dov agree 2; Ben agree 1; Cyd agree 1; Dov carry_rules 2; Ben agree 6; Ada agree 6",
    )

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        for change in list_overtaken_changes(c.council):
            yield OfferedAction(carry_rules, change.motions[0], 3)
