"""Tests of `moot bundle`, `--offline` and `moot submit`, which carry files between computers without a connection."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from msgspec.structs import replace

from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.engine.home.config import Config
from folkmoot.engine.serialization.bundles import format_slip
from folkmoot.loopback_nodes import give_keys
from folkmoot.runtime.run import lock_home
from folkmoot.views.schemas import Outcome
from folkmoot.views.schemas.maintenance import BundleTaken
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.bundle import Bundle, BundleHeader, pack_envelope, pack_header
from folkmoot_protocol.log.operation import Envelope
from tests.network.councils import all_envelopes, keys_of
from tests.support.federations.federations import build_mandate, decide, found_parent, found_test_commune, seat_council
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, MemberPair, run_in_thread, two_members
from tests.support.nodes.two_computers import wait_until

pytestmark = pytest.mark.xdist_group("carrying")


@pytest.fixture(scope="module")
def places(tmp_path_factory: pytest.TempPathFactory) -> Iterator[MemberPair]:
    """Two members' computers whose nodes run but no longer connect to each other."""
    with two_members(tmp_path_factory.mktemp("places"), "--min", "1") as two:
        for home, away in (two, reversed(two)):
            home.moot("node", "peers", "away", get_peer_id(away))
        yield two


def get_peer_id(home: Home) -> str:
    text = home.moot("node", "status", "--json").json["peer"]
    assert isinstance(text, str)
    return text


def get_state_digest(home: Home) -> str:
    text = home.moot("council", "show", "--json").json["state_digest"]
    assert isinstance(text, str)
    return text


def test_a_bundle_is_written_to_a_file_and_read_back(places: MemberPair, tmp_path: Path) -> None:
    ana, ben = places
    picture = tmp_path / "stove.bin"
    picture.write_bytes(bytes(range(256)) * 1000)
    ana.sign("propose", "Heat the hall", "--text", "Buy a stove.", "--attach", str(picture), "--allow-location")
    assert ben.moot("show", "--json").json == {"proposals": [], "talks": []}
    have = ben.moot("bundle", "have")
    assert have.out.startswith("moothave1")

    stick = str(tmp_path / "mill.bundle")
    written = ana.moot("bundle", "write", stick, "--for", have.out.strip(), "--json").json
    assert written["operations"] == 2, "the proposal, and what its file is called"
    shown = ben.moot("bundle", "show", stick)
    assert shown.out.startswith("2 entries of Mill\n")
    assert "  ana proposed\n    Heat the hall\n    Buy a stove.\n    (an attached file, 256 kB)\n" in shown.out
    done = ben.moot("bundle", "read", stick)
    assert done.out == "Mill: 2 new entries and 1 large file, 0 already here.\n", done.err
    assert get_state_digest(ana) == get_state_digest(ben)
    saved = tmp_path / "saved"
    assert ben.moot("show", "Heat the hall", "--save", "2", str(saved)).code == 0
    assert saved.read_bytes() == picture.read_bytes()

    again = ben.moot("bundle", "read", stick)
    assert again.out == "Mill: nothing new, everything was already here.\n"
    whole = ana.moot("bundle", "write", stick, "--json").json
    assert whole["operations"] > 5
    assert ben.moot("bundle", "read", stick, "--json").json["known"] == whole["operations"]


@pytest.mark.slow
@pytest.mark.parametrize("ending", ["op", "txt"])
def test_an_operation_signed_offline_can_be_submitted_elsewhere(
    places: MemberPair, tmp_path: Path, ending: str
) -> None:
    ana, ben = places
    slip = tmp_path / f"slip.{ending}"
    title = f"A bench, {ending}"
    result = ben.sign("propose", title, "--text", "By the door.", "--offline", str(slip))
    assert f"Also saved in {slip}. On a member's computer that has a connection, type: moot submit {slip}" in result.err
    done = ana.moot("submit", str(slip), "--json")
    assert done.code == 0, done.err
    assert done.json["accepted"] >= 1
    assert done.json["refused"] == []
    assert title in ana.moot("show").out
    assert get_state_digest(ana) == get_state_digest(ben)
    # A second file also contains the operations that it builds on.
    slip2 = tmp_path / "second.txt"
    ben.sign("comment", title, "--text", "Of oak.", "--offline", str(slip2))
    text = slip2.read_text()
    assert text.startswith("mootslip1")
    assert ana.moot("submit", text.strip()).code == 0
    assert "Of oak." in ana.moot("show", title).out
    assert ana.moot("submit", "-", stdin=text).out.endswith("already here.\n")


