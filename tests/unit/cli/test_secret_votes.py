"""Tests of secret votes with `moot`: allowed by the council, encrypted by the voter, counted, proved and exported."""

from collections.abc import Iterator
from pathlib import Path
from unittest import mock

import pytest

from folkmoot.client.signer import _seal_choice
from folkmoot.views.schemas.votes import SealingAnswer
from folkmoot_protocol.council.operations.ballots import CastBody
from folkmoot_protocol.secret_ballots.elliptic_curve_group import multiply_base
from tests.support.nodes.shared_computer import WAIT, Hall, found_mill
from tests.walkthroughs.terminal import Step, Terminal

READERS = "No one sees how you voted, but ana could find out: the counting computer is theirs."
pytestmark = [pytest.mark.xdist_group("ballots"), pytest.mark.slow]


@pytest.fixture(scope="module")
def hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hall]:
    with found_mill(tmp_path_factory.mktemp("secret")) as hall:
        yield hall


def test_a_secret_vote_is_enabled_cast_verified_and_exported(hall: Hall, tmp_path: Path, real_time_moot) -> None:
    options = ("--rule", "schulze-winning", "--option", "Oak", "--option", "Elm")
    refused = hall.moot("ana", "ballot", "open", "Which tree?", *options, "--secret", "--in", "5m")
    assert refused.code == 1
    assert "moot motion charter --secret-votes" in refused.err

    hall.sign("ana", "motion", "charter", "--secret-votes")
    (motion,) = (line for line in hall.look("motion", "list", "--json").json["motions"] if line["state"] == "open")
    assert "Votes can be secret" in motion["words"]
    hall.sign("ben", "assent", motion["motion"], *WAIT)
    assert "Votes can be secret" in hall.look("council", "charter").out

    opened = hall.sign("ana", "ballot", "open", "Which tree?", *options, "--secret", "--in", "5m", *WAIT)
    assert "ana could find out" in opened.out
    assert "Everyone can see that you voted." in opened.out
    assert "If everyone votes the same way" in opened.out
    (line,) = hall.look("ballot", "list", "--json").json["ballots"]
    assert line["secret"]

    terminal = Terminal(hall.home.path, {}, warm=real_time_moot)
    for command in ("vote", "ballot cast"):
        terminal.run(Step(f"moot --as ben {command} tree elm", ["Sign this? [y/N]: n"]), 1)
        assert f"Readers: {READERS}" in " ".join(terminal.screen.partition("Sign this?")[0].split())
        assert terminal.screen.count(READERS) == 1

    asked = hall.home.moot("--as", "ana", "ballot", "cast", "Which tree?", passphrase="correct horse", stdin="oak\n")
    assert asked.code == 0, asked.err
    assert "Oak" not in asked.out
    assert READERS in asked.err.partition("Your vote")[0]
    assert "You cannot look up your answer later." in asked.out
    typed = hall.sign("ben", "ballot", "cast", "Which tree?", "oak > elm")
    assert "Your shell may have stored your vote" in typed.err
    assert typed.err.count(READERS) == 1
    with_reason = hall.moot("cleo", "ballot", "cast", "Which tree?", "elm", "--reason", "It is larger")
    assert "cannot have a reason" in with_reason.err
    first = hall.sign("cleo", "ballot", "cast", "Which tree?", "oak", "--json").json
    assert first["choice"] is None
    hall.sign("cleo", "ballot", "cast", "Which tree?", "elm")
    hall.sign("ben", "ballot", "withdraw", "Which tree?")
    shown = hall.look("ballot", "show", "Which tree?").out
    assert "(secret)" in shown
    assert (
        "ben asked to withdraw it. 2 of the members who can vote have to ask for that. To agree: moot ballot withdraw"
        in shown
    )

    answer = hall.ballot("Which tree?", "final")
    assert answer["result"]["elected"] == ["Oak"]
    assert [vote["cast"]["choice"] for vote in answer["votes"]] == [None] * 3
    assert sorted(answer["result"]["votes"]) == sorted([[[0], [1]], [[0], [1]], [[1], [0]]])
    assert "the records do not show who voted how" in " ".join(hall.look("minutes", "Which tree?").out.split())

    proof = tmp_path / "tree.json"
    hall.look("certificate", "get", "Which tree?", "--with-casts", "-o", str(proof))
    checked = hall.look("certificate", "verify", str(proof)).out
    assert "shuffled, opened with valid proofs" in " ".join(checked.split())
    log = tmp_path / "mill.log"
    hall.look("export", str(log))
    assert hall.look("verify", str(log)).code == 0

    for suffix, expected in ((".blt", "2 1 2 0"), (".abif", "2:o1>o2"), (".csv", "Oak,Elm")):
        file = tmp_path / f"tree{suffix}"
        saved = hall.look("ballot", "votes", "Which tree?", str(file))
        assert "Saved 3 votes in" in saved.out
        assert "To count them again: moot count" in saved.err
        assert expected in file.read_text().splitlines()
    recount = hall.look("count", str(tmp_path / "tree.blt"), "--rule", "schulze-winning", "--json").json
    assert recount["elected"] == [0]


def test_invalid_secret_votes_are_refused(hall: Hall) -> None:
    for more, words in (
        (("--hidden",), "Use either --hidden"),
        (("--weight", "ben=2"), "Votes with different weights"),
        (("--rule", "sortition", "--everybody"), "no votes to keep secret"),
    ):
        done = hall.moot("ana", "ballot", "open", "Now?", "--secret", "--in", "5m", *more)
        assert done.code
        assert words in done.err


def test_an_unencrypted_vote_in_a_secret_ballot_is_not_sent(hall: Hall) -> None:
    """A member's program is too old to encrypt her vote. If it sent the vote without encryption, everyone would see it,
    although it does not count.
    """
    ballot = hall.open("ana", "Sealed?", "--secret", "--in", "5m")
    with mock.patch(
        "folkmoot.client.signer._build_vote", lambda draft, id, choice, attached, why: CastBody(id, 0, choice)
    ):
        done = hall.moot("ben", "ballot", "cast", ballot, "yes")
    assert done.code == 1
    assert "nothing was sent" in done.err
    assert hall.ballot(ballot)["voted"] == 0


def test_sealing_the_same_vote_twice_gives_unrelated_ciphertexts() -> None:
    keys = [multiply_base(number).hex() for number in (5, 6, 7)]
    sealing = SealingAnswer(keys=keys, context="00", sort="question", answers=["yes", "no"], options=0)
    one, other = (_seal_choice(sealing, "yes") for _ in range(2))
    assert len(one) == len(other) == 32 + 96 * 3
    assert not {one[at : at + 32] for at in range(0, len(one), 32)} & {other[at : at + 32] for at in range(0, 320, 32)}
