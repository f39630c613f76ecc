"""Tests of annotations, signed remarks that decide nothing, such as that a text strongly affects someone.

They check who may write them, which ones count, and that nothing else changes.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.annotations import ANNOTATION_KINDS
from folkmoot_protocol.council.operations.talks import TALK_KINDS
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import copy_council, found_with_members, membership, remove
from tests.support.councils.small_councils import Person, World
from tests.vectors.annotations import annotations_history
from tests.vectors.council_histories import PunctualWitness, open_ballot
from tests.vectors.suggestions import suggestions_history

ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})[0]


def annotate(world: World, who: Person, word: str, on: bytes, *also: bytes, words: str = "", **body: Any) -> bytes:
    texts = (words,) if words else ()
    return world.say(who, f"talk.{word}", {"on": on, **body}, (on, *also), texts=texts)


def comment(world: World, who: Person, on: bytes) -> bytes:
    return world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=("Nonsense.",))


def get_broken_rule(world: World, operation: bytes) -> str:
    return world.council.without_effect[operation].rule


def open_simple_ballot(world: World, **more: Any) -> bytes:
    hall = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    return open_ballot(world, hall, {"rule": "majority-simple/1"}, **more)


def list_affected(world: World, *on: bytes) -> list[bytes]:
    return [annotation.author for annotation in world.council.annotations.touched(*on)]


def test_the_last_annotation_of_each_member_shows_who_is_strongly_affected(world: World) -> None:
    yard = world.proposal(ADA)
    cyd, dov = membership(world, CYD), membership(world, DOV)
    annotate(world, CYD, "touch", yard, touched=True)
    annotate(world, DOV, "touch", yard, touched=True, text=0, words="Below my window.")
    assert list_affected(world, yard) == [cyd, dov]
    larch = world.say(
        ADA, "proposal.amend", {"proposal": yard, "replaces": yard, "text": 0}, (yard,), texts=("Behind the shed.",)
    )
    ballot = open_simple_ballot(world)
    annotate(world, CYD, "touch", larch, touched=False)
    annotate(world, BEN, "touch", ballot, touched=True)
    assert list_affected(world, yard, larch, ballot) == [dov, membership(world, BEN)]
    assert list_affected(world, yard) == [cyd, dov]
    assert list_affected(world, larch) == []


@pytest.mark.parametrize("kind", ["office", "remove"])
def test_votes_about_people_do_not_ask_who_is_strongly_affected(world: World, kind: str) -> None:
    ben = membership(world, BEN)
    effect = (
        {"kind": "office", "office": "cook", "members": [ben]}
        if kind == "office"
        else {"kind": kind, "membership": ben}
    )
    assert (
        get_broken_rule(world, annotate(world, BEN, "touch", open_simple_ballot(world, effect=effect), touched=True))
        == "touch"
    )


def test_comments_are_hidden_while_a_majority_of_answers_asks_for_it(world: World) -> None:
    yard = world.proposal(ADA)
    rude = comment(world, BEN, yard)
    author, annotations = membership(world, BEN), world.council.annotations

    def is_hidden(roll: set[Membership] | None = None) -> bool:
        return annotations.folding(rude, author, world.council.head.members if roll is None else roll)[1]

    assert not is_hidden()
    annotate(world, ADA, "hide", rude, hidden=True, reason=0, words="Rude.")
    assert is_hidden()
    assert not is_hidden(set()), "who is not on the roll has no say"
    annotate(world, BEN, "hide", rude, hidden=False)
    assert is_hidden(), "an appeal is a question to the others"
    annotate(world, CYD, "hide", rude, hidden=False)
    assert not is_hidden()
    annotate(world, DOV, "hide", rude, hidden=True, reason=0, words="Rude, yes.")
    assert is_hidden()
    annotate(world, ADA, "hide", rude, hidden=False)
    assert not is_hidden()
    assert [annotation.author for annotation in annotations.folding(rude, author, world.council.head.members)[0]] == [
        membership(world, who) for who in (BEN, CYD, DOV, ADA)
    ]


def test_the_last_summary_applies_and_the_others_stay_readable(world: World) -> None:
    yard = world.proposal(ADA)
    first = annotate(world, BEN, "summary", yard, text=0, words="For: air.")
    second = annotate(world, CYD, "summary", yard, first, text=0, words="For: air. Against: noise.", replaces=first)
    assert [said.id for said in world.council.annotations.summaries(yard)] == [first, second]


def test_the_assigned_member_reports_progress(world: World) -> None:
    yard = world.proposal(ADA)
    ben, cyd = membership(world, BEN), membership(world, CYD)

    def get_progress() -> tuple[tuple[Membership, ...], bytes | None]:
        assignment = world.council.annotations.undertaking(yard)
        return assignment.people, None if assignment.word is None else assignment.word.id

    annotate(world, CYD, "touch", yard, touched=True)
    assert get_progress() == ((), None)
    anybody = annotate(world, ADA, "deed", yard, again="2027-06-01")
    annotate(world, BEN, "deed", yard, does=True)
    assert get_progress() == ((ben,), anybody)
    annotate(world, ADA, "deed", yard, stands="done")
    assert get_progress() == ((ben,), anybody), "who does it tells"
    going = annotate(world, BEN, "deed", yard, stands="going", by="2027-03-01")
    annotate(world, CYD, "deed", yard, does=True)
    assert get_progress() == ((ben, cyd), going)
    annotate(world, BEN, "deed", yard, does=False)
    annotate(world, CYD, "deed", yard, does=False)
    free = annotate(world, DOV, "deed", yard, stands="stuck")
    assert get_progress() == ((), free)


def test_the_authors_classification_as_a_rule_takes_precedence(world: World) -> None:
    yard, ballot = world.proposal(ADA), open_simple_ballot(world)
    ada, annotations = membership(world, ADA), world.council.annotations

    def rule(on: bytes) -> bool | None:
        found = annotations.classification(on, ada)
        return None if found is None else found[1]

    annotate(world, CYD, "deed", yard, does=True)
    assert rule(yard) is None
    annotate(world, BEN, "rule", yard, rule=True)
    assert rule(yard) is True
    annotate(world, CYD, "rule", yard)
    assert rule(yard) is None, "others take back what others said"
    annotate(world, ADA, "rule", yard, rule=False)
    annotate(world, BEN, "rule", yard, rule=True)
    assert rule(yard) is False, "but not what the author said"
    annotate(world, ADA, "rule", yard)
    assert rule(yard) is None
    annotate(world, BEN, "rule", ballot, rule=True)
    assert rule(ballot) is True
    assert annotations.classified == {yard: 5, ballot: 1}


def test_the_author_names_the_files(world: World) -> None:
    yard = world.proposal(ADA)
    annotate(world, ADA, "touch", yard, touched=True)
    assert world.council.annotations.names(yard) is None
    annotate(world, ADA, "names", yard, names=0, words="plan.pdf")
    named = annotate(world, ADA, "names", yard, names=0, words="the plan.pdf")
    annotate(world, ADA, "touch", yard, touched=False)
    found = world.council.annotations.names(yard)
    assert found is not None
    assert found.id == named


def test_only_the_proposer_marks_a_proposal_as_a_draft(world):
    yard = world.proposal(ADA)
    label = annotate(world, ADA, "draft", yard, draft=True)
    wrong = [annotate(world, who, "draft", on, draft=True) for who, on in ((BEN, yard), (ADA, label))]
    assert [world.council.without_effect[id].rule for id in wrong] == ["draft", "draft"]
    assert world.council.annotations.drafted == {yard: 1}


def test_only_the_author_edits_a_comment(world: World) -> None:
    yard = world.proposal(ADA)
    original = comment(world, BEN, yard)
    assert world.council.annotations.edits(original) == []
    edits = [annotate(world, BEN, "edit", original, text=0, words=words) for words in ("Oak.", "Larch.")]
    annotate(world, ADA, "edit", original, text=0, words="Plastic.")
    assert [one.id for one in world.council.annotations.edits(original)] == edits


def test_invalid_annotations_name_the_broken_rule(world: World) -> None:
    yard, bench = world.proposal(ADA), world.proposal(ADA)
    rude = comment(world, BEN, yard)
    summary = annotate(world, BEN, "summary", yard, text=0, words="For: air.")
    apart = world.say(BEN, "talk.touch", {"on": yard, "touched": True}, deps=(bench,))
    for operation, rule in (
        (apart, "beside-on"),
        (annotate(world, BEN, "touch", rude, touched=True), "touch"),
        (annotate(world, BEN, "touch", yard, touched=True, weight=3), "body"),
        (annotate(world, ADA, "hide", yard, hidden=True, reason=0, words="No."), "hide"),
        (annotate(world, ADA, "edit", rude, text=0, words="Kind."), "edit"),
        (annotate(world, ADA, "edit", yard, text=0, words="A pond."), "edit"),
        (annotate(world, ADA, "hide", rude, hidden=True), "hide-reason"),
        (annotate(world, ADA, "summary", rude, text=0, words="For: air."), "summary"),
        (annotate(world, ADA, "summary", yard, rude, text=0, words="For: air.", replaces=rude), "summary-replaces"),
        (
            annotate(world, ADA, "summary", bench, summary, text=0, words="For: air.", replaces=summary),
            "summary-replaces",
        ),
        (annotate(world, ADA, "deed", rude, does=True), "deed"),
        (annotate(world, ADA, "deed", yard, by="2027-02-29"), "deed-day"),
        (annotate(world, ADA, "deed", yard, again="2027-02-01\n"), "body"),
        (annotate(world, ADA, "rule", rude, rule=True), "rule"),
        (annotate(world, BEN, "names", yard, names=0, words="plan.pdf"), "names"),
    ):
        assert get_broken_rule(world, operation) == rule
    envelope = world.draft(world.teller.seed, "talk.touch", {"on": yard, "touched": True}, (yard,))
    world.insert(envelope)
    assert get_broken_rule(world, envelope.operation.id) == "voice"


def test_entries_in_an_app_belong_to_its_proposal(world: World) -> None:
    app, bench = world.proposal(ADA), world.proposal(BEN)
    annotate(world, CYD, "touch", app, touched=True)

    def enter(*deps: bytes, **more: Any) -> bytes:
        body = {"on": app, "version": app, "word": "bring", "title": 0, **more}
        return world.say(CYD, "app.say", body, deps or (app,), texts=("Apple cake",))

    before = world.council.head.digest
    plain = enter()
    counted = enter(data={"slices": -12, "of": ["apples", None, True, {"a": 1}]})
    for entry, rule in (
        (enter(bench), "beside-on"),
        (enter(app, bench, version=bench), "app"),
        (enter(app, plain, version=plain), "app"),
        (enter(app, on=bench), "beside-on"),
        (enter(data={"slices": 1 << 53}), "app-data"),
        (enter(data={"of": [b"apples"]}), "app-data"),
        (enter(data=["apples"]), "body"),
        (enter(word=""), "body"),
        (enter(later=True), "body"),
    ):
        assert get_broken_rule(world, entry) == rule
    assert [said.id for said, _ in world.council.annotations.entries(app)] == [plain, counted]
    assert world.council.annotations.entries(bench) == []
    assert world.council.head.digest == before
    annotate(world, ADA, "hide", plain, hidden=True, reason=0, words="That was mine.")
    assert world.council.annotations.folding(plain, membership(world, CYD), world.council.head.members)[1]


def test_dropped_annotations_return_when_an_operation_refers_to_them(world: World) -> None:
    yard = world.proposal(ADA)
    before, ben = tuple(world.council.heads()), membership(world, BEN)
    remove(world, BEN, ADA, CYD, DOV)
    basis = tuple(world.council.heads())
    concurrent = world.say(BEN, "talk.touch", {"on": yard, "touched": True}, deps=before)
    world.say(BEN, "talk.deed", {"on": yard, "does": True}, deps=before)
    assert list_affected(world, yard) == [ben]
    assert world.council.annotations.undertaken == {yard: 1}
    record = world.council.compose(basis)
    assert record is not None
    assert isinstance(world.insert(world.teller.seal(world.council, record)), InsertedOperation)
    late = world.say(BEN, "talk.touch", {"on": yard, "touched": True}, deps=before)
    assert list_affected(world, yard) == []
    assert world.council.annotations.undertaken == {}
    for annotation in (concurrent, late):
        comment(world, CYD, annotation)
        assert list_affected(world, yard) == [ben]
    assert len(world.council.annotations.operations) == 2
    assert copy_council(world).digest() == world.council.digest()


def test_a_node_without_these_kinds_has_the_same_state_digest(monkeypatch: pytest.MonkeyPatch) -> None:
    drafts = World(ADA)
    annotate(drafts, ADA, "draft", drafts.proposal(ADA), draft=True)
    histories = annotations_history(), suggestions_history(), (drafts.said[0], drafts.said[1:])

    def build_council(founding: Envelope, envelopes: list[Envelope]) -> Council:
        council = Council.found(founding)
        assert isinstance(council, Council)
        for envelope in envelopes:
            council.insert(envelope)
        return council

    newer = [build_council(*history) for history in histories]
    assert {type(one.body) for council in newer for one in council.annotations.operations.values()} == set(
        ANNOTATION_KINDS.values()
    )
    for kind in (*ANNOTATION_KINDS, *TALK_KINDS):
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    for council, history in zip(newer, histories, strict=True):
        older = build_council(*history)
        assert not older.annotations.operations
        assert not older.talks.operations
        assert (older.digest(), older.head.digest) == (council.digest(), council.head.digest)


def suggest(world: World, who: Person, on: bytes) -> bytes:
    return world.say(who, "proposal.suggest", {"on": on, "text": 0}, (on,), texts=("Buy two stoves.",))


def test_only_a_version_can_get_a_suggestion(world: World) -> None:
    heating = world.proposal(ADA)
    stoves = suggest(world, BEN, heating)
    assert [annotation.id for annotation, _ in world.council.annotations.suggestions(heating)] == [stoves]
    assert list(world.council.discussion.proposals[heating].versions) == [heating]
    assert get_broken_rule(world, suggest(world, CYD, stoves)) == "suggest"


def test_the_last_like_of_each_present_member_counts(world: World) -> None:
    heating = world.proposal(ADA)
    for target in (comment(world, BEN, heating), suggest(world, BEN, heating)):
        for who, likes in ((CYD, True), (DOV, True), (ADA, True), (DOV, True), (CYD, False)):
            annotate(world, who, "like", target, likes=likes)
        roll = {membership(world, who) for who in (CYD, DOV)}
        assert world.council.annotations.likers(target, roll) == [membership(world, DOV)]
    assert get_broken_rule(world, annotate(world, CYD, "like", heating, likes=True)) == "like"


def test_talks_and_suggestions_can_be_hidden(world: World) -> None:
    slugs = world.say(BEN, "talk.open", {"title": 0}, texts=("Slugs",))
    assert world.council.talks.operations[slugs].author == membership(world, BEN)
    for target in (slugs, suggest(world, BEN, world.proposal(ADA))):
        annotate(world, CYD, "hide", target, hidden=True, reason=0, words="Rude.")
        assert world.council.annotations.folding(target, membership(world, BEN), world.council.head.members)[1]


def test_talk_and_suggestion_are_forgotten_when_the_log_no_longer_keeps_them(world: World) -> None:
    heating = world.proposal(ADA)
    before = tuple(world.council.heads())
    remove(world, BEN, ADA, CYD, DOV)
    basis = tuple(world.council.heads())
    world.say(BEN, "talk.open", {"title": 0}, deps=before, texts=("Slugs",))
    world.say(BEN, "proposal.suggest", {"on": heating, "text": 0}, deps=(heating,), texts=("Two stoves.",))
    talks, annotations = world.council.talks, world.council.annotations
    assert (len(talks.operations), talks.changes, annotations.suggested) == (1, 1, {heating: 1})
    record = world.council.compose(basis)
    assert record is not None
    assert isinstance(world.insert(world.teller.seal(world.council, record)), InsertedOperation)
    assert (talks.operations, talks.changes, annotations.suggestions(heating)) == ({}, 2, [])
