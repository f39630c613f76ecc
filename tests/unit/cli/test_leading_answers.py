"""Commands, the API and the library tell the truth about an answer that leads, and never call it a decision."""

import re
from types import SimpleNamespace

import pytest

from folkmoot import Refused
from folkmoot.engine.home.keystore import Secrets
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import PLAIN
from tests.support.federations.brought_traces import bring_traces_down
from tests.support.federations.lead_laptops import BUDGET, ask, open_laptop, open_own_ballot
from tests.support.federations.leads import Cedar
from tests.support.nodes.homes import PASSPHRASE, PATIENCE
from tests.support.replication.log_writing import enrol_device

pytestmark = pytest.mark.slow


def test_a_counted_lead_is_no_decision_and_its_late_supporter_learns_that_she_counted(tmp_path):
    cedar = Cedar(12)
    (other,) = cedar.answer([5], "no")
    *_, fifth = cedar.answer(range(5), "yes")
    assert cedar.count(delegate="no") == "yes"
    vote = next(iter(cedar.ballot.casts))
    with open_laptop(tmp_path, cedar, 4) as laptop:
        here = ("-c", laptop.council)
        decisions = laptop.home.moot("minutes", *here, "--json").json["decisions"]
        assert {one["kind"] for one in decisions} == {"join", "mandate", None}
        epochs = laptop.read("council", "epochs", *here)
        assert re.search(r"began to lead .*Yes.*ferry.* \(3 gave that answer\)", epochs)
        log = tmp_path / "log"
        laptop.read("export", str(log), *here)
        for text in (epochs, laptop.read(), laptop.read("verify", str(log)), laptop.read("minutes", *here)):
            assert "omething was decided" not in text
            assert "3 of us agreed" not in text
            assert "3 members agreed" not in text
        trace = laptop.read("trace", "ferry")
        assert "because that answer led among its members" in trace
        assert "3 had given it when it began to lead, and may have changed it since" in trace
        assert "led, with 5 of the 6 who took a side" in trace
        assert "Your 'Yes' was counted." in trace
        assert "None of the votes" not in trace
        assert [one["is_lead"] for one in laptop.home.moot("trace", "ferry", "--json").json["steps"]] == [False, True]
        check = laptop.read("mandate", "check", "--all")
        assert "voted yes, by the answer that led among its members" in check
        assert "voted no, which did not count" in check
        assert "instructed" not in check
        assert (laptop.follow(fifth)["state"], laptop.follow(fifth)["fate"]) == ("done", "counted")
        assert laptop.follow(other)["state"] == "failed"
        assert laptop.follow(other)["answer"]["words"] == "You said 'No', but 'Yes' led."
        progress = laptop.home.client().get(
            f"/v1/councils/{laptop.valley}/operations/{format_operation_id(vote)}/progress", dict
        )
        assert progress["rule"] == "overridden"


def test_a_title_that_fits_two_decisions_above_lists_them(tmp_path):
    cedar = Cedar(6)
    top = cedar.top
    body = {"title": 0, "epoch": top.council.head.digest, "question": PLAIN, "deadline": cedar.ballot.body.deadline}
    other = top.say(top.founder, "ballot.open", body, texts=("Paint the ferry?",))
    cedar.run_until(1)
    top.say(cedar.people[-1], "ballot.cast", {"ballot": other, "revision": 0, "choice": "no"}, (other,), device=5)
    cedar.count(delegate="no")
    floors = [SimpleNamespace(name="tellers", id=one.id, world=one.world) for one in (cedar.valley, cedar.home)]
    bring_traces_down(tmp_path, SimpleNamespace(floors=floors))
    with open_laptop(tmp_path, cedar, 0) as laptop:
        refused = laptop.home.moot("trace", "ferry", "-c", laptop.council)
        assert refused.code == 1
        assert "('Buy a ferry?' in Valley)" in refused.err
        assert "('Paint the ferry?' in Valley)" in refused.err


@pytest.mark.parametrize(("is_reported", "state"), [(False, "pending"), (True, "done")])
def test_a_lead_is_done_only_once_the_federation_has_confirmed_it(tmp_path, is_reported, state):
    cedar = ask()
    *_, last = cedar.answer(range(3), "yes")
    (other,) = cedar.answer([3], "no")
    if is_reported:
        cedar.report()
        cedar.run_until(0.2)
    with open_laptop(tmp_path, cedar, 0) as laptop:
        assert laptop.follow(last)["state"] == state
        assert laptop.follow(other)["state"] == "pending"
        assert ("no confirmation that it has reached Valley" in laptop.read()) is not is_reported


