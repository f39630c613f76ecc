"""Tests of messages about a council's delegates in its federation, and about a federation whose founders have left."""

from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.council.operations.seats import Mandated
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from tests.life.commune import DAY, MemoryService
from tests.support.councils.small_councils import default_rules
from tests.support.federations.federation_ballots import FederationBallot
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    found_test_commune,
    make_delegate,
    submit_application,
)


def get_inbox_texts(sitting: FederationBallot, seen: int = 0) -> list[dict[str, str]]:
    """Return the texts on the page 'Now' for Ada, Ben (the delegate) and Cyd, by the kind of item.

    seen: the time of their last visit, in ms.
    """
    shelf, council = MemoryService(sitting.child, sitting.parent), sitting.child.council
    me, reader = council.head.persons(), Reader(shelf.clock())
    return [
        {
            one.kind: describe_pending_item(one, reader).words
            for one in list_inbox_items(shelf, council, me[who.key], seen)
        }
        for who in sitting.people
    ]


def test_a_delegate_is_asked_before_the_term_ends_whether_to_continue() -> None:
    sitting = FederationBallot(until=20 * DAY)
    assert "speaker" not in {**get_inbox_texts(sitting)[0], **get_inbox_texts(sitting)[1]}
    sitting.parent.clock += 10 * DAY
    ada, ben, cyd = get_inbox_texts(sitting)
    assert "represents us in The valley until" in ada["speaker"]
    assert ada["speaker"] == cyd["speaker"]
    assert ben["speaker"].startswith("You represent us in The valley until")
    assert [one.keys() for one in get_inbox_texts(sitting, sitting.parent.clock)] == [set(), {"speaker"}, set()], (
        "told once"
    )
    # A motion for a delegate lapses, too, once the term that it proposes has ended.
    ends = sitting.parent.clock + 10 * DAY
    sitting.child.move(
        sitting.ben, build_mandate(sitting.child, sitting.parent, sitting.people[0], device=7, until=ends)
    )
    assert [one.keys() for one in get_inbox_texts(sitting)] == [{"motion"}, set(), {"motion"}]
    sitting.parent.clock += 11 * DAY
    assert [one["speaker"] for one in get_inbox_texts(sitting)] == ["No one represents us in The valley."] * 3
    assert "motion" not in get_inbox_texts(sitting)[0]


@default_rules("folkmoot/3")
def test_a_delegate_chosen_too_late_for_a_vote_is_asked_like_other_members() -> None:
    sitting = FederationBallot(until=1)
    sitting.parent.clock += 1000
    decide(sitting.child, sitting.people, build_mandate(sitting.child, sitting.parent, sitting.people[0], device=9))
    sitting.bring()
    sitting.tells()
    assert ["no one can vote for us there. What" in one["instruct"] for one in get_inbox_texts(sitting)] == [True] * 3


def test_members_are_told_that_they_cannot_instruct_on_hidden_votes() -> None:
    sitting = FederationBallot(hidden=True)
    ada, ben, _ = get_inbox_texts(sitting)
    assert ada["unseen"].endswith("our delegate decides alone.")
    assert (ben, get_inbox_texts(sitting, sitting.parent.clock)[0]) == ({}, {})
    assert "without us" in get_inbox_texts(FederationBallot(hidden=True, until=1))[1]["unseen"]


def test_the_question_says_whether_a_delegate_continues_or_changes_keys() -> None:
    sitting = FederationBallot(until=20 * DAY)
    council, above = sitting.child.council, sitting.parent.council.id
    service, current = MemoryService(sitting.child, sitting.parent), council.head.mandates[above]

    def list_rows(until: int, device: int = 5, since: int = current.since):
        effect = Mandated(above, [make_delegate(sitting.ben, council.id, above, device)], since, until)
        return word_effect(service, council, PeopleNames(service, council), effect).rows

    assert list_rows(current.until + 365 * DAY, since=current.until)[0].before == "", "the delegate stays"
    assert "Only the new device" in list_rows(current.until, device=6)[-1].after
    assert list_rows(current.until + 9, since=current.until + 1)[0].before == "", "a later date does not delay it"
    sitting.child.clock = sitting.parent.clock = current.until + 1
    service = MemoryService(sitting.child, sitting.parent)
    assert list_rows(current.until + 9, since=current.until + 1)[0].before == "no one", "that time was over"


def test_an_application_does_not_wait_for_a_supporter_who_has_left() -> None:
    sitting, (hill, people) = FederationBallot(), found_test_commune("hill")
    parent = sitting.parent
    decide(hill, people, {"kind": "join", "parent": parent.council.id})
    application_id = submit_application(parent, VALLEY[0], hill)
    motion = parent.move(VALLEY[0], {"kind": "seat", "application": application_id}, (application_id,))
    for who in VALLEY:
        me = parent.council.head.persons()[who.key]
        parent.say(who, "member.leave", {"grant": sign(who.seed, LEAVE_DOMAIN, leave_message(parent.council.id, me))})
    assert parent.epoch() is not None
    assert parent.council.count(parent.council.pending().motions[motion]).yes == frozenset()
    assert [
        one.kind for one in list_inbox_items(MemoryService(parent, sitting.child, hill), parent.council, sitting.seat)
    ] == ["vote", "motion"]
