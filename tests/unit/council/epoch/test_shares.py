"""Tests of how a council changes its members' shares, and who decides on that."""

from typing import Any

from tests.support.assemblies.assembly_evenings import AssemblyEvening


def shares_effect(*shares: tuple[bytes, int]) -> dict[str, Any]:
    return {"kind": "shares", "shares": [list(one) for one in shares]}


def test_only_members_with_shares_decide_on_them() -> None:
    evening = AssemblyEvening(
        ["-900 12:00 Ana,Ben,Dov joins", "-30 10:00 council sets Ana=2 Ben=1"], ends=False, shares=0
    )
    ana, ben, dov = (evening.people[name] for name in ("Ana", "Ben", "Dov"))
    effect = shares_effect((evening.member["Dov"], 5))
    motion = evening.agree("street", [dov, ana], effect)
    evening.run(10)
    assert not evening.council.head.members[evening.member["Dov"]].has_vote
    evening.say("street", ben, "motion.assent", {"motion": motion}, motion)
    evening.run(10)
    assert evening.council.head.members[evening.member["Dov"]].shares == 5

    evening.agree("street", [ana, ben, dov], shares_effect((bytes(32), 5)))
    evening.run(10)
    assert evening.council.branch.links[-1].effects[-1]["why"] == "nobody of them is a member any more"


def test_invalid_share_changes_are_refused() -> None:
    evening = AssemblyEvening(["-900 12:00 Ana,Ben joins"], ends=False, shares=0)
    ana, plain = evening.member["Ana"], AssemblyEvening(["-900 12:00 Ana,Ben joins"], ends=False)
    twice, once = shares_effect((ana, 1), (ana, 2)), shares_effect((ana, 1))
    assert evening.attempt("Ana", "motion.move", {"effect": twice}) == "motion-shares"
    assert plain.attempt("Ana", "motion.move", {"effect": shares_effect((plain.member["Ana"], 1))}) == "motion-shares"
    ballot = {"epoch": evening.council.head.digest, "deadline": evening.now + 1, "title": 0, "effect": once}
    ballot["question"] = {"rule": "majority-simple/1"}
    assert evening.attempt("Ana", "ballot.open", ballot, texts=("Hers",)) == "motion-shares"
