"""Tests of assembly operations that have no effect, each because it breaks one rule."""

from typing import Any

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.members import program_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from tests.support.assemblies.assembly_evenings import BEGINS, DAY, MINUTE, AssemblyEvening
from tests.support.councils.small_councils import Person
from tests.support.harness.table_tests import for_each_row

CALL = "-21 18:00 Ana calls accounts=ordinary house=ordinary:rules board=choice money=election laws=statutes:rules+"
WRITES = ("-30 10:00 Eve writes rules", "-29 10:00 Eve writes songs")


@pytest.fixture(scope="module")
def evening() -> AssemblyEvening:
    return begin_assembly()


def begin_assembly() -> AssemblyEvening:
    """Return an assembly that has just begun. Operations without effect do not change it."""
    assembly = AssemblyEvening([*WRITES, CALL, "-2 10:00 Olga gives Ben", "0 20:04 Gil opens board 5 A/B"], ends=False)
    assembly.run(1)
    return assembly


def test_what_has_no_effect_is_refused_for_its_rule(evening: AssemblyEvening) -> None:
    check_invalid_calls(evening)
    check_openings(evening)
    check_invalid_proxies(evening)
    check_notices(evening)


def check_invalid_calls(evening: AssemblyEvening) -> None:
    """Check that invalid calls of an assembly are refused."""
    ana, rules = evening.member["Ana"], evening.texts["rules"][0]
    plain: dict[str, Any] = {
        "epoch": evening.council.head.digest,
        "begins": BEGINS + 30 * DAY,
        "chairs": [ana],
        "titles": [0],
        "items": [["ordinary", None, None, False]],
    }
    good = [
        ["ordinary", None, None, False], ["statutes", rules, None, False], ["statutes", rules, None, True],
        ["irv/1", None, None, False], ["approval/1", None, "Treasurer", False],
    ]  # fmt: skip
    bad = [
        ["most", None, None, False], ["sortition/1", None, None, False], ["ordinary", None, None, True], ["ordinary", None, "Treasurer", False],
        ["irv/1", rules, None, False], ["irv/1", None, None, True], ["irv/1", None, " ", False],
    ]  # fmt: skip
    wrong: list[tuple[str | None, dict[str, Any], dict[str, Any]]] = [
        (None, {"titles": [0] * len(good), "items": good}, {}),
        *[("call-item", {"items": [item]}, {}) for item in bad],
        ("call-epoch", {"epoch": bytes(32)}, {}),
        ("call-chairs", {"chairs": [ana, ana]}, {}),
        ("call-chairs", {"chairs": [bytes(32)]}, {}),
        ("call-titles", {"titles": [0, 0]}, {}),
        ("call-titles", {}, {"texts": ("",)}),
        ("call-titles", {}, {"texts": ("x" * 1001,)}),
        ("call-text", {"items": [["ordinary", bytes(32), None, False]]}, {}),
    ]
    for rule, changed, more in wrong:
        assert evening.attempt("Ana", "assembly.call", plain | changed, **{"texts": ("One",), **more}) == rule, changed
    old = evening.council.branch.links[-1].operation
    unseen = plain | {"items": [["ordinary", rules, None, False]]}
    evening.left["Ana"] = (old,)
    assert evening.attempt("Ana", "assembly.call", unseen, texts=("One",)) == "call-text"
    del evening.left["Ana"]


