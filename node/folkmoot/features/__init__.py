"""Features: the things that a group does together apart from making decisions.

Each feature has a folder here. The rest of `node/` imports none of them, and reaches them only through hooks
(`node/folkmoot/support/hook_registry.py`). docs/guides/add-a-feature.md explains the files of a feature.

In all these modules, `visit` is a member who opens a page of a council, and `me` is the membership of the member who
asks. `id`, and `bytes` named after an operation, such as `proposal`, `version` or `entry`, are the operation's id. A
`Reader` is the person for whom a sentence is written, with their language and the time of reading. The glossary in
docs/reference/code.md explains words such as hall, seat and motion.
"""
