"""The fates that the law's stories do not reach: those with liars, limits, recalls and ballots without a count."""

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.ballot_status import describe_vote_status
from folkmoot.views.messages.ballots.fate_lines import describe_fate
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.registry import list_answer_notes
from folkmoot.views.pending.unclear_assents import list_assent_notes
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.ballots.vote_fate import BallotFacts, build_proxy_answer
from folkmoot.views.queries.ineffective_operations import reason_without_effect
from folkmoot.views.queries.progress import build_progress
from folkmoot_protocol.council.teller_tasks.votes_in_time import VotesInTime
from folkmoot_protocol.log.operation import MAX_DEPS
from tests.life.assemblies import name_proxy
from tests.life.ballots import stop_vote
from tests.life.commune import DAY, Actor
from tests.life.life_events import leave
from tests.life.two_devices import TwoDevices
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.councils.real_charters import EarlyWitness


def play_steps(steps, play=None):
    play = play or TwoDevices()
    for step in steps.split("; "):
        play.do("Ben", *step.split())
    return play


def read_line(play, name="Ben"):
    c = play.c
    answer = build_ballot_answer(c.shelf, c.council, play.ballot, voter=c.member(name))
    return describe_fate(answer.votes[0].last, answer, Reader(c.world.clock)).words


def read_voter(play):
    c = play.c
    return build_ballot_answer(c.shelf, c.council, play.ballot, voter=c.member("Ben")).votes[0]


def read_notes(play):
    return [one.words for one in list_answer_notes(play.c.shelf, play.c.council, play.c.member("Ben"))]


def is_asked(play):
    return any(one.kind in ("vote-again", "proxy-again") for one in play.c.now("Ben"))


def follow(play, verb="vote"):
    progress = build_progress(play.c.shelf, play.c.council, play.diary["Ben", verb][-1].operation)
    return progress.state, progress.fate


def build_on(play, operation):
    """Let Dov write something that builds on little more than this operation."""
    ask = play.questions["reply"]
    body, deps = {"ask": ask, "says": [[0, "yes"]]}, tuple(sorted({ask, operation}))
    return play.c.world.say(play.c.people["Dov"].person, "quick.say", body, deps=deps)


@pytest.mark.parametrize(("pause", "asked"), [("", True), ("phone wait; ", False)])
def test_a_lead_of_a_minute_turns_the_request_into_a_note(pause, asked):
    play = play_steps(f"laptop off; laptop vote yes; {pause}phone vote no; laptop on")
    assert (is_asked(play), bool(read_notes(play)), follow(play)) == (asked, not asked, ("done", "crossed"))


@pytest.mark.parametrize("choice", ["yes", "no"])
def test_secret_votes_cross_whatever_they_say(choice):
    play = play_steps(f"laptop off; phone vote yes; laptop vote {choice}; laptop on", TwoDevices("secret"))
    assert is_asked(play)
    assert read_line(play) == "You also answered on another device. The answer that counts may not be your last."


@pytest.mark.parametrize("verb", ["vote", "for", "give"])
def test_one_answer_ends_the_asking_whatever_others_write(verb):
    play = play_steps(f"laptop off; phone {verb} no; phone {verb} yes; laptop {verb} no", TwoDevices("assembly"))
    play.c._merge(play.offline.pop(("Ben", "laptop")))
    deep = play.questions["reply"]
    for _ in range(30):
        deep = build_on(play, deep)
    for _ in range(MAX_DEPS):
        build_on(play, deep)
    assert is_asked(play)
    play_steps(f"phone {verb} yes", play)
    assert not is_asked(play)
    assert read_notes(play) == []


@pytest.mark.parametrize("verb", ["vote", "for", "give"])
def test_a_removed_device_cannot_renew_the_request(verb):
    play = play_steps("phone off", TwoDevices("assembly"))
    stolen = play.offline["Ben", "phone"]
    play_steps(f"phone lost; laptop {verb} yes", play)
    play.offline["Ben", "phone"] = stolen
    play._press("Ben", "phone", verb, "no")
    play.c._merge(stolen)
    build_on(play, play.diary["Ben", verb][-1].operation)
    assert not is_asked(play)
    assert read_notes(play) == []


