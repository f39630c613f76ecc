"""Effects are worded from one table, with the state of their own time, and programs keep their phrases."""

from pathlib import Path

import pytest

from folkmoot.cli.actions.motions.charter import describe_charter_terms
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE, Language
from folkmoot.formats.parsing.effect_sheet import EffectSheet
from folkmoot.views.messages.effect_lines import list_marked_lines
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.federation.sheet_formats import SheetFormats
from folkmoot.views.messages.motions.council_formats import CouncilFormats
from folkmoot.views.messages.motions.effect_lines import format_row, list_row_lines
from folkmoot.views.messages.motions.effect_sentences import TABLE
from folkmoot.views.messages.motions.effect_wording import word_decision, word_effect, word_entry
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.operations.kinds import CharterChange, SetShares
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import MemoryService
from tests.pages.halls import ADA, BEN, CLEO, admit_member
from tests.support.councils.real_charters import DAY, build_setup_charter
from tests.support.councils.real_charters import Street as VotingStreet
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import build_mandate, decide, found_parent
from tests.support.pages.discussions import Street
from tests.support.pages.page_client import open_pages
from tests.unit.features.test_meeting_pages import call_meeting, write_meeting_operation
from tests.unit.formats.i18n.test_translated_messages import SampleFederation
from tests.unit.views.messages.test_charter_sentences import ASSEMBLY

ALL = [ADA, BEN, CLEO]


def look_up(world, *others):
    service = MemoryService(world, *others)
    return service, world.council, PeopleNames(service, world.council)


def read(wording):
    return [wording.title, *(mark + text for mark, text in list_marked_lines(wording.rows))]


@pytest.fixture(scope="module")
def scene():
    return SampleFederation()


def test_phrases_for_programs_never_change(scene):
    source = look_up(scene.sitting.parent, scene.sitting.child)
    phrases = [describe_motion(*source, one) for one in scene.motions() if not isinstance(one, CharterChange)]
    phrases += [describe_effect(*source, one) for one in scene.effects()]
    assert phrases == Path(__file__).with_name("frozen_wording.txt").read_text("utf-8").splitlines()


def test_nodes_have_every_kind_and_format_of_the_table(scene):
    source = look_up(scene.sitting.parent, scene.sitting.child)
    assert {one.data()["kind"] for one in scene.motions()} == TABLE["titles"].keys() == TABLE["unsaid"].keys()
    assert [one for one in scene.motions() if "%(" in str(read(word_effect(*source, one)))] == []
    values = [value for plan in TABLE["unsaid"].values() for value in (plan["values"] | plan.get("state", {})).values()]
    assert [value for value in values if not hasattr(CouncilFormats, f"format_{value.split()[0]}")] == []


def test_a_decision_keeps_the_state_of_its_own_time_even_within_an_epoch():
    street, motions = Street(), []
    for who in ALL:
        motions.append(street.move(ADA, {"kind": "office", "office": "Keys", "members": [street.member(who)]}))
        street.assent(BEN, motions[-1])
        if who is not BEN:
            street.epoch()
    removal = decide(street, [ADA, BEN], {"kind": "remove", "membership": street.member(CLEO)})
    assert [read(word_decision(*look_up(street), id))[2:] for id in motions] == [
        ["- no one", "+ Ada"],
        ["- Ada", "+ Ben"],
        ["- Ben", "+ Cleo"],
    ]
    assert read(word_entry(*look_up(street), removal))[2:] == ['The role "Keys"', "- Cleo", "+ no one"]


def test_delegates_matters_and_committees_keep_their_earlier_state():
    street, parent = Street(), found_parent()
    above, garden = {"parent": parent.council.id}, {"committee": "Garden"}
    steps = [
        ({"kind": "join", **above}, []),
        (build_mandate(street, parent, ADA), ["no one"]),
        (build_mandate(street, parent, BEN), ["Ada"]),
        ({"kind": "recall", **above, "person": BEN.key}, ["Ben"]),
        ({"kind": "hand-up", **above, "matter": "Water", "handed": True}, ["Decided by us"]),
        ({"kind": "hand-up", **above, "matter": "Water", "handed": False}, ["Decided in The valley"]),
        ({"kind": "part", **above}, []),
        ({"kind": "form", **garden, "remit": "Beds", "members": [street.member(ADA)]}, []),
        ({"kind": "reform", **garden, "remit": "Trees", "members": [street.member(BEN)]}, ["Ada", '"Beds"']),
        ({"kind": "dissolve", **garden}, ["Ben"]),
    ]
    entries = [decide(street, ALL, effect) for effect, _ in steps]
    for entry, (_, expected) in zip(entries, steps, strict=True):
        wording = word_entry(*look_up(street, parent), entry)
        assert [row.before for row in wording.rows if row.before] == expected
        assert wording == word_decision(*look_up(street, parent), entry["reason"])


def test_a_rule_change_is_complete_at_terminals_in_minutes_and_for_programs():
    street = Street()
    old = street.council.charter
    new = old.data() | {"ballots": old.data()["ballots"] | {"quorum": ["at_least", 1, 3]}, "purpose": "x" * 250}
    effect, source = CharterChange(new, old.digest()), look_up(street)
    before, after = "A vote counts if half take part.", "A vote counts if a third take part."
    wording = word_effect(*source, effect)
    assert read(wording)[:4] == ["Change how we decide", "In Votes", f"- {before}", f"+ {after}"]
    assert format_row(wording.rows[0], TERMINAL_LANGUAGE) == [f"Before: {before}", f"After: {after}"]
    assert wording.summarize(TERMINAL_LANGUAGE) == "A vote counts if a third take part, and 1 more change"
    assert describe_motion(*source, effect) == f'change our rules: {after} Our purpose is "{"x" * 250}"'
    assert not word_effect(*source, CharterChange({"king": "Ada"}, old.digest())).is_readable


