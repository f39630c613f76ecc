"""A council's state as types, sentences and pending items. The API, the pages and the commands share them.

Some JSON fields, such as a ballot's `status`, hold English sentences that programs may depend on. They stay as they
are. A new state gets only a code in `schemas/`, and one translated sentence in `messages/`.
"""