def test_without_a_revision_left_she_is_told_and_not_asked():
    play = TwoDevices()
    for _ in range(play.ballot.share):
        play._press("Ben", "phone", "vote", "no")
    play_steps("phone lost", play)
    assert not is_asked(play)
    assert read_notes(play)[0].endswith("removed. You cannot vote again: your answer was changed too often.")


def test_a_device_that_is_removed_during_an_extension_keeps_its_timely_vote(monkeypatch):
    play = play_steps("phone vote yes")
    monkeypatch.setattr(EarlyWitness, "received", lambda _, id: play.c.council.time_of(id))
    play.c.off = True
    play.c.pass_by(play.ballot.current.deadline - play.c.world.clock + 3_600_000)
    play.c.off = False
    play.c.pass_by(600_000)
    assert play.ballot.current.number == 1
    assert follow(play_steps("phone lost", play)) == ("done", "confirmed")
    assert play.count()["Ben", "vote"][0] == "yes"


def test_a_confirmed_change_that_the_teller_leaves_out_is_omitted(monkeypatch):
    play = play_steps("phone vote yes; phone vote no")
    monkeypatch.setattr(VotesInTime, "casts", lambda *_: [play.diary["Ben", "vote"][0].operation])
    play.count()
    assert follow(play)[1] == "omitted"
    assert read_line(play) == "Your “No” was received, but not counted. “Yes” counts instead."


def test_no_view_says_that_an_omitted_vote_was_late(monkeypatch):
    play = play_steps("phone vote yes")
    c = play.c
    vote = play.diary["Ben", "vote"][0].operation
    monkeypatch.setattr(VotesInTime, "casts", lambda *_: [])
    play.count()
    assert read_voter(play).cast.stands == "not counted: the tellers confirmed it, but left it out"
    assert "confirmed this, but left it out" in str(build_progress(c.shelf, c.council, vote))
    assert reason_without_effect(c.shelf, c.council, vote) == "The ballot is over, and this vote was not counted."


def test_an_overruled_delegate_is_not_told_that_her_vote_was_late():
    play = play_steps("phone vote yes; phone instruct no", TwoDevices("delegate"))
    play.count()
    voter = read_voter(play)
    assert voter.cast.stands == "not counted: the council's instruction takes precedence"
    assert describe_vote_status(voter.cast, voter.last, Language()) == "does not count"


def test_leaving_after_the_count_does_not_change_the_reason():
    play = play_steps("laptop vote yes; laptop lost")
    c = play.c
    ben = c.member("Ben")
    play.count()
    c.people["Ben"] = Actor(c.people["Ben"].person, play.get_device("Ben"))
    leave(c, "Ben", b"", 0)
    c.epoch()
    assert ben not in c.council.head.members
    (voter,) = build_ballot_answer(c.shelf, c.council, play.ballot, voter=ben).votes
    assert voter.last.why == "device"


def test_a_note_waits_until_she_has_signed_something_after_her_lost_vote_arrived():
    play = play_steps("phone vote yes; laptop off; laptop vote no")
    c = play.c
    play.count()
    c.pass_by(DAY)
    c.say("Ben", "member.absent", {})  # Her phone cannot know of the other vote yet.
    c.pass_by(4 * DAY)
    play_steps("laptop on", play)
    c.pass_by(20 * DAY)
    (note,) = read_notes(play)
    assert "'No' was not counted" in note
    assert [one.words for one in list_assent_notes(c.shelf, c.council, c.member("Ben"))] == [note]
    c.say("Ben", "member.return", {})
    for notes in [note], []:
        c.pass_by(2 * DAY)
        assert read_notes(play) == notes


def test_a_vote_in_a_cancelled_ballot_has_lapsed():
    play = play_steps("phone vote yes")
    for name in ("Ada", "Cyd", "Dov"):
        stop_vote(play.c, name, play.ballot.id, 0)
    play.c.pass_by(600_000)
    assert (follow(play), read_line(play)) == (("failed", "lapsed"), "This vote ended without a count.")


def test_the_vote_of_someone_who_left_is_void():
    play = play_steps("phone vote yes")
    leave(play.c, "Ben", b"", 0)
    play.c.epoch()
    assert follow(play) == ("failed", "void")


