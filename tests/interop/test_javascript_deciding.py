"""JavaScript programs take a council into a common council and decide there, together with programs in Python."""

import json
import os
import shutil
from dataclasses import dataclass
from subprocess import PIPE, Popen

import pytest

from folkmoot import Person
from folkmoot.runtime.demo.village import Home
from folkmoot.testing import Clock, people
from scripts.npm import assemble
from tests.support.nodes.example_programs import QUICK, export_key

pytestmark = [
    pytest.mark.long,
    pytest.mark.usefixtures("preloaded_commands"),
    pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the package is for it"),
]

CALLS = """
import { createInterface } from "node:readline";
import { Program } from "./folkmoot/program.js";
const send = fetch;
async function take(items, count) {
  const taken = [];
  for await (const item of items) if (taken.push(item) === count) break;
  return taken;
}
for await (const line of createInterface({ input: process.stdin })) {
  const [method, values, count] = JSON.parse(line);
  globalThis.fetch = send;
  const program = await Program.open(process.argv[1]);
  const sent = [];
  globalThis.fetch = (url, request) => {
    if (typeof request.body === "string") sent.push(...Object.keys(JSON.parse(request.body)));
    return send(url, request);
  };
  const called = program[method](...values);
  const outcome = await (Symbol.asyncIterator in called ? take(called, count) : called).then(
    (result) => ({ result: result instanceof Uint8Array ? [...result] : (result ?? null) }),
    (error) => ({ error: `${error.rule ?? error.name}: ${error.message}` }),
  );
  console.log(JSON.stringify({ ...outcome, sent }));
}
"""


@pytest.fixture
def open_script(tmp_path):
    """A function that returns a `Script` for a person and a council. Its process has to end by itself afterwards."""
    assemble(tmp_path / "folkmoot")
    processes = []

    def start(person, council):
        key = export_key(person, council, tmp_path / f"{len(processes)}.key")
        command = ["node", "--input-type=module", "-e", CALLS, key]
        environment = {**os.environ, "MOOT_HOME": str(person.home)}
        processes.append(Popen(command, cwd=tmp_path, env=environment, stdin=PIPE, stdout=PIPE, text=True))
        return Script(person, council, processes[-1])

    yield start
    for process in processes:
        process.communicate()
    assert {process.returncode for process in processes} <= {0}