@pytest.mark.slow
def test_a_vote_on_a_proposal_that_arrived_late_waits_for_its_discussion(
    places: MemberPair, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    ana, ben = places
    with monkeypatch.context() as earlier:
        earlier.setattr("folkmoot.client.connection.read_wall_clock", lambda: now_ms() - 10 * 86_400_000)
        ben.sign("propose", "A ladder", "--text", "For the apples.")
    assert ben.moot("show", "A ladder", "--json").json["ripe"]["sure"] is False
    vote = ("ballot", "open", "A ladder?", "--proposal", "A ladder")
    ben.sign(*vote)  # Ben's node cannot know when the proposal reaches the teller
    stick = str(tmp_path / "ladder.bundle")
    ben.moot("bundle", "write", stick)
    ana.moot("bundle", "read", stick)
    result = ana.moot("ballot", "show", "A ladder?", "--wait", "accepted", "--seconds", PATIENCE)
    assert result.code == 1
    assert "open it again after 3 days of discussion" in result.err
    assert "You can open the vote on this one from " in (refused := ana.moot(*vote, passphrase=PASSPHRASE)).err
    assert "or later" not in refused.err
    ana.moot("bundle", "write", stick)
    ben.moot("bundle", "read", stick)
    assert (
        "“A ladder?”: This vote was not opened: the proposal had not been discussed for long enough." in ben.moot().out
    )
    assert "You can open the vote on this one from " in (again := ben.moot(*vote, passphrase=PASSPHRASE)).err
    assert "or later" not in again.err

    ben.sign("propose", "A basket", "--text", "For the apples.")
    result = ben.moot("ballot", "open", "A basket?", "--proposal", "A basket", passphrase=PASSPHRASE)
    assert "or later if it took days to reach the counting computer" in result.err


@pytest.mark.slow
def test_operation_can_be_saved_as_a_qr_code(places: MemberPair, tmp_path: Path) -> None:
    """An operation can be saved as a QR code. `moot submit` explains how to scan the picture."""
    places.ben.sign("propose", "A fence", "--text", "Of wire.")
    for name, start in (("slip.svg", b"<?xml"), ("slip.png", b"\x89PNG")):
        file = tmp_path / name
        result = places.ben.sign("comment", "A fence", "--text", name, "--offline", str(file))
        assert (
            f"Also saved in {file}. Scan the QR code with a phone, and type its text on a member's computer"
            in result.err
        )
        assert file.read_bytes().startswith(start)
        taken = places.ana.moot("submit", str(file))
        assert (taken.code, taken.out) == (1, "")
        assert "scan it with a phone, and type its text here, which starts with mootslip1." in taken.err
    assert "moot join TICKET" in places.ana.moot("submit", "moot1" + "a" * 400).err
    long = tmp_path / "long.png"
    done = places.ben.moot(
        "comment", "A fence", "--text", "x" * 3000, "--offline", str(long), passphrase="correct horse"
    )
    assert done.code == 1
    assert "too large for a QR code" in done.err
    assert not long.exists()


def test_unrelated_node_refuses_a_bundle(places: MemberPair, tmp_path: Path) -> None:
    """A node that neither belongs to the council nor has asked to join it refuses a file
    with the council's operations.
    """
    stick = str(tmp_path / "stick")
    places.ana.moot("bundle", "write", stick)
    with run_in_thread(tmp_path / "eve") as eve:
        done = eve.home.moot("bundle", "read", stick)
    assert (done.code, done.out) == (1, "")
    assert done.err.startswith("moot: This node does not belong to that council, and has not asked to join it")
    assert "Take the file to a member's computer" in done.err


@pytest.mark.slow
def test_an_invited_person_can_get_the_council_on_a_stick(places: MemberPair, tmp_path: Path) -> None:
    """None of the nodes that the invitation code names can be reached, so the person gets the council's
    log as a file.
    """
    ana, ben = places
    ticket = ana.sign("invite", "--json").json["ticket"]
    stick, slip = str(tmp_path / "stick"), str(tmp_path / "slip")
    ana.moot("bundle", "write", stick)
    with run_in_thread(tmp_path / "dan") as dan:
        dan.home.person("dan")
        ana.moot("node", "peers", "away", get_peer_id(dan.home))
        ben.moot("node", "peers", "away", get_peer_id(dan.home))
        dan.home.sign("join", ticket)
        second = ana.sign("invite", "--json").json["ticket"]
        waited = dan.home.moot("join", second, "--wait", "--seconds", "0.1", passphrase=PASSPHRASE)
        assert (waited.code, "none of the council's computers could be reached yet" in waited.err) == (1, True)
        done = dan.home.moot("bundle", "read", stick)
        assert done.code == 0, done.err
        listed = dan.home.moot("council", "list").out
        assert listed.count("joining ") == 1
        assert "copied from a file\njoining " in listed
        assert "none of its members lists this computer" not in listed + dan.home.moot("doctor").out

        ana.sign("propose", "A roof", "--text", "Of tin.")
        ana.moot("bundle", "write", stick, "--for", ben.moot("bundle", "have").out.strip())
        ben.moot("bundle", "read", stick)
        ben.sign("comment", "A roof", "--text", "Of slate.", "--offline", slip)
        assert "waiting for earlier ones" not in dan.home.moot("submit", slip).out
        assert "Of slate." in dan.home.moot("show", "A roof").out


@pytest.mark.slow
def test_a_person_with_a_ticket_can_join_offline_by_files(places: MemberPair, tmp_path: Path) -> None:
    """The nodes cannot reach one another: the request to join, an agreement to it and the log are all
    carried as files.
    """
    ana, ben = places
    ticket = ana.sign("invite", "--json").json["ticket"]
    stick, slip = str(tmp_path / "stick"), str(tmp_path / "slip.txt")
    with run_in_thread(tmp_path / "fay") as fay:
        for home in places:
            home.moot("node", "peers", "away", get_peer_id(fay.home))
        fay.home.person("fay")
        result = fay.home.sign("join", ticket, "--offline", slip)
        assert f"Also saved in {slip}. On a member's computer, type: moot submit {slip}" in result.err
        # Joining again with the same ticket writes the same request.
        first = Path(slip).read_text()
        fay.home.sign("join", ticket, "--offline", slip)
        assert Path(slip).read_text() == first

        assert ana.moot("submit", slip).out == "Mill: 1 new entry, 0 already here.\n"
        assert ana.moot("submit", slip).out == "Mill: nothing new, everything was already here.\n"
        (motion,) = ana.sign("admit", "fay", "--json").json["motions"]
        ana.moot("bundle", "write", stick)
        ben.moot("bundle", "read", stick)
        ben.sign("admit", "fay", "--offline", stick)
        ana.moot("submit", stick)
        assert ana.moot("show", motion["motion"], "--wait", "settled", "--seconds", PATIENCE).code == 0
        ana.moot("bundle", "write", stick)
        assert fay.home.moot("bundle", "read", stick).code == 0
        assert fay.home.moot("council", "list", "--json").json["councils"][0]["members"] == 3
        fay.home.sign("propose", "A well", "--text", "By the gate.")


@pytest.mark.long
def test_tellers_are_replaced_by_files(tmp_path: Path) -> None:
    """The replacement of the council's tellers takes effect wherever the last signature is delivered as a file.

    Otherwise the old teller could go on there.
    """
    slip = str(tmp_path / "slip")
    with two_members(tmp_path, "--min", "1") as (ana, ben):
        for one, other in ((ana, ben), (ben, ana)):
            one.moot("node", "peers", "away", get_peer_id(other))
        council = ben.moot("council", "show", "--json").json["council"]
        ben.sign("council", "tellers", "replace", ben.moot("node", "teller", council).out.strip(), "--offline", slip)
        ana.moot("submit", slip)
        (offer,) = ana.moot("council", "tellers", "--json").json["replacements"]
        ana.sign("council", "tellers", "sign", offer["offer"], "--offline", slip)
        ben.moot("submit", slip)
        assert ben.moot("council", "tellers").out.startswith("This computer counts for the council.\nEffective: ")
        assert get_state_digest(ana) == get_state_digest(ben)


@pytest.mark.long
def test_operations_that_arrived_too_early_survive_a_restart(tmp_path: Path) -> None:
    first, then = str(tmp_path / "first.txt"), str(tmp_path / "then.txt")
    with two_members(tmp_path, "--min", "1") as two:
        for home, away in (two, reversed(two)):
            home.moot("node", "peers", "away", get_peer_id(away))
        # The texts are so long that the comment's file cannot include the proposal.
        two.ben.sign("propose", "A gate", "--text", "Of iron. " * 150, "--offline", first)
        two.ben.sign("comment", "A gate", "--text", "Or of oak. " * 50, "--offline", then)
        assert "1 entry is waiting for earlier ones" in two.ana.moot("submit", then).out
    with run_in_thread(tmp_path / "ana") as node:
        node.home.moot("submit", first)
        wait_until(node.home, lambda: "Or of oak." in node.home.moot("show", "A gate").out)


@pytest.mark.long
def test_an_operation_that_is_too_late_is_reported(tmp_path: Path) -> None:
    """The person who delivers the file with the operation learns that it has no effect, as its author would have."""
    slip = str(tmp_path / "slip")
    with two_members(tmp_path, "--min", "1") as two, run_in_thread(tmp_path / "dan") as dan:
        for one, other in ((two.ana, two.ben), (two.ana, dan.home), (two.ben, dan.home)):
            one.moot("node", "peers", "away", get_peer_id(other))
            other.moot("node", "peers", "away", get_peer_id(one))
        invited = two.ana.sign("invite", "--json").json
        dan.home.person("dan")
        dan.home.sign("join", invited["ticket"], "--offline", slip)
        two.ana.sign("invite", "withdraw", invited["invitation"])
        withdrawn = "Without effect: This invitation was withdrawn. Ask the person who gave it to you for a new one.\n"
        assert two.ana.moot("submit", slip).out == f"Mill: 1 new entry, 0 already here.\n{withdrawn}"
        assert two.ana.moot("submit", slip).out.endswith(withdrawn)
        assert two.ana.moot("admit").out == "No one is asking to join.\n"

        two.ben.sign("leave", "--offline", slip)
        assert "Without effect" not in two.ana.moot("submit", slip).out
        two.ana.client().wait(None, lambda: len(two.ana.moot("council", "roll").out.splitlines()) == 1 or None, 60)
        two.ben.sign("propose", "A gate", "--text", "Of iron.", "--offline", slip)
        (ineffective,) = two.ana.moot("submit", slip, "--json").json["in_vain"]
        assert "is no longer a member, or that device was removed" in ineffective["without_effect"]
        assert ineffective["without_effect"].endswith("do it again on another device.")


def test_invalid_bundles_and_paths_are_refused(places: MemberPair, tmp_path: Path) -> None:
    ana = places.ana
    letter = tmp_path / "letter"
    letter.write_text("Dear all,\n")
    for words, reason in (
        (("bundle", "read", str(tmp_path / "none")), "cannot be read (No such file or directory)"),
        (("submit", str(letter)), "This is not a bundle. To create one, use"),
        (("submit", format_slip(b"x")[:-1]), "The text has a typing error. Copy all of it again"),
        (("bundle", "write", str(tmp_path / "b"), "--for", "moothave1xyz"), "The text has a typing error"),
        (("bundle", "write", str(tmp_path / "b"), "--for", "hello"), "This is not a text of 'moot bundle have'"),
        (("bundle", "write", str(tmp_path / "no" / "b")), "cannot be written"),
        (("bundle", "write", str(letter / "b")), "cannot be written (Not a directory)"),
        (("export", str(letter / "b")), "cannot be written (Not a directory)"),
    ):
        done = ana.moot(*words)
        assert (done.code, done.out) == (1, "")
        assert reason in done.err


def test_a_file_that_was_cut_off_changes_nothing(places: MemberPair, tmp_path: Path) -> None:
    ana, ben = places
    ana.sign("propose", "A wall", "--text", "Of brick.")
    stick = tmp_path / "stick"
    ana.moot("bundle", "write", str(stick))
    whole = stick.read_bytes()
    before = get_state_digest(ben)
    stick.write_bytes(whole[:-10])
    assert "cut off in the middle" in ben.moot("bundle", "read", str(stick)).err
    # The file has the right length, but the stick was unplugged before all of it was written.
    stick.write_bytes(whole[:-200] + bytes(200))
    assert ben.moot("bundle", "read", str(stick)).err.endswith(" Copy it again.\n")
    assert get_state_digest(ben) == before


def test_bundle_is_synced_to_disk_before_success_is_reported(
    places: MemberPair, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """`moot bundle write` succeeds only once the file is on disk, since people unplug the USB stick at once."""
    stick = tmp_path / "stick"
    synced: list[str] = []
    sync = os.fsync

    def record_fsync(descriptor: int) -> None:
        sync(descriptor)
        synced.append(os.readlink(f"/proc/self/fd/{descriptor}"))

    monkeypatch.setattr(os, "fsync", record_fsync)
    places.ana.moot("bundle", "write", str(stick))
    assert [one for one in synced if one.startswith(str(tmp_path))] == [f"{stick}.part", str(tmp_path)]


def test_log_summary_of_another_council_is_refused(places: MemberPair, tmp_path: Path) -> None:
    """`moot bundle write --for` takes a summary of a node's log, which must be that of the same council."""
    with run_in_thread(tmp_path / "eve") as eve:
        eve.home.person("eve")
        eve.home.sign("council", "found", "--name", "Barn", "--min", "1", "--reason", "few")
        have = eve.home.moot("bundle", "have", "--json").json["have"]
    done = places.ana.moot("bundle", "write", str(tmp_path / "b"), "--for", have)
    assert "The text after --for belongs to a council other than Mill" in done.err


def test_a_files_content_is_shown_without_a_node(places: MemberPair, tmp_path: Path) -> None:
    ana, _ = places
    slip = tmp_path / "long.slip"
    ana.sign("propose", "A rota", "--text", "\n".join(f"Week {week}" for week in range(20)), "--offline", str(slip))
    elsewhere = Home(tmp_path / "elsewhere")
    shown = elsewhere.moot("bundle", "show", str(slip))
    assert "someone proposed" in shown.out
    assert "    Week 11\n    (8 more lines, shown with --json)\n" in shown.out
    with lock_home(elsewhere.config):
        elsewhere.config.lock_path.write_text("4711")  # a node that starts, and does not answer yet
        assert elsewhere.moot("bundle", "show", str(slip)).out == shown.out
    (operation,) = [
        one
        for one in elsewhere.moot("bundle", "show", "--json", str(slip)).json["operations"]
        if "A rota" in one["texts"]
    ]
    assert operation["signed"]
    assert operation["texts"][1].endswith("Week 19")

    # A changed text no longer matches what she signed.
    envelopes = slip.read_bytes()
    forged = tmp_path / "forged.slip"
    forged.write_bytes(envelopes.replace(b"Week 13", b"Week 31"))
    refused = elsewhere.moot("bundle", "show", str(forged))
    assert (refused.code, refused.out) == (1, "")


def test_a_forged_signature_is_reported(places: MemberPair, tmp_path: Path) -> None:
    ana, _ = places
    slip = tmp_path / "hers.slip"
    ana.sign("propose", "A swing", "--text", "For all.", "--offline", str(slip))
    head, *parts = Bundle().feed(slip.read_bytes())
    assert isinstance(head, BundleHeader)
    envelopes = [envelope for envelope in parts if isinstance(envelope, Envelope)]
    forged = [Envelope(replace(one.operation, signature=bytes(64)), one.contents) for one in envelopes]
    slip.write_bytes(b"".join([pack_header(head), *map(pack_envelope, forged)]))
    assert "proposed  (The signature is WRONG.)\n    A swing" in ana.moot("bundle", "show", str(slip)).out


def test_a_communes_decisions_can_be_carried_up_on_a_stick(tmp_path: Path) -> None:
    """The commune's computer, whose decisions the federation needs, has never connected to another one."""
    parent, (child, people) = found_parent(), found_test_commune("mill")
    seat_council(parent, child, people)
    decide(child, people, build_mandate(child, parent, people[1]))
    for place, keys in (("mill", keys_of(people[2])), ("valley", keys_of(parent.teller))):
        give_keys(Config(tmp_path / place), keys)
    with run_in_thread(tmp_path / "mill") as mill, run_in_thread(tmp_path / "valley") as valley:
        for home, worlds in ((mill.home, (child, parent)), (valley.home, (parent,))):
            for world in worlds:
                # All in one request: the valley's teller would act after each single operation.
                founding, *others = all_envelopes(world)
                assert home.client().send("/v1/operations", founding, Outcome).state == "accepted"
                path = f"/v1/councils/{format_operation_id(world.council.id)}/operations"
                assert home.client().send(path, encode(others), BundleTaken).accepted == len(others)
        stick, above = str(tmp_path / "stick"), ("-c", format_operation_id(parent.council.id))
        assert mill.home.moot("bundle", "write", stick, *above).code == 0
        assert valley.home.moot("bundle", "read", stick).code == 0
        wait_until(valley.home, lambda: valley.home.moot("seat", "list", *above, "--json").json["seats"][0]["speaks"])
