"""Tests of how the hold of an agenda's texts begins and ends, also when the tellers or the rules change."""

from typing import Any

import msgspec
import pytest

from folkmoot_protocol.council.epoch.reserved_subjects import is_text_reserved, list_holding_calls
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operations.kinds import TellersChange
from tests.attacks.councils import build_epoch_operation
from tests.support.assemblies.assembly_evenings import BEGINS, DAY, MINUTE, Event
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.support.councils.small_councils import Teller

CALL = ("-30 10:00 Eve writes rules", "-21 18:00 Ana calls house=statutes:rules")


def is_held(evening: ConvenedEvening) -> bool:
    return list_holding_calls(evening.council.head, evening.texts["rules"][0]) == [evening.call]


def get_digest_row(evening: ConvenedEvening) -> list[Any]:
    """Return the results and the hold of the only assembly, as the state digest has them."""
    (row,) = evening.council.data()["assemblies"]
    return list(row[3:])


def list_agenda_effects(evening: ConvenedEvening) -> list[dict[str, Any]]:
    return [effect for link in evening.council.branch.links for effect in link.effects if effect["kind"] == "agenda"]


def sign_notice(evening: ConvenedEvening, name: str) -> bytes:
    """Let a teller that is otherwise off sign `teller.noticed` now."""
    return evening.tell("street", evening[name].seed or b"", "teller.noticed", {"call": evening.call}, evening.call)


def build_tellers_change(evening: ConvenedEvening, *tellers: Teller) -> dict[str, Any]:
    keys = [teller.keys(evening.council.id) for teller in tellers]
    return {"kind": "tellers", "profile": "1", "replaces": evening.council.head.tellers_digest(), "tellers": keys}


def test_a_hold_has_two_effects_that_do_not_age_motions() -> None:
    evening = ConvenedEvening(
        [*CALL, "0 20:05 Ana opens house 5", "0 20:06 Ana,Ben,Cleo,Dov vote house no"], ends=False
    )
    begun, turns = evening.council.head.number, evening.council.head.history.count
    assert is_held(evening)
    assert get_digest_row(evening) == [[], [begun, [], True]]
    evening.wait_until(BEGINS + 3 * DAY)
    sign_notice(evening, "t0")
    evening.run(10)
    first, last, _ = evening.council.assemblies[evening.call].confirmed
    assert list_agenda_effects(evening) == [
        {"kind": "agenda", "call": evening.call, "held": held, "reason": id}
        for held, id in [(True, first), (False, last)]
    ]
    assert get_digest_row(evening) == [[[0, 1, []]], [begun, [evening.council.head.tellers[0].key], False]]
    assert evening.council.head.history.count == turns
    assert not is_held(evening)
    assert is_text_reserved(evening.council.head, evening.texts["rules"][0])


def shrink_tellers() -> ConvenedEvening:
    """Return a council in which one of four tellers signs the end of a hold, and then becomes the only one."""
    evening = ConvenedEvening([*CALL, "1 10:00 T2,T3,T4 slips -14400"], "4")
    evening.happen("3 10:00 council appoints Ana")
    assert is_held(evening)
    assert len(get_digest_row(evening)[1][1]) == 1
    evening.agree("street", evening.present(), build_tellers_change(evening, evening.world.tellers[0]))
    evening.run(600)
    return evening


@pytest.mark.slow
def test_a_hold_ends_if_the_only_remaining_teller_had_signed_its_end() -> None:
    evening = shrink_tellers()
    assert (len(evening.council.head.tellers), is_held(evening)) == (1, False)


def test_a_teller_signs_the_end_once_while_no_epoch_can_be_made() -> None:
    evening = ConvenedEvening([*CALL, "1 10:00 T2,T3 sleeps"], "3-absence")
    evening.wait_until(BEGINS + 9 * DAY)
    assert (is_held(evening), len(evening.council.assemblies[evening.call].confirmed)) == (True, 4)
    evening.happen("10 10:00 T2 wakes")
    evening.run(600)
    assert not is_held(evening)


