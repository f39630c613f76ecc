"""Tests of version 3 of the council's rules: decisions that exceed one epoch, or that wait for enough members."""

import pytest

from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.epoch.draft import MAX_EPOCH_DECISIONS
from tests.attacks.councils import remove
from tests.support.councils.deciding_councils import V3World, cashier_effect
from tests.support.councils.roll_changes import sign_due_changes
from tests.support.councils.small_councils import Person
from tests.vectors.council_histories import charter_change, decide, list_node


def found_forming_council(**charter: object) -> V3World:
    """Return a council of Ada and Ben, who need a third member before they can decide.
    charter: terms of its charter.
    """
    return V3World("Ben", size={"min": 3, "max": 24, "reason": "few"}, **charter)


def admit_third_member(street: V3World) -> None:
    world, people = street.world, street.people
    request = world.request(world.invite(people[0]), Person("Cyd"))
    decide(world, people, {"kind": "admit", "request": request}, (request,))


@pytest.mark.parametrize("awake", [False, True])
def test_a_revoked_node_is_not_restored_by_earlier_enrolments(awake: bool) -> None:
    """Ben's computer publishes nine addresses in one night. Then it is stolen, and Ben revokes it."""
    street = V3World()
    ben = street.people[1]
    for number in range(9):
        list_node(street.world, ben, f"/ip4/192.0.2.{number}/tcp/4747")
        if awake:
            street.sleep()
    street.world.say(ben, "node.revoke", {"node": ben.node})
    street.sleep()
    assert not street.world.council.head.members[street.ids["Ben"]].nodes


def test_unknown_rules_do_not_prevent_reading() -> None:
    """The members agreed to rules that this program does not know, and the change waited until there were enough
    members.

    It becomes effective with the third one. The program can still show the council.
    """
    street = found_forming_council()
    street.decide(2, charter_change(street.world, rules=["folkmoot/3", "folkmoot/99"]))
    admit_third_member(street)
    assert street.world.council.digest()
    with pytest.raises(UnknownRules, match="folkmoot/99"):
        street.world.council.compose()


def test_motions_that_waited_for_members_fit_into_epochs() -> None:
    charter = small = found_forming_council().world.council.charter.data()
    thresholds = {**charter["thresholds"], "adoption": ["at_least", 1, 50]}
    street = found_forming_council(thresholds=thresholds, durations={**small["durations"], "motion_epochs": 1000})
    motions = [
        street.world.move(street.people[0], {"kind": "office", "office": f"Task {n}", "members": [street.ids["Ben"]]})
        for n in range(MAX_EPOCH_DECISIONS)
    ]
    admit_third_member(street)
    assert sign_due_changes(street.world) == ["admit"] + ["office"] * (MAX_EPOCH_DECISIONS - 1)
    assert sign_due_changes(street.world) == []
    # Enough members agree, but only a new assent triggers the decision.
    street.world.assent(street.people[1], max(motions))
    assert sign_due_changes(street.world) == ["office"]


def test_a_decision_waiting_for_room_can_still_invalidate_an_entry() -> None:
    """The tellers cannot sign all decisions at once.

    An accounting entry is checked again each time they sign some, until they have signed all operations that were sent
    with it.
    """
    street = V3World()
    world, book, (_, ben, *_) = street.world, street.world.council.book, street.people
    number = book.begin()
    lines = sorted([["member", street.ids["Ben"], 900], ["member", street.ids["Cyd"], -900]])
    entry = world.say(ben, "book.entry", {"day": "2027-03-01", "unit": "EUR", "lines": lines})
    for task in range(MAX_EPOCH_DECISIONS + 1):
        decide(world, street.people, {"kind": "office", "office": f"Task {task}", "members": [street.ids["Ben"]]})
    rechecked = []
    for _ in range(4):
        number, moved = book.moved(number)
        rechecked.append(entry in moved)
        sign_due_changes(world)
    assert rechecked == [True, True, True, False]


def test_decisions_waiting_for_room_are_applied_in_their_order() -> None:
    """The tellers cannot sign all decisions at once. Everyone adopts a text. Its author withdraws it afterwards, which
    is too late.
    """
    street = V3World()
    world, people = street.world, street.people
    text = world.proposal(people[1])
    for number in range(MAX_EPOCH_DECISIONS):
        decide(world, people[:3], {"kind": "office", "office": f"Task {number}", "members": [street.ids["Ben"]]})
    decide(world, people, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.say(people[1], "proposal.withdraw", {"proposal": text}, (text,))
    assert street.sleep()[-1] == "adopt"


def test_a_removed_member_does_not_count_as_a_supporter() -> None:
    """Five members choose Ben as cashier without knowing that Cyd was chosen earlier.

    Cyd has four supporters and one who has been removed, and who must not count.
    """
    street = V3World("Ben", "Cyd", "Dov", "Eve", "Fay", "Gus")
    world, (ada, ben, cyd, dov, eve, fay, gus) = street.world, street.people
    old = tuple(world.council.heads())
    chosen = decide(world, [ada, ben, cyd, dov], cashier_effect(street, "Cyd"))
    remove(world, eve, ada, ben, cyd, dov, fay)
    world.assent(eve, chosen)
    motion = world.say(fay, "motion.move", {"effect": cashier_effect(street, "Ben")}, deps=old)
    for person in (gus, ada, ben, cyd):
        world.say(person, "motion.assent", {"motion": motion}, deps=(motion,))
    street.sleep()
    assert street.holder() == "Ben"
