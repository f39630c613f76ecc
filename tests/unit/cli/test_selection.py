"""Tests: which council a `moot` command uses if someone founded another one by mistake, or has only asked to join."""

import io
import os
import pty
from pathlib import Path
from typing import Final

import click
import pytest

from folkmoot.cli.actions.federation.seats import pick_application
from folkmoot.cli.terminal.selection import pick_operation
from folkmoot.errors import Refused
from folkmoot.views.schemas import Resolved
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot.views.schemas.seats import ApplicationAnswer, SeatsAnswer
from folkmoot_protocol.ids import format_operation_id
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, run_in_thread

FOUND = ("--as", "ana", "council", "found", "--name", "Mill")
WAIT = ("--wait", "--seconds", PATIENCE)


def test_an_abandoned_council_needs_no_selection(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "home") as node:
        ana = node.home
        ana.person("ana")
        mistake = ana.sign(*FOUND, "--json").json["council"]
        meant = ana.sign(*FOUND, "--min", "2", "--reason", "few", "--json").json["council"]
        assert "since two have the same name" in ana.moot("council", "show").err
        ana.sign("--as", "ana", "leave", "-c", mistake, *WAIT)
        for which in ((), ("-c", "Mill")):
            assert ana.moot("council", "show", *which, "--json").json["council"] == meant
        assert ana.moot("council", "show", "-c", mistake, "--json").json["members"] == 0
        assert "everyone has left" in ana.moot("council", "list").out


def test_an_applicant_is_not_told_to_apply(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "ana") as one, run_in_thread(tmp_path / "ben") as other:
        one.home.person("ana")
        other.home.person("ben")
        one.home.sign(*FOUND, "--min", "2", "--reason", "few")
        assert "moot join TICKET" in other.home.moot("council", "show").err
        other.home.sign("--as", "ben", "join", one.home.sign("--as", "ana", "invite", "--json").json["ticket"])
        assert "Your council is not on this computer yet" in other.home.moot("council", "show").err


def test_an_application_is_matched_by_id_before_name() -> None:
    meant, other = (format_operation_id(bytes([number]) * 32) for number in (1, 2))
    somebody = PersonAnswer("ana", None, None, None, None)
    asking = [
        ApplicationAnswer(council, council, name, 30, 1, True, None, somebody, 0, [], [])
        for council, name in ((other, meant[:15]), (meant, "Mill"))
    ]
    answer = SeatsAnswer(meant, [], asking, [], 0)
    assert pick_application(answer, meant[:15]).council == meant
    assert pick_application(answer, "mill").council == meant


def test_a_hidden_council_is_selected_only_by_name(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "home") as node:
        ana = node.home
        ana.person("ana")
        for name in ("Mill", "Barn"):
            ana.sign("council", "found", "--name", name, "--min", "1", "--reason", "few")
        assert (
            "You are in several councils: Barn, Mill. Name the one you mean with -c NAME."
            in ana.moot("council", "show").err
        )
        assert "moot council put-away" in ana.moot("council", "put-away", "barn").out
        assert ana.moot("council", "show").out.startswith("Mill")
        assert ana.moot("council", "show", "-c", "Barn").out.startswith("Barn")
        listed = ana.moot("council", "list").out
        assert ("1 council is hidden" in listed, "Barn" in listed) == (True, False)
        assert "Barn" in ana.moot("council", "list", "--all").out
        assert ana.moot("council", "put-away", "barn", "--back").out == "Barn is in your list again.\n"
        assert "You are in several councils" in ana.moot("council", "show").err
        ana.sign("council", "found", "--name", "Barn", "--min", "1", "--reason", "few")
        assert "and the first characters of its id, since two have the same name" in ana.moot("council", "show").err
        ana.sign("propose", "A bell", "--text", "Brass.", "-c", "Mill")
        early = ana.moot("ballot", "open", "A bell?", "--proposal", "A bell", passphrase=PASSPHRASE)
        assert "Proposals here are discussed for 3 days before a vote." in early.err, "it is clear which council has it"
        ana.sign("leave", "-c", ana.moot("council", "list", "--json").json["councils"][0]["council"], *WAIT)
        assert (
            "You are in several councils: Barn, Mill. Name the one you mean with -c NAME."
            in ana.moot("council", "show").err
        )


def test_a_member_of_one_of_two_councils_need_not_name_it(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "home") as node:
        home = node.home
        for name, council in (("ana", "Mill"), ("ben", "Barn")):
            home.person(name)
            home.sign("--as", name, "council", "found", "--name", council, "--min", "1", "--reason", "few")
        home.sign("propose", "A bench in the square", "--text", "Of larch.", "--as", "ben")
        home.sign("propose", "A lamp", "--text", "A bright one.", "--as", "ben")
        assert home.moot("show", "the square").out.startswith("A bench in the square")
        assert home.moot("show", "last").out.startswith("A lamp")
        wrong = home.moot("comment", "A boat", "--text", "Why?", "--as", "ben")  # no one is asked for a passphrase
        assert "Nothing found for 'A boat'" in wrong.err
        assert "Nothing found for 'A boat' in any council here." in home.moot("ballot", "show", "A boat").err
        assert "To see what there is: moot ballot list --all" in home.moot("ballot", "show", "A boat", "-c", "Barn").err


class AmbiguousClient:
    """A stand-in for the client, whose node finds two proposals, whatever is searched for."""

    found: Final = [
        Resolved(
            id=f"bafyrei{letter * 52}", council="", kind="proposal.open", title=f"A bench {where}", author="ana", time=0
        )
        for letter, where in (("a", "in the square"), ("b", "by the river"))
    ]

    def get(self, *_: object, **__: object) -> list[Resolved]:
        return self.found


def test_several_matches_can_be_chosen_by_number_at_a_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    screen, end = pty.openpty()
    with open(end, "r+b", buffering=0) as raw, io.TextIOWrapper(raw, write_through=True) as terminal:
        monkeypatch.setattr("sys.stdin", terminal)
        monkeypatch.setattr("sys.stderr", terminal)
        os.write(screen, b"3\n2\n")
        with click.Context(click.Command("show")):
            assert pick_operation(AmbiguousClient(), "a bench").title == "A bench by the river"  # type: ignore[arg-type]  # a stand-in
        shown = ""
        while "Which one?" not in shown.partition("bafyreib")[2]:
            shown += os.read(screen, 4096).decode()
    os.close(screen)
    assert "'a bench' matches several:" in shown
    assert "2. bafyreibbbbbbbb ('A bench by the river', a proposal by ana" in shown
    with pytest.raises(Refused, match="matches several: bafyreiaaaaaaaa"):
        pick_operation(AmbiguousClient(), "a bench")  # type: ignore[arg-type]  # as above
