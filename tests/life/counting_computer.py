"""Events that affect a simulated commune's counting computer: it is replaced, or is restored from a backup."""

from collections.abc import Iterator

from folkmoot.web.rescue_uploads import list_late_entries
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import new_tellers
from tests.life.commune import DAY, Actor, Commune, ImpossibleAction
from tests.life.feature import Feature, OfferedAction
from tests.life.life_events import enrol, has_phone
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.small_councils import Person, Teller, build_epoch_operation, public_key

__all__ = ["TellerEvents"]


HOUR = DAY // 24
_CLOCK_ERRORS = (-400 * DAY, 365 * DAY, -DAY, 30 * DAY, -HOUR, 3 * DAY)
"""Errors, in ms, that a computer's clock can have when it starts."""
_UNUSED_DEVICE = 9
"""A device number that is higher than that of any phone in use."""


def let_count(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes another counting computer"""
    if c.valley is not None:
        raise ImpossibleAction("the valley knows this one")
    other = Teller(f"inn {how % 2}")
    if other.key in {one.key for one in c.council.head.tellers}:
        raise ImpossibleAction("it counts already")
    if all(one.key != other.key for one in c.computers):
        c.computers.append(other)
    return c.say(who, "motion.move", {"effect": {"kind": "tellers", **new_tellers(c.council, other).data()}})


def burn(c: Commune, _: str, __: bytes, how: int) -> None:
    """(the hall's computer breaks, and is restored from a backup that lacks the latest changes)"""
    if c.valley is not None or c.apart or c.cut or not c.copied:
        raise ImpossibleAction("others have newer copies")
    log_length = c.copied[-1 - how % min(4, len(c.copied))]
    kept, lost = c.world.said[:log_length], c.world.said[log_length:]
    council = build_replica(kept[0], kept[1:])
    if len({one.person.key for one in c.people.values()} & council.head.persons().keys()) < 2:
        raise ImpossibleAction("nobody could help")
    c.copied = [one for one in c.copied if one <= log_length]
    former_members = [name for name in c.people if c.member(name) is None]
    c.world.council, c.world.said = council, kept
    for name in set(c.people) - set(former_members):  # members who got new keys since have to ask for them again
        person, persons = c.people[name].person, council.head.persons()
        before = [Person(name, number) for number in range(person.number) if Person(name, number).key in persons]
        if person.key not in persons and before:
            c.people[name], c.asking[name] = Actor(before[-1], _UNUSED_DEVICE), person
            c.people[name] = Actor(before[-1], _find_latest_device(c, name))
    c.asking = {name: who for name, who in c.asking.items() if any(_is_request_for_key(one, who.key) for one in kept)}
    for name in former_members:  # a phone remembers that its owner has left, and reports it again
        me, person = c.member(name), c.people[name].person
        if me is not None and any(one.operation.body.get("grant") == _sign_leave_grant(c, name) for one in lost):
            c.people[name] = Actor(person, _find_latest_device(c, name))
            c.say(name, "member.leave", {"grant": _sign_leave_grant(c, name)})
    for one in lost:  # phones also repeat their revocations of other phones
        by, body = next(name for name in c.here() if has_phone(c, name)), one.operation.body
        if one.operation.kind == "device.revoke" and body["membership"] in c.council.head.members:
            c.say(by, "device.revoke", dict(body))
    for name in c.here():  # members whose phone was added since the backup ask a neighbour again
        if not has_phone(c, name):
            enrol(c, name, c.people[name].device)


def cut_off(c: Commune, _: str, __: bytes, ___: int) -> None:
    """(the counting computer stays on, but has no connection until some time after the next vote has ended)"""
    running = [ballot for ballot in c.council.ballot_box.running.values() if not ballot.refused()]
    if c.off or c.hosted is not None or c.hours is not None or any(len(one.instances) > 1 for one in running):
        raise ImpossibleAction("it is not always on, or a vote was extended already")
    # A vote is extended only once for this reason.
    extension = c.council.charter.durations.extension
    ends = [one.body.deadline + 500 * (one.current.short_extension or extension) for one in running]
    c.cut, c.off = (c.copy(), min(ends, default=c.world.clock + 2 * DAY)), True


def hour_a_day(c: Commune, _: str, __: bytes, ___: int) -> None:
    """(the counting computer is on for an hour a day from now on)"""
    c.hours, c.hosted = (c.world.clock, DAY, HOUR), None


def evening_a_week(c: Commune, _: str, __: bytes, ___: int) -> None:
    """(the counting computer is on for one evening a week from now on)"""
    c.hours, c.hosted = (c.world.clock, 7 * DAY, 3 * HOUR), None


def sleep_in_room(c: Commune, _: str, __: bytes, ___: int) -> None:
    """(the counting computer is on a host from now on, and sleeps while nobody is there and no vote ends)"""
    if any(len(ballot.instances) > 1 for ballot in c.council.ballot_box.running.values()):
        raise ImpossibleAction("a vote was extended before that")
    c.hours, c.hosted, c.off = None, c.world.clock, False


def wrong_start(c: Commune, _: str, __: bytes, how: int) -> None:
    """(the counting computer starts with a wrong date, which is corrected within an hour)"""
    if c.hosted is not None:
        raise ImpossibleAction("its clock is right")
    c.start_computer(_CLOCK_ERRORS[how % len(_CLOCK_ERRORS)])
    c.pass_by(HOUR)


def sign_for_other(c: Commune, _: str, __: bytes, how: int) -> None:
    """signs with neighbours for another counting computer, and one signature is missing"""
    if c.valley is not None:
        raise ImpossibleAction("the valley knows this one")
    other = Teller(f"barn {how % 2}")
    composed = c.council.compose_replacement(new_tellers(c.council, other))
    if not isinstance(composed, ComposedEpoch):
        raise ImpossibleAction(str(composed))
    seeds = [c.people[name].person.device_seed(c.people[name].device) for name in c.here()]
    signatures = [(public_key(seed), sign_replacement(seed, composed.digest)) for seed in seeds]
    c.unfinished = other, build_epoch_operation(c.council, composed, signatures, seeds[0])


def sign_last(c: Commune, _: str, __: bytes, ___: int) -> None:
    """adds the missing signature, on a computer that was offline in the meantime"""
    if c.unfinished is None:
        raise ImpossibleAction("nobody has signed")
    (other, late), before, c.unfinished = c.unfinished, c.council.head.digest, None
    if isinstance(c.world.insert(late), InsertedOperation):
        c.computers.append(other)
    else:
        assert c.council.head.digest == before, "who was online stays with the others"


def rescue(c: Commune, _: str, __: bytes, ___: int) -> None:
    """(the hall's computer is lost, phones bring the council back, and a late one has all since the last epoch)"""
    if c.valley is not None or c.apart or c.cut or c.unfinished:
        raise ImpossibleAction("others have newer copies")
    said, other = c.world.said, Teller(f"loft {c.council.head.number}")
    end = 1 + max((place for place, one in enumerate(said) if one.operation.kind == "council.epoch"), default=0)
    council = build_replica(said[0], said[1:end])
    composed = council.compose_replacement(new_tellers(council, other))
    if not isinstance(composed, ComposedEpoch):
        raise ImpossibleAction(str(composed))
    seeds = [c.people[name].person.device_seed(c.people[name].device) for name in c.here()]
    signatures = [(public_key(seed), sign_replacement(seed, composed.digest)) for seed in seeds]
    replacement = build_epoch_operation(council, composed, signatures, seeds[0])
    if not isinstance(council.insert(replacement), InsertedOperation):
        raise ImpossibleAction("too few have a phone")
    c.world.council, c.world.said, c.copied = council, [*said[:end], replacement], []
    c.computers.append(other)
    for one in list_late_entries(council, said[end:], ()):
        c.world.insert(one)
    assert all(one.operation.id in council for one in said), "a rescue loses nothing that a phone holds"


def _is_request_for_key(envelope: Envelope, key: bytes) -> bool:
    """Whether an operation asks to join with this public key, or asks the council to give it to a member."""
    body = envelope.operation.body
    return key in (body.get("person"), dict(body.get("effect", {})).get("person"))


def _sign_leave_grant(c: Commune, name: str) -> bytes:
    return sign(c.people[name].person.seed, LEAVE_DOMAIN, leave_message(c.council.id, c.member(name) or b""))


def _find_latest_device(c: Commune, name: str) -> int:
    """Return the number of someone's latest phone that the council's list of members contains."""
    person, device = c.people[name]
    devices = c.council.head.members[c.member(name)].devices
    return next((one for one in range(device, -1, -1) if person.device(one) in devices), device)


class TellerEvents(Feature):
    """Events of the counting computer: it breaks, is replaced, is rarely on, cut off, or has a wrong clock."""

    outside = (burn, cut_off, hour_a_day, evening_a_week, sleep_in_room, wrong_start, sign_for_other, sign_last, rescue)
    usual = ("Ada let_count; Ben agree 1; Cyd agree 1; Ada propose; Ben agree 4; Cyd agree 4",)

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        if c.valley is None:
            yield OfferedAction(let_count)
            yield OfferedAction(burn)
            yield OfferedAction(sign_for_other)
        if c.unfinished is not None:
            yield OfferedAction(sign_last, often=3)
        yield OfferedAction(cut_off, often=2)
        yield OfferedAction(hour_a_day)
        yield OfferedAction(evening_a_week)
        yield OfferedAction(sleep_in_room)
        yield OfferedAction(wrong_start)
