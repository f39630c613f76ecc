"""General assemblies: the invitation, proxies, and short votes on the agenda."""

from collections.abc import Iterator

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.features.assembly.evening_pages import list_winners
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.queries.ballots import proxies
from folkmoot.views.queries.ballots.ballot_states import is_open
from folkmoot_protocol.council.assembly.agenda import can_bar_members
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.charter import ASSEMBLY_RULES
from folkmoot_protocol.ids import Membership
from tests.life.ballots import choose_answer
from tests.life.commune import DAY, Commune, ImpossibleAction
from tests.life.feature import ExpectedItem, Feature, OfferedAction, PlannedMember
from tests.life.proposal_model import find_choice
from tests.life.text_signing import find_asked

__all__ = ["AssembliesFeature"]

_MINUTE = 60_000


def allow_assemblies(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes rules for assemblies"""
    old = c.council.coming().charter
    if not old.behaviour.assemblies_possible or old.ballots.classes is not None:
        raise ImpossibleAction("these rules do not allow it")
    kind = ("other", "coop-es")[how % 2]
    rules = build_assembly_rules(SUGGESTED_RULES[kind]._replace(notice=1))
    names = [*(rule for rule in old.rules if rule != ASSEMBLY_RULES), ASSEMBLY_RULES]
    charter = {**old.data(), "rules": names, "assembly": rules}
    return c.say(who, "motion.move", {"effect": {"kind": "charter", "charter": charter, "replaces": old.digest()}})


def gather(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """calls an assembly in two days, with an election, a question, and another question or a text"""
    chair, other = c.member(who), c.member(c.here()[how % len(c.here())])
    version = find_asked(c, on) if on else None
    if version is not None and find_choice(c, version) is None:
        raise ImpossibleAction("it is not open")
    body = {
        "epoch": c.council.head.digest,
        "begins": c.world.clock + 2 * DAY,
        "chairs": list(dict.fromkeys([chair, other])),
        "titles": [0, 1, 2],
    }
    needs, titles = [version] if version else [], ("A roof", "Fewer meetings", "The board")
    if not c.council.charter.behaviour.assemblies_convened:
        items = [
            ["ordinary", version, None, False],
            ["special", None, None, False],
            [ELECTION_RULE, None, "board", False],
        ]
        return c.say(who, "assembly.call", {**body, "items": items}, *needs, texts=titles)
    can_bar = c.council.charter.assembly is not None and can_bar_members("special", c.council.charter.assembly)
    leaving = c.council.head.offices.get("board", ())[: how % 2]
    agenda = [
        {"how": "ordinary", **({"version": version} if version else {})},
        {"how": "special", **({"barred": [other]} if can_bar and how % 3 else {})},
        {"how": ELECTION_RULE, "office": "board", "seats": 2, **({"ends": [*leaving]} if leaving else {})},
    ]
    return c.say(who, "assembly.convene", {**body, "items": agenda}, *needs, texts=titles)


def want_assembly(c: Commune, who: str, on: bytes, _: int) -> None:
    """supports the assembly"""
    if c.member(who) in queries.list_callers(c.council, _get_assembly(c, on)):
        raise ImpossibleAction("they do already")
    c.say(who, "ballot.support", {"proposal": on}, on)


def call_assembly_off(c: Commune, who: str, on: bytes, _: int) -> None:
    """cancels the assembly"""
    assembly = _get_assembly(c, on)
    if (
        assembly.caller != c.member(who)
        or assembly.needed > 1
        or assembly.votes
        or assembly.cancelled
        or c.world.clock >= assembly.body.begins
    ):
        raise ImpossibleAction("only its caller can, before it begins")
    c.say(who, "ballot.withdraw", {"ballot": on}, on)


def name_proxy(c: Commune, who: str, on: bytes, how: int) -> None:
    """says who votes for them at the assembly"""
    assembly, others = _get_assembly(c, on), [name for name in c.here() if name != who]
    last, to = (
        proxies.find_replaced_proxy(assembly, c.member(who) or Membership(b"")),
        [*others, None][how % (len(others) + 1)],
    )
    replaces = {} if last is None else {"replaces": last.id}
    body = {
        "call": on,
        "to": None if to is None else c.member(to),
        "revision": 0 if last is None else last.revision + 1,
    }
    c.say(who, "proxy.give", {**body, **replaces}, on, *replaces.values())


def open_item(c: Commune, who: str, on: bytes, how: int, minutes: int = 2) -> bytes:
    """opens the vote on an item, for two minutes"""
    assembly, notice = _get_assembly(c, on), queries.build_notice(c.council, _get_assembly(c, on))
    items = [item for item in queries.list_items(c.shelf, c.council, assembly) if queries.can_open(item)]
    if queries.get_stage(assembly, c.world.clock) != "on":
        raise ImpossibleAction("the page has no button for that")
    if assembly.start_limit is not None and c.world.clock >= assembly.start_limit:
        raise ImpossibleAction("it is too late for a first vote")
    if c.member(who) not in queries.list_chairs(c.council, assembly) or not items or not notice.ids:
        raise ImpossibleAction("nothing can be opened")
    item = items[how % len(items)]
    version = item.choices[how % len(item.choices)] if item.choices else None
    winners, seats = list_winners(c.council, item), 1 if item.progress is None else item.progress.free_seats
    people = [(name, member) for name in c.here() if (member := c.member(name)) and member not in winners]
    if not people:
        raise ImpossibleAction("everyone is elected")
    terms = queries.build_terms(c.council, item.item, people, seats, "None of them", version)
    again = {} if item.again is None else {"again": item.again}
    end = max(c.world.clock + minutes * _MINUTE, assembly.body.begins + _MINUTE, item.after)
    body = {"epoch": c.council.head.digest, "title": 0, "deadline": end, "call": on, "item": item.place}
    title = attachment_text(c.shelf, c.council, on, assembly.body.titles[item.place]) or ""
    needs = (on, *notice.ids, *again.values(), *queries.list_texts(terms))
    return c.say(who, "assembly.open", {**terms, **body, "noticed": [*notice.ids], **again}, *needs, texts=(title,))


def vote_for(c: Commune, who: str, on: bytes, how: int) -> None:
    """votes for everyone who asked them to"""
    ballot, me = c.council.ballot_box.ballots.get(on), c.member(who)
    if not isinstance(ballot, ItemBallot) or me is None or not is_open(c.shelf, c.council, ballot):
        raise ImpossibleAction("nobody can vote")
    assembly = c.council.assemblies[ballot.body.call]
    owners = [owner for owner in proxies.list_owners(c.council, assembly, me) if owner in ballot.roll]
    if not owners:
        raise ImpossibleAction("nobody asked them")
    for owner in owners:
        proxy, last = (
            proxies.find_given_proxy(c.council, assembly, owner),
            proxies.find_replaced_proxy_vote(ballot, owner, me),
        )
        assert proxy is not None
        replaces = {} if last is None else {"replaces": last.id}
        choice = "abstain" if ballot.is_barred(me) else choose_answer(ballot, owner, 1)
        body = {"ballot": on, "revision": 0 if last is None else last.revision + 1, "choice": choice, "for": owner}
        c.say(who, "proxy.cast", {**body, **replaces}, on, proxy.id, *replaces.values())


def _get_assembly(c: Commune, on: bytes) -> Assembly:
    assembly = c.council.assemblies.get(on)
    if assembly is None:
        raise ImpossibleAction("there is no such assembly")
    return assembly


def begin_evening(c: Commune, _: str, on: bytes, __: int) -> None:
    """(the assembly begins)"""
    c.pass_by(max(0, _get_assembly(c, on).body.begins - c.world.clock))


def a_vote_ends(c: Commune, _: str, __: bytes, ___: int) -> None:
    """(three minutes go by)"""
    c.pass_by(3 * _MINUTE)


class AssembliesFeature(Feature):
    """The simulated general assemblies: members call them, name proxies, and vote on the agenda."""

    of = ("folkmoot.features.assembly.pending", "folkmoot.views.pending.old_assemblies")
    usual = (
        "Ada allow_assemblies; Ben agree 1; Cyd agree 1; Ada gather; Dov name_proxy 4 1; Ada begin_evening 4; Ada open_item 4; "
        "Ada vote 7; Ben vote 7 1; Ben vote_for 7; Ada a_vote_ends; Ada open_item 4; Ada vote 12; Cyd vote 12; Ada a_vote_ends",
        "Ada allow_assemblies - 1; Ben agree 1; Cyd agree 1; Ben gather; Ben begin_evening 4; Ben open_item 4; Ada vote 6; "
        "Ada a_vote_ends; Ben open_item 4; Ada vote 9; Cyd vote 9; Ada a_day",
        "Ada allow_assemblies; Ben agree 1; Cyd agree 1; Cyd gather; Dov name_proxy 4; Dov name_proxy 4 3; Cyd call_assembly_off 4",
        "Ada allow_assemblies; Ben agree 1; Cyd agree 1; Ada gather; Ada begin_evening 4; Ada open_item 4 2; Ada vote 6 1; "
        "Ben vote 6 1; Cyd vote 6 1; Ada a_vote_ends; Ada open_item 4 2; Ada vote 11; Ben vote 11; Dov vote 11; Ada a_vote_ends",
        "Ada allow_assemblies; Ben agree 1; Cyd agree 1; Ben propose; Ada gather 4 1; Ada begin_evening 5; Ada open_item 5; "
        "Ada vote 7 1; Cyd vote 7 1; Ben vote 7; Ada a_vote_ends; Ada open_item 5; Ben vote 12; Cyd vote 12; Ada a_day - 2",
    )
    outside = (begin_evening, a_vote_ends)

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        if c.council.charter.assembly is None:
            yield OfferedAction(allow_assemblies)
            return
        yield OfferedAction(gather)
        yield from (OfferedAction(gather, proposal) for proposal in list(c.council.discussion.proposals)[-1:])
        for assembly in queries.list_assemblies(c.council):
            if queries.is_over(assembly, c.world.clock):
                continue
            yield OfferedAction(name_proxy, assembly.id, 2)
            yield OfferedAction(call_assembly_off, assembly.id)
            if queries.needs_support(c.council, assembly):
                yield OfferedAction(want_assembly, assembly.id, 3)
            if queries.get_stage(assembly, c.world.clock) == "called":
                yield OfferedAction(begin_evening, assembly.id)
            elif c.member(who) in assembly.body.chairs:
                yield OfferedAction(open_item, assembly.id, 4)
            for ballot in assembly.votes:
                yield OfferedAction(vote_for, ballot)
        yield OfferedAction(a_vote_ends)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        for assembly in queries.list_assemblies(c.council):
            if not assembly.cancelled and c.world.clock < assembly.body.begins + DAY:
                yield ExpectedItem(
                    frozenset({assembly.id, *assembly.votes}), f"the assembly that {c.called(assembly.caller)} called"
                )

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for assembly in queries.list_assemblies(c.council):
            if queries.is_over(assembly, c.world.clock):
                continue
            for _, proxy in proxies.list_proxies(c.council, assembly):
                yield PlannedMember(proxy, "they vote for someone else at an assembly")
