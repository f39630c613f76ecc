"""The councils in which stories begin. Each is prepared once, with a past in which it had other members and terms."""

from functools import cache
from typing import Any, NamedTuple

from folkmoot.engine.councils.voters_decide import build_voters_terms
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot_protocol.council.charter import (
    ASSEMBLY_RULES,
    GROUP_RULES,
    SECRET_RULES,
    SHARES_RULES,
    Charter,
    create_charter,
)
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Person

from .communes import apply_for_seat, ask_communes, instruct, list_seats
from .events import agree, join, leave, lose_phone, use_paper
from .logs import Log
from .scene import BARN, HALL, HOUR, TELLERS, Scene
from .wishes import PARENT, build_charter_change, build_wish

KINDS = {"plain": 22, "young": 20, "hosted": 7, "group": 4, "co-op": 10, "shares": 11, "classes": 8, "secret": 2, "federation": 16}  # fmt: skip
TELLER_HISTORIES = {"sole": 64, "replaced": 30, "four": 6}
"""How many stories in a hundred have each. The expensive ones are rare."""


class Setting(NamedTuple):
    kind: str
    tellers: str
    rules: str
    voters_decide: bool = False


def _build_charter(setting: Setting) -> Charter:
    kind, version = setting.kind, setting.rules
    terms: dict[str, Any] = {"rules": [version], "size": {"min": 1, "max": 30, "reason": "a test"}}
    terms |= {"durations": {"discussion": 0, "notice": 3600}, "ballots": {"openers": "Chair"}}
    if kind in ("co-op", "shares", "secret"):
        suggested = SUGGESTED_RULES["coop-de"]._replace(counts="shares" if kind == "shares" else "heads")
        terms |= {"rules": [version, ASSEMBLY_RULES], "assembly": build_assembly_rules(suggested) | {"notice": 60}}
    terms["rules"] += {"shares": [SHARES_RULES], "secret": [SECRET_RULES], "group": [GROUP_RULES]}.get(kind, [])
    terms |= {
        "shares": {"shares": 1},
        "hosted": {"thresholds": {"admission": ["at_least", 1, 30]}},
        "federation": {"endorsement": {"threshold": ["more_than", 1, 2], "notice": 3600}},
    }.get(kind, {})
    if setting.voters_decide:
        terms |= {part: terms.get(part, {}) | chosen for part, chosen in build_voters_terms().items()}
    return create_charter("commune", "Mill Street", "", **terms)


def _settle(scene: Scene) -> None:
    """Sign the epoch, let all communes endorse what waits, and keep a copy of the log."""
    log = scene.log
    assert log.epoch() is not None
    scene.run_tellers(log)
    log.save()
    endorse_all(scene)
    log.save()


def endorse_all(scene: Scene) -> None:
    """Let all communes endorse what they were not asked about yet."""
    for subject in [one for one in scene.log.council.head.waiting() if one not in scene.asked]:
        if ballot := ask_communes(scene, subject):
            instruct(scene, ballot, dict.fromkeys(list_seats(scene), "yes"))
            scene.run_tellers(scene.log, 3 * HOUR)


@cache
def prepare(setting: Setting) -> Scene:
    log = Log(charter=_build_charter(setting), tellers=(HALL,))
    scene, log.tellers = Scene(log), TELLERS
    statutes, _ = (log.proposal(log.founder, title, title) for title in ("Statutes", "Ada pays nothing"))
    if setting.kind == "group":
        log.say(log.founder, "council.choose", {"person": Person("Sleeper").key})
    agree(scene, {"kind": "adopt", "proposal": statutes, "version": statutes})
    agree(scene, {"kind": "join", "parent": PARENT})
    agree(scene, build_wish(scene, log, "mandate"))
    _settle(scene)
    if setting.kind == "federation":
        _seat_communes(scene)
    else:
        _grow(scene, setting.kind)
    members = [actor.member for actor in scene.list_actors(log)]
    agree(scene, {"kind": "office", "office": "Treasurer", "members": members[-1:]})
    agree(scene, {"kind": "office", "office": "Board", "members": members[-2:-1]})
    agree(scene, {"kind": "form", "committee": "Garden", "remit": "The garden.", "members": members[:3]})
    if setting.kind == "shares":
        agree(scene, {"kind": "shares", "shares": [[members[1], 0], [members[2], 0], [members[-1], 3]]})
    if setting.kind == "classes":
        classes = [{"name": "staff", "members": sorted(map(format_operation_id, members[-2:]))}, {"name": "users"}]
        agree(scene, build_charter_change(log, ballots={"classes": {"by": "each", "of": classes}}))
    _settle(scene)
    if setting.tellers != "sole":
        tellers = TELLERS[:4] if setting.tellers == "four" else [BARN]
        agree(scene, new_tellers(log.council, *tellers, profile=str(len(tellers))).data())
        _settle(scene)
        assert {one.key for one in log.council.head.tellers} == {one.key for one in tellers}
    for commune in scene.communes.values():
        commune.save()
    return scene


def _grow(scene: Scene, kind: str) -> None:
    sizes = {"young": [2], "hosted": [2], "secret": [2, 3], "twelve": [2, 4, 6]}
    for count in sizes.get(kind, [2, 2, 2 + (kind == "plain")]):
        join(scene, count)
        _settle(scene)
    if len(actors := scene.list_actors(scene.log)) > 3:
        use_paper(scene)
        lose_phone(scene, actors[3:5])
        leave(scene, actors[2:3])
        scene.plotters.add(actors[2].person.name)
        _settle(scene)


def _seat_communes(scene: Scene) -> None:
    for names in (("Oak", "Ford"), ("Mill", "Heath")):
        for application in [apply_for_seat(scene, scene.log, name) for name in names]:
            agree(scene, {"kind": "seat", "application": application})
        _settle(scene)
    leave(scene, scene.list_actors(scene.log)[:1])
    _settle(scene)
    assert len(scene.log.council.head.seats) == len(scene.log.council.head.members) == 4
