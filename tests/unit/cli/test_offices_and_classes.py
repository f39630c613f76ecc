"""Tests of classes of members, elections to offices and drawing lots with `moot`, with several people at
one computer.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest
from msgspec.structs import replace

from folkmoot_protocol.council.operations.ballots import OpenBallot
from tests.support.nodes.shared_computer import SECONDS, WAIT, Hall, found_mill

pytestmark = pytest.mark.xdist_group("divided")


@pytest.fixture(scope="module")
def hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hall]:
    with found_mill(tmp_path_factory.mktemp("divided")) as hall:
        yield hall


def get_office_holders(hall: Hall) -> dict[str, list[str]]:
    """Return the names of the members who hold each office."""
    answer = hall.look("council", "show", "--json").json
    return {one["office"]: [member["name"] for member in one["members"]] for one in answer["offices"]}


def test_an_election_fills_an_office(hall: Hall, tmp_path: Path) -> None:
    people = ("--option", "ana", "--option", "ben", "--option", "Nobody", "--setting", "status_quo=Nobody")
    ballot = hall.open(
        "ana", "Who keeps the money?", "--rule", "schulze-winning", "--elect", "Treasurer", *people, "--in", "5m"
    )
    for who in ("ana", "cleo"):
        hall.sign(who, "ballot", "cast", ballot, "ben > Nobody > ana")
    answer = hall.ballot(ballot, "final")
    assert answer["effect_words"] == "give the role 'Treasurer' to the person who is chosen"
    assert answer["result"]["effect"] == "ben takes on the role 'Treasurer'"
    assert get_office_holders(hall) == {"Treasurer": ["ben"]}
    assert "Treasurer: ben" in hall.look("council", "show").out
    assert "Ben takes on the role 'Treasurer'." in hall.look("minutes", ballot).out
    proof = tmp_path / "election.certificate"
    hall.look("certificate", "get", ballot, "--with-casts", "-o", str(proof))
    assert "Chosen: “ben”" in hall.look("certificate", "verify", str(proof)).out


@pytest.mark.slow
def test_by_default_a_candidate_needs_more_yes_than_no(hall: Hall) -> None:
    motion = hall.sign("ana", "motion", "office", "Board", "ana", "--json").json
    hall.sign("ben", "assent", motion["motion"], *WAIT)
    opened = hall.sign(
        "ben", "ballot", "open", "Who leads?", "--elect", "board", "--option", "ben", "--in", "5m", *WAIT
    )
    assert "The winners replace everyone who has this role now. Currently: ana." in opened.err
    assert "although most voters reject them" not in opened.err
    for who, choice in (("ana", "none"), ("ben", "ben"), ("cleo", "none")):
        hall.sign(who, "ballot", "cast", "Who leads?", choice)
    assert "ben" not in hall.ballot("Who leads?", "final")["result"]["elected"]
    assert get_office_holders(hall)["Board"] == ["ana"]
    ranked = ("--elect", "Cook", "--rule", "irv", "--option", "ana", "--option", "ben", "--dry-run")
    assert "although most voters reject them" in hall.look("ballot", "open", "Who cooks?", *ranked).err
    motion = hall.sign("ana", "motion", "office", "Board", "--json").json
    hall.sign("ben", "assent", motion["motion"], *WAIT)


@pytest.mark.slow
def test_typed_names_and_minutes_follow_the_real_candidates(hall: Hall, tmp_path: Path, monkeypatch) -> None:
    def swap_labels(question, **fields):
        return OpenBallot(question=replace(question, options=question.options[::-1]), **fields)

    with monkeypatch.context() as dishonest_program:
        dishonest_program.setattr("folkmoot.cli.actions.ballots.ballot_opening.OpenBallot", swap_labels)
        people = ("--option", "cleo", "--option", "ben", "--weight", "cleo=2")
        ballot = hall.open("cleo", "Who bakes?", "--rule", "approval", "--elect", "Baker", *people, "--in", "5m")
    for who in ("ana", "ben"):
        assert "cleo × 2" in hall.sign(who, "ballot", "cast", ballot, "ben").err
    hall.ballot(ballot, "final")
    assert get_office_holders(hall)["Baker"] == ["ben"]
    for command in (("ballot", "show"), ("minutes",)):
        text = " ".join(hall.look(*command, ballot).out.split())
        assert "listed 'ben' as 'cleo'" in text
        assert "ben 2 #" in text.replace("█", "#")
    hall.look("certificate", "get", ballot, "-o", str(tmp_path / "proof"))
    assert "The option “cleo” stands for bafy" in hall.look("certificate", "verify", str(tmp_path / "proof")).out
    hall.sign("ben", "assent", hall.sign("ana", "motion", "office", "Baker", "--json").json["motion"], *WAIT)


@pytest.mark.slow
def test_motion_fills_and_vacates_an_office(hall: Hall) -> None:
    hall.sign("ana", "motion", "office", "Keys", "cleo", "ana")
    motion = hall.look("motion", "list", "--json").json["motions"][0]
    assert motion["words"] == "give the role 'Keys' to cleo and ana"
    hall.sign("ben", "assent", motion["motion"], *WAIT)
    assert get_office_holders(hall)["Keys"] == ["cleo", "ana"]
    for words, why in (
        (("keys", "cleo", "ana"), "already have this role"),
        (("Chair",), "No one has this role"),
        (("Chair", "ana", "ana"), "twice"),
        ((" ",), "1 to 80 characters"),
    ):
        done = hall.moot("ana", "motion", "office", *words)
        assert (done.code, why in done.err) == (1, True), done.err
    again = hall.sign("ana", "motion", "office", "keys", "--json").json
    hall.sign("ben", "assent", again["motion"], *WAIT)
    assert "Keys" not in get_office_holders(hall)


@pytest.mark.slow
def test_jury_is_drawn_by_lot_with_its_quotas(hall: Hall, tmp_path: Path) -> None:
    lot = ("--rule", "sortition", "--seats", "2", "--everybody", "--elect", "Jury", "--in", "5m")
    quotas = ("--setting", "classes=a,b,b", "--setting", "shares=a:1/2,b:1/2")
    ballot = hall.open("ben", "Who judges?", *lot, *quotas)
    assert "Another lot is about to fill this role" in hall.moot("ana", "ballot", "open", "Again?", *lot).err
    shown = hall.look("ballot", "show", ballot).out
    assert "no one votes, lots are drawn" in shown
    assert "Then lots are drawn; no one has to vote." in hall.look("ballot", "list").out
    assert hall.look("remind", "--json").json["ballots"] == []
    done = hall.moot("ana", "ballot", "cast", ballot, "ana")
    assert (done.code, "No one has to answer" in done.err) == (1, True)
    answer = hall.ballot(ballot, "final")
    order = answer["question"]["options"]
    drawn = answer["result"]["elected"]
    assert drawn[0] == order[0]
    assert drawn[1] in order[1:]
    assert get_office_holders(hall)["Jury"] == drawn
    assert "only fill a vacant role" in hall.moot("ana", "ballot", "open", "Again?", *lot).err
    shown = hall.look("ballot", "show", ballot).out
    assert "of the seats" in shown
    assert "could choose numbers that lead to the lot they want" in shown
    assert "No one voted: lots were drawn." in hall.look("minutes", ballot).out
    proof = tmp_path / "lot.certificate"
    hall.look("certificate", "get", ballot, "--with-casts", "-o", str(proof))
    assert f"Drawn: “{'”, “'.join(drawn)}”." in hall.look("certificate", "verify", str(proof)).out


@pytest.mark.slow
def test_a_class_ballot_must_pass_in_every_class(hall: Hall, tmp_path: Path) -> None:
    classes = ("--class", "workers=ana", "--class", "users")
    ballot = hall.open("ana", "A night shift?", *classes, "--in", "5m")
    shown = hall.look("ballot", "show", ballot).out
    assert "each class has to pass it too: users (2), workers (1)" in shown
    for who, choice in (("ana", "no"), ("ben", "yes"), ("cleo", "yes")):
        hall.sign(who, "ballot", "cast", ballot, choice)
    answer = hall.ballot(ballot, "final")
    assert (answer["by_class"], answer["result"]["adopted"]) == ("each", False)
    assert answer["result"]["words"] == "Rejected: there is a majority, but not among workers."
    assert [one["words"] for one in answer["result"]["classes"]] == [
        "users: 2-0 of 2, adopted",
        "workers: 0-1 of 1, rejected",
    ]
    assert {vote["voter"]["name"]: vote["in_class"] for vote in answer["votes"]} == {
        "ana": "workers",
        "ben": "users",
        "cleo": "users",
    }
    proof = tmp_path / "classes.certificate"
    hall.look("certificate", "get", ballot, "--with-casts", "-o", str(proof))
    for said in (hall.look("certificate", "verify", str(proof)).out, hall.look("minutes", ballot).out, shown):
        assert "workers" in said


@pytest.mark.slow
def test_ballots_use_the_class_shares_of_the_charter(hall: Hall) -> None:
    """Once the charter gives each class of members its share of the votes, ballots use these shares and cannot set
    others.
    """
    motion = hall.sign(
        "ana", "motion", "charter", "--class", "authority=cleo", "--class", "users",
        "--share", "authority=2/3", "--share", "users=1/3", "--json",
    ).json  # fmt: skip
    assert 'The class "authority" has two thirds of the votes' in motion["words"]
    hall.sign("ben", "assent", motion["motion"], *WAIT)
    assert "authority (cleo, 2/3 of the whole)" in hall.look("council", "charter").out
    for words in (("--weight", "ana=2"), ("--class", "a=ana", "--class", "b")):
        done = hall.moot("ana", "ballot", "open", "Alike?", *words, "--in", "1h")
        assert (done.code, "charter" in done.err) == (1, True), done.err
    ballot = hall.open("ana", "A flag?", "--in", "5m")
    shown = hall.look("ballot", "show", ballot).out
    assert "authority (1, share 2/3, 2 for each vote), users (2, share 1/3, 1/2 for each vote)" in shown
    for who, choice in (("ana", "no"), ("ben", "no"), ("cleo", "yes")):
        hall.sign(who, "ballot", "cast", ballot, choice)
    result = hall.ballot(ballot, "certified")["result"]
    assert (result["adopted"], result["figures"]) == (True, "2-1")
    assert result["equal_words"] == "With one vote per person: 1-2."
    reads = hall.look("certificate", "get", ballot, "--json").json["reads"]
    assert reads["weights"] == ["authority: 1, and that vote weighs 2", "users: 2, and each vote weighs 1/2"]
    done = hall.moot("ana", "motion", "charter", "--no-classes", "--class", "users")
    assert done.code == 2
    motion = hall.sign("ana", "motion", "charter", "--no-classes", "--json").json
    assert "No longer: Each class of members has a fixed part" in motion["words"]
    hall.sign("ben", "assent", motion["motion"], *WAIT)
    assert "authority" not in hall.look("council", "charter").out


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "why"),
    [
        (("--elect", "Chair"), "needs a rule that chooses"),
        (("--elect", "Chair", "--option", "ana", "--seats", "2"), "more seats than candidates"),
        (("--elect", "Chair", "--rule", "irv", "--option", "ana", "--option", "Zoe"), "No member is called 'Zoe'"),
        (("--elect", "Chair", "--rule", "irv", "--option", "ana", "--option", "ana."), "same member"),
        (("--elect", " ", "--rule", "irv", "--option", "ana"), "1 to 80 characters"),
        (("--elect", "Chair", "--remove", "ben"), "one effect"),
        (("--class", "a=ana", "--class", "b", "--weight", "ana=2"), "either --class or --weight"),
        (("--rule", "sortition", "--everybody", "--seats", "4"), "cannot be drawn"),
        (("--rule", "sortition", "--everybody", "--setting", "shares=a:x"), "shares=workers:1/2"),
        (("--rule", "sortition", "--everybody", "--hidden"), "no votes to hide"),
        (("--rule", "sortition", "--everybody", "--elect", "Treasurer"), "Draw lots without --elect"),
        (("--rule", "approval", "--option", "A", "--remove", "ben"), "--elect OFFICE"),
    ],
)
def test_impossible_requests_are_refused_before_signing(hall: Hall, words: tuple[str, ...], why: str) -> None:
    before = hall.look("council", "show", "--json").json["operations"]
    done = hall.moot("ana", "ballot", "open", "Never?", *words, "--in", "1h", *SECONDS)
    assert (done.code, why in done.err) == (1, True), done.err
    assert hall.look("council", "show", "--json").json["operations"] == before


@pytest.mark.slow
def test_the_charter_can_restrict_who_opens_ballots(hall: Hall) -> None:
    motion = hall.sign("ana", "motion", "charter", "--openers", "Chair", "--json").json
    hall.sign("ben", "assent", motion["motion"], *WAIT)
    assert "Only someone with the role 'Chair' can start votes." in hall.look("council", "charter").out
    hall.open("ana", "Who is to hold it?", "--in", "1h")  # no one does yet
    office = hall.sign("ana", "motion", "office", "Chair", "ben", "--json").json
    hall.sign("ben", "assent", office["motion"], *WAIT)
    done = hall.moot("ana", "ballot", "open", "Bread?", "--in", "1h")
    assert (done.code, "only someone with the role 'Chair' can start votes: ben" in done.err) == (1, True), done.err
    hall.open("ben", "Bread?", "--in", "1h")
    motion = hall.sign("ana", "motion", "charter", "--openers", "", "--json").json
    hall.sign("ben", "assent", motion["motion"], *WAIT)
    hall.open("ana", "Cake?", "--in", "1h")


def test_most_members_can_withdraw_a_lot(hall: Hall) -> None:
    hall.sign("ana", "ballot", "open", "Who digs?", "--rule", "sortition", "--everybody", "--in", "5m", *WAIT)
    assert "2 members of the council have to ask" in hall.sign("ana", "ballot", "withdraw", "Who digs?").out
    assert "withdrawn by the council" in hall.sign("ben", "ballot", "withdraw", "Who digs?", *WAIT).out