def check_openings(evening: AssemblyEvening) -> None:
    """Check that votes that the agenda did not announce are refused."""
    call, now = evening.call, evening.now
    plain, needs = evening.prepare_opening(now, "accounts", "5")
    majority = plain["question"]
    statutes = {**majority, "settings": {"base": "decided", "threshold": ["at_least", 3, 4]}}
    choice = {"rule": "irv/1", "options": ["A", "B"]}
    removal = {"kind": "remove", "membership": evening.member["Ben"]}
    rules, songs = evening.texts["rules"][0], evening.texts["songs"][0]
    adopts = {"kind": "adopt", "proposal": rules, "version": rules}
    sings = {"kind": "adopt", "proposal": songs, "version": songs}
    elects = {"kind": "elect", "office": "Treasurer", "candidates": [evening.member["Gil"], None]}
    schulze = {"rule": "schulze-winning/1", "options": ["Gil", "nobody"]}
    rows: list[tuple[str | None, str, dict[str, Any]]] = [
        ("item-agenda", "accounts", {"item": 39}),
        ("item-title", "another", {}),
        ("item-question", "accounts", {"question": statutes}),
        ("item-question", "accounts", {"question": choice}),
        ("item-question", "board", {"item": 2, "question": choice}),
        ("item-shares", "accounts", {"of": "shares"}),
        ("item-effect", "accounts", {"effect": removal}),
        ("item-effect", "house", {"item": 1}),
        ("item-effect", "house", {"item": 1, "effect": sings}),
        ("item-effect", "house", {"item": 1, "effect": {**adopts, "matter": "Water"}}),
        ("item-effect", "laws", {"item": 4, "question": statutes, "effect": sings}),
        ("item-effect", "money", {"item": 3, "question": schulze}),
        ("item-effect", "money", {"item": 3, "question": schulze, "effect": {**elects, "office": "Cook"}}),
        ("item-effect", "money", {"item": 3, "question": schulze, "effect": {**elects, "candidates": [evening.member["Gil"]] * 2}}),
        ("item-deadline", "accounts", {"deadline": BEGINS + 5 * MINUTE - 1}),
        ("item-deadline", "accounts", {"deadline": BEGINS + 5 * MINUTE + DAY + 1}),
        ("item-notice", "accounts", {"noticed": [call]}),
        ("item-notice", "accounts", {"noticed": plain["noticed"] * 2}),
        ("item-again", "accounts", {"again": call}),
        ("ballot-epoch", "accounts", {"epoch": bytes(32)}),
        *[
            ("item-terms", "accounts", changed)
            for changed in (
                {"text": 0}, {"proposal": rules}, {"pins": [rules]}, {"supports": [rules]}, {"hidden": True}, {"committee": "Cooks"},
                {"weights": [[evening.member["Ana"], 1, 1]]}, {"classes": {"by": "each", "of": [{"name": "a"}, {"name": "b"}]}},
            )
        ],
    ]  # fmt: skip
    for rule, title, changed in rows:
        actual = evening.attempt("Gil", "assembly.open", plain | changed, *needs, rules, songs, texts=(title,))
        assert actual == rule, (title, changed)
    assert evening.attempt("Dov", "assembly.open", plain, *needs, texts=("accounts",)) == "item-chair"
    assert evening.attempt("Gil", "assembly.open", plain | {"call": needs[1]}, *needs, texts=("accounts",)) == "call"


def check_invalid_proxies(evening: AssemblyEvening) -> None:
    """Check that invalid proxies, proxy votes and changes to the call are refused."""
    call, board = evening.call, evening.votes["board"][0]
    give, member = evening.said["gives", "Olga", evening.call.hex()], evening.member
    plain = {"call": call, "to": member["Ben"], "revision": 0}
    assert evening.attempt("Eve", "proxy.give", plain | {"call": board}, board) == "call"
    assert evening.attempt("Eve", "proxy.give", plain | {"to": member["Eve"]}, call) == "proxy-member"
    assert evening.attempt("Eve", "proxy.give", plain | {"to": bytes(32)}, call) == "proxy-member"
    assert (
        evening.attempt("Eve", "proxy.give", plain | {"revision": 1, "replaces": give}, call, give) == "cast-revision"
    )
    assert evening.attempt("Olga", "proxy.give", plain, call) == "cast-revision"  # She has already used this revision.
    vote = {"ballot": board, "revision": 0, "choice": [[0]], "for": member["Olga"]}
    assert evening.attempt("Ben", "proxy.cast", vote | {"ballot": call}, call, give) == "ballot"
    assert evening.attempt("Ben", "proxy.cast", vote, board) == "cast-proxy"
    assert evening.attempt("Cleo", "proxy.cast", vote, board, give) == "cast-proxy"
    assert evening.attempt("Ben", "proxy.cast", vote | {"choice": "yes"}, board, give) == "choice"
    assert evening.attempt("Ben", "proxy.cast", vote | {"revision": 64}, board, give) == "cast-revision"
    assert evening.attempt("Ben", "proxy.cast", vote, board, give) is None
    assert evening.attempt("Ben", "proxy.cast", vote, board, give) == "cast-revision"
    assert evening.attempt("Gil", "ballot.early", {"ballot": board}, board) == "early-ballot"
    assert evening.attempt("Eve", "ballot.withdraw", {"ballot": call}, call) == "call-cancel"
    assert evening.attempt("Eve", "ballot.support", {"proposal": call}, call) is None
    assert evening.attempt("Ana", "talk.erase", {"operation": call, "attachments": [0]}, call) is None
    assert evening.council.erased(call) == frozenset()  # The text of a call cannot be erased.


