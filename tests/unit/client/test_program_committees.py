"""Programs form, ask, change and end a committee, and fill an office."""

import pytest

from folkmoot.testing import people
from folkmoot_protocol.council.charter import SECRET_RULES
from tests.unit.api.test_ballot_drafts import wait_for_tellers
from tests.unit.client.test_program_motions import QUICK, get_rule


@pytest.mark.slow
@pytest.mark.usefixtures("preloaded_commands")
def test_a_committee_is_formed_asked_changed_and_ended():
    with people("ana", "ben", "cleo") as (ana, ben, cleo):
        mill = ana.found("Mill", ben, cleo, template="working-group", **QUICK)
        first, second = ana.at(mill), ben.at(mill)
        ids = {one["name"]: one["membership"] for one in first.get("/roll")}
        old = first.get("/charter")
        charter = old["charter"] | {"rules": [*old["charter"]["rules"], SECRET_RULES]}
        secrecy = first.sign("motion.move", effect={"kind": "charter", "charter": charter, "replaces": old["digest"]})
        second.assent(secrecy)
        first.wait_for(secrecy)

        def decide(method, *args, **options):
            (motion,) = {getattr(one, method)(*args, **options) for one in (first, second)}
            first.wait_for(motion)
            return first.get("/committees")[0]

        assert get_rule(first.form_committee, "Roads", " ", [ids["ana"]]) == "committee-remit"
        assert get_rule(first.form_committee, "Roads", "Repairs", ids["ana"]) == "committee-member"
        assert get_rule(first.end_committee, "Roads") == "committee-name"
        assert get_rule(first.open_ballot, "Gravel?", lasts="1h", committee="Roads") == "ballot-committee"
        assert decide("form_committee", "Roads", "Repairs", [ids["ana"]])["remit"] == "Repairs"
        assert get_rule(first.form_committee, "roads", "Signs", [ids["ben"]]) == "committee-name"
        assert get_rule(first.change_committee, "Roads", remit="Repairs") == "committee-same"
        assert get_rule(second.open_ballot, "Gravel?", lasts="1h", committee="Roads") == "ballot-committee"

        assert get_rule(first.open_ballot, "Tar?", lasts="1h", committee="Roads", secret=True) == "secret-few"

        ballot = first.open_ballot("Gravel?", lasts="1h", committee="Roads")
        assert first.get(f"/ballots/{ballot}")["people"] == 1
        assert get_rule(second.overturn, ballot) == "overrule"
        first.wait_for(first.vote(ballot, "yes"))
        assert len(decide("change_committee", "Roads", members=[ana, ben.id, ids["cleo"]])["members"]) == 3
        secret = first.open_ballot("Tar?", lasts="1h", committee="Roads", secret=True)
        assert wait_for_tellers(first, secret)["state"] == "open"
        first.wait_for(first.vote(secret, "yes"))
        shown = second.get(f"/ballots/{secret}")
        assert (bool(shown["secret"]), shown["committee"], shown["voted"]) == (True, "Roads", 1)
        assert decide("end_committee", "Roads")["dissolved"]

        for options, rule in ([], "ballot-election"), ([ben, "Ben"], "ballot-election"), (["be"], "member-unknown"):
            assert get_rule(first.open_ballot, "Who?", lasts="1h", elect="Treasurer", options=options) == rule
        election = first.open_ballot("Who?", lasts="1h", elect="Treasurer", options=[ben, "cleo"])
        first.wait_for(first.vote(election, ["ben"]))
        fields = first.get(f"/operations/{election}")["fields"]
        assert fields["question"]["options"] == ["ben", "cleo", "No one"]
        assert fields["effect"] == {
            "kind": "elect",
            "office": "Treasurer",
            "candidates": [ids["ben"], ids["cleo"], None],
        }