def test_waiting_for_a_lead_that_never_arrived_fails(tmp_path):
    cedar = Cedar(12)
    *_, last = cedar.answer(range(3), "yes")
    cedar.delegate_votes("no")
    cedar.run_until(170)
    with open_laptop(tmp_path, cedar, 0) as laptop, pytest.raises(Refused) as refusal:
        laptop.program.wait_for(format_operation_id(last))
    assert refusal.value.rule == "late"


def test_a_member_reads_how_the_answers_stand_and_changes_hers(tmp_path):
    cedar = ask()
    cedar.answer(range(4), "yes")
    enrol_device(cedar.world, cedar.people[5], 1)
    cedar.world.epoch()
    with open_laptop(tmp_path, cedar, 5) as laptop:
        here = ("-c", laptop.council)
        for choice, counts in (("no", {"Yes": 4, "No": 1}), ("yes", {"Yes": 5})):
            said = laptop.home.sign("mandate", "instruct", "Buy a ferry?", choice, *here).out
            assert f"is leading, with {counts['Yes']} of the 5 who take a side" in said
            assert "needed" not in said
            assert laptop.count_answers() == counts
        assert "5, leading" in laptop.read("motion", "list", *here)
        assert "is leading, with 5" in laptop.read("show", "ferry", *here)

        def list_signed():
            return {one["assent"] for motion in laptop.program.get("/motions") for one in motion["assents"]}

        for repeat in (
            lambda: laptop.home.sign("mandate", "instruct", "Buy a ferry?", "yes", *here),
            lambda: laptop.program.instruct(laptop.question, "yes"),
        ):
            before = list_signed()
            repeat()
            assert list_signed() - before
        laptop.home.sign("assent", "Buy a ferry?", "--withdraw")
        assert laptop.count_answers() == {"Yes": 4}
        again = laptop.home.moot("assent", "Buy a ferry?", "--withdraw", *here, passphrase=PASSPHRASE)
        assert (again.code, "already withdrawn your answer" in again.err) == (1, True)


def test_the_wait_lasts_only_while_an_answer_has_to_be_recorded(tmp_path):
    cedar = ask()
    cedar.answer(range(2), "yes")
    with open_laptop(tmp_path, cedar, 5) as laptop:
        options = ("-c", laptop.council, "--wait", "--seconds")
        laptop.home.sign("mandate", "instruct", "Buy a ferry?", "no", *options, PATIENCE)
        waited = laptop.home.moot("mandate", "instruct", "Buy a ferry?", "yes", *options, "0.1", passphrase=PASSPHRASE)
        assert (waited.code, "Stopped waiting" in waited.err) == (1, True)


def test_a_delegate_is_still_asked_and_may_vote_against_a_lead(tmp_path, monkeypatch):
    cedar = ask()
    cedar.answer(range(3), "yes")
    cedar.report()
    monkeypatch.setattr(Secrets, "delegate_seed", lambda *_: cedar.people[-1].device_seed(5))
    with open_laptop(tmp_path, cedar, -1) as laptop:
        delegate = laptop.holder.at(laptop.valley)
        (seat,) = (one["seat"] for one in delegate.get(f"/ballots/{laptop.question}")["votes"] if one["seat"])
        assert (seat["is_lead"], seat["asked"]) == (True, True)
        delegate.vote(laptop.question, "no")
        standing = laptop.holder.at(laptop.council).get(f"/standing/{laptop.question}")
        done = laptop.home.sign("ballot", "cast", "Buy a ferry?", "abstain", "-c", laptop.valley)
        assert standing["summary"] in " ".join(done.err.split())
        said = done.out
        assert "Your vote counts if no answer leads at the end." in said
        assert "decided" not in said


@pytest.mark.parametrize("by_command", [False, True])
def test_a_yes_in_our_own_ballot_also_gives_that_answer(tmp_path, by_command):
    cedar = ask()
    ballot = open_own_ballot(cedar, "no")
    with open_laptop(tmp_path, cedar, 5) as laptop:
        for choice, counts in (("abstain", {}), ("yes", {"No": 1}), ("no", {})):
            if by_command:
                laptop.home.sign("ballot", "cast", ballot, choice, "-c", laptop.council)
            else:
                laptop.program.vote(ballot, choice, once=choice)
            assert laptop.count_answers() == counts


def test_a_budget_is_signed_as_the_pages_sign_it(tmp_path):
    cedar = ask(question=BUDGET)
    cedar.answer(range(2), [[1, 3]])
    with open_laptop(tmp_path, cedar, 5) as laptop:
        laptop.home.sign("mandate", "instruct", "Buy a ferry?", "Well=3, Roof=0", "-c", laptop.council)
        assert list(laptop.count_answers().values()) == [3]
        laptop.program.instruct(laptop.question, {"Roof": 1})
        laptop.program.instruct(laptop.question, {"Roof": 0, "Well": 3})
        assert list(laptop.count_answers().values()) == [3]
