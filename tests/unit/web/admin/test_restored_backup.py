"""Tests of the messages on a council's pages after its computer was restored from a backup."""

from pathlib import Path

import pytest

from folkmoot.engine.home.start_record import RESTORE_FACT
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


@pytest.mark.parametrize(("profile", "lost"), [("1", True), ("3-absence", False)])
async def test_secret_votes_that_cannot_be_opened_have_to_be_held_again(
    tmp_path: Path, profile: str, lost: bool
) -> None:
    """The decryption key was on the old computer and is in no backup. Of three tellers, one may be missing.

    profile: the kind of group that the tellers form.
    lost: whether the votes can no longer be decrypted.
    """
    street = SecretCouncil("Ben", "Cleo", profile=profile)
    street.open({"rule": "majority-simple/1"})
    ben = Person("Ben")
    async with open_pages(tmp_path / "home", street.world) as hall:
        hall.node.service.teller = street.world.tellers[0].key
        assert "was restored from a backup" not in await hall.page(ben)
        hall.node.store.save_fact(RESTORE_FACT, b"%d %d" % (street.world.clock, street.world.clock))
        assert "This server was restored from a backup made on" in await hall.page(ben)
        seen = await hall.page(ben, "/restored")
        assert "Has a phone been lost since" in seen
        assert ("The secret votes on “Shall we?” can no longer be opened" in seen) == lost
