"""Once a message is deleted, none of its wordings or file names stays on the server, or reaches a later reader."""

import pytest

from folkmoot.engine.storage.store import AttachmentLocation, StoreBatch
from folkmoot.web.log_copies import CopyRequest, build_copy_reply
from folkmoot_protocol.log.operation import Draft
from tests.support.councils.small_councils import attachment
from tests.support.pages.group_scenes import ADA, BEN, CYD, open_street, path, text
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


async def write_message(scene, *texts):
    group = await scene.start_group("Mediation", ADA, BEN, CYD)
    talk = await scene.say(ADA, group, "talk.open", {"title": 0}, "Neighbours")
    return group, await scene.say(BEN, group, "comment.write", {"on": talk, "text": 0}, *texts, needs=(talk,))


async def list_leftovers(scene, group, words):
    in_download = words.encode() in await scene.download_log(CYD, group)
    return scene.find_on_disk(words) + ["download"] * in_download


async def test_a_plain_message_leaves_nothing(tmp_path):
    async with open_street(tmp_path) as scene:
        group, message = await write_message(scene, "She now lives at 4 Quince Road")
        assert "Quince Road" in (await scene.pages.page(CYD, f"{path(group)}/search?q=lives"))
        await scene.decide(group, {"kind": "erase", "operation": message, "attachment": 0}, ADA, CYD, needs=(message,))
        assert "Quince Road" not in (await scene.pages.page(CYD, f"{path(group)}/search?q=lives"))
        assert not await list_leftovers(scene, group, "Quince Road")
    assert not scene.find_on_disk("Quince Road")  # The node writes its caches when it stops.


async def test_the_council_deletes_the_present_wording_of_an_edited_message(tmp_path):
    async with open_street(tmp_path) as scene:
        group, message = await write_message(scene, "She has moved")
        await scene.say(
            BEN, group, "talk.edit", {"on": message, "text": 0}, "She now lives at 4 Quince Road", needs=(message,)
        )
        await scene.decide(group, {"kind": "erase", "operation": message, "attachment": 0}, ADA, CYD, needs=(message,))
        assert not await list_leftovers(scene, group, "Quince Road")


async def test_a_late_edit_is_deleted_on_the_server_on_phones_and_in_an_older_home(tmp_path):
    async with open_street(tmp_path) as scene:
        street = scene.street
        talk = await scene.say(ADA, street, "talk.open", {"title": 0}, "Neighbours")
        message = await scene.say(BEN, street, "comment.write", {"on": talk, "text": 0}, "Moved", needs=(talk,))
        await scene.say(BEN, street, "talk.erase", {"operation": message, "attachments": [0]}, needs=(message,))
        before = build_copy_reply(scene.service, street, CopyRequest())["erasures"]
        edit = await scene.say(BEN, street, "talk.edit", {"on": message, "text": 0}, "Quince Road", needs=(message,))
        assert not await list_leftovers(scene, street, "Quince Road")
        assert build_copy_reply(scene.service, street, CopyRequest(erasures=tuple(before)))["erased"] == [
            [edit, 0, edit]
        ]
        place = AttachmentLocation(scene.service.get_rows(street.id)[street.dag.rows[edit]], 0)
        scene.service.disk.save(StoreBatch(contents=[(place, attachment("Quince Road"))]))
    assert scene.find_on_disk("Quince Road")
    async with open_pages(tmp_path, scene.world):
        assert not scene.find_on_disk("Quince Road")


async def test_the_page_of_a_message_offers_to_erase_the_names_of_its_files(tmp_path):
    async with open_street(tmp_path) as scene:
        group, message = await write_message(scene, "Two offers", "first", "second")
        names = await scene.say(BEN, group, "talk.names", {"on": message, "names": 0}, "a.pdf\nb.pdf", needs=(message,))
        page = await scene.pages.page(BEN, f"{path(group)}/w/{text(message)}")
        assert f'data-attachments="1" data-namings="{text(names)}/0" data-names="\nb.pdf"' in page
        assert f'data-attachments="2" data-namings="{text(names)}/0" data-names="a.pdf"' in page
        assert f'data-attachments="0 1 2" data-edits="" data-namings="{text(names)}/0">' in page


async def test_derived_erasures_delete_nothing_that_is_still_shown(tmp_path):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Mediation", ADA, BEN, CYD)

        async def add(kind, on, field, *texts):
            return await scene.say(BEN, group, kind, {"on": on, field: 0}, *texts, needs=(on,))

        async def erase(id, *indexes):
            await scene.say(BEN, group, "talk.erase", {"operation": id, "attachments": list(indexes)}, needs=(id,))

        def is_here(id, index=0):
            return scene.service.find_attachment(group.id, id, index) is not None

        talk = await scene.say(ADA, group, "talk.open", {"title": 0}, "Neighbours")
        message = await add("comment.write", talk, "text", "Two offers", "first file", "second file")
        names = await add("talk.names", message, "names", "roof.pdf\ndoor.pdf")
        first, second = [await add("talk.edit", message, "text", words) for words in ("Two bids", "Two quotes")]
        await erase(message, 1)
        assert all(map(is_here, (names, first, second))), "only one of two files was deleted"
        await erase(second, 0)
        assert is_here(first), "only the later edit was deleted"
        await erase(message, 0)
        assert is_here(names), "one file is left"
        assert dict(group.discussion.data()["erasures"]) == {message: [0, 1], second: [0]}, (
            "this is in the state's digest"
        )

        text = await scene.say(
            BEN, group, "proposal.open", {"title": 0, "text": 1, "files": [2]}, "Roof", "Mend it.", "bid"
        )
        names = await add("talk.names", text, "names", "roof.pdf")
        await scene.decide(group, {"kind": "adopt", "proposal": text, "version": text}, ADA, BEN, needs=(text,))
        await erase(text, 0, 1, 2)
        assert (is_here(text, 2), is_here(names)) == (True, True), "an author cannot erase what was adopted"


