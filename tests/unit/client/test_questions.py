"""A program lists what its member is asked, and one call signs exactly what each question names."""

import io
import json
import runpy
from contextlib import closing

import msgspec
import pytest

from folkmoot import Person, Program, Question, Refused
from folkmoot.testing import federation
from tests.support.councils.real_charters import HOUR
from tests.support.federations.lead_laptops import ask, open_laptop
from tests.support.nodes.homes import PASSPHRASE
from tests.support.nodes.shared_computer import WAIT, found_mill
from tests.unit.cli import test_shared_votes as lists
from tests.walkthroughs.test_programs_guide import read_python

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    with found_mill(tmp_path_factory.mktemp("mill")) as hall:
        hall.sign("ana", "motion", "charter", "--secret-votes")
        hall.sign("ben", "motion", "charter", "--secret-votes", *WAIT)
        yield hall


@pytest.fixture(scope="module")
def members(hall):
    return [Person(name, hall.home.path, passphrase=PASSPHRASE).at("Mill") for name in ("ana", "ben", "cleo")]


def find(program, id):
    return next((one for one in program.questions(wait=False) if one.id == id), None)


def get_rule(method, *args, **options):
    with pytest.raises(Refused) as caught:
        method(*args, **options)
    return caught.value.rule


def test_a_loop_yields_each_version_once_and_a_yes_is_for_the_one_that_was_read(members):
    ana, ben, cleo = members
    first = ana.propose("A bench", "Of larch.")
    with closing(ben.questions()) as questions:
        read = next(one for one in questions if one.id == first)
        assert (read.kind, read.title, read.text, read.answers) == ("agreement", "A bench", "Of larch.", ["yes"])
        second = ana.sign("proposal.amend", proposal=first, replaces=first, text="Of gold.")
        changed = next(one for one in questions if one.title == "A bench")
    assert (changed.id, changed.text) == (second, "Of gold.")
    assert {get_rule(ben.answer, read, word) for word in ("no", "abstain", "y")} == {"choice"}
    assert get_rule(ben.answer, first, "yes") == "question"
    assert get_rule(cleo.answer, read, "yes") == "question-role"
    ben.answer(read, "yes")
    versions = ben.get(f"/proposals/{first}")["versions"]
    assert [one["agree"] for one in versions] == [[ben.me.membership], []]
    assert "replaces your agreement" in " ".join(find(ben, second).details)
    ben.answer(changed, "yes")
    assert [one["agree"] for one in ben.get(f"/proposals/{first}")["versions"]] == [[], [ben.me.membership]]
    assert find(ben, second) is None
    cleo.wait_for(cleo.answer(find(cleo, second), "yes"))


def test_a_late_yes_does_not_move_to_undo_what_was_adopted_meanwhile(members):
    ana, ben, cleo = members
    first = ana.propose("A gate", "Red.")
    stored = msgspec.json.encode(find(cleo, first))
    second = ana.sign("proposal.amend", proposal=first, replaces=first, text="Blue.")
    ana.assent(second)
    ben.wait_for(ben.assent(second))
    read = msgspec.json.decode(stored, type=Question)
    assert get_rule(cleo.answer, read, "yes") == "motion-version"
    ana.assent(first)
    again = find(cleo, first)
    assert (again.key != read.key, again.details) == (True, ["This would replace the version that is adopted now."])
    cleo.wait_for(cleo.answer(again, "yes"))


def test_the_supporter_of_an_overtaken_rule_change_is_asked_again(hall, members):
    ana, ben, cleo = members
    overtaken = hall.sign("ana", "motion", "charter", "--purpose", "Bread", "--json").json["motion"]
    other = hall.sign("ben", "motion", "charter", "--threshold", "admission=at_least:2/3", "--json").json["motion"]
    cleo.wait_for(cleo.assent(other))
    question = msgspec.json.decode(msgspec.json.encode(find(ana, overtaken)), type=Question)
    assert "Bread" in " ".join([question.title, *question.details])
    ben.wait_for(ben.answer(find(ben, ana.answer(question, "yes")), "yes"))
    charter = ana.get("/charter")["charter"]
    assert (charter["purpose"], charter["thresholds"]["admission"]) == ("Bread", ["at_least", 2, 3])


def test_a_budget_shows_its_costs_and_a_pledge_its_need(hall, members):
    ana, ben, _ = members
    terms = {"options": ["Van=40", "Oven=30"], "settings": {"budget": 60}}
    budget = find(ben, ana.open_ballot("Spend", lasts="3d", rule="equal-shares-cost-add1-utilitarian", **terms))
    assert {"Van costs 40.", "Oven costs 30."} <= set(budget.details)
    pledge = find(ben, hall.open("ana", "A roof", "--need", "600 EUR", "--in", "3d"))
    assert (pledge.options, "600" in " ".join(pledge.details)) == ([], True)