@dataclass
class Script:
    """Calls the methods of a JavaScript `Program`, which is opened anew for each call."""

    person: Person
    council: str
    process: Popen

    def run(self, method, values, options, count=None):
        """count: after how many items to leave a loop."""
        print(json.dumps([method, [*values, options], count]), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        assert line, "the script has failed"
        return json.loads(line)

    def __call__(self, method, *values, **options):
        outcome = self.run(method, values, options)
        assert "error" not in outcome, outcome["error"]
        return outcome["result"]

    def find_question(self, id):
        (question,) = (one for one in self("questions", wait=False) if one["id"] == id)
        return question

    def list_signed(self):
        operations = self.person.at(self.council).get("/operations", cursor="start", most=1000)
        return [
            one["id"]
            for one in operations
            if one["kind"].startswith(("motion.", "comment.", "ballot.open", "ballot.cast"))
        ]

    def refuses(self, error, method, *values, **options):
        """Check that a call fails with an error that begins like this, and signs nothing."""
        before = self.list_signed()
        assert self.run(method, values, options)["error"].startswith(error)
        assert self.list_signed() == before


def test_a_yes_names_the_closing_that_is_attached(open_script):
    with people("ana", "ben") as (ana, ben):
        mill = ana.found("Mill", ben, **QUICK)
        python = ben.at(mill)
        script = open_script(ben, mill)
        text = python.propose("Our year", "All is well.")
        python.sign("book.close", on=text, balances=bytes(32))
        key = python.get(f"/terms/{text}")["attached"]
        script.refuses("attached:", "assent", text)
        script("assent", text, attached=key)
        ballot = python.open_ballot("Our year?", lasts="1d", adopts=text)
        script("vote", ballot, "no")
        script.refuses("attached:", "vote", ballot, "yes")
        script("vote", ballot, "yes", attached=key)


def test_a_council_federates_instructs_endorses_and_recalls(open_script):
    with people("ana", "ben") as (ana, ben):
        mill = ana.found("Mill", ben, ballots={"quorum": "at_least:1/5"}, **QUICK)
        last_word = {"threshold": "at_least:2/3", "notice": 0}
        valley = ana.found("Valley", template="federation", endorsement=last_word, **QUICK)
        founder, python, script = ana.at(valley), ana.at(mill), open_script(ben, mill)

        invitation, offers = founder.invite_councils(), [ben.stand(mill, valley), ana.stand(mill, valley)]
        script.refuses("offer:", "federate", offers[0])
        joining = script("federate", f"Dear Mill,\n{invitation[:-20]}\n{invitation[-20:]} Yours, Ana", reason="Boats.")
        script.refuses("TimeoutError:", "waitFor", joining, timeout=0)
        assert python.get(f"/motions/{joining}")["reason"] == "Boats."
        assert python.federate(invitation) == joining
        script("waitFor", joining)

        script.refuses("offer-checksum:", "mandate", offers[0][:-1])
        script.refuses("field: The last argument", "mandate", *offers)
        script.refuses("field:", "mandate", offers, trem="30d")
        script.refuses("duration:", "mandate", offers, term=30)
        mandate = script("mandate", offers, term="30d")
        assert script("mandate", offers) == python.mandate(*offers) == mandate
        founder.wait_for(*founder.seat(mill))
        assert script("mandate", offers) == mandate
        assert [one["until"] - one["since"] for one in python.get("/mandates")] == [30 * 86_400_000]
        founder.wait_for(ana.leave(valley))

        delegate = open_script(ben, valley)
        ballot = delegate(
            "openBallot", "Which wood?", lasts="1d", options=["Oak", "Ash"], rule="score", settings={"best": 5}
        )
        delegate.refuses("choice:", "vote", ballot, {"Fir": 1})
        delegate("waitFor", vote := delegate("vote", ballot, {"Oak": 5}, reason="It lasts."))
        cast = ben.at(valley).get(f"/ballots/{ballot}")["votes"][0]["cast"]
        assert (cast["choice"], cast["reason"]) == ([5, None], "It lasts.")
        first = script("instruct", ballot, "Oak=1", once="wood")
        assert script("instruct", ballot, "Oak=2", once="wood") == first
        instruction = python.instruct(ballot, "Ash=4")
        assert script("instruct", ballot, {"Ash": 4}) == instruction
        script("waitFor", [instruction, mandate])
        assert python.get(f"/motions/{first}")["yes"] == 0
        delegate.refuses("overridden:", "waitFor", vote)
        assert delegate("get", f"/operations/{vote}/progress")["fate"] == "instructed"

        draft = script("propose", "A ferry", "One boat.")
        script.refuses("unknown-endorsement:", "endorse", draft, "yes")
        assert script("proposeUp", draft) == python.propose_up(draft) == draft
        assert [(one["state"], one["by"]["name"]) for one in python.get("/upward-proposals")] == [("waiting", "ben")]
        text = delegate("proposeUp", draft)
        assert delegate("proposeUp", draft) == ben.at(valley).propose_up(draft) == text
        asked = ben.at(valley).ask_councils(text, lasts="2d")
        assert delegate("askCouncils", text, lasts="1d") == asked
        answer = script("endorse", text, "no", why="Too\nsmall.", vote=True)
        assert [(one["title"], one["voted"]) for one in python.get("/ballots")] == [("Valley asks us: A ferry", 1)]
        assert python.get(f"/motions/{answer}")["effect"]["why"] == "Too small."
        assert python.endorse(text, "no") == answer

        script("waitFor", python.assent(script("recall", ben.id, valley)))
        assert [one["person"] for one in python.get("/mandates")[0]["delegates"]] == [ana.id]


def test_fields_and_hidden_choices_are_converted_and_checked_before_signing(open_script):
    clock = Clock()
    with people("ana", "ben", clock=clock) as (ana, ben):
        mill = ana.found("Mill", **QUICK)
        python, script = ana.at(mill), open_script(ana, mill)
        text = python.propose("A bench", "Of larch.")
        adoption = {"kind": "adopt", "proposal": text, "version": text}
        for error, effect in {
            "field: motion.move.effect needs the field `version`": {"kind": "adopt", "proposal": text},
            "field: motion.move.effect has no field `titel`": adoption | {"titel": ""},
            "field: `motion.move.effect` has to be": adoption | {"kind": "adapt"},
            "field: The length of `motion.move.effect.version`": adoption | {"version": "abcd"},
            "operation-text:": adoption | {"version": text[:-1]},
        }.items():
            script.refuses(error, "sign", "motion.move", {"effect": effect})
        script("waitFor", [script("sign", "motion.move", {"effect": adoption}), text])

        options = ("--option", "Oak", "--option", "Ash", "--hidden", "--in", "1d")
        hidden = Home("hall", ana.home).moot_as("ana", "ballot", "open", "Which wood?", *options)["ballot"]
        script.refuses("choice:", "vote", hidden, [2])
        script.refuses("cast-reason:", "vote", hidden, "Ash", reason="I like ash.")
        voted = script.run("vote", [hidden, "Ash"], {})
        assert voted["sent"] == ["membership", "needs"]
        script("waitFor", voted["result"])

        clock.advance("1h")
        start = clock.now
        ballot = script("openBallot", "A lamp?", lasts="1h")
        assert start - 1 <= python.get(f"/operations/{ballot}")["time"] <= clock.now
        clock.advance("2h")
        script.refuses("no-quorum:", "waitFor", ballot)
        assert bytes(script("certificate", ballot)) == python.certificate(ballot)
        with_casts = python.certificate(ballot, with_casts=True)
        assert bytes(script("certificate", ballot, withCasts=True)) == with_casts != python.certificate(ballot)
        script("waitFor", script("assent", ben.join(python.invite())))
        assert {one["person"] for one in python.get("/roll")} == {ana.id, ben.id}


def test_a_substitute_continues_the_term_in_both_languages(open_script):
    with people("ana", "ben") as (ana, ben):
        mill = ana.found("Mill", ben, mandates={"terms": 1}, rules="folkmoot/9", **QUICK)
        valley = ana.found("Valley", template="federation", **QUICK)
        python, script = ana.at(mill), open_script(ben, mill)
        python.wait_for(python.assent(script("federate", ana.at(valley).invite_councils())))
        offers = [ben.stand(mill, valley), ana.stand(mill, valley)]
        script.refuses("mandate-term:", "mandate", offers, sameTerm=True)
        python.wait_for(python.assent(script("mandate", offers[0], term="30d")))
        (before,) = python.get("/mandates")

        script.refuses("delegate-terms:", "mandate", offers)
        script.refuses("mandate-term:", "mandate", offers[::-1], sameTerm=True)
        script.refuses("mandate-term:", "mandate", offers, sameTerm=True, term="30d")
        motion = script("mandate", offers, sameTerm=True)
        assert script("mandate", offers) == python.mandate(*offers) == motion
        python.wait_for(motion)
        (after,) = python.get("/mandates")
        assert (after["until"], [one["terms"] for one in after["delegates"]]) == (before["until"], [1, 1])
