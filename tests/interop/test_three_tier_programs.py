"""Commands and both libraries take a text through a middle tier, and commands answer a vote above it."""

import pytest

from folkmoot import Refused
from folkmoot.runtime.demo.village import PASSPHRASE, Home
from folkmoot.testing import people
from tests.interop import test_javascript_deciding as javascript
from tests.support.nodes.example_programs import QUICK
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = javascript.pytestmark
open_script = javascript.open_script


def found_tiers(ana, ben, cleo):
    """Ben represents Mill in Valley, which Cleo founded, and represents in Ana's Region."""
    terms = {"template": "federation", "endorsement": {"threshold": "at_least:2/3", "notice": 0}, **QUICK}
    terms["rules"] = "folkmoot/7"  # Under later rules, tellers open the ballots that delegates open here.
    terms["size"] = {"min": 1, "max": 12, "reason": "a test"}
    mill, valley, region = ana.found("Mill", ben, **QUICK), cleo.found("Valley", **terms), ana.found("Region", **terms)
    for child, members, parent in ((valley, [cleo], ana.at(region)), (mill, [ben, ana], cleo.at(valley))):
        invitation = parent.invite_councils()
        offer = members[0].stand(child, invitation)
        for program in (one.at(child) for one in members):
            motions = program.federate(invitation), program.mandate(offer)
        program.wait_for(*motions)
        parent.wait_for(*parent.seat(child))
    return mill, valley, region


def test_texts_go_up_and_votes_are_answered(open_script, real_time_moot):
    with people("ana", "ben", "cleo") as (ana, ben, cleo):
        (mill, valley, region), moot = found_tiers(ana, ben, cleo), Home("hall", ana.home).moot_as
        up = ("propose", "--up", "Seeds", "-c")
        with pytest.raises(Refused, match="one of these: Valley, Region"):
            moot("ana", *up, mill, "--text", "We share.", "--to", "Mars")
        moot("ana", *up, mill, "--text", "We share.", "--to", "Region")
        moot("ben", *up, mill)
        moot("cleo", *up, valley)
        text = ana.at(mill).propose_up(ana.at(mill).propose("Tools", "We lend."), parent=region)
        script = open_script(ben, valley)
        copy = script("proposeUp", text)
        assert ben.at(valley).propose_up(text) == copy
        cleo.at(region).propose_up(copy)
        assert [one["reached"] for one in ana.at(mill).get("/upward-proposals")] == ["Region", "Region"]
        assert "adopt" not in [one["kind"] for one in cleo.at(valley).get("/motions")]

        moot("ana", "matter", "hand-up", "Roads", "-c", mill)
        moot("ben", "matter", "hand-up", "Roads", "-c", mill, "--wait")
        delegate = ben.at(valley)
        delegate._signer.client.wait(None, lambda: delegate.get("/matters")["here"] or None, 60)
        grit, salt = (ana.at(mill).propose_up(ana.at(mill).propose(title, "In winter.")) for title in ("Grit", "Salt"))
        delegate.propose_up(grit, matter="roads")
        script("proposeUp", salt, matter="roads")
        terminal = Terminal(ana.home, {"ana": PASSPHRASE, "ben": PASSPHRASE}, warm=real_time_moot)
        terminal.run(Step("moot --as ben propose --up Sand --text 'In winter.' --matter roads -c Mill"))
        assert terminal.screen.index("Sign this?") < terminal.screen.index("passphrase")
        assert [one["effect"]["matter"] for one in delegate.get("/motions") if one["kind"] == "adopt"] == ["Roads"] * 3

        ana.at(region).open_ballot("A ferry?", lasts="7d")
        Home("hall", ana.home).moot_unsigned("ballot", "show", "A ferry?", "-c", region, "--wait", "accepted")
        answer = ("mandate", "instruct", "A ferry?")
        with pytest.raises(Refused, match="without --share"):
            moot("ben", *answer, "--vote", "--share", "50", "no", "-c", valley)
        assert "You answered no" in terminal.run(Step("moot --as ben vote 'A ferry?' no --wait"))
        ballots = moot("cleo", *answer, "no", "--vote", "-c", valley)["ballots"]
        terminal.run(Step("moot --as ana vote 'A ferry?' yes -c Mill"))
        assert "binds our delegate in Valley" in terminal.screen
        for id, side, other in zip(ballots, ("yes", "no"), ("no", "yes"), strict=True):
            ballot = cleo.at(valley).get(f"/ballots/{id}")
            assert ballot["effect"]["split"] == [[1, 1, side]]
            assert [one["cast"]["choice"] for one in ballot["votes"]] == [other, other]
            assert [one["words"] for one in ana.at(mill).get(f"/said/{id}")] == [side]

        bridge = ana.at(region).open_ballot("A bridge?", lasts="7d")
        Home("hall", ana.home).moot_unsigned("ballot", "show", bridge, "-c", region, "--wait", "accepted")
        (asked,) = (one for one in delegate.questions(wait=False) if one.id == bridge)
        delegate.wait_for(delegate.answer(asked, "no"))
        member = ana.at(mill)
        (asked,) = (one for one in member.questions(wait=False) if one.id == bridge)
        member.answer(asked, "yes")
        for ballot in (one["ballot"] for one in delegate.get("/ballots") if one["ballot"] not in ballots):
            side = delegate.get(f"/ballots/{ballot}")["effect"]["split"][0][2]
            assert [one["words"] for one in member.get(f"/said/{ballot}")] == [side]
        assert [one["words"] for one in member.get(f"/said/{bridge}")] == ["yes"]

        earlier = [one["ballot"] for one in delegate.get("/ballots")]
        tunnel = ana.at(region).open_ballot("A tunnel?", lasts="7d")
        Home("hall", ana.home).moot_unsigned("ballot", "show", tunnel, "-c", region, "--wait", "accepted")
        listed = script.find_question(tunnel)
        (asked,) = (one for one in delegate.questions(wait=False) if one.id == tunnel)
        assert script("answer", listed, "no") == script("answer", listed, "no") == delegate.answer(asked, "no")
        at_home = open_script(ana, mill)
        (asked,) = (one for one in member.questions(wait=False) if one.id == tunnel)
        motion = at_home("answer", at_home.find_question(tunnel), "yes")
        moved = {one["motion"] for one in member.get("/motions")}
        assert member.answer(asked, "yes") == motion
        assert {one["motion"] for one in member.get("/motions")} == moved
        opened = [
            delegate.get(f"/ballots/{one['ballot']}")
            for one in delegate.get("/ballots")
            if one["ballot"] not in earlier
        ]
        votes = {
            one["effect"]["split"][0][2]: [row["cast"]["choice"] for row in one["votes"] if row["cast"]]
            for one in opened
        }
        assert votes == {"yes": ["no"], "no": ["yes"]}
