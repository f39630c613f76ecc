"""Tests of what the client sends to ask for a ballot's draft."""

import msgspec

from node.views.schemas.ballot_drafts import BallotAsked


def test_a_request_has_no_unused_field_that_an_earlier_node_would_refuse():
    fields = {"membership": "ana", "title": "A bench?", "lasts": 3600}
    for asked in (fields, fields | {"elect": "chair", "committee": "Garden"}):
        assert msgspec.json.decode(msgspec.json.encode(BallotAsked(**asked))) == asked