def test_names_and_quotations_cannot_pose_as_anything_else():
    street, pair, twin = Street(), Person("Ada, Ben"), Person("BEN")
    admit_member(street, pair, ALL)
    admit_member(street, twin, [*ALL, pair])
    admit_member(street, nobody := Person("no one"), [*ALL, pair, twin])

    def word(office, *people):
        effect = {"kind": "office", "office": office, "members": [*map(street.member, people)]}
        return read(word_effect(*look_up(street), effect))

    assert word("Keys", nobody)[0] != word("Keys")[0]
    assert word("Keys", pair)[-1] == '+ "Ada, Ben"'
    assert word("Keys", BEN)[-1].casefold() != word("Keys", twin)[-1].casefold()
    assert word('x" to Ben\n', CLEO)[0] == 'Give the role "x⟨U+0022⟩ to Ben⟨U+000A⟩" to Cleo'


def test_an_erasure_says_where_the_words_are_but_never_quotes_them():
    street = Street()
    text = street.proposal(BEN, "Roof", "Slate.")
    comment = street.comment(CLEO, text, "Thief!")
    for id, index, erased, title in (
        (comment, 0, "Thief", 'Delete what Cleo wrote in "Roof"'),
        (text, 1, "Slate", 'Delete what Ben wrote in "Roof"'),
        (text, 0, "Roof", "Delete something Ben wrote"),
    ):
        wording = word_effect(*look_up(street), {"kind": "erase", "operation": id, "attachment": index})
        assert (wording.title, wording.about) == (title, id)
        assert erased not in str(read(wording))


def test_shares_show_who_loses_her_vote():
    street = Street()
    wording = word_effect(*look_up(street), SetShares([(street.member(BEN), 0)]))
    assert read(wording)[1:] == ["Shares of Ben", "- 1", "+ 0", "Ben can no longer vote."]


def test_an_election_names_its_places_and_those_that_stayed_empty():
    street = VotingStreet(build_setup_charter(), 6)
    effect = {"kind": "elect", "office": "Board", "candidates": [*map(street.id, street.people[:3])]}
    ballot = street.open(street.people[0], {"rule": "approval/1", "options": [*"ABC"], "seats": 2}, effect=effect)
    street.vote(ballot, street.people, [0])
    street.wait(2 * DAY)
    source = look_up(street.world)
    assert word_decision(*source, ballot).title == 'Elect 2 people as "Board"'
    assert read(word_entry(*source, street.entry(ballot)))[2:] == ["- no one", "+ Ada", "Places not filled: 1"]


def test_no_one_is_not_listed_as_a_candidate():
    street = VotingStreet(build_setup_charter(), 6)
    effect = {"kind": "elect", "office": "Board", "candidates": [street.id(street.people[0]), None]}
    ballot = street.open(street.people[0], {"rule": "approval/1", "options": [*"AB"]}, effect=effect)
    lines = read(word_decision(*look_up(street.world), ballot))
    assert lines[-2:] == ["Candidates: Ada", "Voters can also choose no one."]


def test_a_sheet_can_neither_hide_a_row_nor_turn_a_no_into_a_yes():
    def word(effect):
        return SheetFormats(EffectSheet(effect, "Valley", 3, [], "Lake", "Yes"), Language()).word("Valley")

    assert word(Instruct(bytes(32), bytes(32), [(1, 1, "no")])).title == "In Valley: Answer “No” to “…” in Lake"
    assert list_row_lines(word(SetShares([(bytes(32), 7)])).rows, Language()) == ["Shares of someone: 7"]


def test_the_printed_charter_tells_two_assembly_quorums_apart():
    data = ASSEMBLY.data()
    for share, words in ((2, "half"), (3, "a third")):
        charter = data | {"assembly": data["assembly"] | {"quorum": ["at_least", 1, share]}}
        assert f"An item counts if {words} take part." in describe_charter_terms(charter, str, "")


def test_two_open_questions_with_one_title_are_told_apart():
    street, parent = Street(), VotingStreet(build_setup_charter(), 6)
    ballots = []
    for _ in range(2):
        ballots.append(parent.open(parent.people[0], {"rule": "majority-simple/1"}))
        parent.wait(60_000)
    effects = [Instruct(parent.council.id, ballot, [(1, 1, "yes")]) for ballot in ballots]
    assert len({word_effect(*look_up(street, parent.world), effect).title for effect in effects}) == 2


@pytest.mark.slow
@pytest.mark.trio
async def test_the_minutes_of_a_meeting_have_the_rows_on_the_page_and_on_paper(tmp_path):
    street = Street()
    meeting = call_meeting(street, 0)
    write_meeting_operation(street, ADA, "hold", meeting, on=meeting, begun=(begun := street.clock))
    street.assent(BEN, street.move(ADA, {"kind": "office", "office": "<Keys>", "members": [street.member(BEN)]}))
    street.clock += 20_000
    street.epoch(street.clock)
    write_meeting_operation(street, ADA, "hold", meeting, on=meeting, begun=begun, ended=street.clock, people=[2, 1])
    async with open_pages(tmp_path, street) as hall:
        for ending in ("", "/sheet"):
            page = await hall.page(BEN, f"/meet/{format_operation_id(meeting)}{ending}")
            assert "Decided: Give the role “&lt;Keys&gt;” to Ben" in page
            assert "The role “&lt;Keys&gt;”<br> Before: no one<br> After: Ben" in page
