"""Decisions of simulated communes by agreement: proposals, requests to join, and motions."""

from collections.abc import Iterator, Mapping
from typing import Any, ClassVar

from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.queries import councils
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.overtaken_rules import find_overtaken_change
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.kinds import Admit, Adopt
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.commune import DAY, NAMES, Commune, ImpossibleAction, prefix_with_markup
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction, PlannedMember
from tests.life.proposal_model import (
    Choice,
    Words,
    find_base,
    find_choice,
    get_proposal,
    is_draft,
    is_in_vote,
    list_choices,
    read_words,
)
from tests.life.text_signing import agree_to_version, find_asked, publish_version, withdraw_from

__all__ = ["MotionsFeature"]

_UNFOLDED = 3
"""The number of alternatives that a proposal's page shows at once."""


def propose(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes a text"""
    proposal = c.say(
        who, "proposal.open", {"title": 0, "text": 1}, texts=(f"Text {how}", prefix_with_markup("Let us.", how))
    )
    c.agree(who, proposal)
    return proposal


def change(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """changes the text"""
    proposal = get_proposal(c, on)
    title = read_words(c, find_base(c, proposal).id).title or f"Text {how}"
    words = Words(title, prefix_with_markup(f"Let us {how}, says {who}.", how))
    if any(read_words(c, choice.ids[0]) == words for choice in list_choices(c, proposal)):
        raise ImpossibleAction("that is proposed already")
    return publish_version(c, who, on, words)


def change_back(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws their change to the text"""
    c.say(who, "talk.erase", {"operation": on, "attachments": [0, 1]}, on)


def take_back(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws their proposal"""
    c.say(who, "proposal.withdraw", {"proposal": on}, on)


def agree(c: Commune, who: str, on: bytes, _: int) -> None:
    """agrees"""
    motion = c.council.pending().motions.get(on)
    if motion is not None and getattr(motion.effect, "membership", None) == c.member(who):
        raise ImpossibleAction("it is about them")
    if not c.has_vote(who):
        raise ImpossibleAction("they have no shares")
    if on in c.council.discussion.proposal_of:
        agree_to_version(c, who, find_asked(c, on))
    else:
        c.agree(who, on)


def disagree(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws their agreement"""
    if on not in c.council.discussion.proposal_of:
        c.disagree(who, on)
        return
    choices = list_choices(c, get_proposal(c, on)) if on in c.council.discussion.proposals else [find_choice(c, on)]
    if not withdraw_from(c, who, next((one.ids for one in choices if one and c.member(who) in one.yes), [])):
        raise ImpossibleAction("she did not agree")


def refuse(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """objects in a comment"""
    on = find_asked(c, on)
    return c.say(who, "comment.write", {"on": on, "text": 0}, on, texts=("✗ Not so.",))


def question(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """asks a question before agreeing"""
    on = find_asked(c, on)
    return c.say(who, "comment.write", {"on": on, "text": 0}, on, texts=("Who pays for it?",))


def invite(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """invites someone, who asks to join"""
    free = [name for name in NAMES if name not in c.people and name not in c.asking]
    former = [name for name in c.people if c.member(name) is None and name not in c.asking]
    if not free + former:
        raise ImpossibleAction("everybody is here")
    return c.asks((former + free[:1])[how % len(former + free[:1])], who, own=how < 6)


def invite_again(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """gives another invitation to someone who is waiting to be admitted, and who asks again"""
    waiting = [name for name in c.phones if name in c.asking]
    if not waiting:
        raise ImpossibleAction("nobody waits")
    return c.asks(waiting[how % len(waiting)], who)


def invite_namesake(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """invites someone with the same name as a member"""
    free = [name for name in NAMES if name not in c.people and name not in c.asking]
    if not free:
        raise ImpossibleAction("everybody is here")
    return c.asks(free[0], who, called=c.called(on))


def remove(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """proposes to remove someone"""
    if on == c.member(who):
        raise ImpossibleAction("they leave")
    return c.say(who, "motion.move", {"effect": {"kind": "remove", "membership": on}}, on)


def office(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """proposes someone as treasurer"""
    return c.say(who, "motion.move", {"effect": {"kind": "office", "office": "treasurer", "members": [on]}})


def ask_same(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """asks for the same thing, since the motion had not reached them"""
    motion, me = c.council.pending().motions.get(on), c.member(who)
    if motion is None or getattr(motion.effect, "membership", None) == me or me in c.council.count(motion).yes:
        raise ImpossibleAction("it is decided, or about them, or they have asked for it")
    moved = next(one.operation for one in c.world.said if one.operation.id == on)
    return c.say(who, "motion.move", {"effect": moved.body["effect"]}, *moved.deps)


def _build_classes(c: Commune) -> object:
    """Return two classes of members that both have to agree: one member with a garden, and all others with a house."""
    gardener = format_operation_id(min(c.council.head.members))
    return {"by": "each", "of": [{"name": "Garden", "members": [gardener]}, {"name": "House"}]}


_CHARTER_CHANGES = (
    ("thresholds", "adoption", ["more_than", 1, 2]),
    ("thresholds", "adoption", ["at_least", 2, 3]),
    ("thresholds", "adoption", ["at_least", 1, 2]),
    ("thresholds", "admission", ["at_least", 1, 1]),
    ("ballots", "quorum", ["at_least", 1, 1]),
    ("ballots", "quorum", ["at_least", 1, 3]),
    ("size", "min", 3),
    ("size", "min", 1),
    ("ballots", "classes", _build_classes),
    ("ballots", "classes", None),
)
"""Changes to the charter: a section, a field in it, and the new value."""


def other_rules(c: Commune, how: int) -> dict[str, object]:
    """Return the effect of a motion that changes one field of the charter.

    how: a number that selects the change.
    """
    data, (section, name, value) = c.council.charter.data(), _CHARTER_CHANGES[how % len(_CHARTER_CHANGES)]
    changed = {**data[section], name: value(c) if callable(value) else value}
    charter = {**data, section: {key: one for key, one in changed.items() if one is not None}}
    return {"kind": "charter", "charter": charter, "replaces": c.council.charter.digest()}


def rules(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes to change the rules for decisions"""
    return c.say(who, "motion.move", {"effect": other_rules(c, how)})


class MotionsFeature(Feature):
    """The simulated proposals, motions and requests to join: members write them, agree, object and withdraw."""

    of = (
        "folkmoot.views.pending.proposals",
        "folkmoot.views.pending.motions",
        "folkmoot.views.pending.join_requests",
        "folkmoot.views.pending.unclear_assents",
    )
    usual = (
        "Ada propose; Ben agree 1; Ada change 1; Ben agree 1; Cyd agree 1",
        "Ada invite; Ben agree 1; Cyd agree 1; Dov agree 1",
        "Ada invite; Ben agree 1; Dov invite_again; Cyd agree 1; Ada agree 3",
        "Ada rules - 1; Ben agree 1; Cyd agree 1",
        "Ben part; Cyd part; Ada office Dov; Ben office Dov; Cyd office Dov; Ben meet; Cyd meet",
        "Ada rules - 1; Ben ask_same 1; Ada disagree 1; Cyd agree 2; Dov ask_same 2",
        "Ada rules - 8; Ben agree 1; Cyd agree 1; Ada ask; Ben vote 4; Cyd vote 4; Dov vote 4; Ada a_day - 2",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {
        propose: take_back,
        change: change_back,
        agree: disagree,
        remove: disagree,
        office: disagree,
        rules: disagree,
    }

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        me, council = c.member(who), c.council
        yield OfferedAction(propose, often=2)
        yield OfferedAction(invite)
        if c.asking:
            yield OfferedAction(invite_again)
        yield OfferedAction(rules)
        for one in council.head.members:
            if one != me:
                yield OfferedAction(remove, one)
                yield OfferedAction(invite_namesake, one)
            yield OfferedAction(office, one)
        for one in self.open(c):
            (on,) = one.ids
            if who not in one.answered:
                yield OfferedAction(agree, on, 3)
                if on in council.motions:
                    yield OfferedAction(ask_same, on)
                yield OfferedAction(refuse, on)
                yield OfferedAction(question, on)
            else:
                yield OfferedAction(disagree, on)
        for proposal in council.discussion.proposals.values():
            if not council.withdrawn(proposal.id):
                yield OfferedAction(change, proposal.id)
                if proposal.versions[proposal.id].author == me and council.adopted(proposal.id) is None:
                    yield OfferedAction(take_back, proposal.id)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        shelf, council = c.shelf, c.council
        here, pending = c.here(), council.pending()
        for proposal in council.discussion.proposals.values():
            for choice in self._list_asked(c, proposal)[:1]:
                answered = self._list_decided(c, choice)
                if choice.yes or c.called(choice.versions[0].author) in here or len(answered) < len(here):
                    yield ExpectedItem(frozenset({proposal.id}), "a text", agree, answered)
        for applicant in councils.list_join_requests(shelf, council):
            request = parse_operation_id(applicant.request)
            counts = [council.count(pending.motions[parse_operation_id(motion)]) for motion in applicant.motions]
            best = max(counts, key=lambda count: len(count.yes), default=None)
            yes = frozenset() if best is None or best.idle else best.yes
            voted = self._list_voters(c, {"kind": "admit", "request": request}, request)
            answered = self._list_answered(c, here, [request], yes | voted)
            yield ExpectedItem(frozenset({request}), f"that {applicant.name} joins", agree, answered)
        for motion in pending.motions.values():
            count = council.count(motion)
            if (
                isinstance(motion.effect, Admit | Adopt | Instruct)
                or find_superseded_reason(council, motion) is not None
                or not (count.yes or any(self._lost(c, twin) for twin in council.twins(motion)))
                or not group_twins(council).is_lead(motion.id)
            ):
                continue  # the pages ask once about twins, and not about motions that are superseded or have no support
            concerned = getattr(motion.effect, "membership", None)
            overtaken = find_overtaken_change(council, motion.id)
            answered = self._list_answered(
                c,
                here,
                [*group_twins(council).list_group(motion.id), *(overtaken.motions if overtaken else ())],
                count.done | self._list_voters(c, motion.effect.data(), motion.id),
            )
            what = f"a motion ({type(motion.effect).__name__.lower()})"
            yield ExpectedItem(
                frozenset({motion.id}), what, agree, answered | ({c.called(concerned)} if concerned else set())
            )

    def _lost(self, c: Commune, motion: Motion) -> bool:
        """Return whether a member agreed to the motion with a phone that she has since lost.

        The member whom the motion concerns is ignored.
        """
        others = c.council.head.members.keys() - {getattr(motion.effect, "membership", None)}
        return any(who in others and id not in motion.withdrawn for id, (who, _) in motion.assents.items())

    def _list_voters(self, c: Commune, effect: object, since: bytes) -> set[bytes]:
        """Return the members who have voted on a ballot with this effect after the operation `since`."""
        order = [one.operation.id for one in c.world.said]
        ballots = [one for one in c.council.ballot_box.ballots.values() if one.body.effect == effect]
        start = order.index(since)
        return {cast.voter for ballot in ballots for id, cast in ballot.casts.items() if order.index(id) > start}

    def waits(self, c: Commune, who: str) -> Iterator[ExpectedItem]:
        for proposal in c.council.discussion.proposals.values():
            choices = self._list_asked(c, proposal)
            alternatives = [one for one in choices if one.role == "alternative"]
            is_settled = c.council.adopted(proposal.id) != c.council.head.adopted.get(proposal.id)
            for choice in alternatives[:_UNFOLDED] if choices and not is_settled else ():
                ballots = c.council.ballot_box.ballots.values()
                if is_in_vote(c, choice.ids[0]) or any(one.final and one.adopts in choice.ids for one in ballots):
                    continue  # a vote has asked everyone
                if who not in self._list_decided(c, choice) and c.member(who) != choice.versions[0].author:
                    yield ExpectedItem(frozenset({proposal.id}), "an alternative")

    def _list_asked(self, c: Commune, proposal: Proposal) -> list[Choice]:
        """List the open choices of a proposal. Empty while the first of them is in a vote that ends within a month."""
        choices = [] if is_draft(c, proposal) else list_choices(c, proposal)
        voted = {
            ballot.adopts
            for ballot in c.council.ballot_box.running.values()
            if not ballot.refused() and 0 < ballot.current.deadline - c.shelf.clock() <= 31 * DAY
        }
        return choices if choices and voted.isdisjoint(choices[0].ids) and not is_in_vote(c, choices[0].ids[0]) else []

    def _list_decided(self, c: Commune, choice: Choice) -> frozenset[str]:
        """Return the names of those who have answered. If one more agreement from anyone decides, no yes counts."""
        return self._list_answered(c, c.here(), choice.ids, () if choice.best and choice.best.idle else choice.yes)

    def _list_answered(self, c: Commune, here: list[str], on: list[bytes], yes: Any) -> frozenset[str]:
        """Return the names of those who agree to an item, have objected to it, or have voted on it.

        here: the members to consider.
        on: the ids of the item.
        yes: the memberships of those who agree.
        """
        answered = {*yes, *list_objections(c.shelf, c.council, on)}
        ballot_box = c.council.ballot_box
        ballots = [ballot_box.ballots[id] for one in on for id in ballot_box.adopting.get(one, ())]
        answered |= {cast.voter for ballot in ballots for cast in ballot.casts.values()}
        return frozenset(name for name in here if c.member(name) in answered or not c.has_vote(name))

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for name, holders in c.council.head.offices.items():
            for holder in holders:
                yield PlannedMember(holder, f"they are {name}")