def test_a_vote_that_is_never_counted_delays_the_end_by_thirty_days() -> None:
    story = [*CALL, "0 20:05 Ana opens house 5", "0 20:08 T2,T3 sleeps"]
    evening = ConvenedEvening(story, "3-absence")
    assembly = evening.council.assemblies[evening.call]
    evening.wait_until(assembly.ends + 31 * DAY)
    assert [time for _, time in assembly.confirmed.values()][3:] == [assembly.ends + 30 * DAY]


def replace_teller() -> ConvenedEvening:
    """Return a council whose members replace a teller that holds one text for the assembly, and one for ten years.

    They agree to the first text before the new teller is on, and to the second afterwards.
    """
    evening = ConvenedEvening(["-30 10:00 Eve writes songs", *CALL, "-20 10:00 T1 sleeps"], ends=False)
    now, begins, songs = evening.now, BEGINS + 3650 * DAY, evening.texts["songs"][0]
    body = {"epoch": evening.get_epoch("Gil"), "begins": begins, "chairs": [evening.member["Gil"]], "titles": [0]}
    body["items"] = [{"how": "ordinary", "version": songs}]
    event = Event(now, 0, begins - 20 * DAY, now, "", "Gil", [])
    distant = evening.sign(event, "Gil", "assembly.convene", body, songs, texts=("Songs",))
    evening.tell("street", evening["t0"].seed or b"", "teller.noticed", {"call": distant}, distant)
    evening.happen("-19 10:00 T1 wakes", "-18 10:00 T1 sleeps")
    assert list_holding_calls(evening.council.head, songs) == [distant]
    successor, people = Teller("successor"), evening.present()
    change = msgspec.convert(build_tellers_change(evening, successor), TellersChange, builtin_types=(bytes,))
    record: Any = evening.council.compose_replacement(change)
    signatures = sorted((who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people)
    evening.enter("street", build_epoch_operation(evening.council, record, signatures, people[0].device_seed()))
    evening.happen("-6 10:00 council adopts rules")
    evening.wait_until(BEGINS - 5 * DAY)
    evening.add("t1", successor, like="street")
    evening.happen("-4 10:00 council adopts songs")
    return evening


def test_new_tellers_keep_a_hold_unless_its_assembly_is_too_distant() -> None:
    evening = replace_teller()
    assert (evening.describe_all("rules"), evening.describe_all("songs")) == ("not in force", "version 1")
    assert is_held(evening)
    evening.wait_until(BEGINS + 3 * DAY)
    assert [effect["held"] for effect in list_agenda_effects(evening)] == [True, True, False, False]


def test_an_author_cannot_erase_the_original_after_its_amendment_fails() -> None:
    everyone = "Ana,Ben,Cleo,Dov,Eve,Finn,Gil,Olga"
    story = [CALL[0], "-21 18:00 Ana calls house=ordinary:rules+", "0 20:01 Eve changes rules"]
    evening = ConvenedEvening([*story, "0 20:04 Gil opens house 5", f"0 20:05 {everyone} vote house no"], ends=False)
    evening.wait_until(BEGINS + 15 * MINUTE)
    now, original = evening.now, evening.texts["rules"][0]
    event = Event(now, 0, now + 3 * DAY, now, "", "Eve", [])
    evening.sign(event, "Eve", "talk.erase", {"operation": original, "attachments": [0, 1]}, original)
    assert not evening.council.erased(original)
    evening.happen("0 20:20 Gil opens house 5 as=1", f"0 20:23 {everyone} vote house yes")
    evening.wait_until(BEGINS + 60 * MINUTE)
    assert evening.describe_all("rules") == "version 1"


def test_a_confirmation_that_arrives_under_the_first_rules_changes_nothing() -> None:
    evening = ConvenedEvening([CALL[0], "-22 10:00 T1 sleeps", CALL[1]], ends=False)
    charter = {name: value for name, value in evening.council.charter.data().items() if name != "assembly"}
    effect = {"kind": "charter", "charter": {**charter, "rules": ["folkmoot/1"]}}
    evening.agree("street", evening.present(), {**effect, "replaces": evening.council.charter.digest()})
    sign_notice(evening, "t0")
    evening.happen("-20 10:00 T1 wakes", "-19 10:00 council adopts rules")
    assert (evening.describe_all("rules"), list_agenda_effects(evening)) == ("version 1", [])