def check_notices(evening: AssemblyEvening) -> None:
    """Check that only tellers confirm calls, that they confirm nothing else, and that they give no proxies."""
    call = evening.call
    assert evening.attempt("Eve", "teller.noticed", {"call": call}, call) == "teller"
    teller = evening["t0"].seed
    assert teller is not None
    operation = evening.tell(
        "t0", teller, "teller.noticed", {"call": evening.votes["board"][0]}, evening.votes["board"][0]
    )
    evening.run(1)
    assert evening.council.without_effect[operation].rule == "call"
    operation = evening.tell("t0", teller, "proxy.give", {"call": call, "to": None, "revision": 0}, call)
    evening.run(1)
    assert evening.council.without_effect[operation].rule == "voice"


def test_a_close_lists_who_may_vote_for_whom(evening: AssemblyEvening) -> None:
    board, council = evening.votes["board"][0], evening.council
    teller, accept = evening["t0"].seed, next(iter(council.ballot_box.ballots[board].accepts))
    assert teller is not None
    nonce = evening["t0"].duty._ballots._compute_nonce(council.ballot_box.ballots[board], 0)
    plain = {"ballot": board, "instance": 0, "casts": 0, "nonce": nonce, "at": evening.now, "attended": True}
    for lists, rule in (([[], []], "casts"), ([[], [], [board]], "close-gives"), ([[], [], []], None)):
        close = evening.tell("t0", teller, "teller.close", plain, accept, part=encode(lists))
        evening.run(1)
        refusal = council.without_effect.get(close)
        assert (None if refusal is None else refusal.rule) == rule


def test_programs_cannot_take_part_in_assemblies(evening: AssemblyEvening) -> None:
    kinds = ["assembly.call", "assembly.open", "proxy.cast", "proxy.give"]
    olga, member, bot = evening.people["Olga"], evening.member["Olga"], Person("bot")
    message = program_message(member, olga.key, bot.device(), kinds)
    grants = {
        "grant": sign(olga.seed, ENROLMENT_DOMAIN, message),
        "possession": sign(bot.device_seed(), POSSESSION_DOMAIN, message),
    }
    body = {"membership": member, "device": bot.device(), "kinds": kinds, **grants}
    assert evening.attempt("Olga", "program.enrol", body) is None
    evening.run(5)
    assert evening.council.head.programs
    evening.people["bot"] = bot
    board, give = evening.votes["board"][0], evening.said["gives", "Olga", evening.call.hex()]
    call = {
        "epoch": evening.council.head.digest,
        "begins": BEGINS,
        "chairs": [member],
        "titles": [0],
        "items": [["ordinary", None, None, False]],
    }
    opening, needs = evening.prepare_opening(evening.now, "accounts", "5")
    assert evening.attempt("bot", "assembly.call", call, texts=("One",)) == "voice"
    assert evening.attempt("bot", "assembly.open", opening, *needs, texts=("accounts",)) == "voice"
    assert (
        evening.attempt("bot", "proxy.give", {"call": evening.call, "to": None, "revision": 0}, evening.call) == "voice"
    )
    vote = {"ballot": board, "revision": 0, "choice": [[0]], "for": member}
    assert evening.attempt("bot", "proxy.cast", vote, board, give) == "voice"


