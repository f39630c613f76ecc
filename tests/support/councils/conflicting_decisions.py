"""Random councils with conflicting decisions, for tests: concurrent motions and ballots about one office and one
committee.

There is one function per step, as in `tests.support.councils.council_steps`. No one waits for the tellers: many
operations are written before the tellers sign the council's next state.
"""

from typing import Any, Final

from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.operations.members import program_message, revocation_message
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.support.councils.council_steps import STEPS, exchange, run_tellers, sign_due_epoch
from tests.support.councils.ordinary_rules import ORDINARY_RULES
from tests.support.councils.random_councils import RandomCouncil, pick
from tests.support.councils.small_councils import attachment, public_key, seed

__all__ = ["RIVALS"]

PLAIN: Final = {"rule": "majority-simple/1"}


def _pick_effect(v: RandomCouncil, number: int) -> dict[str, Any]:
    """Return one of a few changes that a decision of the council can make, chosen by `number`.

    Many decisions therefore concern the same thing, and some are equal.
    """
    members = sorted(v.sites[0].head.members) or [Membership(v.sites[0].id)]
    one, other = pick(members, number // 8 % 3), pick(members, number // 8 % 3 + 1)
    roads = {"committee": "Roads"}
    match number % 8:
        case 0 | 1:
            return {"kind": "office", "office": "Cashier", "members": [one]}
        case 2:
            both = [one] if one == other else [one, other]
            return {"kind": "office", "office": "Cashier", "members": both[:: 1 - number // 64 % 2 * 2]}
        case 3:
            return {"kind": "office", "office": "Cashier", "members": []}
        case 4:
            return {"kind": "form", **roads, "remit": f"up to {1 + number // 64 % 2}00", "members": [one]}
        case 5:
            return {"kind": "reform", **roads, "remit": f"up to {1 + number // 64 % 2}00"}
        case 6:
            return {"kind": "reform", **roads, "members": [one]}
        case _:
            return {"kind": "dissolve", **roads}


def _move(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    v.write(at, v.author(at, who), "motion.move", {"effect": _pick_effect(v, what)}, old=how)


def _agree(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let some members agree to a recent motion, based on current operations or on old ones.

    at: the copy of the council in which they do so.
    who, what, how: random numbers that choose the members, the motion and the rest.
    """
    motion = pick(v.named["motion"][-4:], what)
    for device in v.enrolled(at)[who % 4 : who % 4 + 1 + how // 16 % 4]:
        v.write(at, v.devices[device], "motion.assent", {"motion": motion}, (motion,), old=how)


def _regret(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let a member withdraw her recent agreement to a motion, from any of her phones.

    at: the copy of the council in which she does so.
    who, what, how: random numbers that choose the member, the motion and the phone.
    """
    candidates = [*v.named["assent"][-6:], *v.named["motion"][-2:]]
    assent = pick(candidates, what) if candidates else seed("nothing")
    author = v.sites[at].membership_of(assent)
    member = v.sites[at].head.members.get(author) if author is not None else None
    if member is not None and member.devices:
        device = v.devices[pick(sorted(member.devices), who)]
        v.write(at, device, "motion.withdraw", {"assent": assent}, (assent,), old=how)


def _phone(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Give a member a second phone.

    at: the copy of the council in which this happens.
    who, what, how: random numbers that choose the member and the details.
    """
    found = v.member(at, who)
    if found is not None:
        membership, person, device = found
        second = person.device(1)
        message = enrolment_message(membership, person.key, second)
        proofs = {
            "grant": sign(person.seed, ENROLMENT_DOMAIN, message),
            "possession": sign(v.devices[second], POSSESSION_DOMAIN, message),
        }
        v.write(at, device, "device.enrol", {"membership": membership, "device": second, **proofs}, old=how)


def _program(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let a member authorize a program or revoke it, or let the program comment, even if it may only do something else.

    at: the copy of the council in which this happens.
    who, what, how: random numbers that choose the member and the action.
    """
    found = v.member(at, who)
    if found is None:
        return
    membership, person, device = found
    secret = seed("program", person.name, what % 2)
    key = public_key(secret)
    if what % 5 == 0:
        grant = sign(person.seed, REVOCATION_DOMAIN, revocation_message(v.sites[at].id, membership, key))
        v.write(at, device, "device.revoke", {"membership": membership, "device": key, "grant": grant}, old=how)
    elif key in v.sites[at].head.programs:
        (proposal,) = v.named["proposal"][-1:] or [v.sites[at].id]
        body = {"on": proposal, "text": 0}
        v.write(at, secret, "comment.write", body, (proposal,), contents=(attachment("It rains."),), old=how)
    else:
        kinds = ["comment.write"] if what % 7 else ["ballot.cast"]
        message = program_message(membership, person.key, key, kinds)
        proofs = {
            "grant": sign(person.seed, ENROLMENT_DOMAIN, message),
            "possession": sign(secret, POSSESSION_DOMAIN, message),
        }
        body = {"membership": membership, "device": key, "kinds": kinds, **proofs}
        v.write(at, device, "program.enrol", body, old=how)


def _switch(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let all members change the version of the council's rules. An older version is soon replaced by a newer one.

    at: the copy of the council in which they do so.
    who, what, how: random numbers, of which some choose the version.
    """
    head = v.sites[0].head
    is_newer = head.charter.behaviour.decisions_in_sequence
    if is_newer and who % 3:
        return
    rules = [pick([name for name, one in ORDINARY_RULES.items() if is_newer or one.decisions_in_sequence], what)]
    effect = {"kind": "charter", "charter": {**head.charter.data(), "rules": rules}, "replaces": head.charter.digest()}
    v.write(0, v.author(0, who), "motion.move", {"effect": effect})
    for device in v.enrolled(0):
        v.write(0, v.devices[device], "motion.assent", {"motion": v.named["motion"][-1]}, (v.named["motion"][-1],))
    sign_due_epoch(v, 0, who, what, 0)


def _ask(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Open an election, or a ballot about a change from `_pick_effect`.

    Its votes are open or hidden, and it asks everyone, classes of members, or a committee.

    at: the copy of the council in which it is opened.
    who, what, how: random numbers that choose all this.
    """
    head, fields = v.sites[0].head, {}
    effect: dict[str, Any] | None = _pick_effect(v, what)
    question: dict[str, Any] = PLAIN
    match how % 8:
        case 0:
            fields = {"hidden": True}
        case 1:
            named = pick(sorted(v.people), who) if who % 2 else min(head.members, default=v.sites[0].id)
            first_class = {"name": "a", "members": [format_operation_id(named)]}
            fields = {"classes": {"by": "each", "of": [first_class, {"name": "b"}]}}
        case 2 | 3:
            options = sorted(head.members)[:2]
            question = {"rule": "approval/1", "options": [f"{index}" for index in range(len(options))]}
            candidates = [*options[:-1], None] if how % 8 == 3 and len(options) > 1 else options
            effect = {"kind": "elect", "office": "Cashier", "candidates": candidates}
        case 4:
            effect, fields = None, {"committee": "Roads"}
    body = {"epoch": head.digest, "question": question, "title": 0, "deadline": v.world.clock + 9000, **fields}
    author = v.author(0, who)
    if how % 8 == 4 and "Roads" in head.committees:
        author = v.devices[pick(sorted(head.members[head.committees["Roads"].members[0]].devices) or v.enrolled(0), 0)]
    v.write(
        0, author, "ballot.open", body | ({} if effect is None else {"effect": effect}), contents=(attachment("?"),)
    )
    run_tellers(v, 0, 0, 1, 0)


def _vote(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let some members vote in a recent ballot, and some change their vote.

    at: the copy of the council in which they vote.
    who, what, how: random numbers that choose the voters, the ballot and the answers.
    """
    ballot = pick(v.named["ballot"][-3:] or [seed("nothing")], what)
    if ballot not in v.pool:
        return
    opening = v.pool[ballot].operation.body
    is_election = "options" in opening["question"]
    for index, device in enumerate(v.enrolled(at)[who % 3 : who % 3 + 1 + how // 8 % 5]):
        choice: Any = (
            [index % 2] if is_election else pick(("yes", "no", "no", "yes", "abstain"), how + index * (how % 2))
        )
        body, contents = {"ballot": ballot, "revision": 0, "choice": choice}, ()
        if opening.get("hidden"):
            salt, tellers = seed("salt", device.hex())[:16], tuple(teller.key for teller in v.sites[0].head.tellers)
            contents = (Content(b"", seal_boxes(tellers, salt, choice)),)
            body |= {"choice": None, "commitment": compute_commitment(salt, choice), "boxes": 0}
        author, before, old = v.devices[device], len(v.named["cast"]), how if how % 3 == 0 else 0
        v.write(at, author, "ballot.cast", body, (ballot,), old=old, contents=contents)
        for cast in v.named["cast"][before:] if how % 3 == 1 and not contents and not is_election else ():
            revised = {
                "ballot": ballot,
                "revision": 1,
                "replaces": cast,
                "choice": pick(("yes", "abstain", "no"), what),
            }
            v.write(at, author, "ballot.cast", revised, (ballot, cast))


def _count(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let the tellers close and count all open ballots.

    The arguments are those of every step of a random council; only `v`, the council, is used.
    """
    run_tellers(v, 0, 0, 11, 7)


_FREQUENT_STEPS: Final = (_move, _agree, _agree, _agree, _agree, _regret, _ask, _vote, _vote, _count, exchange)
RIVALS: Final = (*STEPS, *(_phone, _program, _switch) * 6, *_FREQUENT_STEPS * 20)
"""The steps of random councils with conflicting decisions, to pass to `play`. Frequent steps are listed several times.
"""