def test_the_vote_of_a_recalled_delegate_is_void():
    play = play_steps("phone vote yes", TwoDevices("delegate"))
    federation = play.c.federation
    federation.below[0].decide({"kind": "recall", "parent": federation.id, "person": play.c.people["Ben"].person.key})
    federation.hears(federation.below[0].world)
    assert follow(play) == ("failed", "void")


def test_an_owner_reads_that_her_proxys_vote_counted_in_place_of_her_late_one():
    play = play_steps("phone for yes", TwoDevices("assembly"))
    assert read_line(play, "Dov").startswith("Ben voted “Yes” for you.")
    play.do("Dov", "phone", "off")
    play.do("Dov", "phone", "vote", "no")
    play.count()
    play.do("Dov", "phone", "on")
    assert read_line(play, "Dov").endswith("did not confirm it in time. Ben voted “Yes” for you. That counts instead.")
    assert follow(play, "for") == ("done", "counted")


@pytest.mark.parametrize(("steps", "fate"), [("phone give yes", "counted"), ("phone off; phone give yes", "late")])
def test_an_appointment_is_followed_to_the_count(steps, fate):
    play = play_steps(steps, TwoDevices("assembly"))
    play.count()
    assert follow(play_steps("phone on", play), "give")[1] == ("sent" if fate == "late" else fate)
    play.c.world.clock = play.c.council.assemblies[play.questions["give"]].ends + 3_600_000
    assert follow(play, "give")[1] == fate


def test_a_proxy_reads_why_her_vote_does_not_count():
    play = play_steps("phone for yes", TwoDevices("assembly"))
    name_proxy(play.c, "Dov", play.questions["give"], 3)
    assert "you do not hold that proxy" in read_notes(play)[0]
    play.do("Dov", "phone", "vote", "no")
    assert "that member voted in person" in read_notes(play)[0]
    assert not is_asked(play)


def test_a_proxy_vote_whose_appointment_the_teller_leaves_out_is_omitted(monkeypatch):
    play = play_steps("phone for yes", TwoDevices("assembly"))
    monkeypatch.setattr(VotesInTime, "list_proxies", lambda *_: [])
    play.count()
    assert follow(play, "for") == ("failed", "omitted")
    assert read_notes(play)[0].endswith("was received, but not counted.")


@pytest.mark.parametrize(("is_withdrawn_first", "fate"), [(True, "void"), (False, "late")])
def test_only_a_withdrawal_before_the_count_explains_a_lost_proxy_vote(is_withdrawn_first, fate):
    play = play_steps("phone off; phone for yes", TwoDevices("assembly"))
    if is_withdrawn_first:
        play.do("Dov", "phone", "give", "no")
    play.count()
    play.do("Dov", "phone", "give", "no")
    assert follow(play_steps("phone on", play), "for") == ("failed", fate)


@pytest.mark.trio
async def test_only_a_proxy_beyond_the_limit_reads_that_she_holds_too_many(tmp_path):
    story = [
        "-21 18:00 Ana calls accounts=ordinary",
        "-2 10:00 Olga,Gil gives Ben",
        "0 20:05 Ana opens accounts 30",
        "0 20:06 Ben votes accounts no for Olga",
        "0 20:07 Ben votes accounts no for Gil",
        "0 20:10 Omar joins",
        "0 20:20 Omar gives Dov",
        "0 20:20 Eve gives Omar",
        "0 20:21 Dov votes accounts no for Omar",
        "0 20:21 Omar votes accounts no for Eve",
    ]
    evening = AssemblyEvening(story, proxies=1)
    service = CouncilService(Store(tmp_path / "store.db"), lambda: evening.now, bytes(32))
    service.load()
    await service.submit(evening["street"].log)
    council = service.get_council(evening.council.id)
    facts = BallotFacts(service, council, council.ballot_box.ballots[evening.votes["accounts"][0]])
    pairs = [("Gil", "Ben"), ("Olga", "Ben"), ("Omar", "Dov"), ("Eve", "Omar")]
    answers = [build_proxy_answer(facts, evening.member[owner], evening.member[proxy]) for owner, proxy in pairs]
    assert [one.why for one in answers] == [None, "proxy", "owner-roll", "roll"]