def test_assembly_operations_have_no_effect_without_assembly_rules(evening: AssemblyEvening) -> None:
    plain = AssemblyEvening([*WRITES, CALL, "0 20:04 Gil opens accounts 5", "0 20:05 Olga gives Ben"], ends=False)
    charter = {name: value for name, value in plain.council.charter.data().items() if name != "assembly"}
    effect = {
        "kind": "charter",
        "charter": {**charter, "rules": ["folkmoot/5"]},
        "replaces": plain.council.charter.digest(),
    }
    plain.agree("street", plain.people.values(), effect)
    plain.run(5)
    assert plain.council.charter.assembly is None
    ballot, give = plain.votes["accounts"][0], plain.said["gives", "Olga", plain.call.hex()]
    opening, needs = plain.prepare_opening(plain.now, "accounts", "5")
    vote = {"ballot": ballot, "revision": 0, "choice": "yes", "for": plain.member["Olga"]}
    assert plain.attempt("Gil", "assembly.open", opening, *needs, texts=("accounts",)) == "assembly-rules"
    assert (
        plain.attempt("Gil", "proxy.give", {"call": plain.call, "to": None, "revision": 0}, plain.call)
        == "assembly-rules"
    )
    assert plain.attempt("Ben", "proxy.cast", vote, ballot, give) == "assembly-rules"
    body = {"ballot": ballot, "revision": 0, "choice": "yes"}
    # The vote keeps the rules under which it was opened.
    assert plain.attempt("Ben", "ballot.cast", body, ballot) is None


@for_each_row("changed", [{"notice": 86_400}, {"proxies": 3}])
def test_a_call_needs_the_rules_under_which_it_was_sent(changed: dict[str, int]) -> None:
    evening = AssemblyEvening([CALL.replace(":rules+", "").replace(":rules", "")], ends=False)
    charter = evening.council.charter.data()
    charter["assembly"] = {**charter["assembly"], **changed}
    effect = {"kind": "charter", "charter": charter, "replaces": evening.council.charter.digest()}
    evening.agree("street", evening.people.values(), effect)
    evening.happen("0 20:05 Ana opens accounts 5")
    assert evening.describe("accounts") == "the charter changed"


def test_a_call_is_only_supported_or_cancelled_by_an_operation_that_builds_on_it(evening: AssemblyEvening) -> None:
    """Otherwise the verdict would depend on whether a node has the call yet."""
    assert evening.attempt("Ben", "ballot.support", {"proposal": evening.call}) == "support"
    assert evening.attempt("Ana", "ballot.withdraw", {"ballot": evening.call}) == "ballot"


def test_a_vote_by_shares_needs_no_majority_of_people() -> None:
    lines = ["-22 10:00 council sets Ana=400", "-21 18:00 Ana calls house=owners:rules", "0 20:05 Ana opens house 5"]
    votes = ["0 20:06 Ana votes house yes", "0 20:06 Ben,Cleo,Dov vote house no"]
    evening = AssemblyEvening([WRITES[0], *lines, *votes], shares=1)
    assert evening.texts["rules"][0] in evening.council.head.adopted


def test_a_proxy_votes_only_for_her_member_and_within_her_share() -> None:
    evening = begin_assembly()
    call = evening.call
    board = evening.votes["board"][0]
    give = evening.said["gives", "Olga", call.hex()]
    member = evening.member
    plain = {"call": call, "to": member["Ben"], "revision": 0}
    vote = {"ballot": board, "revision": 0, "choice": [[0]], "for": member["Olga"]}
    assert evening.attempt("Ben", "proxy.cast", vote | {"for": member["Eve"]}, board, give) == "cast-proxy"
    assert evening.attempt("Ben", "proxy.cast", vote, board, give) is None
    ballot = evening.council.ballot_box.ballots[board]
    (bens,) = ballot.proxy_votes
    assert evening.attempt("Dov", "proxy.give", plain | {"to": member["Cleo"]}, call) is None
    *_, dovs = ballot.proxies.kept
    changed = vote | {"for": member["Dov"], "revision": 1, "replaces": bens}
    assert evening.attempt("Cleo", "proxy.cast", changed, board, dovs, bens) == "cast-revision"
    for revision in range(1, ballot.proxy_share + 1):
        *_, last = ballot.proxy_votes
        rule = evening.attempt("Ben", "proxy.cast", vote | {"revision": revision, "replaces": last}, board, give, last)
        assert rule == (None if revision < ballot.proxy_share else "cast-revision")
