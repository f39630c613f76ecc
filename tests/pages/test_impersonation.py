"""Tests that the web server refuses requests in someone else's name. No page sends these, so no browser is used."""

from typing import Any

from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Draft
from tests.attacks.councils import membership
from tests.pages.halls import ADA, BEN, CLEO, RunningHall
from tests.pages.other_councils import EVE
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.support.councils.small_councils import Person

MAL = Person("Mal")


def build_phone_request(
    hall: RunningHall, who: Person, by: Person, lost: bytes | None = None, ended_by: Person | None = None
) -> dict[str, Any]:
    """Return the request that adds a new phone for `who`, signed with the recovery words of `by`.

    lost: a device to remove in the same request.
    ended_by: the person whose recovery words sign the removal.
    """
    membership_id, device = membership(hall.world, who), MAL.device()
    message = enrolment_message(membership_id, who.key, device)
    proofs = {
        "membership": format_operation_id(membership_id),
        "device": format_did_key(device),
        "grant": sign(by.seed, ENROLMENT_DOMAIN, message).hex(),
        "possession": sign(MAL.device_seed(), POSSESSION_DOMAIN, message).hex(),
    }
    if lost is None or ended_by is None:
        return proofs
    end = sign(ended_by.seed, REVOCATION_DOMAIN, revocation_message(hall.world.council.id, membership_id, lost)).hex()
    return {**proofs, "lost": [{"device": format_did_key(lost), "grant": end}]}


def test_phone_cannot_be_added_or_removed_without_the_recovery_words(hall: RunningHall) -> None:
    refused = [
        build_phone_request(hall, BEN, MAL),
        build_phone_request(hall, BEN, BEN, CLEO.device(), MAL),
        {**build_phone_request(hall, BEN, BEN), "membership": format_operation_id(membership(hall.world, CLEO))},
    ]
    assert [post_json(hall, "/phones", proofs).status for proofs in refused] == [403] * 3


def test_new_keys_need_the_invitation_for_that_member(hall: RunningHall) -> None:
    membership_id = membership(hall.world, BEN)
    message = enrolment_message(membership_id, MAL.key, MAL.device())
    proofs = {
        "membership": format_operation_id(membership_id),
        "person": format_did_key(MAL.key),
        "device": format_did_key(MAL.device()),
        "grant": sign(MAL.seed, ENROLMENT_DOMAIN, message).hex(),
        "possession": sign(MAL.device_seed(), POSSESSION_DOMAIN, message).hex(),
    }
    path = f"{hall.path.removeprefix(hall.url)}/letters/again"
    assert post_json(hall, "/keys", proofs).status == 403
    assert post_json(hall, path, {"membership": proofs["membership"]}).status == 403, "a visitor writes none"
    for_cleo = post_json(
        hall, path, {"membership": format_operation_id(membership(hall.world, CLEO))}, **sign_in_headers(hall, ADA)
    )
    opened = post_json(hall, "/open", {"text": for_cleo.json["digits"]})
    letter = opened.headers["set-cookie"].partition(";")[0]
    assert post_json(hall, "/keys", proofs, cookie=letter).status == 403, "that letter is for somebody else"
    own = {**proofs, "membership": format_operation_id(membership(hall.world, CLEO))}
    assert post_json(hall, "/keys", own, cookie=letter).status == 403, "these proofs are of another membership"


def test_new_keys_are_submitted_once_despite_a_lost_answer(hall: RunningHall) -> None:
    """The first request uses up the invitation, but its response is lost, so the member presses again."""
    oak = hall.others["Oak Yard"]
    eve, new = format_operation_id(membership(oak, EVE)), Person("Eve", 1)
    path = f"{hall.place(oak).removeprefix(hall.url)}/letters/again"
    written = post_json(hall, path, {"membership": eve}, **sign_in_headers(hall, EVE))
    opened = post_json(hall, "/open", {"text": written.json["digits"]})
    letter = opened.headers["set-cookie"].partition(";")[0]
    proofs = new.enrolment(membership(oak, EVE))
    keys = {
        "membership": eve,
        **{name: format_did_key(proofs[name]) for name in ("person", "device")},
        **{name: proofs[name].hex() for name in ("grant", "possession")},
    }
    assert [post_json(hall, "/keys", keys, cookie=letter).status for _ in range(2)] == [200, 200]
    assert post_json(hall, "/keys", {**keys, "possession": "00" * 64}, cookie=letter).status == 403


def test_members_can_announce_only_their_own_return(hall: RunningHall) -> None:
    council = hall.world.council.id
    for kind, author in (("member.return", BEN), ("member.absent", ADA)):
        envelope = Draft(council, author.device(), 1, (council,), 0, kind, {}).signed(author.device_seed()).encode()
        headers = {**sign_in_headers(hall, ADA), "content_type": "application/cbor"}
        assert (
            send_request(hall, "POST", f"{hall.path.removeprefix(hall.url)}/returning", envelope, **headers).status
            == 403
        )
