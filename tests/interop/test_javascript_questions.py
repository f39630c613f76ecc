"""Both libraries list the same questions, sign the same answers, and continue each other's stream of decisions."""

from contextlib import closing
from itertools import islice

import msgspec

from folkmoot.testing import federation
from tests.interop import test_javascript_deciding as javascript

pytestmark = javascript.pytestmark
open_script = javascript.open_script


def find_question(program, id):
    with closing(program.questions()) as questions:
        return next(one for one in questions if one.id == id)


def answer_in_both(python, script, id, choice):
    """Return the ids for the same answer by two members, first from JavaScript and then from Python."""
    question = find_question(python, id)
    listed = script.find_question(id)
    assert (listed["kind"], listed["title"], listed["options"]) == (question.kind, question.title, question.options)
    return script("answer", listed, choice), python.answer(question, choice)


def test_both_libraries_sign_the_same_answers_and_share_a_cursor(open_script, tmp_path):
    communes = {"Mill": ["ana", "ben", "cleo", "dan"], "Barn": ["eva"]}
    with federation(members=communes, endorsement={"threshold": "at_least:2/3", "notice": 0}) as valley:
        ana, python = (valley.at(name, "Mill") for name in ("ana", "cleo"))
        delegate = valley.at("ana")
        script = open_script(valley.people["ben"], valley.councils["Mill"])

        ballot = ana.open_ballot("Which wood?", lasts="7d", options=["Oak", "Ash"])
        script.refuses("question:", "answer", ballot, "Ash")
        script.refuses("question-role:", "answer", msgspec.to_builtins(find_question(python, ballot)), "Ash")
        votes = answer_in_both(python, script, ballot, ["Ash"])
        assert [python.get(f"/operations/{id}")["fields"]["choice"] for id in votes] == [[1], [1]]

        first = ana.propose("A bench", "Of larch.")
        read = script.find_question(first)
        second = ana.sign("proposal.amend", proposal=first, replaces=first, text="Of gold.")
        script.refuses("choice:", "answer", read, "no")
        assert python.get(f"/motions/{script('answer', read, 'yes')}")["effect"]["version"] != second
        assert [len(one["agree"]) for one in python.get(f"/proposals/{first}")["versions"]] == [1, 0]
        assert len(set(answer_in_both(python, script, second, "yes"))) == 1
        ana.wait_for(ana.assent(second))
        script.refuses("motion-version:", "answer", read, "yes")

        valley.by("ben", "motion", "charter", "--purpose", "Bread", "-c", "Mill")
        (overtaken,) = (one["motion"] for one in python.get("/motions") if one["kind"] == "charter")
        other = valley.by("ana", "motion", "charter", "--notice", "2d", "-c", "Mill")["motion"]
        python.wait_for(python.assent(other), valley.at("dan", "Mill").assent(other))
        again = script("answer", script.find_question(overtaken), "yes")
        assert python.get(f"/motions/{again}")["effect"] == python.get(f"/motions/{overtaken}")["carried_over"]

        ferry = delegate.open_ballot("A ferry?", lasts="7d")
        assert len(set(answer_in_both(python, script, ferry, "no"))) == 1
        roofer = delegate.open_ballot("Which roofer?", lasts="7d", options=["Adler", "Birk", "Crane"])
        assert len(set(answer_in_both(python, script, roofer, ["Crane", "Birk"]))) == 1

        statutes = delegate.propose("Statutes", "We share.")
        for name in ("ana", "eva"):
            valley.at(name).assent(statutes)
        approval = delegate.ask_councils(statutes, lasts="7d")
        stale = script.find_question(approval)
        assert len(set(answer_in_both(python, script, approval, "no"))) == 1
        newer = delegate.sign("proposal.amend", proposal=statutes, replaces=statutes, text="We lend.")
        for name in ("ana", "eva"):
            valley.at(name).assent(newer)
        delegate.ask_councils(newer, lasts="7d")
        script.refuses("unknown-endorsement:", "answer", stale, "yes")

        file = tmp_path / "cursor"
        with closing(python.decisions()) as decisions:
            expected = [one.id for one in islice(decisions, 4)]
        # Each loop is left before it has finished its last item, which therefore comes again.
        with closing(python.decisions(cursor_file=file)) as decisions:
            list(islice(decisions, 2))
        taken = script.run("decisions", [], {"cursorFile": str(file)}, count=3)["result"]
        assert [one["id"] for one in taken] == expected[1:]
        with closing(python.decisions(cursor_file=file)) as decisions:
            assert msgspec.json.decode(msgspec.json.encode(next(decisions))) == taken[-1]