def test_a_delegate_is_asked_about_a_communes_application():
    with federation(members={"Mill": ["ana"], "Barn": ["dan", "eva"]}) as valley:
        ana = valley.at("ana")
        eva = valley.people["eva"]
        fir = eva.found("Fir", size={"min": 1, "reason": "new"})
        invitation = ana.invite_councils()
        eva.at(fir).federate(invitation)
        eva.at(fir).mandate(eva.stand(fir, invitation))
        with closing(ana.questions()) as questions:
            question = next(questions)
        assert (question.kind, question.title) == ("agreement", "Let Fir join Valley")
        dan = valley.at("dan")
        motion = dan.answer(find(dan, ana.answer(question, "yes")), "yes")
        assert [dan.get(f"/motions/{motion}")[name] for name in ("kind", "yes")] == ["seat", 2]


def test_a_closing_is_shown_and_has_to_be_named(members):
    ana, ben, _ = members
    text = ana.propose("Our year", "All is well.")
    before = find(ben, text)
    ana.sign("book.close", on=text, balances=bytes(32))
    after = find(ben, text)
    assert after.key != before.key
    assert "closes our accounts" in " ".join(after.details)
    assert get_rule(ben.answer, before, "yes", attached=before.attached) == "attached"
    assert get_rule(ben.answer, after, "yes") == "attached"
    ben.answer(after, "yes", attached=after.attached)
    assert find(ben, text) is None


@pytest.mark.parametrize(("privacy", "options"), [("open", ()), ("hidden", ("--hidden",)), ("secret", ("--secret",))])
def test_a_vote_is_cast_as_its_ballot_needs(hall, members, privacy, options):
    ben = members[1]
    ballot = hall.open("ana", f"Paint it, {privacy}?", "--text", "Green.", "--in", "3d", *options)
    question = find(ben, ballot)
    assert (question.kind, question.privacy, question.text) == ("vote", privacy, "Green.")
    assert (question.answers, question.deadline) == (
        ["yes", "no", "abstain"],
        ben.get(f"/ballots/{ballot}")["deadline"],
    )
    assert get_rule(ben.answer, question, "y") == "choice"
    ben.wait_for(ben.answer(question, "no"))
    assert find(ben, ballot) is None


def test_motions_and_applicants_are_questions_but_a_limited_key_cannot_answer(hall, members, tmp_path):
    ana, ben, _ = members
    motion = ana.form_committee("Garden", "What grows", [ana.me.membership])
    request = Person("dora", hall.home.path, passphrase=PASSPHRASE).join(ana.invite(), letter="I bake.")
    hall.sign("ben", "device", "program", "Bot", "--may", "comment", "--key", str(tmp_path / "key"), *WAIT)
    with Program(tmp_path / "key", hall.home.path) as bot:
        committee = find(bot, motion)
        applicant = find(bot, request)
        with pytest.raises(Refused, match="--may everything"):
            bot.answer(committee, "yes")
    assert "What grows" in " ".join([committee.title, *committee.details])
    assert ("dora" in applicant.title, applicant.text) == (True, "I bake.")
    assert ben.answer(committee, "yes") == motion
    assert ben.get(f"/motions/{ben.answer(applicant, 'yes')}")["kind"] == "admit"


def test_a_list_from_three_tiers_up_has_the_communes_deadline(tmp_path):
    tree, mill = lists.ask(HOUR)
    with lists.open_member(tmp_path, tree, mill, 5) as laptop:
        (question,) = laptop.program.questions(wait=False)
        assert (question.kind, question.asker, question.options) == ("instruction", "Union", lists.ROOFERS["options"])
        assert question.deadline <= tree.ballot.body.deadline - 12 * HOUR
        assert get_rule(laptop.program.answer, question, ["Bir"]) == "choice"
        laptop.program.answer(question, ["Birk"])
        assert laptop.count_answers()["Birk"] == 2
        assert list(laptop.program.questions(wait=False)) == []


@pytest.mark.parametrize("kind", ["instruction", "approval"])
def test_a_federations_question_is_answered_at_home(tmp_path, kind):
    with open_laptop(tmp_path, ask(is_approval=kind == "approval"), 1) as laptop:
        (question,) = laptop.program.questions(wait=False)
        assert (question.kind, question.asker, question.answers) == (kind, "Valley", ["yes", "no", "abstain"])
        laptop.program.answer(question, "no")
        assert laptop.count_answers() == {"No": 1}


def test_the_guides_program_asks_a_person(tmp_path, monkeypatch, capsys):
    cedar = ask()
    with open_laptop(tmp_path, cedar, 1) as laptop:
        key = {"format": "folkmoot program key", "council": laptop.council, "seed": cedar.people[1].device_seed().hex()}
        (tmp_path / "Answers.key").write_text(json.dumps(key | {"name": "Answers", "kinds": None}))
        (tmp_path / "answers.py").write_text(read_python("answers.py"))
        monkeypatch.chdir(tmp_path)
        monkeypatch.setenv("MOOT_HOME", str(laptop.home.path))
        monkeypatch.setattr("sys.stdin", io.StringIO("yes\n"))
        runpy.run_path("answers.py")
        assert "Valley asks: Buy a ferry?" in capsys.readouterr().out
        assert laptop.count_answers() == {"Yes": 1}