@pytest.mark.parametrize("by", ["author", "council"])
async def test_the_name_of_a_proposals_file_is_deleted_with_it(tmp_path, by):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Mediation", ADA, BEN, CYD)
        on = await scene.say(BEN, group, "proposal.open", {"title": 0, "text": 1, "files": [2]}, "Roof", "Mend.", "bid")
        await scene.say(BEN, group, "talk.names", {"on": on, "names": 0}, "Quince Road.pdf", needs=(on,))
        assert await list_leftovers(scene, group, "Quince Road")
        if by == "author":
            await scene.say(BEN, group, "talk.erase", {"operation": on, "attachments": [2]}, needs=(on,))
        else:
            await scene.decide(group, {"kind": "erase", "operation": on, "attachment": 2}, ADA, CYD, needs=(on,))
        assert not await list_leftovers(scene, group, "Quince Road")


@pytest.mark.parametrize("by", ["author", "council"])
async def test_a_suggestion_is_deleted_with_its_base_everywhere_and_its_author_is_told(tmp_path, by):
    async with open_street(tmp_path) as scene:
        street = scene.street if by == "author" else await scene.start_group("Mediation", ADA, BEN, CYD)
        on = await scene.say(BEN, street, "proposal.open", {"title": 0, "text": 1}, "Fund", "Quince Road gets 100.")
        body = {"on": on, "text": 0, "note": 1}
        copy = await scene.say(
            CYD, street, "proposal.suggest", body, "Quince Road gets 200.", "Too little", needs=(on,)
        )
        if by == "author":
            await scene.say(BEN, street, "talk.erase", {"operation": on, "attachments": [1]}, needs=(on,))
        else:
            await scene.decide(street, {"kind": "erase", "operation": on, "attachment": 1}, ADA, CYD, needs=(on,))
        assert not await list_leftovers(scene, street, "Quince Road")
        assert [copy, 0, copy] in build_copy_reply(scene.service, street, CopyRequest())["erased"]
        assert "Too little" in await scene.pages.page(CYD, f"{path(street)}/p/{text(on)}")
        assert "and with it the wording that you suggested" in await scene.pages.page(CYD, path(street))
        assert "the wording that you suggested" not in await scene.pages.page(ADA, path(street))
        place = AttachmentLocation(scene.service.get_rows(street.id)[street.dag.rows[copy]], 0)
        scene.service.disk.save(StoreBatch(contents=[(place, attachment("Quince Road"))]))
    assert scene.find_on_disk("Quince Road")
    async with open_pages(tmp_path, scene.world):
        assert not scene.find_on_disk("Quince Road")


async def test_phones_are_told_of_an_entry_that_arrives_after_its_copy_was_erased(tmp_path):
    async with open_street(tmp_path) as scene:
        street = scene.street
        body = {"day": "2027-03-01", "unit": "EUR", "paid": 5, "by": street.id, "text": 0}
        words = (attachment("Quince Road"),)

        async def write_bill():
            heads = street.draft(())
            draft = Draft(
                street.id, ADA.device(), heads.depth, heads.deps, scene.service.clock(), "book.bill", body, words
            )
            (outcome,) = await scene.service.submit([draft.signed(ADA.device_seed()).encode()], BEN.node)
            return outcome.id

        copy = await write_bill()
        await scene.say(ADA, street, "talk.erase", {"operation": copy, "attachments": [0]}, needs=(copy,))
        before = tuple(build_copy_reply(scene.service, street, CopyRequest())["erasures"])
        late = await write_bill()
        assert not await list_leftovers(scene, street, "Quince Road")
        assert build_copy_reply(scene.service, street, CopyRequest(erasures=before))["erased"] == [[late, 0, late]]


async def test_a_comment_no_longer_shows_the_paragraph_of_an_erased_text(tmp_path):
    async with open_street(tmp_path) as scene:
        street = scene.street
        on = await scene.say(BEN, street, "proposal.open", {"title": 0, "text": 1}, "Fund", "Quince Road gets 100.")
        quote = "> Quince Road gets 100.\n\n"
        comment = await scene.say(CYD, street, "comment.write", {"on": on, "text": 0}, f"{quote}A little", needs=(on,))
        body = {"on": comment, "text": 0}
        edit = await scene.say(CYD, street, "talk.edit", body, f"{quote}Far too little", needs=(comment,))
        assert "Quince" in await scene.pages.page(ADA, f"{path(street)}/search?q=little")
        await scene.say(BEN, street, "talk.erase", {"operation": on, "attachments": [1]}, needs=(on,))
        for address in (f"p/{text(on)}", f"w/{text(comment)}", f"w/{text(edit)}", "search?q=little"):
            page = await scene.pages.page(ADA, f"{path(street)}/{address}")
            assert "Far too" in page
            assert "Quince" not in page, address
