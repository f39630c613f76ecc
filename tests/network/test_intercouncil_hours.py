"""Tests of two communes and their federation on real nodes: one helps the other, and three entries record it."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from protocol.codec import encode
from protocol.council.accounting.accounts import COUNCIL_ACCOUNT, MEMBER_ACCOUNT
from tests.attacks.councils import found_with_members, membership
from tests.support.nodes.two_computers import SPANS, WAIT, join_federation, start_two_computers, wait_until

from .earlier_releases import extract_release

pytestmark = [pytest.mark.long, pytest.mark.slow]

OLDER_COMMIT = "7420e5f9"
"""The commit of the last program that has accounts, but does not support hours of work given by other councils."""
READ_SCRIPT = """
import json, sys
from protocol.codec import decode
from protocol.council.council import Council
from protocol.log.operation import decode_envelope
data = sys.stdin.buffer.read()
founding, *said = map(decode_envelope, decode(data, len(data)))
council = Council.found(founding)
for one in said:
    council.insert(one)
found = {"unread": council.book.unread(), "minutes": sorted(council.book.balances().values()), "digest": council.head.digest.hex()}
print(json.dumps(found))
"""


def test_older_program_reaches_the_same_epoch_and_counts_the_entry_as_unread(tmp_path: Path) -> None:
    world, (ada, ben) = found_with_members("Ben", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"])
    a, b = ([MEMBER_ACCOUNT, membership(world, who)] for who in (ada, ben))
    for lines in ([[*a, -30], [*b, 30]], [[*a, -60], [COUNCIL_ACCOUNT, bytes(32), 60]]):
        world.say(ada, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": sorted(lines)})
    world.move(ada, {"kind": "office", "office": "cook", "members": [a[1]]})
    world.epoch()
    log = encode([one.encode() for one in world.said])
    checkout = Path(__file__).parents[2]
    results = [
        json.loads(
            subprocess.run(
                [sys.executable, "-c", READ_SCRIPT], input=log, capture_output=True, check=True, cwd=program
            ).stdout
        )
        for program in (extract_release(OLDER_COMMIT, tmp_path), checkout)
    ]
    assert [one["unread"] for one in results] == [1, 0]
    assert [one["minutes"] for one in results] == [[-30, 30], [-90, 30, 60]]
    assert results[0]["digest"] == results[1]["digest"]


def test_help_from_another_commune_is_owed_to_the_federation(tmp_path: Path) -> None:
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        for name in ("verano", "veradis"):
            valley.above.person(name)
        valley.sign("verano", "council", "found", "--name", "Hill Farm", "--min", "2", "--reason", "few", *SPANS)
        ticket = valley.sign("verano", "invite", "--json", "-c", "hill").json["ticket"]
        valley.sign("veradis", "join", ticket)
        valley.sign("verano", "admit", "veradis", "-c", "hill", *WAIT)
        join_federation(valley, "hill", "valley", tmp_path, "verano", "veradis")
        offer = valley.sign("verano", "mandate", "stand", "-c", "hill", "--json").json["offer"]
        valley.sign("verano", "mandate", "give", offer, "--for", "30d", "-c", "hill")
        valley.sign("veradis", "mandate", "give", offer, "--for", "30d", "-c", "hill", *WAIT)

        def fetch_standing(council: str) -> dict:
            home, who = (valley.mill, "ana") if council == "mill" else (valley.above, "veradis")
            done = home.moot("--as", who, "hours", "others", "-c", council, "--json")
            return done.json["above"][0] if done.code == 0 and done.json["above"] else {"beside": [], "balance": None}

        def list_missing(council: str) -> list[str]:
            return [
                which
                for which in ("lacks", "ours", "asked")
                if any(one[which] for one in fetch_standing(council)["beside"])
            ]

        wait_until(valley.mill, lambda: len(fetch_standing("mill")["beside"]) == 1)
        helped = valley.sign("ana", "hours", "got", "2h", "hill farm", "roof", "-c", "mill").out
        assert helped == "Hill Farm helped you for 2 hours. 'roof' It counts.\n"
        assert "Only your council's delegate there can record that" in valley.no("cleo", "hours", "carry", "-c", "mill")
        output = valley.look("hours", "others", "-c", "mill")
        assert "Not recorded in The valley yet:\n  Hill Farm helped us for 2 hours on " in output
        assert "ben can do this on our behalf." in output
        carried = valley.sign("ben", "hours", "carry", "-c", "mill").out
        assert carried.startswith("The valley: Hill Farm helped us for 2 hours on ")
        assert valley.sign("ben", "hours", "carry", "-c", "mill").out == "Nothing is missing in the common council.\n"
        assert (list_missing("mill"), fetch_standing("mill")["balance"]) == ([], -120)

        # Hill Farm sees the entry in the federation's accounts, and records which member helped.
        wait_until(valley.above, lambda: list_missing("hill") == ["ours"])
        assert fetch_standing("hill")["balance"] == 120
        entry = fetch_standing("hill")["beside"][0]["ours"][0]["entry"]
        valley.sign("verano", "hours", "whose", entry, "veradis", "-c", "hill")
        assert list_missing("hill") == []
        listed = valley.above.moot("--as", "veradis", "hours", "list", "-c", "hill").out
        assert "You helped Mill for 2 hours." in listed
        assert "You have given 2 hours more than you have received." in listed

        # In reverse: the helper records the hours first, and the other commune's delegate confirms them in the valley.
        wrote = valley.sign("cleo", "hours", "gave", "2h", "hill farm", "wood", "-c", "mill").out
        assert "It counts once someone else confirms it." in wrote
        last = valley.mill.moot("--as", "ana", "hours", "list", "-c", "mill", "--json").json["entries"][0]["entry"]
        valley.sign("ana", "hours", "yes", last)
        valley.sign("ben", "hours", "carry", "-c", "mill")
        wait_until(valley.above, lambda: list_missing("hill") == ["asked"])
        asked = fetch_standing("hill")["beside"][0]["asked"][0]["entry"]
        valley.sign("verano", "hours", "yes", asked)
        wait_until(valley.mill, lambda: fetch_standing("mill")["balance"] == 0)
        assert fetch_standing("hill")["balance"] == 0
